// Tells the stores when data has changed on the server (RFC 8620 7.3).
import { connection, delay } from './connection';
import { call } from './request';
import { expand, refreshSession, session } from './session';
import type { Id } from './types';

const PING_SECONDS = 20;
/** Without even a ping for this long, the node is taken for dead. */
const SILENCE_MAX_MS = 2.5 * PING_SECONDS * 1000;
const RECONNECT_DELAY_MS = 1_000;

/** Without `account`, it asks about any account. */
type IsChanged = (type: string, account?: Id) => boolean;

const listeners = new Set<{ types: string[]; listener: () => void; account?: Id }>();

/**
 * Calls `listener` whenever objects of one of these types may have changed: in `account`, or else in any.
 * Returns the function that ends this.
 */
export function onChange(types: string[], listener: () => void, account?: Id): () => void {
  const entry = { types, listener, account };
  listeners.add(entry);
  return () => listeners.delete(entry);
}

/** Calls the listeners of the types for which `isChanged` holds. */
export function announce(isChanged: IsChanged): void {
  for (const { types, listener, account } of [...listeners])
    if (types.some((type) => isChanged(type, account))) listener();
}

/** Listens for as long as the page is open. */
export async function listenForChanges(): Promise<never> {
  for (let failures = 0; ; failures++) {
    if (await listenOnce()) failures = 0;
    await delay(Math.min(RECONNECT_DELAY_MS * 2 ** failures, SILENCE_MAX_MS));
    // An event source does not say why it has failed. This waits for a node, and notices the end of the sign-in.
    while (!(await call('Core/echo', {}).catch(() => false))) await waitForRetry();
    // Behind a proxy that lets no events through, this polls.
    if (failures > 0) announce(() => true);
  }
}

/** Waits before the next attempt. After the end of a sign-in, the user may come back from a new one in another tab. */
function waitForRetry(): Promise<unknown> {
  if (connection.peek() === 'online') return delay(SILENCE_MAX_MS);
  return new Promise((resolve) => addEventListener('focus', resolve, { once: true }));
}

/** Resolves when the connection has ended, with whether it was ever open. */
function listenOnce(): Promise<boolean> {
  const url = expand(session().eventSourceUrl, { types: '*', closeafter: 'no', ping: String(PING_SECONDS) });
  const source = new EventSource(url);
  return new Promise((resolve) => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    let wasOpen = false;
    const end = () => {
      clearTimeout(timer);
      source.close();
      resolve(wasOpen);
    };
    const notify = (isChanged: IsChanged) => {
      clearTimeout(timer);
      timer = setTimeout(end, SILENCE_MAX_MS);
      announce(isChanged);
    };
    notify(() => false);
    source.addEventListener('error', end);
    source.addEventListener('ping', () => notify(() => false));
    // Anything may have changed while there was no connection.
    source.addEventListener('open', () => {
      wasOpen = true;
      notify(() => true);
    });
    source.addEventListener('state', (event: MessageEvent<string>) => {
      const { changed } = JSON.parse(event.data) as { changed: Record<string, Record<string, string>> };
      const entries = Object.entries(changed);
      // A share has begun, or has ended. If this fails, the next response shows that the session is outdated.
      if (entries.some(([id, states]) => !(id in session().accounts) || Object.keys(states).length === 0))
        refreshSession().catch(() => undefined);
      notify((type, account) => entries.some(([id, states]) => (account ?? id) === id && type in states));
    });
  });
}
