// The addresses that the user has written to, by the extension `Recipient/suggest`.
import { call } from '../jmap/request';
import type { Address } from '../jmap/types';
import { accountPreference, isRecord } from '../store/account-preferences';

const ADDRESSES_MAX = 20;
/** A node keeps what it has read for much longer. */
const PREPARE_PAUSE_MS = 60_000;

/** The server skips these addresses, which are in lower case. */
const hidden = accountPreference<Record<string, unknown>>('hidden-recipients', {}, isRecord);
let preparedAtMs = -Infinity;

/** It never fails: an older node does not know the method. */
export async function findWrittenTo(typed: string, limit = ADDRESSES_MAX): Promise<Address[]> {
  const request = call<{ list: Address[] }>('Recipient/suggest', { text: typed, limit }, { retry: false });
  const { list } = await request.catch(() => ({ list: [] }));
  return list.map(({ name, email }) => ({ name, email }));
}

/** The first call at a node reads all sent mail, which should be over when the user has typed a name. */
export function prepareWrittenTo(): void {
  if (Date.now() - preparedAtMs < PREPARE_PAUSE_MS) return;
  preparedAtMs = Date.now();
  void findWrittenTo('', 0);
}

export function isHidden({ email }: Address): boolean {
  return Object.hasOwn(hidden.value, email.toLowerCase());
}

export function hideRecipient({ email }: Address): Promise<void> {
  return hidden.update((all) => ({ ...all, [email.toLowerCase()]: true }));
}

/** Writing to an address calls this too, so none stays hidden by mistake. */
export async function unhideRecipients(addresses: Address[]): Promise<void> {
  const emails = new Set(addresses.filter(isHidden).map(({ email }) => email.toLowerCase()));
  if (emails.size > 0)
    await hidden.update((all) => Object.fromEntries(Object.entries(all).filter(([email]) => !emails.has(email))));
}
