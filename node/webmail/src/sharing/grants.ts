// Reads and changes with whom a folder, an address book or a calendar is shared.
import { checked, JmapError } from '../jmap/errors';
import { announce } from '../jmap/push';
import { call } from '../jmap/request';
import type { GetResponse, Id, SetResponse } from '../jmap/types';
import { compareText } from '../text/locale';
import { presetOf, rightsOf, type CollectionType, type Preset, type Rights } from './presets';
import { loadPrincipals, nameOf, type Principal } from './principals';

export interface Collection {
  type: CollectionType;
  accountId: Id;
  id: Id;
  name: string;
}

export interface Grant {
  principalId: Id;
  principal?: Principal;
  preset?: Preset;
}

export interface Shared {
  id: Id;
  name: string;
  shareWith?: Record<Id, Rights> | null;
}

/** Without `ids`, all of the account. */
export async function readShared(type: CollectionType, accountId: Id, ids: Id[] | null = null): Promise<Shared[]> {
  return (await call<GetResponse<Shared>>(`${type}/get`, { accountId, ids, properties: ['name', 'shareWith'] })).list;
}

export function principalIdsOf(all: Shared[]): Id[] {
  return all.flatMap(({ shareWith }) => Object.keys(shareWith ?? {}));
}

/** In the order of the names. */
export function grantsOf(type: CollectionType, { shareWith }: Shared, principals: Map<Id, Principal>): Grant[] {
  return Object.entries(shareWith ?? {})
    .map(([id, rights]) => ({ principalId: id, principal: principals.get(id), preset: presetOf(type, rights) }))
    .sort((a, b) => compareText(nameOf(a.principal), nameOf(b.principal)));
}

export async function loadGrants({ type, accountId, id }: Collection): Promise<Grant[]> {
  const [shared] = await readShared(type, accountId, [id]);
  if (!shared) throw new JmapError('notFound');
  return grantsOf(type, shared, await loadPrincipals(principalIdsOf([shared])));
}

/** Without `preset`, it ends the access. It names one grantee, and so keeps what others change meanwhile. */
export async function setGrant({ type, accountId, id }: Collection, principalId: Id, preset?: Preset): Promise<void> {
  const patch = { [`shareWith/${principalId}`]: preset ? rightsOf(type, preset) : null };
  try {
    checked(await call<SetResponse>(`${type}/set`, { accountId, update: { [id]: patch } }));
  } finally {
    announce((changed) => changed === type);
  }
}
