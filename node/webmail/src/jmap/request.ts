// Method calls (RFC 8620 3). Calls that depend on each other go into one `Batch`, and cost one round trip.
import { fetchText, withRetries } from './connection';
import { ConnectionError, JmapError } from './errors';
import { accountId, coreLimit, refreshSession, session } from './session';
import type { GetResponse, Id } from './types';

type Arguments = Record<string, unknown>;
type Invocation = [name: string, arguments: Arguments, callId: string];

/** Errors after which the same call may succeed, as during the failover of a group. */
const TEMPORARY_ERRORS = ['serverUnavailable', 'serverPartialFail'];

const NO_RESPONSE: Invocation = ['error', { type: 'serverFail' }, ''];

export interface SendOptions {
  /** False if the calls are not safe to repeat. A `ConnectionError` then leaves their outcome unknown. */
  retry?: boolean;
  /** Ends the retries. */
  signal?: AbortSignal;
}

export interface Call<T> {
  /** A result reference (3.7), for an argument whose name starts with `#`. */
  ref(path: string): unknown;
  /** The response, once the batch is sent. Throws if the method has failed. */
  result(): T;
}

export class Batch {
  private readonly calls: Invocation[] = [];
  private responses: Invocation[] = [];

  /** `accountId` is the user's own unless `args` has one. */
  add<T>(name: string, args: Arguments): Call<T> {
    const callId = String(this.calls.length);
    this.calls.push([name, { accountId: accountId(), ...args }, callId]);
    return {
      ref: (path) => ({ resultOf: callId, name, path }),
      result: () => {
        const [kind, response] = this.responses.find((invocation) => invocation[2] === callId) ?? NO_RESPONSE;
        if (kind === 'error') throw new JmapError(String(response.type), response.description as string | undefined);
        return response as T;
      },
    };
  }

  send({ retry = true, signal }: SendOptions = {}): Promise<void> {
    return retry ? withRetries(() => this.attempt(), signal) : this.attempt();
  }

  private async attempt(): Promise<void> {
    const body = JSON.stringify({ using: Object.keys(session().capabilities), methodCalls: this.calls });
    let text;
    try {
      text = await fetchText(session().apiUrl, body);
    } catch (error) {
      // A stored session may name a capability that is gone, and only a new one shows why the account is refused.
      const state = session().state;
      if (error instanceof JmapError && ['http400', 'http403'].includes(error.type)) await refreshSession();
      throw session().state === state ? error : new ConnectionError();
    }
    const response = JSON.parse(text) as { methodResponses: Invocation[]; sessionState: string };
    if (response.sessionState !== session().state) await refreshSession();
    this.responses = response.methodResponses;
    if (this.responses.some(([name, { type }]) => name === 'error' && TEMPORARY_ERRORS.includes(String(type)))) {
      throw new ConnectionError();
    }
  }
}

/** Sends one method call. */
export async function call<T>(name: string, args: Arguments, options?: SendOptions): Promise<T> {
  const batch = new Batch();
  const only = batch.add<T>(name, args);
  await batch.send(options);
  return only.result();
}

/** A `/get` for any number of ids. Objects that are gone are left out. */
export async function getAll<T>(type: string, ids: Id[], args: Arguments = {}): Promise<T[]> {
  const lists = [];
  for (const chunk of chunks(ids, coreLimit('maxObjectsInGet'))) {
    lists.push((await call<GetResponse<T>>(`${type}/get`, { ...args, ids: chunk })).list);
  }
  return lists.flat();
}

export function chunks<T>(items: T[], size: number): T[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, index) =>
    items.slice(index * size, (index + 1) * size),
  );
}
