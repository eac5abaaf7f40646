// Answers reads from the device's copy of recent mail while the server does not answer.
//
// Invariants
// - The tab begins to read from the copy only when a read of the user's own account has just failed.
// - When it ends, the unsent changes go out first, and then all that is shown is read again.
// - A read that the copy cannot answer waits for the server, like any other.
import { connection, delay } from '../jmap/connection';
import { ConnectionError } from '../jmap/errors';
import { announce } from '../jmap/push';
import { call, type Fallback, type Invocation } from '../jmap/request';
import { isOwnDevice } from '../own-device';
import { mailAccount } from '../store/accounts';
import { sendLeftChanges } from '../store/email-writes';
import { copying } from './copying';
import { PROBE_AFTER_MS, PROBE_TIMEOUT_MS } from './limits';
import { copiedAtMs, isReadingCopy, until } from './state';

let probing: Promise<void> | undefined;

export const readOrFallBack: Fallback = async (calls, ask, signal) => {
  if (!isOwnDevice.peek()) return ask(signal);
  let stored = await storedAnswers(calls);
  if (stored) return stored;
  const ended = new AbortController();
  const end = () => ended.abort(signal?.reason);
  if (signal?.aborted) end();
  signal?.addEventListener('abort', end);
  const asking = ask(ended.signal);
  const isFailing = !navigator.onLine || connection.peek() === 'offline';
  const probe = () => {
    probeServer();
    timer = setTimeout(probe, PROBE_AFTER_MS);
  };
  let timer = setTimeout(probe, isFailing ? 0 : PROBE_AFTER_MS);
  try {
    await until(() => isReadingCopy.value, asking);
    stored = await storedAnswers(calls);
    return stored ?? (await asking);
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener('abort', end);
    end();
  }
};

async function storedAnswers(calls: Invocation[]): Promise<Invocation[] | undefined> {
  const responses = isReadingCopy.peek() ? await copying.loaded.peek()?.answerFromCopy(calls) : undefined;
  return isReadingCopy.peek() ? responses : undefined;
}

/** Resolves to whether a node has answered for the user's own account, also with a refusal. */
function reachAccount(retry: boolean): Promise<boolean> {
  return call('Mailbox/get', { ids: [] }, { retry }).then(
    () => true,
    (error: unknown) => !(error instanceof ConnectionError),
  );
}

/** Turns to the copy, unless the server answers. A slow search, or a shared account that is down, is no reason for that. */
export function probeServer(): void {
  probing ??= Promise.race([reachAccount(false), delay(PROBE_TIMEOUT_MS)])
    .then((isReached) => (isReached ? undefined : readCopyUntilReached()))
    .catch(console.error)
    .finally(() => (probing = undefined));
}

async function readCopyUntilReached(): Promise<void> {
  const [account, time] = [mailAccount(), await (await copying.load()).copyTime()];
  if (time === undefined) return;
  copiedAtMs.value = time;
  if (connection.peek() === 'online') connection.value = 'offline';
  const catchUp = async () => {
    await reachAccount(true);
    sendLeftChanges(account);
    for (let queue; queue !== account.writeQueue;) await (queue = account.writeQueue);
  };
  const catchingUp = catchUp();
  await until(() => !isOwnDevice.value, catchingUp);
  copiedAtMs.value = undefined;
  await catchingUp;
  announce(() => true);
}
