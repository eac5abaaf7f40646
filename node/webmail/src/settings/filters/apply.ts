// Applies a rule to mail that is there already. The server tests its conditions, and the client makes the changes.
//
// Invariant: the script that is tested has no action but a keyword, so old mail is never forwarded or answered.
import { JmapError } from '../../jmap/errors';
import { call } from '../../jmap/request';
import type { Id, IdSet, SetError } from '../../jmap/types';
import type { MailAccount } from '../../store/accounts';
import { readResultIds, readStates } from '../../store/email-reads';
import { changeEmails, type EmailChange } from '../../store/email-writes';
import type { EmailState } from '../../store/emails';
import type { Rule } from './rule';
import { writeScript } from './sieve';

/** Few enough that progress shows, and that Cancel takes effect soon. */
const EMAILS_PER_STEP = 500;
const MATCH = 'match';

export interface Progress {
  signal: AbortSignal;
  onProgress: (done: number, all: number) => void;
}

export interface Matches {
  ids: Id[];
  /** Damaged messages, and those on which the script has failed. */
  unchecked: number;
}

interface TestResponse {
  error: SetError | null;
  list: { id: Id; actions: { keywords?: IdSet }[]; errors: unknown[] }[];
  notFound: Id[];
  notTested: Id[];
}

export function changesMail({ moveTo, marksRead, flags, label }: Rule): boolean {
  return [moveTo, marksRead, flags, label].some(Boolean);
}

/** The user chooses the folders, so the script does not ask about spam. */
export function testScript({ id, match, conditions }: Rule): string {
  const rule = { id, name: '', isOn: true, match, conditions, includesJunk: true, label: MATCH };
  return writeScript({ includes: [], rules: [rule] });
}

export async function findMatches(
  account: MailAccount,
  rule: Rule,
  folderIds: Id[],
  progress: Progress,
): Promise<Matches> {
  const [{ signal, onProgress }, script] = [progress, testScript(rule)];
  const others = account.mailboxes.all.map(({ id }) => id).filter((id) => !folderIds.includes(id));
  const filter = folderIds.length === 1 ? { inMailbox: folderIds[0] } : { inMailboxOtherThan: others };
  const all = await readResultIds(account, { filter }, { signal });
  const matches: Matches = { ids: [], unchecked: 0 };
  for (let next = 0, left: Id[] = []; next < all.length || left.length > 0;) {
    onProgress(next - left.length, all.length);
    const added = all.slice(next, next + EMAILS_PER_STEP - left.length);
    const args = { accountId: account.id, script, emailIds: [...left, ...added] };
    const { error, list, notFound, notTested } = await call<TestResponse>('SieveScript/test', args, { signal });
    if (error) throw new JmapError(error.type, error.description);
    const tested = list.filter(({ errors }) => errors.length === 0);
    matches.ids.push(
      ...tested.filter(({ actions }) => actions.some(({ keywords }) => keywords?.[MATCH])).map(({ id }) => id),
    );
    matches.unchecked += notFound.length + list.length - tested.length;
    [next, left] = [next + added.length, notTested];
  }
  return matches;
}

/** An email leaves only the folders that were searched. One that has left them meanwhile stays as it is. */
export function changeByRule(email: EmailState, rule: Rule, folderIds: Id[], targetId: Id | undefined): EmailChange[] {
  const sources = Object.keys(email.mailboxIds).filter((id) => folderIds.includes(id));
  const keywords = [rule.marksRead && '$seen', rule.flags && '$flagged', rule.label?.toLowerCase()];
  const change = {
    email,
    keywords: Object.fromEntries(keywords.flatMap((keyword) => keyword || []).map((keyword) => [keyword, true])),
    mailboxIds: targetId ? { ...Object.fromEntries(sources.map((id) => [id, false])), [targetId]: true } : {},
  };
  return sources.length > 0 ? [change] : [];
}

/** Adds the changes that undo it to `undoing` step by step, so that they are there after a failure, too. */
export async function applyChanges(
  account: MailAccount,
  ids: Id[],
  changeOf: (email: EmailState) => EmailChange[],
  undoing: EmailChange[],
  { signal, onProgress }: Progress,
): Promise<void> {
  for (let done = 0; done < ids.length; done += EMAILS_PER_STEP) {
    onProgress(done, ids.length);
    const emails = await readStates(account, ids.slice(done, done + EMAILS_PER_STEP));
    if (signal.aborted) return;
    undoing.push(...(await changeEmails(account, emails.flatMap(changeOf))));
  }
}
