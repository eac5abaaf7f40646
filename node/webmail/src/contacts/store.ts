// Reads and changes address books and their cards (RFC 9610).
import { checked, JmapError } from '../jmap/errors';
import { announce } from '../jmap/push';
import { askEach, Batch, call, type Call, type SendOptions } from '../jmap/request';
import { accountId, CONTACTS, MAIL, session, sharedAccountIds } from '../jmap/session';
import type { GetResponse, Id, Patch, QueryResponse, SetResponse } from '../jmap/types';
import { compareText } from '../text/locale';
import { SUMMARY, titleOf, type Card } from './card';
import type { Draft } from './draft';
import { patchOf } from './patch';

export interface Book {
  id: Id;
  name: string;
  isDefault: boolean;
  myRights: { mayWrite: boolean; mayShare: boolean };
}

/** Where the list looks. Without `bookId`, in all books of the account. */
export interface Place {
  account: Id;
  bookId?: Id;
}

export interface CardQuery {
  place: Place;
  search: string;
  isOnlyGroups: boolean;
  position: number;
}

export interface CardPage {
  cards: Card[];
  position: number;
  total: number;
}

export const PAGE_SIZE = 250;
/** The server reads all cards for a search, so one is not started for every key. */
export const SEARCH_DELAY_MS = 200;
const SEARCH_WORDS_MAX = 16;

export function hasContacts(): boolean {
  return CONTACTS in session().capabilities;
}

/** The read-only account with the site's people, if the site has one. */
export function people(): { id: Id; name: string } | undefined {
  const [id, account] =
    Object.entries(session().accounts).find(([, { accountCapabilities: all }]) => CONTACTS in all && !(MAIL in all)) ??
    [];
  return id && account ? { id, name: account.name } : undefined;
}

/** Names a card of any account in the URL. An id has no `~`. */
export function referenceTo(account: Id, id: Id): string {
  return account === accountId() ? id : `${account}~${id}`;
}

export function parseReference(reference: string): { account: Id; id: Id } {
  const [first = '', second] = reference.split('~');
  return second === undefined ? { account: accountId(), id: first } : { account: first, id: second };
}

/** The default book first. */
function sortedBooks(books: Book[]): Book[] {
  return books.sort((a, b) => Number(b.isDefault) - Number(a.isDefault) || compareText(a.name, b.name));
}

export async function loadBooks(account = accountId()): Promise<Book[]> {
  return sortedBooks((await call<GetResponse<Book>>('AddressBook/get', { accountId: account, ids: null })).list);
}

/** The books of an account into which the user can put cards. */
export async function loadWritableBooks(account: Id): Promise<Book[]> {
  return (await loadBooks(account)).filter(({ myRights }) => myRights.mayWrite);
}

/** The books that others share with the user, by account. */
export async function loadSharedBooks(options?: SendOptions): Promise<{ account: Id; books: Book[] }[]> {
  const add = (batch: Batch, account: Id) =>
    batch.add<GetResponse<Book>>('AddressBook/get', { accountId: account, ids: null });
  const answers = await askEach(sharedAccountIds(CONTACTS), 1, add, options);
  return answers
    .map(({ account, result }) => ({ account, books: sortedBooks(result.list) }))
    .filter(({ books }) => books.length > 0);
}

export function wordsOf(typed: string): string[] {
  return typed.split(/\s+/).filter(Boolean).slice(0, SEARCH_WORDS_MAX);
}

/** Keeps the server from reading quotation marks in a word as a phrase. */
export function quoted(word: string): string {
  return `"${word.replace(/["\\]/g, '\\$&')}"`;
}

/** Adds a query to the batch, and the request for its cards. */
export function addQuery(
  batch: Batch,
  account: Id,
  args: Patch,
  properties = SUMMARY,
): { query: Call<QueryResponse>; get: Call<GetResponse<Card>> } {
  const query = batch.add<QueryResponse>('ContactCard/query', { accountId: account, ...args });
  return { query, get: batch.add('ContactCard/get', { accountId: account, '#ids': query.ref('/ids'), properties }) };
}

