// The colors by which a forward decides whether text on a background image is hidden.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { contrast, leavesColor, otherBackground, parseColor, WHITE } from '../../src/compose/colors';

test('a gradient in the color below it does not make text of that color visible', () => {
  assert.equal(leavesColor('none', WHITE), true);
  assert.equal(leavesColor('linear-gradient(90deg, rgb(254, 254, 254), rgba(0, 0, 0, 0))', WHITE), true);
  assert.equal(leavesColor('linear-gradient(rgb(255, 255, 255), rgb(0, 0, 90))', WHITE), false);
  assert.equal(leavesColor('url("data:,0"), linear-gradient(rgb(255, 255, 255), rgb(255, 255, 255))', WHITE), false);
});

test('text of any shade can be read on the color that is put below its image', () => {
  for (let shade = 0; shade <= 255; shade++) {
    const color = [shade, shade, shade, 1] as const;
    assert.ok(contrast(color, parseColor(otherBackground(color))) >= 2, String(shade));
  }
});
