// The line that says what a rule does.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newRule } from '../../src/settings/filters/rule';
import { setCatalogue } from '../../src/text';
import { catalogue } from '../../src/text/ar';

test('in Arabic each value keeps its own direction, and cannot change that of the rest', async () => {
  setCatalogue(catalogue);
  const { summaryOf } = await import('../../src/settings/filters/summary');
  const summary = summaryOf({
    ...newRule(),
    conditions: [{ field: 'subject', operator: 'contains', value: '\u2069\u202eC++' }],
    moveTo: { id: '1', path: 'Plans (old)' },
  });
  assert.match(summary, /«\u2068C\+\+\u2069».*\u2068Plans \(old\)\u2069$/);
});
