// Switches off one of the two walls around HTML mail, and notices what gets through. Webmail itself has no such switch.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { TestContext } from 'node:test';
import { chromium, type Page, type Request } from 'playwright-core';
import type { GetResponse } from '../../src/jmap/types';
import type { Message } from '../../src/message/message';
import type { Account } from './mail';
import type { Site } from './site';
import { TIMEOUT_MS, waitUntil } from './wait';

/** What a hostile script writes to the console. */
export const SCRIPT_MARK = 'script-has-run';
/** The services that Chromium calls by itself. A message's request to one of them still shows among the page's requests. */
const BROWSER_HOSTS = /google\.com|googleapis\.com|gstatic\.com|gvt1\.com/;
const END_HOST = 'end-of-test.test';

interface Changes {
  /** The node is not asked to sanitise, and HTML parts are marked as if it had. */
  skipsSanitizer?: boolean;
  /** Properties that each message gets, by its subject. */
  properties?: Record<string, Record<string, unknown>>;
}

/** A page in an ordinary profile, signed in if `user` is given. In the private ones of `Site`, Chromium ignores `preconnect`. */
export async function ordinaryPage(test: TestContext, site: Site, user?: number): Promise<Page> {
  const context = await chromium.launchPersistentContext('', { ...site.launchOptions, locale: 'en-GB' });
  test.after(() => context.close());
  context.setDefaultTimeout(TIMEOUT_MS);
  context.on('weberror', (error) => site.pageErrors.push(error.error()));
  const page = context.pages()[0] ?? (await context.newPage());
  if (user === undefined) return page;
  const signedIn = (await site.signIn(user)).context();
  await context.addCookies(await signedIn.cookies());
  await signedIn.close();
  await page.goto(site.url);
  return page;
}

/** Loads the page again, with these changes to what it exchanges with the node. */
export async function changeJmap(page: Page, changes: Changes): Promise<void> {
  await page.addInitScript(({ skipsSanitizer, properties }) => {
    const original = window.fetch.bind(window);
    window.fetch = async (url, options) => {
      if (typeof options?.body !== 'string' || !options.body.includes('"sanitizeHtml"')) return original(url, options);
      const body = skipsSanitizer ? options.body.replaceAll('"sanitizeHtml":true,', '') : options.body;
      const response = (await (await original(url, { ...options, body })).json()) as {
        methodResponses: [string, { list?: Message[]; parsed?: Record<string, Message> | null }][];
      };
      for (const [, { list = [], parsed }] of response.methodResponses) {
        for (const message of [...list, ...Object.values(parsed ?? {})]) {
          Object.assign(message, properties?.[message.subject ?? '']);
          for (const { partId, type } of skipsSanitizer ? message.htmlBody : []) {
            Object.assign(message.bodyValues[partId] ?? {}, { isHtml: type === 'text/html' });
          }
        }
      }
      return new Response(JSON.stringify(response));
    };
  }, changes);
  await page.reload();
}

/** The bodies of emails, as the node gives them to webmail. */
export async function sanitizedBodies(account: Account, ids: string[]) {
  const args = { ids, properties: ['bodyValues'], fetchHTMLBodyValues: true, sanitizeHtml: true };
  return (await account.call<GetResponse<Pick<Message, 'bodyValues'> & { id: string }>>('Email/get', args)).list;
}

/** Collects the scripts that run in a page's profile, and the requests and connections that leave it. */
export class Leaks {
  private readonly found: string[] = [];

  constructor(
    private readonly site: Site,
    private readonly page: Page,
  ) {
    site.foreignConnections.length = 0;
    const note = (request: Request) => {
      const { protocol, hostname, pathname } = new URL(request.url());
      if (!protocol.startsWith('http') || hostname === END_HOST || /csp/i.test(request.failure()?.errorText ?? ''))
        return;
      const isFromFrame = !request.serviceWorker() && request.frame().parentFrame() !== null;
      const isFromMessage = isFromFrame && !pathname.startsWith('/jmap/download/');
      if (!hostname.endsWith('.localhost') || isFromMessage) this.add(`request ${request.url()}`);
    };
    const context = page.context();
    context.on('requestfinished', note).on('requestfailed', note);
    context.on('console', (line) => {
      if (line.text().startsWith(SCRIPT_MARK)) this.add(line.text());
    });
  }

  add(leak: string): void {
    this.found.push(leak);
  }

  /** It makes a connection of its own first. Once that has arrived, earlier ones have too. */
  async collect(): Promise<string[]> {
    const connections = this.site.foreignConnections;
    const isOwn = (bytes: string) => bytes.includes(END_HOST);
    const before = connections.filter(isOwn).length;
    const last = await this.page.context().newPage();
    await last.goto(`https://${END_HOST}/`).catch(() => undefined);
    await waitUntil('the last connection has arrived', () => connections.filter(isOwn).length > before);
    await last.close();
    // Chromium calls its own services at any time. Until such a connection names its host, it looks like a leak.
    await waitUntil('each connection has named its host', () => this.site.silentConnections === 0);
    const foreign = connections.filter((bytes) => !isOwn(bytes) && !BROWSER_HOSTS.test(bytes));
    return [...this.found, ...foreign.map((bytes) => `connection ${hostIn(bytes)}`)];
  }
}

/** The random bytes of a TLS handshake can look like a short name, so the longest one counts. */
function hostIn(bytes: string): string {
  const names: string[] = bytes.match(/([a-z\d-]+\.)+[a-z]{2,}/g) ?? [];
  return names.reduce((longest, name) => (name.length > longest.length ? name : longest), '');
}

/** Shows each HTML in a page that has no sandbox and no policy. A request for another path of that page's server is a leak. */
export async function showUnprotected(page: Page, leaks: Leaks, htmls: string[]): Promise<void> {
  const server = createServer((request, response) => {
    const html = htmls[Number(/^\/message\/(\d+)$/.exec(request.url ?? '')?.[1])];
    if (html === undefined && request.url !== '/favicon.ico') leaks.add(`request ${request.url ?? ''}`);
    response.setHeader('Content-Type', 'text/html; charset=utf-8').end(`<!doctype html><body>${html ?? ''}`);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    for (const index of htmls.keys()) {
      const url = `http://plain.localhost:${(server.address() as AddressInfo).port}/message/${index}`;
      try {
        await page.goto(url);
        // Images of style sheets load when the page is rendered.
        await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve))));
      } catch (error) {
        leaks.add(`navigation in ${index}: ${String(error)}`);
      }
    }
  } finally {
    server.close().closeAllConnections();
  }
}
