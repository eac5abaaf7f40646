// Method calls (RFC 8620 3). Calls that depend on each other go into one `Batch`, and cost one round trip.
import { fetchText, withRetries } from './connection';
import { ConnectionError, JmapError } from './errors';
import { accountId, coreLimit, refreshSession, session } from './session';
import type { GetResponse, Id } from './types';
import { usingOf } from './using';

type Arguments = Record<string, unknown>;
export type Invocation = [name: string, arguments: Arguments, callId: string];

/** Errors after which the same call may succeed, as during the failover of a group. */
const TEMPORARY_ERRORS = ['serverUnavailable', 'serverPartialFail'];

export const OR_COPY: SendOptions = { allowsCopy: true };

const NO_RESPONSE: Invocation = ['error', { type: 'serverFail' }, ''];

export interface SendOptions {
  /** False if the calls are not safe to repeat. A `ConnectionError` then leaves their outcome unknown. */
  retry?: boolean;
  /** Ends the retries. */
  signal?: AbortSignal;
  /** Whether a call that fails for now leaves the others valid, as those for other accounts are. */
  allowsPartial?: boolean;
  /** Whether the device's copy of recent mail may answer while the server does not. Only for reads of what is to be shown. */
  allowsCopy?: boolean;
}

/** Gives the responses to `calls`: those of `ask`, which sends them until its signal ends that, or others. */
export type Fallback = (
  calls: Invocation[],
  ask: (signal?: AbortSignal) => Promise<Invocation[]>,
  signal?: AbortSignal,
) => Promise<Invocation[]>;

let fallback: Fallback | undefined;
/** The requests under way that change something else than emails and drafts, which keep track of their own. */
export let unansweredChanges = 0;

/** The responses to requests that were sent ahead, by the bodies of those. */
const sentAhead = new Map<string, Promise<string>>();

/** Forgets the responses of `sendAhead` that no batch has taken, before they are outdated. */
export function dropSentAhead(): void {
  sentAhead.clear();
}

/** It gets the requests with `allowsCopy`. */
export function setFallback(chosen: Fallback): void {
  fallback = chosen;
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

  constructor(private readonly account = accountId()) {}

  /** `accountId` is that of the batch unless `args` has one. */
  add<T>(name: string, args: Arguments): Call<T> {
    const callId = String(this.calls.length);
    this.calls.push([name, { ...args, accountId: args.accountId ?? this.account }, callId]);
    return {
      ref: (path) => ({ resultOf: callId, name, path }),
      result: () => {
        const [kind, response] = this.responses.find((invocation) => invocation[2] === callId) ?? NO_RESPONSE;
        if (kind === 'error') throw new JmapError(String(response.type), response.description as string | undefined);
        return response as T;
      },
    };
  }

  async send({ retry = true, signal, allowsPartial = false, allowsCopy = false }: SendOptions = {}): Promise<void> {
    const ask = (until?: AbortSignal) =>
      retry ? withRetries(() => this.attempt(allowsPartial), until) : this.attempt(allowsPartial);
    const changes = Number(this.calls.some(([name]) => /^(?!Email).*\/set$/.test(name)));
    unansweredChanges += changes;
    try {
      this.responses = await (allowsCopy && fallback ? fallback(this.calls, ask, signal) : ask(signal));
    } finally {
      unansweredChanges -= changes;
    }
  }

  /** Only for reads. The next batch with the same calls takes the outcome as that of its first attempt. */
  sendAhead(): void {
    const body = this.body();
    const response = fetchText(session().apiUrl, body);
    response.catch(() => undefined);
    sentAhead.set(body, response);
  }

  private body(): string {
    return JSON.stringify({ using: usingOf(session().capabilities, this.calls), methodCalls: this.calls });
  }

  private async attempt(allowsPartial: boolean): Promise<Invocation[]> {
    const body = this.body();
    const ahead = sentAhead.get(body);
    sentAhead.delete(body);
    let text;
    try {
      text = await (ahead ?? fetchText(session().apiUrl, body));
    } catch (error) {
      // A stored session may name a capability that is gone, and only a new one shows why the account is refused.
      const state = session().state;
      if (error instanceof JmapError && ['http400', 'http403'].includes(error.type)) await refreshSession();
      throw session().state === state ? error : new ConnectionError();
    }
    const response = JSON.parse(text) as { methodResponses: Invocation[]; sessionState: string };
    if (response.sessionState !== session().state) await refreshSession();
    const isTemporary = ([name, { type }]: Invocation) => name === 'error' && TEMPORARY_ERRORS.includes(String(type));
    if (!allowsPartial && response.methodResponses.some(isTemporary)) throw new ConnectionError();
    return response.methodResponses;
  }
}

/** Sends one method call. */
export async function call<T>(name: string, args: Arguments, options?: SendOptions): Promise<T> {
  const batch = new Batch();
  const only = batch.add<T>(name, args);
  await batch.send(options);
  return only.result();
}

/** Asks many accounts the same, with `callsEach` calls for each. A shared account that does not answer gives no result. */
export async function askEach<T>(
  accounts: Id[],
  callsEach: number,
  add: (batch: Batch, account: Id) => Call<T>,
  options?: SendOptions,
): Promise<{ account: Id; result: T }[]> {
  const answers = [];
  for (const chunk of chunks(accounts, Math.floor(coreLimit('maxCallsInRequest') / callsEach))) {
    const batch = new Batch();
    const calls = chunk.map((account) => ({ account, request: add(batch, account) }));
    await batch.send({ ...options, allowsPartial: true });
    for (const { account, request } of calls) {
      try {
        answers.push({ account, result: request.result() });
      } catch (error) {
        if (account === accountId()) throw error;
      }
    }
  }
  return answers;
}

/** A `/get` for any number of ids. Objects that are gone are left out. */
export async function getAll<T>(type: string, ids: Id[], args: Arguments = {}, options?: SendOptions): Promise<T[]> {
  const lists = [];
  for (const chunk of chunks(ids, coreLimit('maxObjectsInGet'))) {
    lists.push((await call<GetResponse<T>>(`${type}/get`, { ...args, ids: chunk }, options)).list);
  }
  return lists.flat();
}

export function chunks<T>(items: T[], size: number): T[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, index) =>
    items.slice(index * size, (index + 1) * size),
  );
}
