// Keeps the copy of recent mail up to date while webmail is open. One tab works on it at a time.
import { signal } from '@preact/signals';
import { delay } from '../jmap/connection';
import { ConnectionError, JmapError } from '../jmap/errors';
import { onChange } from '../jmap/push';
import { accountId, storeSession } from '../jmap/session';
import { coalesced } from '../store/coalesced';
import { INDEX_PATH, type CopyIndex } from './copy';
import { storeBodies, type BodyTotals } from './copy-bodies';
import { readIndex } from './copy-index';
import { copyName } from './copy-name';
import { isReadingCopy } from './state';
import { readJson, writeJson } from './stores';

/** Before each round, so that the screen and a burst of changes come first. */
const PAUSE_MS = 1_500;
const RETRY_PAUSE_MS = 30_000;
/** Between rounds, the index catches up with the changes. */
const BATCHES_PER_ROUND = 8;

/** `undefined` until the first round has ended. */
export const copyStatus = signal<BodyTotals | 'failed' | undefined>(undefined);

/** Returns the function that ends this. */
export function keepCopy(): () => void {
  let isStopped = false;
  let retry: ReturnType<typeof setTimeout> | undefined;
  const update = coalesced(async () => {
    await delay(PAUSE_MS);
    clearTimeout(retry);
    try {
      const totals = await navigator.locks.request('mail copy', () => (isStopped ? undefined : runRound()));
      if (!totals || isStopped) return;
      copyStatus.value = totals;
      if (!totals.isComplete) void update();
    } catch (error) {
      if (error instanceof ConnectionError) retry = setTimeout(() => void update(), RETRY_PAUSE_MS);
      else if (!(error instanceof JmapError)) copyStatus.value = 'failed';
      else console.error(error);
    }
  });
  const unsubscribe = onChange(['Email', 'Mailbox', 'Preference'], () => void update(), accountId());
  void update();
  return () => {
    isStopped = true;
    copyStatus.value = undefined;
    unsubscribe();
  };
}

async function runRound(): Promise<BodyTotals | undefined> {
  const name = copyName();
  if (!name || isReadingCopy.peek()) return undefined;
  const cache = await caches.open(name);
  const index = await readIndex(await readJson<CopyIndex>(cache, INDEX_PATH));
  await writeJson(cache, INDEX_PATH, index);
  // A start without a connection needs it, and the end of an earlier sign-in has removed it.
  if (copyName()) storeSession();
  return storeBodies(cache, index, BATCHES_PER_ROUND);
}
