// The preferences that follow a person to every device. Those of one browser are in `preferences.ts`.
//
// Invariants
// - Any client can store anything under a name, so a value that is not valid counts as unset.
// - Reads and changes go out one at a time. A change is stored only on top of the values that it was applied to.
// - Until a node has answered with the preferences, the browser's copies count. An older node never does.
import { batch as batchSignals, computed, effect, signal } from '@preact/signals';
import { checked, JmapError } from '../jmap/errors';
import { onChange } from '../jmap/push';
import { Batch, call } from '../jmap/request';
import { accountId, accountKey, hasSession } from '../jmap/session';
import type { GetResponse, SetResponse } from '../jmap/types';
import { readStored, removeStored, writeStored } from '../storage';
import { text } from '../text';
import { UserError } from '../text/error';
import { coalesced } from './coalesced';

/** Attempts at a change while other devices keep changing preferences. */
const ATTEMPTS_MAX = 10;

export type IsValid<T> = (value: unknown) => value is T;

export interface AccountPreference<T> {
  /** It makes a component follow the preference, and has the changes that are under way. */
  readonly value: T;
  readonly set: (value: T) => Promise<void>;
  /** `change` may get a newer value, or its own result after a lost response. It must be pure, and safe to repeat. */
  readonly update: (change: (current: T) => T) => Promise<void>;
}

const stored = signal<{ state: string; values: ReadonlyMap<string, unknown> } | undefined>(undefined);
const lacksMethods = signal(false);
let markLoaded: () => void;
const firstAnswer = new Promise<void>((resolve) => (markLoaded = resolve));
let queue: Promise<unknown> = firstAnswer;

/** False at a node that is too old. Changes then stay in this browser. */
export const arePreferencesOnServer = computed(() => stored.value !== undefined || !lacksMethods.value);

/** Resolves once the server has been asked for the preferences, and has answered. */
export function preferencesLoaded(): Promise<void> {
  return firstAnswer;
}

/** With `isCached`, the browser keeps a copy, so that the value is known before the first response. */
export function accountPreference<T>(
  name: string,
  initial: NoInfer<T>,
  isValid: IsValid<T>,
  { isCached = false } = {},
): AccountPreference<T> {
  const key = () => accountKey(`preference ${name}`);
  const local = signal<{ value: T } | undefined>(undefined);
  const pending = signal<{ change: (current: T) => T }[]>([]);
  const confirmed = computed(() => {
    if (!stored.value && local.value) return local.value.value;
    const value = stored.value ? stored.value.values.get(name) : hasSession() ? readStored(key()) : undefined;
    return isValid(value) ? value : initial;
  });
  const shown = computed(() => pending.value.reduce((value, { change }) => change(value), confirmed.value));
  effect(() => {
    if (!stored.value) return;
    if (isCached && stored.value.values.has(name)) writeStored(key(), confirmed.value);
    else removeStored(key());
  });

  const update = (change: (current: T) => T) => {
    const entry = { change };
    const settle = () => (pending.value = pending.peek().filter((other) => other !== entry));
    pending.value = [...pending.peek(), entry];
    const attempt = async () => {
      if (!stored.peek() && !lacksMethods.peek()) await read();
      const value = change(confirmed.peek());
      const isInitial = JSON.stringify(value) === JSON.stringify(initial);
      if (arePreferencesOnServer.peek()) return write(name, isInitial ? null : value, settle);
      writeStored(key(), value);
      batchSignals(() => {
        local.value = { value };
        settle();
      });
    };
    return inTurn(() => untilCurrent(attempt)).finally(settle);
  };
  return {
    get value() {
      return shown.value;
    },
    set: (value) => update(() => value),
    update,
  };
}

function inTurn(task: () => Promise<void>): Promise<void> {
  const done = queue.then(task);
  queue = done.catch(() => undefined);
  return done;
}

async function untilCurrent(attempt: () => Promise<void>): Promise<void> {
  for (let attempts = 1; ; attempts++) {
    try {
      await attempt();
      return;
    } catch (error) {
      if (!(error instanceof JmapError)) throw error;
      if (error.type === 'overQuota') throw new UserError(text.common.errors.tooManyEntries);
      if (error.type !== 'stateMismatch' || attempts === ATTEMPTS_MAX) throw error;
      await read();
    }
  }
}

/** `null` removes the preference. `onStored` runs in one step with the change of `stored`. */
async function write(name: string, value: unknown, onStored: () => void): Promise<void> {
  const known = stored.peek();
  const args = { ifInState: known?.state, update: { [name]: { value } } };
  const { newState } = checked(await call<SetResponse>('Preference/set', args));
  const values = new Map(known?.values).set(name, value);
  if (value === null) values.delete(name);
  batchSignals(() => {
    stored.value = { state: newState, values };
    onStored();
  });
}

/** Adds the call to `batch`. Returns the function that takes its response. */
function request(batch: Batch): () => void {
  const get = batch.add<GetResponse<{ id: string; value: unknown }>>('Preference/get', { ids: null });
  return () => {
    try {
      const { state, list } = get.result();
      if (state !== stored.peek()?.state)
        stored.value = { state, values: new Map(list.map(({ id, value }) => [id, value])) };
    } catch (error) {
      if (!(error instanceof JmapError && error.type === 'unknownMethod')) throw error;
      lacksMethods.value = true;
    }
  };
}

async function read(): Promise<void> {
  const batch = new Batch();
  const accept = request(batch);
  await batch.send();
  accept();
}

/** Adds the first read to `batch`. Returns the function that takes its response, and never fails. */
export function requestPreferences(batch: Batch): () => void {
  const accept = request(batch);
  return () => {
    try {
      accept();
    } catch (error) {
      // Mail works without them, and the next read may succeed.
      console.error(error);
    }
    markLoaded();
  };
}

/** Reads them again whenever another device may have changed them. */
export function followPreferences(): void {
  const refresh = coalesced(() => inTurn(read).catch(() => undefined));
  onChange(['Preference'], () => void refresh(), accountId());
  document.addEventListener('visibilitychange', () => {
    if (!document.hidden) void refresh();
  });
}

export const isBoolean = (value: unknown) => typeof value === 'boolean';
export const isString = (value: unknown) => typeof value === 'string';

export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function isOneOf<const T>(...allowed: T[]): IsValid<T> {
  return (value): value is T => allowed.includes(value as T);
}

export function isListOf<T>(isItem: IsValid<T>): IsValid<T[]> {
  return (value): value is T[] => Array.isArray(value) && value.every(isItem);
}
