// The pane with the open conversation and its buttons.
import { ArrowLeft, ChevronDown, ChevronUp, MailOpen, MailX } from 'lucide-preact';
import { useEffect, useLayoutEffect } from 'preact/hooks';
import type { Id } from '../jmap/types';
import { Conversation } from '../message';
import { Marks } from '../organize';
import { SearchTerms, useHits } from '../search';
import { readThread } from '../store/email-reads';
import type { CachedEmail } from '../store/emails';
import { labelsOf } from '../store/labels';
import { singleEmailId, singleThreadId } from '../store/single-messages';
import { text } from '../text';
import { IconButton } from '../ui/button';
import { EmptyState, ErrorState, LoadingState } from '../ui/states';
import { Toolbar } from '../ui/toolbar';
import { useLoad } from '../ui/use-load';
import { ActionBar } from './action-bar';
import { moveToRole } from './actions';
import { LabelChip } from './labels';
import { currentReadingPane } from './layout';
import type { ListState } from './list-state';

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
      <EmptyState icon={MailOpen} title={state.texts.nothingOpen}>
        <p>{text.mail.list.shortcutHint}</p>
      </EmptyState>
    );
  }
  const isAlone = currentReadingPane() === 'off';
  return (
    <>
      {isAlone && <h1 class="visually-hidden">{state.texts.openThread}</h1>}
      <Toolbar class="bar" label={text.layout.toolbars.reading}>
        {isAlone && (
          <IconButton
            icon={ArrowLeft}
            label={text.common.back}
            shortcut="u"
            onClick={() => state.showThread(undefined)}
          />
        )}
        {state.selection.value.size === 0 ? <ActionBar state={state} /> : <span class="spacer" />}
        <IconButton
          icon={ChevronUp}
          label={state.texts.previous}
          shortcut="k"
          disabled={listedIndex === 0}
          onClick={() => state.step(-1)}
        />
        <IconButton
          icon={ChevronDown}
          label={state.texts.next}
          shortcut="j"
          disabled={listedIndex === (state.list.total.value ?? 0) - 1}
          onClick={() => state.step(1)}
        />
      </Toolbar>
      <OpenThread
        key={JSON.stringify([state.account.id, threadId, state.source.terms && state.source.query.filter])}
        state={state}
        threadId={threadId}
      />
    </>
  );
}

/** The conversation of a message. With conversations off, the newest message of one, if possible in the list's folder. */
function counterpart({ isThreaded, source }: ListState, emails: CachedEmail[]): Id | undefined {
  const email = emails.findLast(({ mailboxIds }) => mailboxIds[source.mailboxId ?? '']) ?? emails.at(-1);
  return email && (isThreaded ? email.threadId : singleThreadId(email.id));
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
  const hits = useHits(state.source, emails, state.rowAt(state.list.indexOf(threadId))?.emailId);
  // A link, or the time before a change of the setting, may name a conversation in a list of messages, or the reverse.
  const fittingId =
    (singleEmailId(threadId) === undefined) === state.isThreaded ? undefined : counterpart(state, emails);
  useLayoutEffect(() => {
    if (fittingId) state.showThread(fittingId);
  }, [fittingId]);
  if (fittingId) return <LoadingState />;
  if (emails.length > 0) {
    const labels = (
      <>
        <Marks account={account} threadId={threadId} />
        {labelsOf(emails).map((label) => (
          <LabelChip key={label} label={label} />
        ))}
      </>
    );
    const onJunk = () => {
      // A selection would take the place of the open conversation.
      state.clearSelection();
      return moveToRole(state, 'junk');
    };
    return (
      <SearchTerms.Provider value={state.source.terms}>
        <Conversation account={account} emails={emails} labels={labels} hits={hits} onJunk={onJunk} />
      </SearchTerms.Provider>
    );
  }
  if (error !== undefined) return <ErrorState error={error} onRetry={reload} />;
  return isListed || account.emails.threadEmails(threadId) ? (
    <EmptyState icon={MailX} title={state.texts.threadGone} />
  ) : (
    <LoadingState />
  );
}
