// What the account page does for webmail, because JMAP has no method for it.
import { fetchText, withRetries } from './jmap/connection';
import { JmapError } from './jmap/errors';
import { accountKey, forgetSession } from './jmap/session';
import { removeStored, storedKeys } from './storage';

function submit(fields: Record<string, string>): Promise<string> {
  return fetchText('/account/action', new URLSearchParams(fields));
}

/** The effects of the user's rules by their patterns, or `undefined` if the account page cannot list them now. */
async function readRules(): Promise<Map<string, string | undefined> | undefined> {
  const html = await withRetries(() => fetchText('/account/frame/senders'));
  const page = new DOMParser().parseFromString(html, 'text/html');
  // A row describes its effect in the words of the form's option.
  const options = [...page.querySelectorAll<HTMLOptionElement>('select[name=effect] option')];
  if (options.length === 0) return undefined;
  const rules = [...page.querySelectorAll('tbody tr')].map(({ children: [pattern, effect] }) => {
    return [pattern?.textContent ?? '', options.find(({ text }) => text === effect?.textContent)?.value] as const;
  });
  return new Map(rules);
}

/** From now on, mail from this address goes to Junk. `undo` restores the former rule, and is absent if that is unknown. */
export async function blockSender(address: string): Promise<'alreadyBlocked' | { undo?: () => Promise<unknown> }> {
  const pattern = address.toLowerCase();
  const setRule = (effect: string) => withRetries(() => submit({ action: 'set-rule', pattern, effect }));
  const rules = await readRules();
  const former = rules?.get(pattern);
  if (former === 'junk' || former === 'deny') return 'alreadyBlocked';
  await setRule('junk');
  if (former) return { undo: () => setRule(former) };
  return rules?.has(pattern) === false ? { undo: () => submit({ action: 'remove-rule', item: pattern }) } : {};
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
