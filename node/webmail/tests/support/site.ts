// A cluster behind a load balancer, and a browser in front of it.
//
// `CHROMIUM` and `FIREFOX` name browsers that are not in the PATH. With `SCREENSHOTS`, `inspect` saves pictures there.
import assert from 'node:assert/strict';
import { createHash, type X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync } from 'node:fs';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { delimiter, join } from 'node:path';
import { after, afterEach, before } from 'node:test';
import { connect } from 'node:tls';
import axe from 'axe-core';
import {
  chromium,
  firefox,
  type Browser,
  type BrowserContextOptions,
  type LaunchOptions,
  type Page,
} from 'playwright-core';
import { checked } from '../../src/jmap/errors';
import type { QueryResponse, SetResponse } from '../../src/jmap/types';
import { Balancer } from './balancer';
import { Cluster, PASSWORD, type ClusterOptions } from './cluster';
import { Account } from './mail';
import { TIMEOUT_MS, waitUntil } from './wait';

export const HOST = 'webmail.localhost';
export const PHONE: BrowserContextOptions = { viewport: { width: 390, height: 800 }, isMobile: true, hasTouch: true };

interface SiteOptions extends ClusterOptions {
  /** Chromium by default. Only its connections to other hosts are recorded. */
  browser?: keyof typeof PROGRAMS;
}

const PROGRAMS = { chromium: ['chromium', 'chromium-browser', 'google-chrome'], firefox: ['firefox-esr', 'firefox'] };

export class Site {
  cluster!: Cluster;
  balancer!: Balancer;
  browser!: Browser;
  launchOptions!: LaunchOptions;
  /** The first bytes of each connection to another host. Chromium finds all other names at a server that only records. */
  readonly foreignConnections: string[] = [];
  /** Open connections whose first bytes have not arrived, so that their host is not known yet. */
  silentConnections = 0;
  /** Uncaught errors of all pages. */
  readonly pageErrors: Error[] = [];
  private recorder?: Server;

  get url(): string {
    return `https://${HOST}:${this.balancer.port}`;
  }

  async start(options: SiteOptions = {}): Promise<void> {
    this.cluster = await Cluster.start(options);
    if (options.demoOptions?.includes('--sample-mail')) await removeReminders(this.account(1));
    const ports = this.cluster.nodes.map((node) => this.cluster.port(node, 'https'));
    this.balancer = await Balancer.start(ports);
    this.recorder = createServer((socket) => {
      const index = this.foreignConnections.push('') - 1;
      this.silentConnections++;
      socket.on('error', () => undefined);
      socket.once('close', () => this.silentConnections--);
      socket.once('data', (data) => {
        this.foreignConnections[index] = data.toString('latin1');
        socket.destroy();
      });
    }).unref();
    await once(this.recorder.listen(0, '127.0.0.1'), 'listening');
    const recorderPort = (this.recorder.address() as AddressInfo).port;
    if (options.browser === 'firefox') {
      this.launchOptions = {
        // This channel drives an unchanged Firefox, by WebDriver BiDi.
        channel: 'moz-firefox',
        executablePath: findBrowser('firefox'),
        // A mouse: a fine pointer that can hover. Without a screen it has none.
        firefoxUserPrefs: { 'ui.primaryPointerCapabilities': 6, 'ui.allPointerCapabilities': 6 },
      };
      this.browser = await firefox.launch(this.launchOptions);
      return;
    }
    this.launchOptions = {
      executablePath: findBrowser('chromium'),
      args: [
        // With a certificate error that is merely ignored, Chromium would cache nothing.
        `--ignore-certificate-errors-spki-list=${(await Promise.all(ports.map(keyHash))).join()}`,
        `--host-resolver-rules=MAP *.localhost 127.0.0.1, MAP * 127.0.0.1:${recorderPort}`,
        '--no-proxy-server',
        '--disable-gpu',
      ],
    };
    this.browser = await chromium.launch(this.launchOptions);
  }

  async stop(): Promise<void> {
    await this.browser.close();
    this.balancer.stop();
    this.recorder?.close();
    await this.cluster.stop();
  }

  account(user: number): Account {
    return new Account(this.cluster, user);
  }

