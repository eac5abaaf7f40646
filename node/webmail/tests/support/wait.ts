// Waits for a state, never for a time.
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/** Only a test that fails waits this long. */
export const TIMEOUT_MS = Number(process.env.WEBMAIL_TEST_TIMEOUT_MS ?? 60_000);

/** Returns the first result of `check` that is truthy. */
export async function waitUntil<T>(what: string, check: () => T | Promise<T>): Promise<NonNullable<T>> {
  for (const end = Date.now() + TIMEOUT_MS; Date.now() < end;) {
    const result = await check();
    if (result) return result;
    await sleep(100);
  }
  throw new Error(`timed out waiting until ${what}`);
}

export function isListening(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
}
