// Decides whether plain text is shown in a fixed-width font.
import { signal } from '@preact/signals';
import { accountPreference, isBoolean } from '../store/account-preferences';
import type { Message } from './message';

export const prefersFixedWidth = accountPreference('fixed-width', false, isBoolean, { isCached: true });

/** What the user has chosen for single messages, since the page was loaded. */
const choices = signal<ReadonlyMap<string, boolean>>(new Map());

export function hasFixedWidth({ accountId, blobId }: Message): boolean {
  return choices.value.get(`${accountId} ${blobId}`) ?? prefersFixedWidth.value;
}

export function toggleFixedWidth(message: Message): void {
  choices.value = new Map(choices.value).set(`${message.accountId} ${message.blobId}`, !hasFixedWidth(message));
}
