// Opens every page and form of the console and the pages of mailing lists, and checks each in every look.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, test } from 'node:test';
import { message } from '../support/mail';
import { useSite } from '../support/site';
import { PHONE_WIDTH, useLooks } from './looks';
import { Relay } from './relay';
import {
  ADMINISTRATOR,
  backUp,
  consoleUrl,
  crawl,
  crawlConsole,
  DESKTOP,
  HELP_DESK,
  open,
  press,
  reloadUntil,
  shows,
  signIn,
  signInAt,
  siteUrl,
} from './support';

const SOURCE = '../services/web/src';
const LIST = 'demo-list@demo.test';
/** The values for the forms to which no link leads while all is well. */
const SAMPLE_QUERY =
  '?q=e&address=user3@demo.test&other=ann@demo.test&node=n1&shelf=shelf1&name=staff&team=guests&who=staff&job=1&group=1&pattern=example.org&client=192.0.2.1';

const relay = await Relay.start();
relay.isDeferring = true;

/** The paths of all pages and forms in the console's source. */
function declaredPaths(): string[] {
  const find = (file: string, pattern: RegExp) =>
    [...readFileSync(join(SOURCE, file), 'utf8').matchAll(pattern)].map((match) => match[1] ?? '');
  const files = readdirSync(join(SOURCE, 'console')).filter((name) => name.endsWith('.rs'));
  const pages = find('console.rs', /\("([^"]+)", page\(/g);
  const forms = files.flatMap((name) => find(join('console', name), /Dialog \{\s+name: "([^"]+)"/g));
  assert.ok(pages.includes('/audit') && forms.includes('unlock'));
  return [...pages, ...forms.map((name) => `/do/${name}`)];
}

function nameOf(path: string): string {
  return path.replace(LIST, 'list').slice(1).replaceAll('/', '-') || 'overview';
}

describe('the pages', () => {
  // With --screen, the check of a domain asks the demo's own DNS.
  const site = useSite({ demoOptions: ['--screen', relay.demoOption] });
  const check = useLooks();
  let backupKey = '';

  before(async () => {
    for (const command of [
      'account forward user3@demo.test ann.at.home@example.net',
      'account lock user3@demo.test',
      'account remove user5@demo.test',
      'alias add info@demo.test user1@demo.test user2@demo.test',
      'shared add office@demo.test --member user4@demo.test',
      'hold add staff --reason Audit --account user2@demo.test',
      'case enable',
      'case open staff --reason Inquiry --auditor user2@demo.test --account user4@demo.test --word minutes',
    ]) {
      await site.cluster.run(...command.split(' '));
    }
    for (const user of [1, 3, 3, 4]) await site.account(user).deliver(message({ Subject: 'Minutes' }));
    const owner = site.account(4);
    await owner.deliver(message({}));
    await owner.call('Email/set', {
      destroy: (await owner.emailsIn<{ id: string }>('Inbox', ['id'])).map(({ id }) => id),
    });
    // Their author is no member, so they are held.
    const posts = ['Agenda', 'Agenda again'].map((subject) =>
      message({ To: LIST, Subject: subject }, '> When?\nAt ten.'),
    );
    await owner.in(LIST).deliver(...posts);
    backupKey = await backUp(site);
  });

  test('the results of forms pass axe, and fit a phone', async () => {
    const page = await signIn(site, ADMINISTRATOR);
    await open(page, consoleUrl(site, '/do/create-token?name=payroll&audit=on'));
    await press(page, 'Create token');
    await shows(page, 'The token is created');
    await check(page, 'state-token');
    await open(page, consoleUrl(site, '/do/add-account?address=user1@demo.test'));
    await press(page, 'Add account');
    await shows(page, 'Nothing was changed');
    await check(page, 'state-refused');
    await open(page, consoleUrl(site, '/do/restore?address=user1@demo.test'));
    await page.getByLabel('Backup key').fill(backupKey);
    await press(page, 'Restore from backup');
    await shows(page, 'Restored:');
  });

  test('so does every page and form of the console, and the account page', async () => {
    const page = await signIn(site, ADMINISTRATOR);
    const seen = await crawlConsole(page, site, { visit: (url) => check(page, nameOf(url.pathname)) });
    assert.ok(seen.includes('/account'));
    for (const path of declaredPaths().filter((path) => !seen.includes(path))) {
      await open(page, consoleUrl(site, path + SAMPLE_QUERY));
      await check(page, nameOf(path));
    }
  });

  test('so do their other states', async () => {
    const page = await signIn(site, ADMINISTRATOR);
    for (const [name, path, text] of [
      ['locked', '/accounts/show?address=user3@demo.test', 'The account is locked'],
      ['shared', '/accounts/show?address=office@demo.test', 'Shared mailbox'],
      ['removed', '/search?q=user5@demo.test', 'was removed'],
      ['traced', '/trace?q=demo.test', 'Mail in the delivery log'],
      ['month', '/?period=month', 'The last 30 days'],
      ['largest', '/space?accounts=yes', 'Capacity'],
      ['checked', '/domains/show?domain=demo.test&check=yes', 'Is the DNS right?'],
      ['missing', '/accounts/show?address=nobody@demo.test', 'This cannot be shown'],
      ['no-page', '/nothing', 'There is no such page'],
    ] as const) {
      await page.goto(consoleUrl(site, path));
      await shows(page, text);
      await check(page, `state-${name}`);
    }
    await open(page, consoleUrl(site, '/?paused=yes'));
    await page.setViewportSize({ ...DESKTOP, width: PHONE_WIDTH });
    await press(page, 'Menu');
    await check(page, 'state-menu', PHONE_WIDTH);
    await check(await signIn(site, HELP_DESK), 'state-help-desk');
    const stranger = await signInAt(site, consoleUrl(site), 4);
    await shows(stranger, 'You have no role');
    await check(stranger, 'state-no-role');
  });

  test('a link cannot hide a line of a form', async () => {
    const page = await signIn(site, ADMINISTRATOR);
    const targets = `user2@demo.test${'%0A'.repeat(20)}user4@demo.test`;
    await open(page, consoleUrl(site, `/do/forward?address=user1@demo.test&targets=${targets}`));
    assert.ok(await page.locator('textarea').evaluate((field) => field.scrollHeight <= field.clientHeight + 1));
  });

  test('the pages of a list pass axe and fit a phone, for its owner and for a stranger', async () => {
    const listUrl = (path: string) => siteUrl(site, `/lists/${LIST}${path}`);
    const page = await signInAt(site, siteUrl(site, '/account/sign-in?next=/lists'), ADMINISTRATOR);
    await shows(page, 'Your lists');
    await reloadUntil(page, listUrl('/moderate'), 'Held posts (2)');
    await check(page, 'site-moderate-several');
    await page.getByRole('button', { name: 'Approve', exact: true }).first().click();
    await shows(page, 'Approved: 1');
    await reloadUntil(page, listUrl('/archive'), 'Agenda');
    const seen = await crawl(page, [siteUrl(site, '/lists'), listUrl('/search?q=Agenda')], {
      isFollowed: ({ pathname }) => pathname.startsWith('/lists/') && !/\/(feed\.atom|mbox)$/.test(pathname),
      visit: (url) => check(page, `site-${nameOf(url.pathname)}`),
    });
    for (const part of ['/members', '/settings', '/moderate', '/archive/', '/thread/', '/remove']) {
      assert.ok(seen.join().includes(part), `no ${part} in ${seen.join()}`);
    }
    const stranger = await site.newPage();
    for (const path of ['', '/sign-in']) {
      await open(stranger, listUrl(path));
      await check(stranger, `site-stranger${path.replace('/', '-')}`);
    }
  });
});
