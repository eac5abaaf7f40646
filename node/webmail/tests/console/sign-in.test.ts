// The second factor of an administrator, and a forgotten password. Each page on the way is checked in every look.
import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { describe, test } from 'node:test';
import type { Page } from 'playwright-core';
import { useSite } from '../support/site';
import { useLooks } from './looks';
import { Relay } from './relay';
import { ADMINISTRATOR, consoleUrl, follow, open, press, shows, signInAt, siteUrl } from './support';

const NEW_PASSWORD = 'kettle on a blue moor';
const BASE32 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';
const STEP_MS = 30_000;

const relay = await Relay.start();

/** What an authenticator app shows at this time (RFC 6238). */
function codeAt(key: string, timeMs: number): string {
  const letters = key.toUpperCase().match(/[A-Z2-7]/g) ?? [];
  const bits = letters.map((letter) => BASE32.indexOf(letter).toString(2).padStart(5, '0')).join('');
  const secret = Buffer.from((bits.match(/.{8}/g) ?? []).map((byte) => parseInt(byte, 2)));
  const step = Buffer.alloc(8);
  step.writeBigUInt64BE(BigInt(Math.floor(timeMs / STEP_MS)));
  const hash = createHmac('sha1', secret).update(step).digest();
  const number = hash.readUInt32BE(hash.readUInt8(19) & 0xf) & 0x7fffffff;
  return String(number % 1_000_000).padStart(6, '0');
}

async function sendCode(page: Page, code: string): Promise<void> {
  await page.getByLabel('Code', { exact: true }).fill(code);
  await press(page, 'Sign in');
}

describe('the sign-in', () => {
  // As on a real site.
  const site = useSite({ demoOptions: [relay.demoOption], serviceLines: ['console_second_factor = true'] });
  const check = useLooks();

  /** On the account page. A code works once, so `nextCode` is that of the following step, which is accepted, too. */
  async function setUpSecondFactor(
    page: Page,
    name: string,
  ): Promise<{ nextCode: () => string; recoveryCode: string }> {
    await press(page, 'Set up a second factor');
    const key = await page.locator('code.key').innerText();
    await check(page, `${name}-key`);
    await page.getByLabel('Type the code that the app shows').fill(codeAt(key, Date.now()));
    await press(page, 'Turn the second factor on');
    await shows(page, 'Your second factor is on');
    await check(page, `${name}-recovery-codes`);
    const recoveryCode = await page.locator('code.secret').first().innerText();
    return { nextCode: () => codeAt(key, Date.now() + STEP_MS), recoveryCode };
  }

  test('an administrator has to set up a second factor, and then needs its code', async () => {
    const page = await signInAt(site, consoleUrl(site, '/accounts'), ADMINISTRATOR);
    await shows(page, 'The console needs a second factor');
    assert.doesNotMatch(await page.locator('body').innerText(), /user3@/);
    await check(page, 'second-factor-needed');
    await follow(page, 'Set up a second factor');
    const { nextCode } = await setUpSecondFactor(page, 'second-factor');
    await follow(page, 'Back to the console');
    await shows(page, 'Overview');
    await press(page, 'Sign out');
    await page.getByLabel('Your password').waitFor();
    await open(page, consoleUrl(site, '/accounts'));
    await check(page, 'sign-in-console');

    const later = await signInAt(site, consoleUrl(site, '/accounts'), ADMINISTRATOR);
    await shows(later, 'Open your authenticator app');
    await open(later, consoleUrl(site, '/accounts'));
    await sendCode(later, 'wrong');
    await shows(later, 'This code is wrong');
    await check(later, 'sign-in-code');
    await sendCode(later, nextCode());
    await shows(later, 'user3@demo.test');
  });

  test('a forgotten password is reset by a link and the second factor', async () => {
    await site.cluster.run('policy', 'set', '--password-reset', 'on');
    const home = await signInAt(site, siteUrl(site, '/account'), 3);
    const { nextCode, recoveryCode } = await setUpSecondFactor(home, 'site-account');
    await home.getByText('Set a recovery address', { exact: true }).click();
    await home.getByLabel('Your address at another provider').fill('ann@example.net');
    await press(home, 'Send a code');
    await home.getByLabel('The code that was sent to').fill(await relay.find(/within an hour:\s+(\S+)/));
    await check(home, 'site-account-recovery-address');
    await press(home, 'Confirm the address');
    await shows(home, 'a link goes to ann@example.net');

    const page = await site.newPage();
    await open(page, siteUrl(site, '/account'));
    await check(page, 'site-sign-in');
    await follow(page, 'Forgot your password?');
    await page.getByLabel('Your mail address here').fill('user3@demo.test');
    await check(page, 'site-forgot');
    await press(page, 'Send the link');
    await shows(page, 'a link is on its way');
    await check(page, 'site-forgot-sent');
    const link = new URL(await relay.find(/^(https:\S+\/account\/reset\S+)$/m));
    // It has the service's own name, and not the one that the browser has used.
    assert.equal(link.origin, `https://localhost:${site.cluster.port(1, 'https')}`);
    const linkUrl = siteUrl(site, link.pathname + link.search);

    await open(page, linkUrl);
    const setPassword = async (code: string) => {
      await page.getByLabel('New password', { exact: true }).fill(NEW_PASSWORD);
      await page.getByLabel('New password again').fill(NEW_PASSWORD);
      await page.getByLabel('Code of your authenticator app').fill(code);
      await press(page, 'Set the password');
    };
    await setPassword('wrong');
    await shows(page, 'This code is wrong');
    await check(page, 'site-reset');
    await setPassword(nextCode());
    await shows(page, 'Your password is changed');
    await page.getByLabel('Your password').fill(NEW_PASSWORD);
    await press(page, 'Sign in');
    await sendCode(page, recoveryCode);
    await shows(page, 'Unused recovery codes');

    await page.goto(linkUrl);
    await shows(page, 'This link has been used');
    await check(page, 'site-reset-used');
    await open(home, siteUrl(site, '/account'));
    await shows(home, 'Forgot your password?');
    const thief = await signInAt(site, siteUrl(site, '/account'), 3);
    await shows(thief, 'The address or the password is wrong');
  });
});
