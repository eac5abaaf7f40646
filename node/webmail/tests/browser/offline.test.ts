// Reading offline on the user's own device, what the browser keeps for it, and the installed app.
import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, afterEach, describe, it } from 'node:test';
import type { Page } from 'playwright-core';
import { PASSWORD } from '../support/cluster';
import { button, field, onlyOne, setUndoSeconds } from '../support/composer';
import { attachment, PNG, withParts } from '../support/files';
import { message } from '../support/mail';
import { cachedContent, keepMailOffline, OFFLINE_BANNER, setReachable, storeNames } from '../support/offline';
import { inspect, PHONE, row, useSite } from '../support/site';
import { waitUntil } from '../support/wait';
import { ordinaryPage } from '../support/walls';

const folder = (page: Page, name: string) => page.locator('.folder').getByRole('link', { name });
const illustrated = (Subject: string) =>
  withParts({ Subject }, [
    'Content-Type: text/html\n\n<p>The plan</p><img alt="Map" src="cid:map"><img src="https://image.remote.test/a.png">',
    `Content-Type: image/png\nContent-ID: <map>\nContent-Transfer-Encoding: base64\n\n${PNG.toString('base64')}`,
    attachment('notes.txt', 'text/plain', 'Attached words'),
  ]);
const pictureShown = (page: Page) =>
  waitUntil('the picture is shown', () =>
    page
      .frameLocator('.message iframe')
      .getByAltText('Map')
      .evaluate((image: HTMLImageElement) => image.naturalWidth === 1),
  );

