// Completes recipients from sent mail, the user's contacts, shared address books and the site's people.
import { JmapError } from '../jmap/errors';
import { onChange } from '../jmap/push';
import { askEach, type Batch, type Call } from '../jmap/request';
import { accountId } from '../jmap/session';
import type { GetResponse, Id } from '../jmap/types';
import { fold } from '../text/fold';
import { isDistributionList, nameOf, SUMMARY, type Card } from './card';
import { groupOf, isGroup, labelsOf, type Group } from './group';
import { loadLabelled, loadMembers } from './group-store';
import { groupScore, rankSuggestions, type Candidates, type Suggestion } from './ranking';
import { addQuery, hasContacts, loadSharedBooks, people, quoted, wordsOf } from './store';
import { findWrittenTo } from './written-to';

type FromCards = Omit<Candidates, 'written'>;

/** What an account has that matches. `labelled` have only their labels. */
interface Matches {
  cards: Card[];
  labelled: Card[];
}

/** For each account. The server does not rank, so this is many more than are shown. */
const CANDIDATES_MAX = 100;
/** The members of each are loaded before it is offered. */
const GROUPS_MAX = 3;
/** Changes of the site's people are not pushed. */
const CACHE_MS = 60_000;
/** For this long, one source waits for the other, so that the list does not change under the user's fingers. */
const PATIENCE_MS = 400;
const ONCE = { retry: false };

/** The last search that has found all its matches. It also answers whatever continues it, without a request. */
let cached: { typed: string; found: FromCards; until: number } | undefined;
/** The accounts that share a book with the user. */
let sharing: { accounts: Id[]; until: number } | undefined;
onChange(['ContactCard'], () => (cached = undefined));
onChange(['AddressBook'], () => (cached = sharing = undefined));

/** Calls `show` with what matches, best first, and again if a source is late. A source that fails gives nothing. */
export function suggestRecipients(typed: string, signal: AbortSignal, show: (suggestions: Suggestion[]) => void): void {
  const [words, candidates] = [wordsOf(typed), { cards: [], groups: [], written: [] } as Candidates];
  let [missing, isPatient] = [2, true];
  const report = () => {
    if (!signal.aborted && missing < (isPatient ? 1 : 2)) show(rankSuggestions(words, candidates));
  };
  const timer = setTimeout(() => {
    isPatient = false;
    report();
  }, PATIENCE_MS);
  const add = (found: Partial<Candidates>) => {
    Object.assign(candidates, found);
    if (--missing === 0) clearTimeout(timer);
    report();
  };
  findInCards(words).then(add, () => add({}));
  void findWrittenTo(words.join(' ')).then((written) => add({ written }));
}

async function findInCards(words: string[]): Promise<FromCards> {
  const typed = fold(words.join(' '));
  if (words.length === 0 || !hasContacts()) return { cards: [], groups: [] };
  if (cached && Date.now() < cached.until && typed.startsWith(cached.typed)) return cached.found;
  if (!sharing || sharing.until < Date.now()) {
    const shared = await loadSharedBooks(ONCE);
    sharing = { accounts: shared.map(({ account }) => account), until: Date.now() + CACHE_MS };
  }
  const accounts = [accountId(), ...sharing.accounts, people()?.id ?? []].flat();
  const answers = await askEach(accounts, 4, (batch, account) => addQueries(batch, account, words), ONCE);
  const named = answers
    .flatMap(({ account, result }) => groupsIn(account, result))
    .map((group) => ({ ...group, score: groupScore(words, group.name) }))
    .filter(({ score }) => score < Infinity)
    .sort((a, b) => a.score - b.score || 0);
  const loading = named.slice(0, GROUPS_MAX).map(async ({ name, members }) => groupOf(name, await members()));
  const isOffered = ({ addresses, leftOut }: Group) => addresses.length + leftOut.length > 0;
  const found = {
    cards: answers.flatMap(({ result }) => result.cards),
    groups: withoutCopies((await Promise.all(loading)).filter(isOffered)),
  };
  const isComplete = answers.every(
    ({ result }) => Math.max(result.cards.length, result.labelled.length) < CANDIDATES_MAX,
  );
  if (isComplete && named.length <= GROUPS_MAX) cached = { typed, found, until: Date.now() + CACHE_MS };
  return found;
}

function addQueries(batch: Batch, account: Id, words: string[]): Call<Matches> {
  const conditions = words.map(quoted).map((word) => ({
    operator: 'OR',
    conditions: [{ name: word }, { email: word }, { nickname: word }],
  }));
  const add = (filter: object, properties: string[]) =>
    addQuery(batch, account, { filter, limit: CANDIDATES_MAX }, properties).get;
  const cards = add({ operator: 'AND', conditions }, [...SUMMARY, 'members']);
  const labelled =
    account === people()?.id
      ? undefined
      : add({ 'holdfast.invalid:keyword': words.map(quoted).join(' ') }, ['keywords', 'holdfast.invalid:origins']);
  return { ...cards, result: () => ({ cards: cards.result().list, labelled: listOrNone(labelled) }) };
}

/** An older node cannot search for labels. */
function listOrNone(request: Call<GetResponse<Card>> | undefined): Card[] {
  try {
    return request?.result().list ?? [];
  } catch (error) {
    if (error instanceof JmapError) return [];
    throw error;
  }
}

function groupsIn(account: Id, { cards, labelled }: Matches): { name: string; members: () => Promise<Card[]> }[] {
  const labels = new Map(labelled.flatMap(labelsOf).map((label) => [label.toLowerCase(), label]));
  return [
    ...cards
      .filter((card) => isGroup(card) || isDistributionList(card))
      .map((card) => ({
        name: nameOf(card),
        members: async () => (isGroup(card) ? (await loadMembers(account, card, ONCE)).all : [card]),
      })),
    ...Array.from(labels.values(), (name) => ({ name, members: () => loadLabelled(account, name, ONCE) })),
  ];
}

/** Some clients write a group both as a card and as a label. */
function withoutCopies(groups: Group[]): Group[] {
  return [...new Map(groups.map((group) => [JSON.stringify(group), group])).values()];
}
