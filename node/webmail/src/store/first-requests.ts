// Sends the requests for the first screen before the code that shows it has loaded.
//
// Invariant: they are the same as that code makes, or their responses go unused. `speed.test.ts` checks it.
import { Batch } from '../jmap/request';
import { accountId, accountKey } from '../jmap/session';
import type { Id } from '../jmap/types';
import { readStored } from '../storage';
import { addPage } from './email-reads';
import { knowsSnooze } from './snooze';

/** The first request of a list fills a large screen. */
export const FIRST_ROWS = 24;

/** The id that a node gives the inbox of an account. Were it another, the list would take a second request. */
export function expectedInboxId(account: Id): Id {
  return `F${account.slice(1)}-1`;
}

/** It needs the session. */
export function sendFirstRequests(): void {
  const folders = new Batch();
  folders.add('Preference/get', { ids: null });
  folders.add('Mailbox/get', { accountId: accountId(), ids: null });
  folders.sendAhead();

  const hasOtherList =
    readStored('preference sort') !== undefined || readStored(accountKey('preference conversations')) === false;
  if (location.pathname !== '/' || hasOtherList) return;
  const [rows, mailboxId] = [new Batch(), expectedInboxId(accountId())];
  const order = knowsSnooze() ? { property: 'snoozedUntil', mailboxId } : { property: 'receivedAt' };
  const query = { filter: { inMailbox: mailboxId }, sort: [{ ...order, isAscending: false }], collapseThreads: true };
  addPage(rows, query, { position: 0, limit: FIRST_ROWS }, false);
  rows.sendAhead();
}
