// Notifications of new mail, from a tab and by push.
import assert from 'node:assert/strict';
import { after, before, describe, it, type TestContext } from 'node:test';
import type { Page, Worker } from 'playwright-core';
import type { Scope } from '../../src/offline/worker/scope';
import { message, type Account } from '../support/mail';
import { cachedContent, openSettings, storeNames } from '../support/offline';
import { PushService } from '../support/push-service';
import { inspect, row, useSite, type Site } from '../support/site';
import { waitUntil } from '../support/wait';
import { ordinaryPage } from '../support/walls';

/** What the tests add to the worker. */
type Watched = Scope & { shown: string[]; isInFront: boolean };

const SWITCH = 'Notify me of new mail';

/** Records the notifications. To the browser each page of a test has the focus, so the test says whether one is in front. */
async function watch(worker: Worker): Promise<void> {
  await worker.evaluate(() => {
    const scope = Object.assign(globalThis, { shown: [], isInFront: false }) as unknown as Watched;
    const { prototype } = Reflect.get(globalThis, 'WindowClient') as { prototype: object };
    Object.defineProperties(prototype, { focused: { get: () => scope.isInFront }, focus: { value: () => undefined } });
    const show = scope.registration.showNotification.bind(scope.registration);
    scope.registration.showNotification = async (title, options) => {
      await show(title, options);
      scope.shown.push(`${title}: ${options?.body ?? ''}`);
    };
  });
}

const shown = (worker: Worker) => worker.evaluate(() => (globalThis as unknown as Watched).shown);

async function expectShown(worker: Worker, ...expected: string[]): Promise<void> {
  await waitUntil(`${expected.length} notifications`, async () => (await shown(worker)).length >= expected.length);
  assert.deepEqual(await shown(worker), expected);
}

function click(worker: Worker): Promise<void> {
  return worker.evaluate(async () => {
    const [notification] = await (globalThis as unknown as Watched).registration.getNotifications();
    await new Promise((waitUntil) => {
      dispatchEvent(Object.assign(new Event('notificationclick'), { notification, waitUntil }));
    });
  });
}

/** The worker has looked at the inbox for the first time, or has seen this many emails. */
function knows(page: Page, count = 0): Promise<unknown> {
  return waitUntil(`the worker knows ${count} emails`, async () => {
    const settings = (await cachedContent(page)).find(({ url }) => url.endsWith('/settings'))?.content ?? '{}';
    return ((JSON.parse(settings) as { known?: { keys: string[] } }).known?.keys.length ?? -1) >= count;
  });
}

async function withPermission(test: TestContext, site: Site, user: number): Promise<Page> {
  const page = await ordinaryPage(test, site, user);
  await page.context().grantPermissions(['notifications']);
  await openSettings(page);
  return page;
}

async function startWorker(page: Page, label: string): Promise<Worker> {
  const [worker] = await Promise.all([page.context().waitForEvent('serviceworker'), page.getByLabel(label).check()]);
  await waitUntil('the worker has the page', () => page.evaluate(() => navigator.serviceWorker.controller !== null));
  await watch(worker);
  return worker;
}

async function change(account: Account, folder: string, subject: string, patch: object): Promise<void> {
  const emails = await account.emailsIn<{ id: string; subject: string }>(folder);
  const id = emails.find((email) => email.subject === subject)?.id ?? '';
  const { updated } = await account.call<{ updated?: object }>('Email/set', { update: { [id]: patch } });
  assert.deepEqual(Object.keys(updated ?? {}), [id]);
}

