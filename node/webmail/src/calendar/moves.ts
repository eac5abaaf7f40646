// The times that dragging and the arrow keys give an event, and the patch that stores them. No I/O.
import { utcDate } from '../date-values';
import type { Patch } from '../jmap/types';
import { DAY_MS, HOUR_MS, localText, MINUTE_MS, toInstant, type Span, type Wall } from './clock';
import { instantsOf, type Times } from './event';

/** In the hours of a day, times change by multiples of this. */
export const STEP_MS = 15 * MINUTE_MS;
export const NEW_EVENT_MS = HOUR_MS;

/** What a change moves: the whole event, or only its end. */
export type Grip = 'whole' | 'end';

/** An event keeps at least one step, or one whole day. */
export function shifted({ start, end, isAllDay }: Span, grip: Grip, byMs: number): Span {
  if (grip === 'whole' || byMs === 0) return { start: start + byMs, end: end + byMs, isAllDay };
  return { start, end: Math.max(end + byMs, start + (isAllDay ? DAY_MS : STEP_MS)), isAllDay };
}

/** The pointer has gone from `from` to `to`. */
export function dragged(span: Span, grip: Grip, from: Wall, to: Wall, stepMs: number): Span {
  return shifted(span, grip, Math.round((to - from) / stepMs) * stepMs || 0);
}

/** All steps that the pointer has passed, in either direction. */
export function selected(from: Wall, to: Wall, stepMs: number): Span {
  const floor = (wall: Wall) => Math.floor(wall / stepMs) * stepMs;
  return { start: floor(Math.min(from, to)), end: floor(Math.max(from, to)) + stepMs, isAllDay: stepMs === DAY_MS };
}

export function isSameSpan(a: Span, b: Span): boolean {
  return a.start === b.start && a.end === b.end && a.isAllDay === b.isAllDay;
}

export function wholeDays({ start, end }: Span): Patch {
  return { start: localText(start), duration: `P${Math.round((end - start) / DAY_MS)}D` };
}

/**
 * Takes an event from `before` to `after`, both on the clock of `zone`. It keeps its own zone. An event of less than a day
 * that is moved as a whole lasts as long as before, also if the clock changes during it.
 */
export function timePatch(event: Times, before: Span, after: Span, zone: string): Patch {
  const old = instantsOf(event);
  if (after.isAllDay || !old) return wholeDays(after);
  const length = after.end - after.start;
  // A time that occurs twice stays the one that it was.
  const start = after.start === before.start ? old.start : toInstant(after.start, zone);
  const keepsLength = length === before.end - before.start && length < DAY_MS;
  const end = keepsLength ? start + old.end - old.start : endAfter(start, after, zone);
  return { utcStart: utcDate(new Date(start)), utcEnd: utcDate(new Date(end)) };
}

/** A start that the clock skips is an hour later, and may pass the end. The event then keeps its length. */
export function endAfter(start: number, span: Span, zone: string): number {
  const end = toInstant(span.end, zone);
  return end > start ? end : start + span.end - span.start;
}
