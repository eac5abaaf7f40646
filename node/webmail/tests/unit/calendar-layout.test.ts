// The days of a view, and the places of events that overlap.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dateText, DAY_MS, HOUR_MS, MINUTE_MS, type Span } from '../../src/calendar/clock';
import { placeInDay, placeInRow } from '../../src/calendar/layout';
import { periodOf, stepped, type ViewKind } from '../../src/calendar/periods';
import { at, span } from '../support/events';

const MONDAY = at('2026-03-02');
const hours = (from: number, to: number): Span => ({
  start: MONDAY + from * HOUR_MS,
  end: MONDAY + to * HOUR_MS,
  isAllDay: false,
});
const places = (...spans: Span[]) =>
  placeInDay(spans, MONDAY).map(({ column, width, columns }) => `${column}+${width}/${columns}`);

/** The same numbers in every run. */
function numbers(): (below: number) => number {
  let state = 1;
  return (below) => (state = (state * 48_271) % 2_147_483_647) % below;
}

test('a week and a month begin on the first weekday', () => {
  const shown = (kind: ViewKind, day: string, firstWeekday: number) => {
    const { first, count } = periodOf(kind, at(day), firstWeekday);
    return `${dateText(first)} ${count}`;
  };
  assert.equal(shown('week', '2026-03-01', 1), '2026-02-23 7');
  assert.equal(shown('week', '2026-03-01', 0), '2026-03-01 7');
  assert.equal(shown('month', '2026-03-31', 1), '2026-02-23 42');
  assert.equal(shown('month', '2026-02-10', 0), '2026-02-01 28');
  assert.equal(dateText(stepped('month', at('2026-01-31'), 1)), '2026-02-01');
  assert.equal(dateText(stepped('month', at('2026-01-31'), -1)), '2025-12-01');
  assert.equal(dateText(stepped('week', at('2026-03-25'), 1)), '2026-04-01');
});

test('events share the width only while they overlap', () => {
  assert.deepEqual(places(hours(9, 10), hours(10, 11)), ['0+1/1', '0+1/1']);
  assert.deepEqual(places(hours(9, 11), hours(10, 12), hours(11, 13), hours(14, 15)), [
    '0+1/2',
    '1+1/2',
    '0+1/2',
    '0+1/1',
  ]);
  assert.deepEqual(places(hours(9, 10), hours(9, 10), hours(9, 13), hours(11, 12)), [
    '0+1/3',
    '1+1/3',
    '2+1/3',
    '1+2/3',
  ]);
});

test('a short event gets room, and a night is cut at midnight', () => {
  assert.deepEqual(places(hours(9, 9), hours(9.25, 10)), ['0+1/2', '1+1/2']);
  const extents = (one: Span) =>
    [MONDAY, MONDAY + DAY_MS]
      .flatMap((day) => placeInDay([one], day))
      .map((it) => [it.top / HOUR_MS, it.bottom / HOUR_MS]);
  assert.deepEqual(extents(hours(22, 26)), [
    [22, 24],
    [0, 2],
  ]);
  assert.deepEqual(extents(hours(23.75, 24)), [[23.5, 24]]);
});

test('no block ever covers another', () => {
  const next = numbers();
  for (let round = 0; round < 100; round++) {
    const spans = Array.from({ length: 20 }, () => {
      const start = MONDAY + next(96) * 15 * MINUTE_MS;
      return { start, end: start + next(16) * 15 * MINUTE_MS, isAllDay: false };
    });
    const blocks = placeInDay(spans, MONDAY);
    assert.equal(blocks.length, spans.length);
    for (const a of blocks) {
      assert.ok(a.column + a.width <= a.columns);
      for (const b of blocks.filter((other) => other !== a && other.top < a.bottom && a.top < other.bottom))
        assert.ok(a.columns === b.columns && (a.column + a.width <= b.column || b.column + b.width <= a.column));
    }
  }
});

test('bars are cut at the ends of their row, and take the first free lane', () => {
  const spans = [
    span('2026-02-27', '2026-03-04'),
    span('2026-03-03T09:00', '2026-03-03T10:00'),
    span('2026-03-04', '2026-03-20'),
    span('2026-03-01', '2026-03-02'),
  ];
  const { bars, hidden } = placeInRow(spans, MONDAY, 7, 3);
  assert.deepEqual(
    bars.map(({ from, to, lane }) => `${from}-${to} ${lane}`),
    ['0-1 0', '1-1 1', '2-6 0'],
  );
  assert.deepEqual(hidden, [0, 0, 0, 0, 0, 0, 0]);
});

test('each event of a day is shown or counted, and the count has a free lane', () => {
  const next = numbers();
  for (let round = 0; round < 100; round++) {
    const spans = Array.from({ length: 12 }, () => {
      const start = MONDAY + (next(9) - 1) * DAY_MS;
      return { start, end: start + (next(3) + 1) * DAY_MS, isAllDay: true };
    });
    const { bars, hidden } = placeInRow(spans, MONDAY, 7, 3);
    for (const [index, count] of hidden.entries()) {
      const day = MONDAY + index * DAY_MS;
      const lanes = bars.filter(({ from, to }) => from <= index && index <= to).map(({ lane }) => lane);
      assert.equal(lanes.length + count, spans.filter(({ start, end }) => start <= day && day < end).length);
      assert.equal(new Set(lanes).size, lanes.length);
      assert.ok(lanes.every((lane) => lane < (count > 0 ? 2 : 3)));
    }
  }
});
