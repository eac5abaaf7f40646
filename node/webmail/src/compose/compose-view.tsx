// The paths below `/compose`: the window of one draft, and the way in for the `mailto:` links of the installed app.
import { effect } from '@preact/signals';
import { useLayoutEffect } from 'preact/hooks';
import { navigate } from '../router';
import { mailAccount } from '../store/accounts';
import { text } from '../text';
import { LoadingState } from '../ui/states';
import { run, showToast } from '../ui/toast';
import { drafts } from './dock';
import { lockRecord, readRecord, writeRecord, type DraftRecord } from './local-drafts';
import { composeMailto, goOnWith, LOCK_WAIT_MS } from './open';
import { isOwnWindow } from './placement';
import { onNote, tellOpener } from './window-notes';

export function ComposeView({ mailto, draftKey }: { mailto?: string; draftKey?: string }) {
  // Until the first response, the session may be that of the browser's previous user.
  const isAccountConfirmed = mailAccount().mailboxes.byId.value !== undefined;
  useLayoutEffect(() => {
    if (!isAccountConfirmed) return;
    if (draftKey !== undefined) {
      run(serve(draftKey));
    } else {
      showInbox();
      composeMailto(mailto ?? '');
    }
  }, [isAccountConfirmed]);
  return (
    <>
      <h1 class="visually-hidden">{text.mail.write}</h1>
      {drafts.value.length === 0 && <LoadingState />}
    </>
  );
}

function showInbox(): void {
  navigate({ view: 'mail' }, { replace: true });
}

/** Gets the draft from the page that has opened this window, or after a reload from the storage. */
async function serve(key: string): Promise<void> {
  let given: DraftRecord | undefined;
  const stopListening = onNote((note) => {
    if (note.kind !== 'record') return false;
    given = note.record;
    writeRecord(given);
    return true;
  });
  const waiting = new AbortController();
  const locking = lockRecord(key, waiting.signal).catch(() => undefined);
  if (!tellOpener({ kind: 'ready', key })) setTimeout(() => waiting.abort(), LOCK_WAIT_MS);
  const unlock = await locking;
  stopListening();
  if (!unlock) showToast(text.compose.openElsewhere);
  else goOnWith(given ?? readRecord(key), unlock);
  effect(() => {
    // What follows the end of a draft is told first.
    if (drafts.value.length === 0) setTimeout(leave);
  });
}

/** Without the page that has opened it, this window has to show what follows, such as the Undo of sending. */
function leave(): void {
  if (!isOwnWindow.value || drafts.value.length > 0) return;
  if (tellOpener({ kind: 'ended' })) window.close();
  else showInbox();
}
