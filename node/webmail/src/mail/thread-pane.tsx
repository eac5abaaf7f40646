// The pane with the open conversation and its buttons.
import { ArrowLeft, ChevronDown, ChevronUp, MailOpen, MailX } from 'lucide-preact';
import { useEffect, useLayoutEffect } from 'preact/hooks';
import type { Id } from '../jmap/types';
import { Conversation } from '../message';
import { readThread } from '../store/email-reads';
import { labelsOf } from '../store/labels';
import { text } from '../text';
import { IconButton } from '../ui/button';
import { EmptyState, ErrorState, LoadingState } from '../ui/states';
import { useLoad } from '../ui/use-load';
import { ActionBar } from './action-bar';
import { moveToRole } from './actions';
import { LabelChip } from './labels';
import { isPhone, type ListState } from './list-state';

const messages = text.mail.actions;

export function ThreadPane({ state }: { state: ListState }) {
  const [threadId, index] = [state.openThreadId, state.cursorIndex];
  const listedIndex = state.list.indexOf(threadId);
  useLayoutEffect(() => {
    state.list.openThreadId = threadId;
    if (listedIndex !== undefined && state.cursor.peek().threadId !== threadId) state.moveCursor(listedIndex);
  }, [state, threadId, listedIndex === undefined]);
  // What the user is likely to open next is then there without a round trip.
  const neighbours = [index, index + 1, index + 2, index - 1];
  useEffect(() => {
    for (const neighbour of neighbours) state.prefetch(neighbour);
  }, [neighbours.map((neighbour) => state.rowAt(neighbour)?.emailId).join()]);

  if (!threadId) {
    return (
      <EmptyState icon={MailOpen} title={text.mail.list.nothingOpen}>
        <p>{text.mail.list.shortcutHint}</p>
      </EmptyState>
    );
  }
  return (
    <>
      <div class="bar">
        <IconButton
          icon={ArrowLeft}
          label={text.common.back}
          class="phone-only"
          onClick={() => state.showThread(undefined)}
        />
        {state.selection.value.size === 0 && <ActionBar state={state} buttons={isPhone() ? 4 : Infinity} />}
        <span class="spacer" />
        <IconButton
          icon={ChevronUp}
          label={messages.previous}
          shortcut="k"
          disabled={listedIndex === 0}
          onClick={() => state.step(-1)}
        />
        <IconButton
          icon={ChevronDown}
          label={messages.next}
          shortcut="j"
          disabled={listedIndex === (state.list.total.value ?? 0) - 1}
          onClick={() => state.step(1)}
        />
      </div>
      <OpenThread key={`${state.account.id} ${threadId}`} state={state} threadId={threadId} />
    </>
  );
}

function OpenThread({ state, threadId }: { state: ListState; threadId: Id }) {
  const { account } = state;
  // The list keeps the threads of its rows up to date.
  const isListed = state.list.indexOf(threadId) !== undefined;
  const { error, reload } = useLoad(
    async () => isListed || readThread(account, threadId),
    String(isListed),
    ['Email'],
    account.id,
  );
  const emails = state.emailsOf(threadId);
  if (emails.length > 0) {
    const labels = labelsOf(emails).map((label) => <LabelChip key={label} label={label} />);
    const onJunk = () => {
      // A selection would take the place of the open conversation.
      state.clearSelection();
      return moveToRole(state, 'junk');
    };
    return <Conversation account={account} emails={emails} labels={labels} onJunk={onJunk} />;
  }
  if (error !== undefined) return <ErrorState error={error} onRetry={reload} />;
  return isListed || account.emails.threadEmails(threadId) ? (
    <EmptyState icon={MailX} title={text.mail.list.threadGone} />
  ) : (
    <LoadingState />
  );
}