describe('reading offline', () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-webmail-files-'));
  cpSync(join(process.env.HOLDFAST_PROGRAMS ?? '', 'webmail'), directory, { recursive: true });
  const site = useSite({ serviceLines: [`webmail_dir = "${directory}"`] });
  afterEach(() => setReachable(site, true));
  after(() => rmSync(directory, { recursive: true }));

  /** Closes the tab, and opens another in the same browser. */
  const reopen = async (page: Page) => {
    const next = await page.context().newPage();
    await page.close();
    await next.goto(site.url);
    return next;
  };
  const signIn = async (page: Page, user: number) => {
    await page.getByLabel('Your mail address').fill(site.account(user).address);
    await page.getByLabel('Your password').fill(PASSWORD);
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.locator('.folder').first().waitFor();
  };
  const isErased = (page: Page) => waitUntil('nothing is left', async () => (await storeNames(page)).length === 0);

  it('starts without a network, shows recent mail, says what it lacks, and catches up', async () => {
    const account = site.account(1);
    const first = message({ Subject: 'Trip', 'Message-ID': '<trip@a.org>' }, 'When do we leave?');
    const second = message({ Subject: 'Re: Trip', 'In-Reply-To': '<trip@a.org>' }, 'At nine.');
    await account.deliver(first, second, illustrated('Route'), message({ Subject: 'Outdated' }));
    let page = await site.signIn(1);
    await keepMailOffline(page);
    await inspect(page, 'offline-settings');
    assert.doesNotMatch(JSON.stringify(await cachedContent(page)), /Attached words/);
    setReachable(site, false);

    page = await reopen(page);
    await page.getByText(OFFLINE_BANNER).waitFor();
    await row(page, 'Trip').click();
    for (const text of ['When do we leave?', 'At nine.']) await page.locator('.message-body').getByText(text).waitFor();
    await row(page, 'Route').click();
    await pictureShown(page);
    await page.getByText('Attachments are not stored').waitFor();
    await inspect(page, 'offline-reading');
    await page.goto(`${site.url}/search/q=nine`);
    await page.getByText('This is not stored on this device').waitFor();
    await inspect(page, 'offline-not-stored');

    const [outdated] = (await account.emailsIn<{ id: string; subject: string }>('Inbox')).filter(
      ({ subject }) => subject === 'Outdated',
    );
    await account.call('Email/set', { destroy: [outdated?.id] });
    await account.deliver(message({ Subject: 'Meanwhile' }));
    const list = await page.context().newPage();
    await list.setViewportSize(PHONE.viewport ?? { width: 0, height: 0 });
    await list.emulateMedia({ colorScheme: 'dark' });
    await list.goto(site.url);
    await row(list, 'Outdated').waitFor();
    await inspect(list, 'offline-phone');
    setReachable(site, true);
    await row(page, 'Trip').waitFor();
    await row(list, 'Meanwhile').waitFor();
    assert.equal((await row(list, 'Outdated').count()) + (await list.getByText(OFFLINE_BANNER).count()), 0);
    assert.deepEqual(
      site.foreignConnections.filter((bytes) => bytes.includes('remote.test')),
      [],
    );
  });

  it('keeps changes and answers beyond their tab, and through a new sign-in', async () => {
    const account = site.account(2);
    const From = site.account(3).address;
    await account.deliver(...['Stays', 'Goes', 'Asks'].map((Subject) => message({ Subject, From })));
    let page = await site.signIn(2);
    await setUndoSeconds(page, 0);
    await keepMailOffline(page);
    await folder(page, 'Inbox').click();
    await row(page, 'Goes').waitFor();
    setReachable(site, false);
    await page.getByText(OFFLINE_BANNER).waitFor();
    for (const subject of ['Goes', 'Stays']) {
      await row(page, subject).click();
      await page.locator('.conversation').getByRole('heading', { name: subject }).waitFor();
      await page.keyboard.press('e');
      await row(page, subject).waitFor({ state: 'detached' });
    }
    await page.keyboard.press('z');
    await row(page, 'Stays').waitFor();
    await row(page, 'Asks').click();
    await page.locator('.conversation').getByRole('heading', { name: 'Asks' }).waitFor();
    await page.keyboard.press('r');
    await field(page, 'Message').focus();
    await page.keyboard.type('From the train.');
    await button(page, 'Send').click();

    page = await reopen(page);
    await row(page, 'Stays').waitFor();
    assert.equal(await row(page, 'Goes').count(), 0);
    await folder(page, 'Archive').click();
    await row(page, 'Goes').waitFor();

    await page.goto('about:blank');
    await page.context().clearCookies();
    setReachable(site, true);
    await page.goto(site.url);
    await isErased(page);
    await signIn(page, 2);
    assert.match((await onlyOne(site.account(3), 'Inbox', 'Re: Asks')).text, /^From the train\./);
    await waitUntil('all is sent', () => page.evaluate(() => !Object.keys(localStorage).join().includes(' changes ')));
    assert.deepEqual((await onlyOne(account, 'Archive', 'Goes')).keywords, { $seen: true });
    await onlyOne(account, 'Inbox', 'Stays');
  });

  it('starts on a network that never answers, and deletes mail there', async () => {
    await site.account(1).deliver(message({ Subject: 'Tunnel' }));
    let page = await site.signIn(1);
    await keepMailOffline(page);
    site.balancer.dropsResponses = true;
    page = await reopen(page);
    await row(page, 'Tunnel').click();
    await page.locator('.conversation').getByRole('heading', { name: 'Tunnel' }).waitFor();
    await page.keyboard.press('Delete');
    await row(page, 'Tunnel').waitFor({ state: 'detached' });
    setReachable(site, true);
    await onlyOne(site.account(1), 'Trash', 'Tunnel');
  });

  it("keeps nothing on somebody else's device, also not in the HTTP cache", async () => {
    await site.account(4).deliver(illustrated('Secret'));
    const page = await site.signIn(4);
    const download = page.waitForResponse(/\/jmap\/download\//);
    await row(page, 'Secret').click();
    await pictureShown(page);
    assert.deepEqual(await storeNames(page), []);
    setReachable(site, false);
    await page.getByText('mark this device as your own').waitFor();
    assert.equal((await download).headers()['cache-control'], 'no-store');
  });

  const ENDS: Record<string, (page: Page) => Promise<unknown>> = {
    'signing out': async (page) => {
      await page.getByRole('button', { name: 'Sign out' }).click();
      await page.getByLabel('Your password').waitFor();
    },
    'signing out on the account page': async (page) => {
      await page.goto(`${site.url}/account`);
      await page.getByRole('button', { name: 'Sign out', exact: true }).first().click();
      await page.getByText('You are signed out').waitFor();
    },
    'removing the mark': (page) => page.getByLabel('This is my own device').uncheck(),
    'the end of the sign-in in an open tab': async (page) => {
      await site.cluster.run('session', 'end', site.account(4).address);
      await folder(page, 'Sent').click();
      await page.getByText('Your sign-in has ended').first().waitFor();
    },
    'the end of the sign-in while no tab is open': async (page) => {
      await page.goto('about:blank');
      await site.cluster.run('session', 'end', site.account(4).address);
      await page.goto(site.url, { waitUntil: 'commit' });
      await page.getByLabel('Your password').waitFor();
    },
    'the sign-in of somebody else': async (page) => {
      await page.goto(`${site.url}/account/sign-in`);
      await signIn(page, 5);
      await page.getByTitle(site.account(5).address).waitFor();
    },
  };
  for (const [name, end] of Object.entries(ENDS)) {
    it(`removes the mail after ${name}`, async () => {
      await site.account(4).deliver(message({ Subject: 'Secret' }));
      const page = await site.signIn(4);
      await keepMailOffline(page);
      assert.match(JSON.stringify(await cachedContent(page)), /Secret/);
      await end(page);
      await isErased(page);
      const kept = await page.evaluate(() => Object.keys(localStorage).filter((key) => /user4|session/.test(key)));
      if (!name.includes('else')) assert.deepEqual(kept, name.includes('end') ? ['user4@demo.test own device'] : []);
    });
  }

  it('can be installed, and shows the unread mail on its icon', async (test) => {
    await site.account(5).deliver(message({ Subject: 'Unread' }));
    const page = await ordinaryPage(test, site, 5);
    const devTools = await page.context().newCDPSession(page);
    assert.deepEqual((await devTools.send('Page.getInstallabilityErrors')).installabilityErrors, []);
    await page.addInitScript(() => {
      navigator.setAppBadge = (count) => Promise.resolve(void Object.assign(window, { badge: count }));
    });
    await page.reload();
    await waitUntil('the badge counts', () => page.evaluate<boolean>('window.badge === 1'));
    await row(page, 'Unread').click();
    await waitUntil('the badge is gone', () => page.evaluate<boolean>('window.badge === 0'));

    await page.getByRole('link', { name: 'Settings', exact: true }).click();
    await page.evaluate(() => {
      const prompt = () => Promise.resolve(Object.assign(window, { isPrompted: true }));
      dispatchEvent(Object.assign(new Event('beforeinstallprompt'), { prompt }));
    });
    await page.getByRole('button', { name: 'Install as an app' }).click();
    await waitUntil('the browser asks', () => page.evaluate<boolean>('window.isPrompted'));
  });

  /** Gives each script a new name, as a release would. */
  const upgrade = () => {
    const renamed = (text: string) => text.replace(/(-[A-Z\d]{8}(?=\.js)|files-\w+(?=\.json))/g, '$1NEW');
    const assets = readdirSync(join(directory, 'assets')).filter((name) => renamed(name) !== name);
    for (const name of ['index.html', ...assets.map((asset) => `assets/${asset}`)]) {
      const content = readFileSync(join(directory, name), 'utf8');
      rmSync(join(directory, name));
      if (!/\.(gz|br)$/.test(name)) writeFileSync(join(directory, renamed(name)), renamed(content));
    }
    writeFileSync(join(directory, 'service-worker.js'), '// A new release.\n', { flag: 'a' });
  };

  it('takes a new release, and keeps the old one for its open tab', async () => {
    const old = await site.signIn(3);
    await keepMailOffline(old);
    const releases = async (page: Page) => (await storeNames(page)).filter((name) => name.startsWith('assets'));
    const hasNewPage = (page: Page) =>
      page.evaluate(async () => (await (await caches.match('/', { ignoreVary: true }))?.text())?.includes('NEW.js'));
    upgrade();
    let page = await old.context().newPage();
    await page.goto(site.url);
    await waitUntil('the new release is stored', () => hasNewPage(page));
    // Its code is neither on the node nor in the HTTP cache.
    const devTools = await page.context().newCDPSession(page);
    await devTools.send('Network.clearBrowserCache');
    await old.evaluate('window.isOld = true');
    await old.getByRole('link', { name: 'Contacts', exact: true }).click();
    await old.getByLabel('Search contacts').waitFor();
    assert.equal(await old.evaluate('window.isOld'), true);

    await old.close();
    // Under the test driver, the old worker may keep running, and a reload during the delayed takeover gets no answer.
    await devTools.send('ServiceWorker.enable');
    await waitUntil('the new service worker is active', async () => {
      const state = await page.evaluate(async () => {
        const registration = await navigator.serviceWorker.ready;
        await registration.update();
        return (registration.installing ?? registration.waiting ?? registration.active)?.state;
      });
      if (state === 'installed') await devTools.send('ServiceWorker.stopAllWorkers');
      return state === 'activated';
    });
    await page.reload();
    await waitUntil('the old release is gone', async () => (await releases(page)).length === 1);
    setReachable(site, false);
    page = await reopen(page);
    await page.getByText(OFFLINE_BANNER).waitFor();
    assert.match((await page.locator('script[type=module]').getAttribute('src')) ?? '', /NEW\.js$/);
  });
});
