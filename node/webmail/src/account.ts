// What the account page does for webmail, because JMAP has no method for it.
import { fetchText, withRetries } from './jmap/connection';
import { JmapError } from './jmap/errors';
import { accountKey, forgetSession } from './jmap/session';
import { removeStored, storedKeys } from './storage';

function submit(fields: Record<string, string>): Promise<string> {
  return fetchText('/account/action', new URLSearchParams(fields));
}

/** From now on, mail from this address goes to Junk. */
export async function blockSender(address: string): Promise<void> {
  await withRetries(() => submit({ action: 'set-rule', pattern: address, effect: 'junk' }));
}

export async function unblockSender(address: string): Promise<void> {
  await submit({ action: 'remove-rule', item: address.toLowerCase() });
}

/** Ends the session, and removes all that the browser keeps of the account. */
export async function signOut(): Promise<void> {
  await submit({ action: 'sign-out' }).catch((error: unknown) => {
    if (!(error instanceof JmapError && error.type === 'signedOut')) throw error;
  });
  storedKeys(accountKey('')).forEach(removeStored);
  forgetSession();
  location.assign('/account/sign-in');
}

export function signInUrl(): string {
  return `/account/sign-in?next=${encodeURIComponent(location.pathname)}`;
}
