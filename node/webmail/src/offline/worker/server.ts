// The service worker's requests. They carry the session cookie, and are never repeated.
import type { Session } from '../../jmap/types';
import { usingOf } from '../../jmap/using';
import { BACKGROUND_TIMEOUT_MS } from '../limits';

export class SignedOut extends Error {}

type Call = [name: string, arguments: Record<string, unknown>];

export class Server {
  readonly accountId: string;

  private constructor(readonly session: Session) {
    this.accountId = session.primaryAccounts['urn:ietf:params:jmap:mail'] ?? '';
  }

  /** The worker keeps no session, so this finds out who is signed in now. */
  static async open(): Promise<Server> {
    return new Server(await fetchJson<Session>('/.well-known/jmap'));
  }

  /** The id of a call is its position. It fails if one call does. */
  async send<Responses extends unknown[]>(...calls: Call[]): Promise<Responses> {
    const methodCalls = calls.map(([name, args], position) => [
      name,
      name.startsWith('PushSubscription/') ? args : { accountId: this.accountId, ...args },
      String(position),
    ]);
    const body = JSON.stringify({ using: usingOf(this.session.capabilities, calls), methodCalls });
    const { methodResponses } = await fetchJson<{ methodResponses: Call[] }>(this.session.apiUrl, body);
    const error = methodResponses.find(([name]) => name === 'error');
    if (error) throw new Error(`a method has failed: ${String(error[1].type)}`);
    return methodResponses.map(([, response]) => response) as Responses;
  }
}

async function fetchJson<T>(url: string, body?: string): Promise<T> {
  const response = await fetch(url, {
    method: body === undefined ? 'GET' : 'POST',
    headers: { 'X-Holdfast-Request': '1', ...(body !== undefined && { 'Content-Type': 'application/json' }) },
    body,
    signal: AbortSignal.timeout(BACKGROUND_TIMEOUT_MS),
  });
  if (response.status === 401) throw new SignedOut();
  if (!response.ok) throw new Error(`${url} has the status ${response.status}`);
  return (await response.json()) as T;
}

/** For what the worker has to recognise later, but must not keep. */
export async function digest(value: string): Promise<string> {
  const bytes = new Uint8Array(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(value)), 0, 12);
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