  /** A page in a new browser profile. */
  async newPage(options: BrowserContextOptions = {}): Promise<Page> {
    const context = await this.browser.newContext({
      viewport: { width: 1360, height: 850 },
      locale: 'en-GB',
      ignoreHTTPSErrors: this.launchOptions.channel === 'moz-firefox',
      ...options,
    });
    context.setDefaultTimeout(TIMEOUT_MS);
    context.on('weberror', (event) => {
      // Firefox also reports what a policy has blocked, such as the style that Playwright adds for a screenshot.
      if (!String(event.error()).includes('Content-Security-Policy')) this.pageErrors.push(event.error());
    });
    return context.newPage();
  }

  /** Signs in as a user would, and waits for the folders. */
  async signIn(user: number, options: BrowserContextOptions = {}): Promise<Page> {
    const page = await this.newPage(options);
    await page.goto(this.url);
    await page.getByLabel('Your mail address').fill(this.account(user).address);
    await page.getByLabel('Your password').fill(PASSWORD);
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.locator('.folder').first().waitFor({ state: 'attached' });
    return page;
  }
}

/** A site for all tests of a `describe` block. Each test ends with its pages closed, and fails on their uncaught errors. */
export function useSite(options: SiteOptions = {}): Site {
  const site = new Site();
  before(() => site.start(options));
  afterEach(async () => {
    for (const context of site.browser.contexts()) await context.close();
    assert.deepEqual(site.pageErrors.splice(0), []);
  });
  after(() => site.stop());
  return site;
}

/** Checks what the page shows with axe, and saves a picture of it if that is asked for. */
export async function inspect(page: Page, name: string, fullPage = false): Promise<void> {
  // In a drawer that is still moving, axe would compare the text with the page behind it.
  await page.evaluate(() => {
    for (const animation of document.getAnimations()) if (animation instanceof CSSTransition) animation.finish();
  });
  await savePicture(page, name, fullPage);
  const findings = await axeFindings(page, ['target-size']);
  assert.deepEqual(findings, [], `axe in ${name}:\n${findings.join('\n')}`);
}

/** Does nothing without `SCREENSHOTS`. */
export async function savePicture(page: Page, name: string, fullPage: boolean): Promise<void> {
  if (!process.env.SCREENSHOTS) return;
  mkdirSync(process.env.SCREENSHOTS, { recursive: true });
  await page.screenshot({ path: join(process.env.SCREENSHOTS, `${name}.png`), animations: 'disabled', fullPage });
}

/** `optionalRules` are those that axe does not run unless it is asked to. */
export async function axeFindings(page: Page, optionalRules: string[] = []): Promise<string[]> {
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(axe.source);
  // What is in a frame is somebody's message, or a page of its own.
  const rules = Object.fromEntries(optionalRules.map((id) => [id, { enabled: true }]));
  const options = { iframes: false, resultTypes: ['violations'], rules };
  const { violations } = await page.evaluate<axe.AxeResults>(`axe.run(${JSON.stringify(options)})`);
  return violations.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html} ${node.failureSummary ?? ''}`));
}

/** Waits until the entries of closed overlays have left the history. A reload before that would be cancelled. */
export async function historySettled(page: Page): Promise<void> {
  await waitUntil('the history has no overlay', () => page.evaluate<boolean>('!history.state?.overlays'));
}

/** The row of the list that has this text. */
export function row(page: Page, text: string | RegExp) {
  return page.getByRole('listbox', { name: 'Conversations' }).getByRole('option').filter({ hasText: text });
}

/** At some hours of the week, those of the sample events would add a toast to each page. */
async function removeReminders(account: Account): Promise<void> {
  const { ids } = await account.call<QueryResponse>('CalendarEvent/query', {});
  const update = Object.fromEntries(ids.map((id) => [id, { alerts: null }] as const));
  checked(await account.call<SetResponse>('CalendarEvent/set', { update }));
}

function findBrowser(browser: keyof typeof PROGRAMS): string {
  const directories = process.env.PATH?.split(delimiter) ?? [];
  const candidates = PROGRAMS[browser].flatMap((name) => directories.map((directory) => join(directory, name)));
  const path = process.env[browser.toUpperCase()] ?? candidates.find((candidate) => existsSync(candidate));
  if (!path) throw new Error(`there is no ${browser} in the PATH: install it, or name it in ${browser.toUpperCase()}`);
  return path;
}

async function keyHash(port: number): Promise<string> {
  const socket = connect({ port, host: '127.0.0.1', servername: HOST, rejectUnauthorized: false });
  await once(socket, 'secureConnect');
  const { publicKey } = socket.getPeerX509Certificate() as X509Certificate;
  socket.destroy();
  return createHash('sha256')
    .update(publicKey.export({ type: 'spki', format: 'der' }))
    .digest('base64');
}
