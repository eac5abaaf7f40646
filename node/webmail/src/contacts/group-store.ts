// Reads and changes groups of contacts.
import { JmapError } from '../jmap/errors';
import { Batch, chunks, getAll, type SendOptions } from '../jmap/request';
import type { Id, QueryResponse } from '../jmap/types';
import { text } from '../text';
import { formatList, isolate } from '../text/locale';
import { showToast } from '../ui/toast';
import { SUMMARY, type Card } from './card';
import { bareUid, isGroup, membersPatch, type Group } from './group';
import { addQuery, createOnce, loadCard, patchCard, sortedByTitle } from './store';

/** The server takes 256 conditions in a filter, and each member needs two. */
const MEMBERS_PER_QUERY = 100;
const GROUPS_MAX = 1_000;
const NAMES_MAX = 10;
const NOTICE_DURATION_MS = 20_000;
const MEMBER_PROPERTIES = [...SUMMARY, 'members'];

export interface GroupChange {
  name?: string;
  added?: Card[];
  removed?: Card[];
}

export async function loadGroups(account: Id): Promise<Card[]> {
  const [batch, args] = [new Batch(), { filter: { kind: 'group' }, limit: GROUPS_MAX }];
  const { get } = addQuery(batch, account, args, ['uid', 'kind', 'name', 'members', 'addressBookIds']);
  await batch.send();
  return sortedByTitle(get.result().list);
}

async function loadByUid(account: Id, uids: string[], options?: SendOptions): Promise<Card[]> {
  const cards = [];
  for (const chunk of chunks(uids, MEMBERS_PER_QUERY)) {
    const conditions = chunk.flatMap((uid) => [{ uid }, { uid: `urn:uuid:${uid}` }]);
    const batch = new Batch();
    const { get } = addQuery(batch, account, { filter: { operator: 'OR', conditions } }, MEMBER_PROPERTIES);
    await batch.send(options);
    cards.push(...get.result().list);
  }
  return sortedByTitle(cards);
}

const uidsIn = (groups: Card[]) => [
  ...new Set(groups.flatMap(({ members = {} }) => Object.keys(members).map(bareUid))),
];

/** `all` also has the members of nested groups, each once. Members that are in no book of the account are left out. */
export async function loadMembers(
  account: Id,
  group: Card,
  options?: SendOptions,
): Promise<Record<'direct' | 'all', Card[]>> {
  const seen = new Set([bareUid(group.uid)]);
  const below = (groups: Card[]) => {
    const uids = uidsIn(groups).filter((uid) => !seen.has(uid));
    for (const uid of uids) seen.add(uid);
    return loadByUid(account, uids, options);
  };
  const direct = await below([group]);
  let all = direct;
  for (let level = direct; level.some(isGroup); all = all.concat(level)) level = await below(level.filter(isGroup));
  return { direct, all };
}

export async function loadLabelled(account: Id, label: string, options?: SendOptions): Promise<Card[]> {
  const batch = new Batch(account);
  const query = batch.add<QueryResponse>('ContactCard/query', { filter: { 'holdfast.invalid:hasKeyword': label } });
  await batch.send(options);
  return sortedByTitle(
    await getAll<Card>('ContactCard', query.result().ids, { accountId: account, properties: SUMMARY }),
  );
}

export async function createGroup(account: Id, bookId: Id, name: string, members: Card[]): Promise<Id> {
  const card = { uid: crypto.randomUUID(), kind: 'group', name: { full: name }, addressBookIds: { [bookId]: true } };
  const withMembers = { ...card, ...membersPatch({ id: '' }, members, []) };
  return (await createOnce('ContactCard/set', withMembers, { accountId: account })).id;
}

export async function changeGroup(account: Id, id: Id, { name, added = [], removed = [] }: GroupChange): Promise<void> {
  const group = await loadCard(account, id);
  if (!group) throw new JmapError('notFound');
  const renaming = name === undefined ? {} : group.name ? { 'name/full': name } : { name: { full: name } };
  await patchCard(account, id, { ...renaming, ...membersPatch(group, added, removed) });
}

/** Whoever writes to a group has to learn who does not get the message. */
export function reportLeftOut({ leftOut }: Group): void {
  if (leftOut.length === 0) return;
  const names = leftOut.slice(0, NAMES_MAX).map((name) => isolate(name || text.contacts.unnamed));
  const list = formatList(leftOut.length > NAMES_MAX ? [...names, '…'] : names, 'plain');
  showToast(text.contacts.groups.leftOut(leftOut.length, list), { channel: 'group', durationMs: NOTICE_DURATION_MS });
}
