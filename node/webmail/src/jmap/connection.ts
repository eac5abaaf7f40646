// HTTP requests with the session cookie, their retries, and the state of the connection.
//
// Any node accepts the cookie, so a request that is repeated after a node has died reaches another one and works.
import { signal } from '@preact/signals';
import { ConnectionError, JmapError } from './errors';

/** The server demands it with the cookie. A page of another origin cannot send it. */
export const OWN_HEADER = { 'X-Holdfast-Request': '1' };

/** A search in a large account without an index takes this long. */
const RESPONSE_TIMEOUT_MS = 60_000;
const RETRY_DELAYS_MS = [200, 500, 1_000, 2_000, 3_000];
const RETRY_DELAY_MAX_MS = 5_000;
/** A failover is over within these attempts, and is not worth a warning. */
const SILENT_RETRIES = 3;

/** `restricted`: the account page demands something first, such as a new password. */
export const connection = signal<'online' | 'offline' | 'signedOut' | 'restricted'>('online');

/** Throws unless an HTTP status means success. `body` is the text of the response. */
export function checkStatus(status: number, body: string): void {
  if (status >= 200 && status < 300) return;
  if (status === 401) connection.value = 'signedOut';
  if (status === 0 || status === 408 || status === 429 || status >= 500) throw new ConnectionError(problemDetail(body));
  throw new JmapError(status === 401 ? 'signedOut' : `http${status}`, problemDetail(body));
}

/** The text of a problem details object (RFC 7807), or a plain text as it is. */
function problemDetail(body: string): string | undefined {
  try {
    return (JSON.parse(body) as { detail?: string }).detail;
  } catch {
    return body.startsWith('<') ? undefined : body;
  }
}

/** Sends one request, and returns the text of its response. */
export async function fetchText(url: string, body?: string | URLSearchParams): Promise<string> {
  const type = typeof body === 'string' ? { 'Content-Type': 'application/json' } : undefined;
  let status, text;
  try {
    const response = await fetch(url, {
      method: body === undefined ? 'GET' : 'POST',
      headers: { ...OWN_HEADER, ...type },
      body,
      signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS),
    });
    [status, text] = [response.status, await response.text()];
  } catch {
    throw new ConnectionError();
  }
  checkStatus(status, text);
  return text;
}

/** Repeats `attempt` for as long as it fails with a `ConnectionError`. It must be safe to repeat. */
export async function withRetries<T>(attempt: () => Promise<T>, signal?: AbortSignal): Promise<T> {
  for (let failures = 0; ; failures++) {
    signal?.throwIfAborted();
    try {
      const result = await attempt();
      connection.value = 'online';
      return result;
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      if (failures >= SILENT_RETRIES && connection.peek() === 'online') connection.value = 'offline';
      await delay(RETRY_DELAYS_MS[failures] ?? RETRY_DELAY_MAX_MS);
    }
  }
}

export function delay(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
