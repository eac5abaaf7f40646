// The names of keys, the buttons of a toolbar, and the shape of rows.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rowShape } from '../../src/mail/row-shape';
import { keyOf } from '../../src/ui/keys';
import { fitToolbar } from '../../src/ui/toolbar-fit';

function name(key: string, code: string, modifiers = ''): string {
  const [shiftKey, ctrlKey, altKey, metaKey] = ['Shift', 'Ctrl', 'Alt', 'Meta'].map((one) => modifiers.includes(one));
  return keyOf({ key, code, shiftKey: !!shiftKey, ctrlKey: !!ctrlKey, altKey: !!altKey, metaKey: !!metaKey });
}

test('a key of another script counts as the one in its place on a US keyboard', () => {
  assert.deepEqual(
    [name('о', 'KeyJ'), name('№', 'Digit3', 'Shift'), name('я', 'KeyZ', 'Ctrl'), name('ю', 'Period')],
    ['j', '#', 'Ctrl+z', '.'],
  );
  assert.deepEqual(
    [name('ث', 'KeyE'), name('لا', 'KeyB'), name('ظ', 'Slash'), name('؟', 'Slash', 'Shift')],
    ['e', 'b', '/', '?'],
  );
  assert.deepEqual(
    [name('の', 'KeyK'), name('ｊ', 'KeyJ'), name('Process', 'KeyR'), name('\u3000', 'Space')],
    ['k', 'j', 'r', 'Space'],
  );
});

test('a Latin layout keeps its own letters and signs', () => {
  assert.deepEqual(
    [name('z', 'KeyY'), name('§', 'Digit3', 'Shift'), name('£', 'Digit3', 'Shift'), name('ç', 'Period')],
    ['z', '§', '£', 'ç'],
  );
  assert.deepEqual([name('#', 'Digit3', 'Ctrl Alt'), name('#', 'Digit3', 'Alt')], ['#', '#']);
});

test('modifiers are part of the name, and Caps Lock is not', () => {
  assert.deepEqual(
    [name('J', 'KeyJ'), name('E', 'KeyE', 'Shift'), name(' ', 'Space', 'Shift'), name('a', 'KeyA', 'Meta')],
    ['j', 'E', 'Shift+Space', 'Ctrl+a'],
  );
  assert.deepEqual([name('e', 'KeyE', 'Alt'), name('ArrowUp', 'ArrowUp', 'Alt')], ['Alt+e', 'Alt+ArrowUp']);
  assert.equal(name('у', 'KeyE', 'Alt'), 'у');
});

test('a toolbar gives up labels from its end, and then buttons', () => {
  const fit = (available: number, hasMenu = false) => fitToolbar(available, 30, [50, 200, 40], hasMenu);
  assert.deepEqual(fit(380), { buttons: 3, labels: 3 });
  assert.deepEqual(fit(379), { buttons: 3, labels: 2 });
  assert.deepEqual(fit(300), { buttons: 3, labels: 1 });
  assert.deepEqual(fit(90), { buttons: 3, labels: 0 });
  assert.deepEqual(fit(89), { buttons: 1, labels: 0 });
  assert.deepEqual(fit(90, true), { buttons: 2, labels: 0 });
  assert.deepEqual(fit(0), { buttons: 0, labels: 0 });
});

test('rows have one line where there is room, and stay high enough for a finger', () => {
  assert.deepEqual(
    [26, 36, 50].map((width) => [rowShape('normal', width, false).lines, rowShape('compact', width, false).lines]),
    [
      [3, 2],
      [3, 1],
      [1, 1],
    ],
  );
  for (const width of [20, 80]) assert.ok(rowShape('compact', width, true).heightRem >= 2.75);
});
