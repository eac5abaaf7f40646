// Mutes conversations, and ends that. The server archives the replies to a thread in which an email has `$muted`.
import { changeWithProgress, offerUndo } from '../mail/actions';
import type { ListState } from '../mail/list-state';
import { readStates, readThreadStates, type Row } from '../store/email-reads';
import type { EmailState } from '../store/emails';
import { singleEmailId } from '../store/single-messages';
import { text } from '../text';

const messages = text.organize.mute;

/** The server's threads, also with conversations off. */
async function threadIdsOf({ account }: ListState, rows: Row[]): Promise<string[]> {
  const singles = rows.flatMap((row) => singleEmailId(row.threadId) ?? []);
  const cached = singles.flatMap((id) => account.emails.get(id) ?? []);
  const emails = cached.length === singles.length ? cached : await readStates(account, singles);
  const threads = rows.filter((row) => !singleEmailId(row.threadId));
  return [...new Set([...threads, ...emails].map(({ threadId }) => threadId))];
}

async function emailsOf({ account }: ListState, threadIds: string[]): Promise<EmailState[]> {
  return [...(await readThreadStates(account, threadIds)).values()].flat();
}

/** With conversations off, the other messages of these threads have rows of their own. None of them must open next. */
function withSiblings({ account, list }: ListState, rows: Row[], threadIds: string[]): Row[] {
  const muted = new Set(threadIds);
  const listed = [...list.rows.value.values()].filter((row) =>
    muted.has(account.emails.get(row.emailId)?.threadId ?? ''),
  );
  return [...new Map([...rows, ...listed].map((row) => [row.threadId, row])).values()];
}

/** It also archives what is in the inbox. */
export async function mute(state: ListState, rows: Row[]): Promise<void> {
  const { account, source } = state;
  const [threadIds, inboxId] = [await threadIdsOf(state, rows), account.mailboxes.byRole('inbox')?.id ?? ''];
  const write = emailsOf(state, threadIds).then(async (emails) => {
    const isInInbox = ({ mailboxIds }: EmailState) => mailboxIds[inboxId];
    const archiveId = emails.some(isInInbox) ? (await account.mailboxes.require('archive')).id : '';
    // A draft is replaced with each save, and would take the keyword with it.
    const changes = emails
      .filter((email) => isInInbox(email) ?? !email.keywords.$draft)
      .map((email) => ({
        email,
        keywords: { $muted: true },
        mailboxIds: isInInbox(email) && { [inboxId]: false, [archiveId]: true },
      }));
    return changeWithProgress(account, changes);
  });
  if (source.mailboxId === inboxId) state.removeRows(withSiblings(state, rows, threadIds), write);
  state.clearSelection();
  await offerUndo(account, messages.done(threadIds.length), write);
}

export async function unmute(state: ListState, rows: Row[]): Promise<void> {
  const threadIds = await threadIdsOf(state, rows);
  const write = emailsOf(state, threadIds).then((emails) =>
    changeWithProgress(
      state.account,
      emails.map((email) => ({ email, keywords: { $muted: false } })),
    ),
  );
  await offerUndo(state.account, messages.ended(threadIds.length), write);
}
