// The drafts that this tab has open, and which of them is expanded.
import { signal } from '@preact/signals';
import { delay } from '../jmap/connection';
import type { Id } from '../jmap/types';
import type { EmailState } from '../store/emails';
import type { Draft } from './draft';
import { allRecords, isPending } from './local-drafts';
import { isStatedElsewhere, UNFINISHED } from './other-tabs';

/** Signing out waits no longer for the server. */
const SAVE_TIMEOUT_MS = 5_000;

export const drafts = signal<Draft[]>([]);
/** At most one is expanded in the dock. The others are minimised, or below their conversation (`placement.ts`). */
export const expanded = signal<Draft | undefined>(undefined);
/** Set while the message for a composer is being read. Unsetting it cancels that. */
export const opening = signal<{ original?: EmailName } | undefined>(undefined);

/** Records of older releases lack the account. */
export interface EmailName {
  accountId?: Id;
  id: Id;
}

export function isAmong(name: EmailName | undefined, accountId: Id, emails: { id: Id }[]): boolean {
  return name !== undefined && (name.accountId ?? accountId) === accountId && emails.some(({ id }) => id === name.id);
}

/** While an answer to a conversation is open here, its composer stands for the drafts, of which each save makes a new one. */
export function withoutOpenDrafts<T extends EmailState>(accountId: Id, emails: T[]): T[] {
  const others = emails.filter(({ keywords }) => !keywords.$draft);
  return drafts.value.some(({ content }) => isAmong(content.peek().original, accountId, others)) ? others : emails;
}

export function addDraft(draft: Draft): void {
  if (!drafts.value.includes(draft)) drafts.value = [...drafts.value, draft];
}

export function dropDraft(draft: Draft): void {
  drafts.value = drafts.value.filter((other) => other !== draft);
  if (expanded.value === draft) expanded.value = undefined;
}

/** Whether something would stay undone if the tab were closed. */
export function isUnfinished({ isDirty, phase, uploads }: Draft): boolean {
  return isPending({ phase: phase.value, isDirty: isDirty.value }) || uploads.isBusy;
}

/** Saves all open drafts on the server. Resolves to false, within seconds, if some text is only in this browser. */
export async function saveDrafts(): Promise<boolean> {
  // Sending takes two steps.
  const saving = drafts.value.map((draft) => draft.advance().then(draft.advance));
  await Promise.race([Promise.all(saving), delay(SAVE_TIMEOUT_MS)]);
  // Signing out also removes the records of other tabs.
  return !drafts.value.some(isUnfinished) && !allRecords().some(isPending) && !(await isStatedElsewhere(UNFINISHED));
}