export async function loadPage(wanted: CardQuery): Promise<CardPage> {
  const [{ account, bookId }, { search, isOnlyGroups, position }] = [wanted.place, wanted];
  const words = wordsOf(search).map(quoted).join(' ');
  const batch = new Batch();
  const { query, get } = addQuery(batch, account, {
    filter: {
      ...(bookId && { inAddressBook: bookId }),
      ...(words && { text: words }),
      ...(isOnlyGroups && { kind: 'group' }),
    },
    sort: [{ property: 'name/given' }, { property: 'name/surname' }],
    position,
    limit: PAGE_SIZE,
    calculateTotal: true,
  });
  await batch.send();
  const { total = 0 } = query.result();
  // The cards of the last page may have been deleted.
  if (position > 0 && position >= total)
    return loadPage({ ...wanted, position: Math.max(Math.ceil(total / PAGE_SIZE) - 1, 0) * PAGE_SIZE });
  return { cards: sortedByTitle(get.result().list), position, total };
}

/** The server sorts by the parts of a name, which not every card has. */
export function sortedByTitle(cards: Card[]): Card[] {
  return cards
    .map((card) => ({ card, title: titleOf(card) }))
    .sort((a, b) => compareText(a.title, b.title))
    .map(({ card }) => card);
}

export async function loadCard(account: Id, id: Id): Promise<Card | undefined> {
  return (await call<GetResponse<Card>>('ContactCard/get', { accountId: account, ids: [id] })).list[0];
}

export async function findCards(account: Id, search: string, limit: number): Promise<Card[]> {
  const batch = new Batch();
  const { get } = addQuery(batch, account, { filter: { text: wordsOf(search).map(quoted).join(' ') }, limit });
  await batch.send();
  return sortedByTitle(get.result().list);
}

export async function findByAddress(address: string): Promise<Card | undefined> {
  const batch = new Batch();
  const { get } = addQuery(batch, accountId(), { filter: { email: quoted(address) } }, ['emails']);
  await batch.send();
  const isSame = (other: { address: string }) => other.address.trim().toLowerCase() === address.toLowerCase();
  return get.result().list.find(({ emails = {} }) => Object.values(emails).some(isSame));
}

/** Shows a change also while the push connection is broken. */
export function announceCards(): void {
  announce((type) => type === 'ContactCard');
}

/** A card whose uid the account already has is not created again, so a request can be repeated. */
export async function createOnce(method: string, card: Patch, args: Patch = {}): Promise<{ id: Id; isNew: boolean }> {
  const response = await call<SetResponse>(method, { ...args, create: { card } });
  const { existingId } = (response.notCreated?.card ?? {}) as { existingId?: Id | null };
  const id = existingId ?? checked(response).created?.card?.id ?? '';
  announceCards();
  return { id, isNew: !existingId };
}

export async function createCard(account: Id, bookId: Id, before: Draft, after: Draft): Promise<Id> {
  const card = { ...patchOf({}, before, after), uid: crypto.randomUUID(), addressBookIds: { [bookId]: true } };
  return (await createOnce('ContactCard/set', card, { accountId: account })).id;
}

/** `bookId` moves the card. */
export async function updateCard(account: Id, id: Id, before: Draft, after: Draft, bookId?: Id): Promise<void> {
  const current = await loadCard(account, id);
  if (!current) throw new JmapError('notFound');
  const patch = { ...patchOf(current, before, after), ...(bookId && { addressBookIds: { [bookId]: true } }) };
  await patchCard(account, id, patch);
}

export async function patchCard(account: Id, id: Id, patch: Patch): Promise<void> {
  if (Object.keys(patch).length === 0) return;
  checked(await call<SetResponse>('ContactCard/set', { accountId: account, update: { [id]: patch } }));
  announceCards();
}

export async function destroyCard(account: Id, id: Id): Promise<void> {
  const response = await call<SetResponse>('ContactCard/set', { accountId: account, destroy: [id] });
  if (response.notDestroyed?.[id]?.type !== 'notFound') checked(response);
  announceCards();
}

/** Copies a card of another account into the default book. Resolves to false if the user already has the card. */
export async function copyCard(account: Id, id: Id): Promise<boolean> {
  const [book] = await loadBooks();
  const card = { id, addressBookIds: { [book?.id ?? '']: true } };
  return (await createOnce('ContactCard/copy', card, { fromAccountId: account })).isNew;
}
