// The device's copy of recent mail: its format, and reading it.
//
// | path in the cache | has                                                              |
// |-------------------|------------------------------------------------------------------|
// | `/index`          | the `CopyIndex`, which is replaced in one step                   |
// | `/sizes`          | the bytes of each body that was downloaded, or 0 if it has none  |
// | `/body/ID`        | an email as `Email/get` gives it, with its pictures as data URLs |
import type { Invocation } from '../jmap/request';
import { accountId } from '../jmap/session';
import type { Address, Id, Mailbox } from '../jmap/types';
import type { EmailState, EmailSummary, Thread } from '../store/emails';
import { answerCalls, type Body } from './copy-answers';
import { copyName } from './copy-name';
import { COPY_AGE_MS_MAX } from './limits';
import { readJson } from './stores';
import { unsentChanges } from './unsent-changes';

export type CopiedEmail = EmailState & EmailSummary & { from: Address[] | null; size: number };

export interface CopyIndex {
  /** By `Date.now()`. */
  madeAtMs: number;
  /** The properties of `emails`. Another release may want others. */
  properties: string[];
  /** The server's state of emails. What has changed after it may be missing here. */
  state: string;
  mailboxes: Mailbox[];
  /** The response of `Preference/get`. An older node has none. */
  preferences?: Record<string, unknown>;
  /** Each has only emails that are here. */
  threads: Thread[];
  emails: CopiedEmail[];
}

export const INDEX_PATH = '/index';
export const SIZES_PATH = '/sizes';
export const bodyPath = (id: Id) => `/body/${id}`;

/** It does not create the cache. */
async function openCopy(): Promise<{ cache: Cache; index: CopyIndex } | undefined> {
  const name = copyName();
  if (!name || !(await caches.has(name))) return undefined;
  const cache = await caches.open(name);
  const index = await readJson<CopyIndex>(cache, INDEX_PATH);
  if (!index || Date.now() - index.madeAtMs < COPY_AGE_MS_MAX) return index && { cache, index };
  await caches.delete(name);
  return undefined;
}

/** When the copy was made, if there is one. */
export async function copyTime(): Promise<number | undefined> {
  return (await openCopy())?.index.madeAtMs;
}

/** `undefined` unless the copy can answer all of the calls. */
export async function answerFromCopy(calls: Invocation[]): Promise<Invocation[] | undefined> {
  const copy = calls.every(([, args]) => args.accountId === accountId()) ? await openCopy() : undefined;
  return copy && answerCalls(calls, copy.index, unsentChanges(), (id) => readJson<Body>(copy.cache, bodyPath(id)));
}
