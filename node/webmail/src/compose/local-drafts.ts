// Keeps open drafts in the browser, and makes sure that only one tab works on each.
import { accountId, accountKey } from '../jmap/session';
import type { Id } from '../jmap/types';
import { ENDED_SIGN_IN_MS_MAX, isDraftKey } from '../own-device';
import { readStored, removeStored, storedKeys, writeStored } from '../storage';
import type { Content } from './content';
import type { SendOrder } from './submission';

/** `draft.ts` describes them. */
export type Phase =
  | { name: 'editing' | 'closing' | 'ended' }
  | { name: 'discarding'; keepsInTrash: boolean }
  | { name: 'queued'; order: SendOrder }
  | { name: 'submitting'; order: SendOrder; emailId: Id };

export interface DraftRecord {
  /** Random. */
  key: string;
  /** The first part of the Message-ID. It changes when another client has taken over the versions so far. */
  versionKey: string;
  phase: Phase;
  content: Content;
  /** Whether `content` is newer than the version on the server. */
  isDirty: boolean;
  /** The newest version that the server has confirmed. */
  savedId?: Id;
  /** Older versions that are yet to be destroyed. */
  obsoleteIds: Id[];
}

/** Records of older releases lack both fields. */
interface StoredRecord extends DraftRecord {
  /** The storage key has only the address, which may pass to another account. */
  accountId?: Id;
  storedAtMs?: number;
}

/** A sign-in that ends by itself leaves its records behind. On their own device, the owner has this long to come back. */
const RECORD_AGE_MS_MAX = 7 * 24 * 60 * 60 * 1000;

const storageKey = (key: string) => accountKey(`draft ${key}`);

/** The storage keys of the records whose locks this tab has. */
const locked = new Set<string>();
/** Names the records that change. */
let changes: BroadcastChannel | undefined;

/** Returns whether it is stored. If not, the former record goes too: acting on it could send a message again. */
export function writeRecord(record: DraftRecord): boolean {
  const stored: StoredRecord = { ...record, accountId: accountId(), storedAtMs: Date.now() };
  const isStored = writeStored(storageKey(record.key), stored);
  if (isStored) changes?.postMessage(storageKey(record.key));
  else removeRecord(record.key);
  return isStored;
}

export function readRecord(key: string): DraftRecord | undefined {
  const stored = readStored(storageKey(key)) as StoredRecord | undefined;
  return (stored?.accountId ?? accountId()) === accountId() ? stored : undefined;
}

export function removeRecord(key: string): void {
  removeStored(storageKey(key));
  changes?.postMessage(storageKey(key));
}

/** Removes the old records of all accounts that no tab has open, and from now on outdated copies. It needs no session. */
export async function removeOutdatedRecords(): Promise<void> {
  // A tab that is duplicated, or opened by another, starts with copies of the records of that one.
  changes = new BroadcastChannel('drafts');
  changes.addEventListener('message', ({ data: name }: MessageEvent<string>) => {
    if (!locked.has(name)) removeStored(name, ['sessionStorage']);
  });
  for (const name of storedKeys('').filter(isDraftKey)) {
    const ageMsMax = storedKeys(name, ['sessionStorage']).length > 0 ? ENDED_SIGN_IN_MS_MAX : RECORD_AGE_MS_MAX;
    await navigator.locks.request(name, { ifAvailable: true }, (lock) => {
      const stored = lock && (readStored(name) as StoredRecord | undefined);
      if (!stored) return;
      if (stored.storedAtMs === undefined) writeStored(name, { ...stored, storedAtMs: Date.now() });
      else if (Date.now() - stored.storedAtMs > ageMsMax) removeStored(name);
    });
  }
}

export function recordKeys(): string[] {
  return storedKeys(storageKey('')).map((key) => key.slice(storageKey('').length));
}

/** Whether the server lacks some of its text, or has not yet taken it for sending. */
export function isPending({ phase: { name }, isDirty }: Pick<DraftRecord, 'phase' | 'isDirty'>): boolean {
  return name === 'queued' || name === 'submitting' || (name !== 'discarding' && isDirty);
}

export function allRecords(): DraftRecord[] {
  return recordKeys().flatMap((key) => readRecord(key) ?? []);
}

/** Resolves, with the function that releases the lock, once no other tab has it. Closing the tab releases it too. */
export function lockRecord(key: string, signal?: AbortSignal): Promise<() => void> {
  const name = storageKey(key);
  return new Promise((resolve, reject) => {
    const hold = async () => {
      locked.add(name);
      await new Promise<void>(resolve);
      locked.delete(name);
    };
    navigator.locks.request(name, { signal }, hold).catch(reject);
  });
}
