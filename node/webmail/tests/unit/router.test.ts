// URLs and routes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parsePath, pathOf, type Route } from '../../src/router';

test('every route comes back from its URL', () => {
  const routes: Route[] = [
    { view: 'mail' },
    { view: 'mail', threadId: 'T1' },
    { view: 'mail', mailboxId: 'M2', threadId: 'T1' },
    { view: 'mail', accountId: 'A7' },
    { view: 'mail', accountId: 'A7', mailboxId: 'M2', threadId: 'T1' },
    { view: 'search', accountId: 'A7', query: 'a~b' },
    { view: 'search', query: 'A7~q=b' },
    { view: 'search', query: '..' },
    { view: 'search', query: 'q=a/b?c#d %', threadId: 'T1' },
    { view: 'scheduled' },
    { view: 'compose' },
    { view: 'compose', draftKey: 'a-1' },
    { view: 'compose', mailto: 'mailto:a@x.org?subject=a%20b/c&body=50%25' },
    { view: 'calendar' },
    { view: 'calendar', kind: 'week', day: '2026-03-02' },
    { view: 'contacts', cardId: 'C1' },
    { view: 'settings', tab: 'filters' },
  ];
  for (const route of routes) {
    const { pathname } = new URL(pathOf(route), 'https://webmail.example');
    assert.equal(JSON.stringify(parsePath(pathname)), JSON.stringify(route));
  }
});
