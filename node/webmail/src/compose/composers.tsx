// The dock at the bottom of the page: the expanded composer, and a bar for each draft that is out of sight.
import { CircleAlert, X } from 'lucide-preact';
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import { connection } from '../jmap/connection';
import { onChange } from '../jmap/push';
import { mailAccount } from '../store/accounts';
import { text } from '../text';
import { Button, IconButton } from '../ui/button';
import { run } from '../ui/toast';
import { close } from './commands';
import { Composer, titleOf } from './composer';
import { drafts, opening } from './dock';
import type { Draft } from './draft';
import { loadIdentities } from './identities';
import { LoadingComposer } from './loading-composer';
import { restoreDrafts } from './open';
import { choicesOf, fitsInline, inDock, inline, isOwnWindow, show } from './placement';
import { serveWindows } from './pop-out';
import { watchPage } from './watch-page';

const messages = text.compose;

/** For the lifetime of the page. */
function start(): void {
  run(loadIdentities());
  onChange(['Identity'], () => run(loadIdentities()));
  watchPage();
  serveWindows();
}

/** An answer in which nothing was written ends when it goes out of sight, unless the user has put it into the dock. */
function isAbandoned(draft: Draft): boolean {
  const isShown = draft === inDock.value || draft === inline.value;
  return (
    !isShown && draft.isUntouched && draft.content.peek().original !== undefined && !choicesOf(draft).isDocked.value
  );
}

export function Composers() {
  useLayoutEffect(start, []);
  // Until the first response, the session may be that of the browser's previous user.
  const isAccountConfirmed = mailAccount().mailboxes.byId.value !== undefined;
  useLayoutEffect(() => {
    if (!isAccountConfirmed) return;
    addEventListener('focus', restoreDrafts);
    restoreDrafts();
  }, [isAccountConfirmed]);
  const inPhase = (...names: string[]) => drafts.value.filter(({ phase }) => names.includes(phase.value.name));
  const [editing, sending] = [inPhase('editing'), inPhase('queued', 'submitting')];
  useEffect(() => {
    for (const draft of inPhase('editing').filter(isAbandoned)) draft.close();
  });
  const shown = inDock.value ?? inline.value;
  useFocusReturn(Boolean(shown ?? opening.value));
  // An editor takes time to set up, which leaving a conversation must not cost.
  const mounted = useRef(new WeakSet<Draft>()).current;
  if (inDock.value) mounted.add(inDock.value);
  if (inline.value) mounted.delete(inline.value);
  const minimised = editing.filter((draft) => draft !== shown && !isAbandoned(draft));
  const isLoading = opening.value !== undefined && !fitsInline(opening.value.original);
  if (minimised.length + sending.length === 0 && !inDock.value && !isLoading) return null;
  return (
    <section class="composer-dock" aria-label={messages.openDrafts}>
      <ul class="composer-bars">
        {sending.map((draft) => (
          <SendingBar key={draft.key} draft={draft} />
        ))}
        {minimised.map((draft) => (
          <MinimisedBar key={draft.key} draft={draft} />
        ))}
      </ul>
      {editing
        .filter((draft) => mounted.has(draft))
        .map((draft) => (
          <Composer
            key={draft.key}
            draft={draft}
            place={isOwnWindow.value ? 'whole' : 'docked'}
            isShown={draft === inDock.value}
          />
        ))}
      {isLoading && <LoadingComposer />}
    </section>
  );
}

/** When no composer is shown any more, the focus goes back to where it was before. */
function useFocusReturn(isShown: boolean): void {
  const before = useRef<Element | null>(null);
  // This runs before the composer takes the focus.
  if (isShown) before.current ??= document.activeElement;
  useLayoutEffect(() => {
    if (isShown) return;
    const target = before.current;
    before.current = null;
    // The conversation is rendered after the dock, and shows its buttons only then.
    queueMicrotask(() => {
      const focused = document.activeElement;
      if (focused instanceof HTMLElement && focused.closest('.composer[hidden]')) focused.blur();
      if (document.activeElement === document.body && target instanceof HTMLElement)
        target.focus({ preventScroll: true });
    });
  }, [isShown]);
}

function MinimisedBar({ draft }: { draft: Draft }) {
  return (
    <li>
      {(draft.notice.value ?? draft.failure.value) && <CircleAlert aria-hidden />}
      <button type="button" class="truncate" aria-expanded={false} onClick={() => show(draft)}>
        <bdi>{titleOf(draft)}</bdi>
      </button>
      <IconButton icon={X} label={messages.close} onClick={() => close(draft)} />
    </li>
  );
}

function SendingBar({ draft }: { draft: Draft }) {
  const { sending, waitsForServer, waitsForUploads, stop } = messages.sending;
  const failure = draft.failure.value;
  const state = connection.value !== 'online' ? waitsForServer : draft.uploads.isBusy ? waitsForUploads : sending;
  return (
    <li>
      {failure ? <CircleAlert aria-hidden /> : <span class="spinner" />}
      <div>
        <p class="truncate">
          <bdi>{titleOf(draft)}</bdi>
        </p>
        <p class="faint user-text" role="status">
          {failure ?? state}
        </p>
      </div>
      {failure && (
        <Button kind="quiet" onClick={() => void draft.advance()}>
          {text.common.retry}
        </Button>
      )}
      {draft.canStopSending && (
        <Button kind="quiet" onClick={() => draft.resume()}>
          {stop}
        </Button>
      )}
    </li>
  );
}
