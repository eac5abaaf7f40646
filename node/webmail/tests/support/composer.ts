// Works a composer as a user would, and reads what the server has afterwards.
import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import type { Address, IdSet, Session } from '../../src/jmap/types';
import type { Account } from './mail';
import { waitUntil } from './wait';

interface Part {
  partId: string;
  blobId: string;
  type: string;
  name: string | null;
  cid: string | null;
  size: number;
}

export interface StoredEmail extends Record<'from' | 'to' | 'cc' | 'bcc' | 'replyTo', Address[] | null> {
  subject: string;
  keywords: IdSet;
  inReplyTo: string[] | null;
  references: string[] | null;
  attachments: Part[];
  text: string;
  /** Absent in a plain message. */
  html?: string;
}

export const composer = (page: Page) => page.locator('.composer:visible');
export const button = (page: Page, name: string) => composer(page).getByRole('button', { name, exact: true });
export const field = (page: Page, name: string) => composer(page).getByLabel(name, { exact: true });
export const saved = (page: Page) => composer(page).getByText('Saved', { exact: true }).waitFor();
export const emailsOf = (addresses: Address[] | null) => addresses?.map(({ email }) => email) ?? [];

export async function setUndoSeconds(page: Page, seconds: number): Promise<void> {
  await page.evaluate((value) => localStorage.setItem('preference undo send', value), String(seconds));
  await page.reload();
}

export async function write(page: Page, to: string, subject: string, body: string): Promise<void> {
  await page.getByRole('button', { name: 'Write', exact: true }).first().click();
  await field(page, 'To').fill(to);
  await field(page, 'Subject').fill(subject);
  await field(page, 'Message').focus();
  await page.keyboard.type(body);
}

/** The emails with this subject in a folder. */
export async function stored(account: Account, folder: string, subject: string): Promise<StoredEmail[]> {
  type Raw = StoredEmail & Record<'textBody' | 'htmlBody', Part[]> & { bodyValues: Record<string, { value: string }> };
  const names = 'from to cc bcc replyTo subject keywords inReplyTo references attachments textBody htmlBody bodyValues';
  const emails = await account.emailsIn<Raw>(folder, names.split(' '));
  return emails
    .filter((email) => email.subject === subject)
    .map((email) => {
      const value = (parts: Part[], type: string) =>
        email.bodyValues[parts.find((part) => part.type === type)?.partId ?? '']?.value;
      return { ...email, text: value(email.textBody, 'text/plain') ?? '', html: value(email.htmlBody, 'text/html') };
    });
}

/** Waits until a folder has an email with this subject, and checks that it has no second one. */
export async function onlyOne(account: Account, folder: string, subject: string): Promise<StoredEmail> {
  return waitUntil(`${folder} of ${account.address} has “${subject}”`, async () => {
    const emails = await stored(account, folder, subject);
    assert.ok(emails.length <= 1, `${folder} has “${subject}” ${emails.length} times`);
    return emails[0];
  });
}

export async function waitForCount(account: Account, folder: string, subject: string, count: number): Promise<void> {
  await waitUntil(
    `${folder} has “${subject}” ${count} times`,
    async () => (await stored(account, folder, subject)).length === count,
  );
}

export function localDrafts(page: Page): Promise<string[]> {
  return page.evaluate(() =>
    [localStorage, sessionStorage]
      .flatMap((storage) => Object.entries<string>(storage))
      .flatMap(([key, value]) => (key.includes(' draft ') ? value : [])),
  );
}

/** Marks the browser as the user's own, so that drafts outlast their tab. It reloads the page. */
export async function markOwnDevice(page: Page): Promise<void> {
  await page.evaluate(() => {
    const { username, primaryAccounts } = JSON.parse(sessionStorage.getItem('session') ?? '') as Session;
    localStorage.setItem(`${username} own device`, JSON.stringify(primaryAccounts['urn:ietf:params:jmap:mail']));
  });
  await page.reload();
}