describe('notifications from a tab', () => {
  const site = useSite();

  it('announces new mail once in two tabs, sums it up, and opens it', async (test) => {
    const account = site.account(1);
    await account.deliver(message({ Subject: 'Old' }));
    const page = await withPermission(test, site, 1);
    assert.equal(await page.getByLabel(SWITCH).isChecked(), false);
    assert.deepEqual(await storeNames(page), []);
    const worker = await startWorker(page, SWITCH);
    await knows(page, 1);
    await inspect(page, 'notifications-settings');
    const other = await page.context().newPage();
    await other.goto(site.url);
    await row(other, 'Old').waitFor();

    await account.deliver(message({ Subject: 'Lunch' }, 'At noon.'));
    await expectShown(worker, 'Ann Lee: Lunch');
    await account.deliver(message({ Subject: 'Offer', From: 'bob@example.org' }));
    const sum = '2 new messages: bob@example.org – Offer\nAnn Lee – Lunch';
    await expectShown(worker, 'Ann Lee: Lunch', sum);
    await click(worker);
    await account.deliver(message({ Subject: 'Report' }, 'The numbers.'));
    await expectShown(worker, 'Ann Lee: Lunch', sum, 'Ann Lee: Report');
    await click(worker);
    await Promise.any([page, other].map((tab) => tab.locator('.conversation').getByText('The numbers.').waitFor()));
    assert.doesNotMatch(JSON.stringify(await cachedContent(page)), /user1|Lunch|Ann Lee|example\.org/);
  });

  it('announces woken mail, and none that is own, muted, spam, a draft, or seen arriving', async (test) => {
    const [account, page] = [site.account(2), await withPermission(test, site, 2)];
    const worker = await startWorker(page, SWITCH);
    await knows(page);
    const setInFront = (isInFront: boolean) =>
      worker.evaluate((it) => void Object.assign(globalThis, it), { isInFront });
    await setInFront(true);
    await account.deliver(message({ Subject: 'Party', 'Message-ID': '<party@a.org>' }), message({ Subject: 'Later' }));
    await knows(page, 2);
    await setInFront(false);

    const [inbox = '', junk = '', drafts = ''] = await Promise.all(
      ['Inbox', 'Junk', 'Drafts'].map(async (name) => (await account.folder(name))?.id),
    );
    const create = {
      spam: { subject: 'Spam', mailboxIds: { [junk]: true } },
      draft: { subject: 'Draft', mailboxIds: { [drafts]: true }, keywords: { $draft: true } },
    };
    await account.call('Email/set', { create });
    await change(account, 'Inbox', 'Party', { 'keywords/$muted': true });
    await account.deliver(message({ Subject: 'Re: Party', 'In-Reply-To': '<party@a.org>' }));
    await change(account, 'Archive', 'Re: Party', { mailboxIds: { [inbox]: true } });
    await account.deliver(message({ Subject: 'Note', From: account.address }));
    await knows(page, 4);

    await account.call('Mailbox/set', { create: { snoozed: { name: 'Snoozed', role: 'snoozed' } } });
    const snoozed = (await account.folder('Snoozed'))?.id ?? '';
    const mailboxIds = { [snoozed]: true };
    await change(account, 'Inbox', 'Later', { mailboxIds, snoozed: { until: '2099-01-01T00:00:00Z' } });
    // The time of waking has to differ from that of its arrival.
    const sinceMs = Date.now();
    await waitUntil('a second has passed', () => Date.now() > sinceMs + 1_000);
    // Moving the folder into Trash wakes its mail at once.
    const update = { [snoozed]: { parentId: (await account.folder('Trash'))?.id } };
    await account.call('Mailbox/set', { update });
    await expectShown(worker, 'Ann Lee: Later');
  });

  it('stays off without the permission, and removes the worker when it is switched off', async (test) => {
    const page = await ordinaryPage(test, site, 3);
    await page.context().grantPermissions([]);
    await openSettings(page);
    await page.getByLabel(SWITCH).click();
    await page.getByText('The browser blocks notifications').waitFor();
    await waitUntil('the box is cleared', async () => !(await page.getByLabel(SWITCH).isChecked()));

    await page.context().grantPermissions(['notifications']);
    await startWorker(page, SWITCH);
    await knows(page);
    await page.getByLabel(SWITCH).uncheck();
    await waitUntil('nothing is left', async () => (await storeNames(page)).length === 0);
  });
});

describe('notifications by push', () => {
  const service = new PushService();
  before(() => service.start());
  after(() => service.stop());
  const site = useSite({ demoOptions: service.demoOptions });

  /** The subscriptions of the page's sign-in. */
  const verificationCodes = (page: Page) =>
    page.evaluate(async () => {
      const methodCalls = [['PushSubscription/get', { ids: null }, '0']];
      const headers = { 'X-Holdfast-Request': '1', 'Content-Type': 'application/json' };
      const body = JSON.stringify({ using: ['urn:ietf:params:jmap:core'], methodCalls });
      const response = await fetch('/jmap/api', { method: 'POST', headers, body });
      type Response = { methodResponses: [[string, { list: { verificationCode: string | null }[] }]] };
      return ((await response.json()) as Response).methodResponses[0][1].list.map((it) => it.verificationCode);
    });
  const verified = (page: Page, path: string) =>
    waitUntil(`${path} is the one verified subscription`, async () => {
      const [code, ...others] = await verificationCodes(page);
      return code && others.length === 0 && service.messages.some((it) => it.path === path && it.text.includes(code));
    });
  const subscribe = async (test: TestContext, user: number) => {
    const page = await withPermission(test, site, user);
    // The worker has to exist before it subscribes, so that the test's service can take the place of the browser's.
    const worker = await startWorker(page, 'This is my own device');
    await service.connect(page, worker);
    await page.getByText('also while webmail is closed').waitFor();
    await page.getByLabel(SWITCH).check();
    await verified(page, '/1');
    return { page, worker };
  };

  it('announces mail while webmail is closed, and erases all once the sign-in has ended', async (test) => {
    const { page, worker } = await subscribe(test, 1);
    await page.goto(`${site.url}/style.css`);
    await site.account(1).deliver(message({ Subject: 'Closed' }));
    await expectShown(worker, 'Ann Lee: Closed');
    assert.doesNotMatch(service.messages.map(({ text }) => text).join(), /Closed|Ann/);

    // A browser forgets the cookie when it is closed, and the server does not know.
    await page.context().clearCookies();
    await site.account(1).deliver(message({ Subject: 'Private' }));
    await waitUntil('nothing is left', async () => (await storeNames(page)).length === 0);
  });

  it('subscribes again for another key, and ends when it is switched off', async (test) => {
    const { page, worker } = await subscribe(test, 2);
    await worker.evaluate(async () => {
      const subscription = await (globalThis as unknown as Watched).registration.pushManager.getSubscription();
      Object.assign(subscription?.options ?? {}, { applicationServerKey: new Uint8Array(65) });
    });
    await page.reload();
    await verified(page, '/2');
    await site.account(2).deliver(message({ Subject: 'Once' }));
    await waitUntil('it is pushed', () => service.messages.some(({ text }) => text.includes('StateChange')));
    await expectShown(worker, 'Ann Lee: Once');
    await site.account(2).deliver(message({ Subject: 'Twice' }));
    await expectShown(worker, 'Ann Lee: Once', '2 new messages: Ann Lee – Twice\nAnn Lee – Once');

    await page.getByLabel(SWITCH).uncheck();
    await waitUntil('the server has none', async () => (await verificationCodes(page)).length === 0);
  });
});
