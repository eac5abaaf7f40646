// Whether the user has marked this browser as their own, and the removal of what it keeps of an account.
//
// Invariants
// - Without the mark, all values of the account end with their tab (`storage.ts`).
// - Without the mark, only drafts outlast the sign-in: for a day, and until somebody else signs in in their tab.
// - With the mark, so do changes of emails that the server lacks, and the mark itself.
// - Signing out removes all values of the account in all tabs, and the mark.
import { computed, effect, signal } from '@preact/signals';
import { connection } from './jmap/connection';
import { accountId, accountKey, forgetSession, hasSession, session, storeSession } from './jmap/session';
import { currentRegistration, eraseStores } from './offline/stores';
import {
  freezeStorage,
  isStorageFrozen,
  ownDeviceKey,
  ownerOf,
  readStored,
  removeStored,
  storedKeys,
  writeStored,
} from './storage';

/** For this long after the end of a sign-in, a tab on somebody else's device keeps its drafts. */
export const ENDED_SIGN_IN_MS_MAX = 24 * 60 * 60 * 1000;
/** A timer stands still while the device sleeps, so the clock is read again and again. */
const CLOCK_INTERVAL_MS = 60_000;
const DRAFT_KEY = / draft [\da-f-]+$/;
/** Those of `offline/unsent-changes.ts`. */
const CHANGES_KEY = / changes \d+ [\da-f-]+$/;

/** Tells the other tabs that an address has signed out. */
let channel: BroadcastChannel | undefined;
const markChanges = signal(0);
const markKey = () => ownDeviceKey(session().username);

/** For this account in this browser. The mark names the account's id, since an address may pass to another account. */
export const isOwnDevice = computed(
  () => markChanges.value >= 0 && hasSession() && readStored(markKey()) === accountId(),
);

export function setOwnDevice(isOwn: boolean): void {
  if (isOwn) writeStored(markKey(), accountId());
  else removeStored(markKey());
  moveValues(storedKeys(accountKey('')));
}

/** Moves values of the account to where they now belong. */
function moveValues(keys: string[]): void {
  for (const key of keys) writeStored(key, readStored(key));
  storeSession();
  markChanges.value++;
}

/** Whether a key is that of the record of a draft, of any account. */
export function isDraftKey(key: string): boolean {
  return DRAFT_KEY.test(key);
}

function removeValues(isKept: (key: string) => boolean = () => false): void {
  for (const key of storedKeys(accountKey(''))) if (!isKept(key)) removeStored(key);
  forgetSession();
}

/** Removes all that the browser keeps of the account, and makes the other tabs do the same. The page has to be left then. */
export async function eraseAccountData(): Promise<void> {
  channel?.postMessage(session().username);
  await eraseInThisTab();
}

/** Every store of the browser that has data of an account is erased here. It never fails. */
async function eraseInThisTab(): Promise<void> {
  freezeStorage();
  removeValues();
  await eraseStores(await currentRegistration());
}

/** After the server has said that the sign-in has ended, it removes all but the user's unsent work. It never fails. */
export async function eraseEndedSignIn(): Promise<void> {
  if (hasSession()) removeValues((key) => isDraftKey(key) || CHANGES_KEY.test(key) || key === markKey());
  await eraseStores(await currentRegistration());
}

/** False once the sign-in has ended. Nothing may then create a cache or a service worker. */
export function mayStore(): boolean {
  return !isStorageFrozen() && connection.peek() !== 'signedOut';
}

async function eraseAndLeave(): Promise<void> {
  await eraseInThisTab();
  location.replace('/account/sign-in');
}

/** Removes what other accounts have left in this tab, and what an older release has left on a device without the mark. */
export function removeLeftovers(): void {
  const { username } = session();
  const mark = readStored(markKey());
  if (mark !== undefined && mark !== accountId()) removeValues();
  for (const key of storedKeys('')) {
    const owner = ownerOf(key);
    if (!owner || owner === username) continue;
    // A draft that outlasts its tab has a time of its own.
    const isLasting = isDraftKey(key) || readStored(ownDeviceKey(owner)) !== undefined;
    removeStored(key, isLasting ? ['sessionStorage'] : undefined);
  }
  if (mark !== accountId()) moveValues(storedKeys(accountKey(''), ['localStorage']).filter((key) => !isDraftKey(key)));
}

/** For the lifetime of the page, once it has a session. */
export function watchDevice(): void {
  addEventListener('storage', ({ key }) => {
    if (key !== markKey()) return;
    // The tab that has changed the mark moves the values that all tabs share.
    moveValues(storedKeys(accountKey(''), ['sessionStorage']));
  });
  channel = new BroadcastChannel('signed out');
  channel.addEventListener('message', ({ data }) => {
    if (data === session().username) void eraseAndLeave();
  });
  // Back may show the page from the browser's memory.
  addEventListener('pageshow', ({ persisted }) => {
    if (persisted && isStorageFrozen()) location.reload();
  });
  effect(() => {
    if (connection.value !== 'signedOut') return;
    void eraseEndedSignIn();
    if (isOwnDevice.value) return;
    const endedAtMs = Date.now();
    const timer = setInterval(() => {
      if (Date.now() - endedAtMs > ENDED_SIGN_IN_MS_MAX) void eraseAndLeave();
    }, CLOCK_INTERVAL_MS);
    return () => clearInterval(timer);
  });
}
