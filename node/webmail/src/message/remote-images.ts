// Remembers whose remote images the user has asked for.
//
// Invariant: a sender's images load unasked only in mail that the sender's domain confirms, and never in Junk.
import { signal } from '@preact/signals';
import { isReadingCopy } from '../offline/state';
import { accountPreference, isListOf, isString } from '../store/account-preferences';
import { mailAccount } from '../store/accounts';
import { SENDER_CHECK, type Message } from './message';

/** Some hundred messages. Every load of the page reads the list. */
const REMEMBERED_CHARACTERS_MAX = 20_000;

/** Addresses, in lower case. */
export const imageSenders = accountPreference<string[]>('image-senders', [], isListOf(isString));
/** The latest message comes first. */
const imageMessages = accountPreference<string[]>('image-messages', [], isListOf(isString));
/** These show their images even if the preference cannot be stored. */
const allowedInPage = signal<ReadonlySet<string>>(new Set());

const keyOf = ({ accountId, blobId }: Message) => `${accountId} ${blobId}`;

export function showsRemoteImages(message: Message): boolean {
  // The frame for them comes from the node.
  if (isReadingCopy.value) return false;
  if (allowedInPage.value.has(keyOf(message)) || imageMessages.value.includes(keyOf(message))) return true;
  const sender = trustableSender(message);
  return sender !== undefined && imageSenders.value.includes(sender);
}

export function allowRemoteImages(message: Message): Promise<void> {
  const key = keyOf(message);
  allowedInPage.value = new Set([...allowedInPage.value, key]);
  return imageMessages.update((keys) => {
    let characters = 0;
    return [...new Set([key, ...keys])].filter((one) => (characters += one.length) <= REMEMBERED_CHARACTERS_MAX);
  });
}

/** The address for which "always" can be chosen, and applies. */
export function trustableSender({ id, accountId, from, [SENDER_CHECK]: check }: Message): string | undefined {
  // The check says nothing about a second author.
  if (id === null || check !== 'confirmed' || from?.length !== 1) return undefined;
  const { emails, mailboxes } = mailAccount(accountId);
  const roles = Object.keys(emails.get(id)?.mailboxIds ?? {}).map((mailboxId) => mailboxes.get(mailboxId)?.role);
  // A folder that is not loaded yet may be Junk.
  const isOutsideJunk = roles.length > 0 && roles.every((role) => role !== undefined && role !== 'junk');
  return isOutsideJunk ? from[0]?.email.toLowerCase() : undefined;
}

export function setImageSender(address: string, isAllowed: boolean): Promise<void> {
  return imageSenders.update((all) => [...all.filter((other) => other !== address), ...(isAllowed ? [address] : [])]);
}
