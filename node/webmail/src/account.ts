// What webmail does with the account itself: blocking a sender, and signing in and out.
import { fetchText } from './jmap/connection';
import { checked, JmapError } from './jmap/errors';
import { call } from './jmap/request';
import type { GetResponse, Id, SetResponse } from './jmap/types';
import { eraseAccountData } from './own-device';
import { text } from './text';
import { UserError } from './text/error';

type Effect = 'allow' | 'junk' | 'deny';

/** From now on, mail from this address goes to Junk. `undo` restores the former rule. */
export async function blockSender(address: string): Promise<'alreadyBlocked' | { undo: () => Promise<unknown> }> {
  const { list } = await call<GetResponse<{ id: Id; effect: Effect }>>('SenderRule/get', { ids: null });
  // The server normalises the pattern, so only it can tell which rule is for this address.
  const create = { rule: { pattern: address, kind: 'address', effect: 'junk' } };
  const response = await call<SetResponse>('SenderRule/set', { create });
  const refusal = response.notCreated?.rule;
  if (refusal?.type === 'overQuota') throw new UserError(text.common.errors.tooManyEntries);
  const id = refusal?.existingId ?? checked(response).created?.rule?.id ?? '';
  // A rule that exists and was not listed is that of an attempt whose response was lost.
  const former = list.find((rule) => rule.id === id)?.effect;
  if (!former) return { undo: () => removeRule(id) };
  if (former !== 'allow') return 'alreadyBlocked';
  await setEffect(id, 'junk');
  return { undo: () => setEffect(id, former) };
}

async function setEffect(id: Id, effect: Effect): Promise<void> {
  checked(await call<SetResponse>('SenderRule/set', { update: { [id]: { effect } } }));
}

async function removeRule(id: Id): Promise<void> {
  const response = await call<SetResponse>('SenderRule/set', { destroy: [id] });
  if (response.notDestroyed?.[id]?.type !== 'notFound') checked(response);
}

/** Ends the session, and removes all that the browser keeps of the account. */
export async function signOut(): Promise<void> {
  await fetchText('/account/action', new URLSearchParams({ action: 'sign-out' })).catch((error: unknown) => {
    if (!(error instanceof JmapError && error.type === 'signedOut')) throw error;
  });
  await eraseAccountData();
  location.assign('/account/sign-in');
}

export function signInUrl(): string {
  return `/account/sign-in?next=${encodeURIComponent(location.pathname)}`;
}
