// The people and teams that something can be shared with (RFC 9670).
import { Batch, getAll } from '../jmap/request';
import { PRINCIPALS, session } from '../jmap/session';
import type { GetResponse, Id, QueryResponse } from '../jmap/types';
import { text } from '../text';
import { withoutBidiControls } from '../text/format';

export interface Principal {
  id: Id;
  /** A room is `location`, and another shared account is `other`. */
  type: 'individual' | 'group' | 'location' | 'other';
  name: string;
  email: string | null;
}

export const EVERYONE = 'everyone';
const PROPERTIES = ['type', 'name', 'email'];
const FOUND_MAX = 8;

/** False until the cluster is upgraded. */
export function hasSharing(): boolean {
  return PRINCIPALS in session().capabilities;
}

export async function loadPrincipals(ids: Id[]): Promise<Map<Id, Principal>> {
  const list = await getAll<Principal>('Principal', [...new Set(ids)], { properties: PROPERTIES });
  return new Map(list.map((principal) => [principal.id, principal]));
}

/** Somebody who is hidden from the address book is found only by the whole address. */
export async function findPrincipals(typed: string, excluded: Id[]): Promise<Principal[]> {
  const batch = new Batch();
  const filters = typed.includes('@') ? [{ email: typed }, { text: typed }] : [{ text: typed }];
  const requests = filters.map((filter) => {
    const query = batch.add<QueryResponse>('Principal/query', { filter, limit: 4 * FOUND_MAX });
    return batch.add<GetResponse<Principal>>('Principal/get', { '#ids': query.ref('/ids'), properties: PROPERTIES });
  });
  await batch.send();
  const found = new Map(requests.flatMap((request) => request.result().list).map((it) => [it.id, it]));
  return [...found.values()]
    .filter(({ id, type }) => type !== 'other' && type !== 'location' && !excluded.includes(id))
    .slice(0, FOUND_MAX);
}

export function nameOf(principal: Principal | undefined): string {
  if (!principal) return text.sharing.unknown;
  return principal.id === EVERYONE ? text.sharing.everyone : withoutBidiControls(principal.name);
}

/** What tells namesakes apart. */
export function detailOf(principal: Principal | undefined): string | undefined {
  if (principal?.id === EVERYONE) return text.sharing.everyoneDetail;
  if (principal?.type === 'group') return text.sharing.team;
  return principal?.email === principal?.name ? undefined : (principal?.email ?? undefined);
}
