// Tells the stores when data has changed on the server (RFC 8620 7.3).
import { connection, delay } from './connection';
import { call } from './request';
import { accountId, expand, session } from './session';

const PING_SECONDS = 20;
/** Without even a ping for this long, the node is taken for dead. */
const SILENCE_MAX_MS = 2.5 * PING_SECONDS * 1000;
const RECONNECT_DELAY_MS = 1_000;

const listeners = new Set<{ types: string[]; listener: () => void }>();

/** Calls `listener` whenever objects of one of these types may have changed. Returns the function that ends this. */
export function onChange(types: string[], listener: () => void): () => void {
  const entry = { types, listener };
  listeners.add(entry);
  return () => listeners.delete(entry);
}

/** Calls the listeners of the types for which `isChanged` holds. */
export function announce(isChanged: (type: string) => boolean): void {
  for (const { types, listener } of [...listeners]) if (types.some(isChanged)) listener();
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
    const notify = (isChanged: (type: string) => boolean) => {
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
      notify((type) => type in (changed[accountId()] ?? {}));
    });
  });
}
