// The addresses that the account may send from (RFC 8621 6). The browser keeps them, so a composer opens at once.
import type { Signal } from '@preact/signals';
import { call } from '../jmap/request';
import { accountKey, session } from '../jmap/session';
import type { Address, GetResponse, Id } from '../jmap/types';
import { storedSignal } from '../storage';
import { coalesced } from '../store/coalesced';
import { text } from '../text';
import { UserError } from '../text/error';
import { isSameEmail } from './addresses';

export interface Identity {
  id: Id;
  name: string;
  email: string;
  replyTo: Address[] | null;
  bcc: Address[] | null;
  textSignature: string;
  htmlSignature: string;
  mayDelete: boolean;
}

let known: Signal<Identity[]> | undefined;

/** The account's main address comes first. */
export function identities(): Signal<Identity[]> {
  return (known ??= storedSignal<Identity[]>(accountKey('identities'), []));
}

export const loadIdentities = coalesced(async () => {
  const { list } = await call<GetResponse<Identity>>('Identity/get', { ids: null });
  const rank = ({ email }: Identity) => (isSameEmail(email, session().username) ? 0 : 1);
  identities().value = list.sort((a, b) => rank(a) - rank(b));
});

export async function requireIdentities(): Promise<[Identity, ...Identity[]]> {
  if (identities().value.length === 0) await loadIdentities();
  const [first, ...others] = identities().value;
  if (!first) throw new UserError(text.compose.noIdentity);
  return [first, ...others];
}
