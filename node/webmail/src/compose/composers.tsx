// The dock at the bottom of the page: the expanded composer, and a bar for each other draft.
import { effect } from '@preact/signals';
import { CircleAlert, X } from 'lucide-preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { connection } from '../jmap/connection';
import { onChange } from '../jmap/push';
import { accountId } from '../jmap/session';
import { mailAccount } from '../store/accounts';
import { text } from '../text';
import { Button, IconButton } from '../ui/button';
import { run } from '../ui/toast';
import { close } from './commands';
import { Composer, titleOf } from './composer';
import { drafts, expanded, isUnfinished, opening } from './dock';
import type { Draft } from './draft';
import { loadIdentities } from './identities';
import { LoadingComposer } from './loading-composer';
import { readRecord } from './local-drafts';
import { restoreDrafts } from './open';
import { countScheduled } from './scheduled';

const messages = text.compose;

/** For the lifetime of the page. */
function watchPage(): void {
  run(loadIdentities());
  run(countScheduled());
  onChange(['Identity'], () => run(loadIdentities()));
  onChange(['EmailSubmission'], () => run(countScheduled()), accountId());
  effect(() => {
    if (connection.value !== 'online') return;
    for (const draft of drafts.peek()) if (draft.failure.peek()) queueMicrotask(() => void draft.advance());
  });
  const flush = () => drafts.value.forEach((draft) => draft.flush());
  addEventListener('pagehide', flush);
  // A phone ends a page in the background without any event.
  document.addEventListener('visibilitychange', flush);
  addEventListener('beforeunload', (event) => {
    flush();
    if (drafts.value.some((draft) => isUnfinished(draft) && !isTextKept(draft))) event.preventDefault();
  });
}

/** Text comes back with the page. An upload does not, and a message would not leave until then. */
function isTextKept({ key, phase, uploads }: Draft): boolean {
  return ['editing', 'closing'].includes(phase.value.name) && readRecord(key) !== undefined && !uploads.isBusy;
}

export function Composers() {
  useLayoutEffect(watchPage, []);
  // Until the first response, the session may be that of the browser's previous user.
  const isAccountConfirmed = mailAccount().mailboxes.byId.value !== undefined;
  useLayoutEffect(() => {
    if (!isAccountConfirmed) return;
    addEventListener('focus', restoreDrafts);
    restoreDrafts();
  }, [isAccountConfirmed]);
  const inPhase = (...names: string[]) => drafts.value.filter(({ phase }) => names.includes(phase.value.name));
  const [editing, sending] = [inPhase('editing'), inPhase('queued', 'submitting')];
  const shown = opening.value ? undefined : editing.find((draft) => draft === expanded.value);
  useFocusReturn(Boolean(shown ?? opening.value));
  if (editing.length + sending.length === 0 && !opening.value) return null;
  return (
    <section class="composer-dock" aria-label={messages.openDrafts}>
      <ul class="composer-bars">
        {sending.map((draft) => (
          <SendingBar key={draft.key} draft={draft} />
        ))}
        {editing.map((draft) => draft !== shown && <MinimisedBar key={draft.key} draft={draft} />)}
      </ul>
      {editing.map((draft) => (
        <Composer key={draft.key} draft={draft} isShown={draft === shown} />
      ))}
      {opening.value && <LoadingComposer />}
    </section>
  );
}

/** When no composer is expanded any more, the focus goes back to where it was before. */
function useFocusReturn(isExpanded: boolean): void {
  const before = useRef<Element | null>(null);
  // This runs before the composer takes the focus.
  if (isExpanded) before.current ??= document.activeElement;
  useLayoutEffect(() => {
    if (isExpanded) return;
    const focused = document.activeElement;
    if (focused instanceof HTMLElement && focused.closest('.composer')) focused.blur();
    if (document.activeElement === document.body && before.current instanceof HTMLElement) {
      before.current.focus({ preventScroll: true });
    }
    before.current = null;
  }, [isExpanded]);
}

function MinimisedBar({ draft }: { draft: Draft }) {
  return (
    <li>
      {(draft.notice.value ?? draft.failure.value) && <CircleAlert aria-hidden />}
      <button type="button" class="truncate" aria-expanded={false} onClick={() => (expanded.value = draft)}>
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
