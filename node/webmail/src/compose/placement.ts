// Where each open draft is shown: below the conversation that it answers, in the dock, or as all of a window.
//
// Invariants
// - At most one composer is visible. One that is expanded in the dock hides the one below the conversation.
// - A composer takes the focus only if `show` was called for it, and not when its conversation is opened again.
import { batch, computed, signal, type Signal } from '@preact/signals';
import type { Id } from '../jmap/types';
import { route } from '../router';
import { screen } from '../ui/screen';
import type { Cursor } from './cursor';
import { addDraft, drafts, expanded, isAmong, opening, type EmailName } from './dock';
import type { Draft } from './draft';

/** What the user has chosen for the composer of a draft. It outlasts the composer, which is mounted again when it moves. */
interface Choices {
  isDocked: Signal<boolean>;
  isLarge: Signal<boolean>;
  cursor?: Cursor;
}

export const openConversation = signal<{ accountId: Id; emails: { id: Id }[] } | undefined>(undefined);
/** The draft whose composer is to take the focus. That unsets it. */
export const focusRequest = signal<Draft | undefined>(undefined);
/** Whether this window is there for one draft. */
export const isOwnWindow = computed(() => route.value.view === 'compose' && route.value.draftKey !== undefined);

const choices = new WeakMap<Draft, Choices>();
const lastShownKey = signal('');

const isEditing = (draft: Draft | undefined) => draft?.phase.value.name === 'editing';

/** The draft that is expanded in the dock. */
export const inDock = computed(() => (!opening.value && isEditing(expanded.value) ? expanded.value : undefined));

/** The draft below the open conversation. */
export const inline = computed(() => {
  if (opening.value || inDock.value) return undefined;
  const candidates = drafts.value.filter(belongsInline);
  return candidates.find(({ key }) => key === lastShownKey.value) ?? candidates.at(-1);
});

export function choicesOf(draft: Draft): Choices {
  const known = choices.get(draft) ?? { isDocked: signal(false), isLarge: signal(false) };
  choices.set(draft, known);
  return known;
}

/** Whether an answer to this email has its place below the open conversation. */
export function fitsInline(original: EmailName | undefined): boolean {
  const open = openConversation.value;
  return open !== undefined && !screen.isPhone.value && isAmong(original, open.accountId, open.emails);
}

export function belongsInline(draft: Draft): boolean {
  const { isDocked, isLarge } = choicesOf(draft);
  return isEditing(draft) && !isDocked.value && !isLarge.value && fitsInline(draft.content.peek().original);
}

/** Shows its composer where that belongs. */
export function show(draft: Draft, { takesFocus = true } = {}): void {
  batch(() => {
    addDraft(draft);
    expanded.value = belongsInline(draft) ? undefined : draft;
    lastShownKey.value = draft.key;
    if (takesFocus) focusRequest.value = draft;
  });
}

export function moveToDock(draft: Draft): void {
  choicesOf(draft).isDocked.value = true;
  show(draft);
}

export function minimise(draft: Draft): void {
  choicesOf(draft).isDocked.value = true;
  expanded.value = undefined;
}

export function setLarge(draft: Draft, isLarge: boolean): void {
  choicesOf(draft).isLarge.value = isLarge;
  show(draft, { takesFocus: expanded.value !== draft || belongsInline(draft) });
}

/** For Reply: a minimised answer returns to its conversation. */
export function showAnswer(draft: Draft): void {
  const { isDocked, isLarge } = choicesOf(draft);
  if (expanded.value !== draft) isDocked.value = isLarge.value = false;
  show(draft);
}
