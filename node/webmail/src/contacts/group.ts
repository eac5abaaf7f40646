// What stands for several recipients: a card that names its members, a label on cards, or an imported list. No I/O.
import type { Address, IdSet, Patch } from '../jmap/types';
import { addressesOf, isDistributionList, titleOf, type Card } from './card';

export interface Group {
  name: string;
  /** The preferred one of each member. */
  addresses: Address[];
  /** The names of the members that have no address. */
  leftOut: string[];
}

/** What imports put on cards by themselves. */
const AUTOMATIC_LABELS = /^((system group: )?my ?contacts|starred|distribution list)$/i;
const UID_PREFIX = /^urn:uuid:/i;

export function isGroup(card: Card): boolean {
  return card.kind === 'group' || card.members !== undefined;
}

/** Clients differ in whether a uid has the prefix. */
export function bareUid(uid = ''): string {
  return uid.replace(UID_PREFIX, '');
}

export function hasMember(group: Card, card: Card): boolean {
  return Object.keys(group.members ?? {}).some((uid) => bareUid(uid) === bareUid(card.uid));
}

/** The labels that a person has chosen. */
export function labelsOf(card: Card): string[] {
  const sources = card['holdfast.invalid:origins']?.map(({ source }) => `from ${source}`) ?? [];
  return Object.keys(card.keywords ?? {}).filter((label) => !AUTOMATIC_LABELS.test(label) && !sources.includes(label));
}

/** `members` include those of nested groups. */
export function groupOf(name: string, members: Card[]): Group {
  const [addresses, leftOut] = [new Map<string, Address>(), [] as string[]];
  for (const member of members) {
    const usable = addressesOf(member).filter(({ email }) => email.includes('@'));
    if (usable.length === 0 && !isGroup(member)) leftOut.push(titleOf(member));
    for (const address of isDistributionList(member) ? usable : usable.slice(0, 1))
      if (!addresses.has(address.email.toLowerCase())) addresses.set(address.email.toLowerCase(), address);
  }
  return { name, addresses: [...addresses.values()], leftOut };
}

/** It names single members where it can, so that what another client changes meanwhile stays. */
export function membersPatch(group: Card, added: Card[], removed: Card[]): Patch {
  const old = Object.keys(group.members ?? {});
  // The server adds the prefix in Apple's form of a group, and shows it only in the other one.
  const hasPrefixes = old.some((uid) => UID_PREFIX.test(uid));
  const fresh = added
    .filter((card) => !hasMember(group, card))
    .map(({ uid = '' }) => (hasPrefixes ? uid : bareUid(uid)));
  const removedUids = new Set(removed.map(({ uid }) => bareUid(uid)));
  const gone = old.filter((uid) => removedUids.has(bareUid(uid)));
  if (fresh.length + gone.length === 0) return {};
  if (gone.length === old.length) {
    const members: IdSet = Object.fromEntries(fresh.map((uid) => [uid, true]));
    return { members: fresh.length > 0 ? members : null };
  }
  const path = (uid: string) => `members/${uid.replaceAll('~', '~0').replaceAll('/', '~1')}`;
  return Object.fromEntries<true | null>([
    ...fresh.map((uid) => [path(uid), true] as const),
    ...gone.map((uid) => [path(uid), null] as const),
  ]);
}
