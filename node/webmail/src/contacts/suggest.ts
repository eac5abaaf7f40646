// Completes addresses from the user's contacts, shared address books and the site's people.
import { onChange } from '../jmap/push';
import { askEach, type Batch } from '../jmap/request';
import { accountId } from '../jmap/session';
import type { Address, Id } from '../jmap/types';
import { fold } from '../text/fold';
import { SUMMARY } from './card';
import { rankAddresses, type Candidate } from './ranking';
import { addQuery, hasContacts, loadMembers, loadSharedBooks, people, quoted, wordsOf } from './store';

/** For each account. The server does not rank, so this is many more than are shown. */
const CANDIDATES_MAX = 100;
const GROUPS_MAX = 3;
/** Changes of the site's people are not pushed. */
const CACHE_MS = 60_000;

/** The last search that has found all its matches. It also answers whatever continues it, without a request. */
let cached: { typed: string; candidates: Candidate[]; until: number } | undefined;
/** The accounts that share a book with the user. */
let sharing: { accounts: Id[]; until: number } | undefined;
onChange(['ContactCard'], () => (cached = undefined));
onChange(['AddressBook'], () => (cached = sharing = undefined));

/** Addresses that match what was typed, best first. It never fails: without an answer there are none. */
export async function suggestAddresses(typed: string, signal: AbortSignal): Promise<Address[]> {
  const words = wordsOf(typed);
  if (words.length === 0 || !hasContacts()) return [];
  if (cached && Date.now() < cached.until && fold(words.join(' ')).startsWith(cached.typed))
    return rankAddresses(words, cached.candidates);
  const candidates = await findCandidates(words).catch(() => []);
  return signal.aborted ? [] : rankAddresses(words, candidates);
}

async function findCandidates(words: string[]): Promise<Candidate[]> {
  const conditions = words.map(quoted).map((word) => ({
    operator: 'OR',
    conditions: [{ name: word }, { email: word }, { nickname: word }],
  }));
  const args = { filter: { operator: 'AND', conditions }, limit: CANDIDATES_MAX };
  if (!sharing || sharing.until < Date.now()) {
    const shared = await loadSharedBooks({ retry: false });
    sharing = { accounts: shared.map(({ account }) => account), until: Date.now() + CACHE_MS };
  }
  const accounts = [accountId(), ...sharing.accounts, people()?.id ?? []].flat();
  const add = (batch: Batch, account: Id) => addQuery(batch, account, args, [...SUMMARY, 'members']).get;
  const answers = await askEach(accounts, 2, add, { retry: false });
  const lists = answers.map(({ result }) => result.list);
  const candidates: (Candidate & { account: Id })[] = answers.flatMap(({ account, result }) =>
    result.list.map((card) => ({ account, card })),
  );
  const groups = candidates.filter(({ card }) => card.members);
  for (const group of groups.slice(0, GROUPS_MAX))
    group.members = await loadMembers(group.account, group.card, { retry: false });
  if (groups.length <= GROUPS_MAX && lists.every(({ length }) => length < CANDIDATES_MAX))
    cached = { typed: fold(words.join(' ')), candidates, until: Date.now() + CACHE_MS };
  return candidates;
}
