// The daily work, done as a newcomer would do it, in a browser without scripts.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import type { Page } from 'playwright-core';
import { message } from '../support/mail';
import { useSite } from '../support/site';
import { waitUntil } from '../support/wait';
import { ADMINISTRATOR, consoleUrl, follow, HELP_DESK, press, shows, signIn } from './support';

const WITHOUT_SCRIPTS = { javaScriptEnabled: false };

async function search(page: Page, text: string): Promise<void> {
  await page.getByRole('searchbox').fill(text);
  await page.getByRole('search').getByRole('button').click();
}

describe('the console', () => {
  const site = useSite({ nodes: 3 });

  async function reloadUntil(page: Page, path: string, text: string): Promise<void> {
    await waitUntil(`${path} shows "${text}"`, async () => {
      await page.goto(consoleUrl(site, path));
      return (await page.getByRole('main').innerText()).includes(text);
    }).catch(async () => assert.fail(`no "${text}" at ${path}:\n${await page.getByRole('main').innerText()}`));
  }

  test('the help desk finds why somebody cannot log in, and helps, in three clicks', async () => {
    await site.cluster.run('account', 'lock', 'user3@demo.test');
    const page = await signIn(site, HELP_DESK, WITHOUT_SCRIPTS);
    await search(page, 'user3@demo.test');
    await shows(page, 'The account is locked');
    await follow(page, 'Unlock');
    await press(page, 'Unlock');
    await shows(page, 'Nothing prevents a login');
  });

  test('the help desk finds where a message went in three clicks', async () => {
    await site.cluster.run('spam-rule', 'junk', 'ann@example.org', '--for', 'user4@demo.test');
    await site.account(4).deliver(message({ Subject: 'Invoice', 'Message-ID': '<invoice@example.org>' }));
    const page = await signIn(site, HELP_DESK, WITHOUT_SCRIPTS);
    await search(page, 'User 4');
    await follow(page, 'user4@demo.test');
    await shows(page, 'The owner has 1 rule for senders');
    await follow(page, 'Mail to them');
    await shows(page, 'Junk');
    await search(page, '<invoice@example.org>');
    await shows(page, 'user4@demo.test');
  });

  test('an administrator restores an account from the backup', async () => {
    await site.account(5).deliver(message({ Subject: 'Contract' }));
    await site.cluster.run('backup', 'run', '--to', join(site.cluster.directory, 'archive'), '--key', keyFile());
    const page = await signIn(site, ADMINISTRATOR, WITHOUT_SCRIPTS);
    await search(page, 'user5@demo.test');
    await follow(page, 'Restore from backup');
    await page.getByLabel('Backup key').fill(readFileSync(keyFile(), 'utf8'));
    await press(page, 'Restore from backup');
    await shows(page, 'Restored: 1 message');
    await follow(page, 'Backup');
    await follow(page, 'Change schedule');
    await page.getByLabel('Time of day').fill('04:15');
    await press(page, 'Change schedule');
    await shows(page, 'at 04:15');

    function keyFile(): string {
      return join(site.cluster.directory, 'test.key');
    }
  });

  test('an administrator replaces a failed shelf of another node', async () => {
    const shelf = join(site.cluster.directory, 'n2', 'shelf1');
    const page = await signIn(site, ADMINISTRATOR, WITHOUT_SCRIPTS);
    renameSync(shelf, join(site.cluster.directory, 'lost-disk'));
    await reloadUntil(page, '/nodes', 'Unreachable');
    mkdirSync(shelf);
    await follow(page, 'Overview');
    await follow(page, 'Examine the shelf');
    await follow(page, 'Replace shelf');
    await page.getByLabel('Use the directory').check();
    await press(page, 'Replace shelf');
    await shows(page, 'The shelf is replaced');
    await reloadUntil(page, '/', 'is on probation');
    await follow(page, 'Examine the shelf');
    await follow(page, 'End probation');
    await press(page, 'End probation');
    await reloadUntil(page, '/', 'No problems');
  });

  test('an administrator rebalances, and is stopped from a drain that has nowhere to go', async () => {
    const page = await signIn(site, ADMINISTRATOR, WITHOUT_SCRIPTS);
    await follow(page, 'Capacity');
    await follow(page, 'Start rebalance');
    await press(page, 'Start rebalance');
    await shows(page, 'The rebalance has started');
    await follow(page, 'Nodes and shelves');
    await follow(page, 'Drain node');
    await press(page, 'Drain node');
    await shows(page, 'cannot be drained');
    await follow(page, 'Audit log');
    await shows(page, 'shelf: replace');
  });

  test('with a node down the console works, and names it', async () => {
    const page = await signIn(site, ADMINISTRATOR, WITHOUT_SCRIPTS);
    await site.cluster.kill(1);
    await reloadUntil(page, '/nodes', 'Node n1 does not answer');
    await reloadUntil(page, '/trace?q=user4', 'Node n1 does not answer');
    await reloadUntil(page, '/', '2 of 3');
    assert.match(await page.getByRole('main').innerText(), /n1/);
    await search(page, 'user3@demo.test');
    await follow(page, 'Reset password');
    await press(page, 'Reset password');
    await shows(page, 'The password is reset');
  });
});
