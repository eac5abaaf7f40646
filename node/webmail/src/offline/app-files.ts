// Stores the page and its assets, from which the service worker starts webmail without a connection.
//
// Invariants
// - The page is stored after all of its assets, and as a whole response, so it keeps its content security policy.
// - It comes from `fetch`, so it has no JMAP session: the node adds that only for a navigation.
// - The assets of a release stay while the stored page names them, or a tab of that release is open.
import { isOwnDevice, mayStore } from '../own-device';
import { BACKGROUND_TIMEOUT_MS } from './limits';
import { ASSETS_CACHE_PREFIX, PAGE_CACHE, removeCaches } from './stores';

/** The page also has the site's name and the node's policy, which can change within a release. */
const PAGE_AGE_MS_MAX = 24 * 60 * 60 * 1000;

let tabLock: Promise<unknown> | undefined;

/** The URL of the list of its assets, which has a hash of them. */
function listOf(page: Document): string | undefined {
  return page.querySelector<HTMLMetaElement>('meta[name=assets]')?.content;
}

async function listIn(response: Response | undefined): Promise<string | undefined> {
  return response && listOf(new DOMParser().parseFromString(await response.clone().text(), 'text/html'));
}

export async function storeApp(): Promise<void> {
  const running = listOf(document) ?? '';
  tabLock ??= navigator.locks.request(ASSETS_CACHE_PREFIX + running, { mode: 'shared' }, () => new Promise(() => 0));
  await navigator.locks.request('app files', async () => {
    const pages = await open(PAGE_CACHE);
    let page = await pages.match('/', { ignoreVary: true });
    const ageMs = Date.now() - Date.parse(page?.headers.get('Date') ?? '');
    if ((await listIn(page)) !== running || !(Math.abs(ageMs) < PAGE_AGE_MS_MAX)) page = await replacePage(pages);
    const { held = [] } = await navigator.locks.query();
    const used = [ASSETS_CACHE_PREFIX + ((await listIn(page)) ?? ''), ...held.map(({ name }) => name)];
    await removeCaches((name) => name.startsWith(ASSETS_CACHE_PREFIX) && !used.includes(name));
  });
}

function open(name: string): Promise<Cache> {
  if (!isOwnDevice.peek() || !mayStore()) throw new Error('this device may not store webmail');
  return caches.open(name);
}

/** During an upgrade a node may lack an asset. The former page then stays. */
async function replacePage(pages: Cache): Promise<Response> {
  const page = await download('/');
  const list = await listIn(page);
  if (!list) throw new Error('the page names no assets');
  const assets = await open(ASSETS_CACHE_PREFIX + list);
  // One at a time, since they count against the rate of the network.
  for (const name of (await (await download(list)).json()) as string[]) {
    const path = `/assets/${name}`;
    if (!(await assets.match(path, { ignoreVary: true }))) await assets.put(path, await download(path));
  }
  await pages.put('/', page.clone());
  return page;
}

async function download(path: string): Promise<Response> {
  // Without a session, the page leads to the sign-in.
  const response = await fetch(path, { redirect: 'error', signal: AbortSignal.timeout(BACKGROUND_TIMEOUT_MS) });
  if (!response.ok) throw new Error(`${path} has the status ${response.status}`);
  return response;
}
