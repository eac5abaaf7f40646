// The JMAP session (RFC 8620 2). It usually comes with the page. For a page without, the browser keeps the last one.
import { signal } from '@preact/signals';
import { readStored, removeStored, writeStored } from '../storage';
import { compareText } from '../text/locale';
import { connection, fetchText, withRetries } from './connection';
import { JmapError } from './errors';
import type { Id, Session } from './types';

export const CORE = 'urn:ietf:params:jmap:core';
export const MAIL = 'urn:ietf:params:jmap:mail';
export const SUBMISSION = 'urn:ietf:params:jmap:submission';
export const CONTACTS = 'urn:ietf:params:jmap:contacts';
export const CALENDARS = 'urn:ietf:params:jmap:calendars';
export const PRINCIPALS = 'urn:ietf:params:jmap:principals';
export const EXTENSIONS = 'https://holdfast.invalid/jmap/extensions';

const STORAGE_KEY = 'session';

const current = signal<Session | undefined>(undefined);
let refreshing: Promise<void> | undefined;

/** It makes a component follow the session, which changes with the shares. */
export function session(): Session {
  if (!current.value) throw new Error('the session is not loaded');
  return current.value;
}

export function hasSession(): boolean {
  return current.value !== undefined;
}

export function accountId(): Id {
  return session().primaryAccounts[MAIL] ?? '';
}

/** The accounts that others share with the user and that have a capability, in the order of their names. */
export function sharedAccountIds(capability: string): Id[] {
  // The account with the site's people is not personal either, but has no mail.
  return Object.entries(session().accounts)
    .filter(([, { isPersonal, accountCapabilities: all }]) => !isPersonal && MAIL in all && capability in all)
    .sort(([, a], [, b]) => compareText(a.name, b.name))
    .map(([id]) => id);
}

export function coreLimit(name: 'maxCallsInRequest' | 'maxObjectsInGet' | 'maxObjectsInSet' | 'maxSizeUpload'): number {
  return session().capabilities[CORE]?.[name] as number;
}

/** A key for `storage` that belongs to the account which is signed in. */
export function accountKey(name: string): string {
  return `${session().username} ${name}`;
}

/** `ofPage` is the session that the node has put into the page, as JSON. */
export async function openSession(ofPage?: string): Promise<void> {
  if (ofPage) {
    current.value = JSON.parse(ofPage) as Session;
    storeSession();
    return;
  }
  current.value = readStored(STORAGE_KEY) as Session | undefined;
  if (!current.value) await refreshSession();
}

/** Reads the session again. If somebody else has signed in meanwhile, the page reloads. */
export function refreshSession(): Promise<void> {
  return (refreshing ??= fetchSession().finally(() => (refreshing = undefined)));
}

async function fetchSession(): Promise<void> {
  let text;
  try {
    text = await withRetries(() => fetchText('/.well-known/jmap'));
  } catch (error) {
    if (error instanceof JmapError && error.type === 'http403') connection.value = 'restricted';
    throw error;
  }
  const fresh = JSON.parse(text) as Session;
  writeStored(STORAGE_KEY, fresh, fresh.username);
  if (current.value && (current.value.username !== fresh.username || accountId() !== fresh.primaryAccounts[MAIL])) {
    location.assign('/');
    // No request of the old page may go on with the new account.
    return new Promise(() => undefined);
  }
  current.value = fresh;
}

/** Stores it again, in the place that the account's values now belong. */
export function storeSession(): void {
  writeStored(STORAGE_KEY, session(), session().username);
}

export function forgetSession(): void {
  removeStored(STORAGE_KEY);
}

/** Fills in a URL template of the session (RFC 6570, level 1). */
export function expand(template: string, variables: Record<string, string>): string {
  return template.replace(/\{(\w+)\}/g, (_, name: string) => encodeURIComponent(variables[name] ?? ''));
}
