// What the source must keep to, so that every language and every module on demand works.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { sourceFiles } from '../support/sources';

function linesWith(files: RegExp, isWrong: (line: string) => boolean): string[] {
  return sourceFiles(files).flatMap((path) =>
    readFileSync(path, 'utf8')
      .split('\n')
      .flatMap((line, index) =>
        !/^\s*(\/\/|\/?\*)/.test(line) && isWrong(line) ? `${path}:${index + 1}: ${line.trim()}` : [],
      ),
  );
}

function isPhysical(line: string): boolean {
  const [, property = '', value = ''] = /^\s*([a-z][\w-]*): (.*);$/.exec(line) ?? [];
  // A function is one value, whatever spaces it has.
  let flat = value;
  while (/\([^()]*\)/.test(flat)) flat = flat.replace(/\([^()]*\)/, (inner) => inner.replace(/[ ()]/g, '_'));
  const [first, second = first, third = first, fourth = second] = flat.split(' ');
  if (/^(margin|padding|inset|border-width)$/.test(property)) return second !== fourth;
  if (property === 'border-radius') return first !== second || third !== fourth;
  return /\b(left|right)\b/.test(`${property} ${value.replace(/safe-area-inset-\w+/g, '')}`);
}

test('styles have no left and right, so that Arabic mirrors them', () => {
  const wrong = ['left: 0;', 'text-align: right;', 'margin: 0 0 0 calc(1px + 2px);', 'border-radius: 0 1px 1px 0;'];
  assert.deepEqual(
    [...wrong, 'padding: 0 calc(1px + 2px) 1px;', 'border-radius: 1px 1px 0 0;'].filter(isPhysical),
    wrong,
  );
  assert.deepEqual(linesWith(/\.css$/, isPhysical), []);
});

test("formats follow the language in use, and not the browser's", () => {
  const isDefaultLocale = (line: string) => /(\.toLocale\w*String|\bIntl\.[A-Z]\w+)\((\)|undefined)/.test(line);
  assert.deepEqual(linesWith(/\.tsx?$/, isDefaultLocale), []);
});

test('only `lazyModule` imports on demand', () => {
  const isBare = (line: string) => /(?<!typeof |lazyModule\(\(\) => )\bimport\(/.test(line);
  assert.deepEqual(linesWith(/^src\/(?!main\.ts|text\/catalogues\.ts).*\.tsx?$/, isBare), []);
});
