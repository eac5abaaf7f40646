// Several steps of undo: their order, their bounds, and mail that has changed meanwhile.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import { stillValid } from '../../src/store/email-writes';
import type { EmailState } from '../../src/store/emails';
import { rememberUndo, showToast, undoLatest, type ToastOptions } from '../../src/ui/toast';
import { UndoHistory } from '../../src/ui/undo-history';

test('steps are undone from the last to the first, each after the one before has ended', async (context) => {
  context.mock.method(globalThis, 'setTimeout', () => 0);
  const undone: string[] = [];
  const step = (name: string, options?: ToastOptions) =>
    showToast(name, { undo: () => Promise.resolve(undone.push(name)), ...options });
  const press = async () => {
    undoLatest();
    await settled();
    return undone.join();
  };
  let finish: (value?: unknown) => void = () => undefined;
  step('first');
  rememberUndo('slow', { undo: () => new Promise((resolve) => (finish = resolve)).then(() => undone.push('slow')) });
  step('withdrawn')();
  step('failed', { task: Promise.reject(new Error('refused')) });
  step('sent', { channel: 'send', undoUntilMs: Date.now() });
  showToast('destroyed', { isFinal: true });
  await settled();
  // The first two presses only say that these steps stay.
  assert.deepEqual([await press(), await press(), await press(), await press()], ['', '', '', '']);
  finish();
  await settled();
  assert.equal(await press(), 'slow,first');
});

test('the history keeps 20 steps, for 15 minutes', () => {
  const history = new UndoHistory();
  for (let number = 1; number <= 25; number++) history.add({ message: String(number), doneAtMs: 0 });
  const messages = [];
  for (let step = history.latest(0); step; step = history.latest(0)) {
    messages.push(step.message);
    history.remove(step);
  }
  assert.deepEqual([messages[0], messages.at(-1)], ['25', '6']);
  history.add({ message: 'old', doneAtMs: 0 });
  assert.deepEqual([history.latest(899_999)?.message, history.latest(900_000)], ['old', undefined]);
});

test('an undo does not move mail that has been moved on or deleted, but still restores keywords', () => {
  const email = (id: string, folder: string): EmailState => ({
    id,
    threadId: 'T',
    mailboxIds: { [folder]: true },
    keywords: {},
  });
  const back = (id: string) => ({ email: email(id, 'archive'), mailboxIds: { archive: false, inbox: true } });
  const changes = [
    back('same'),
    back('moved'),
    back('gone'),
    { email: email('flag', 'inbox'), keywords: { $flagged: true } },
  ];
  const current = [email('same', 'archive'), email('moved', 'project'), email('flag', 'project')];
  assert.deepEqual(
    stillValid(changes, current).map((change) => change.email),
    [current[0], current[2]],
  );
});
