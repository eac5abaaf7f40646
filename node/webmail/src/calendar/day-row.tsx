// A row of days with their events as bars: a week of the month, or the whole days above the hours.
import type { ComponentChildren } from 'preact';
import { text } from '../text';
import { run } from '../ui/toast';
import { showDay } from './agenda';
import { DAY_MS, daysFrom, touchesDay, type Span, type Wall } from './clock';
import { ghost } from './drag';
import type { Entry } from './event';
import { addEventAt, EventButton, selectTime } from './event-button';
import { isLong, placeInRow } from './layout';
import type { Period } from './periods';
import { formatWall } from './words';

interface Props {
  period: Period;
  entries: Entry[];
  lanesMax: number;
  /** Whether the row also has the events of less than a day. */
  hasShort: boolean;
  /** The event that a click on a day begins. */
  newSpan: (day: Wall) => Span;
  heading: (day: Wall) => ComponentChildren;
}

export function DayRow({ period: { first, count }, entries, lanesMax, hasShort, newSpan, heading }: Props) {
  const { bars, hidden } = placeInRow(hasShort ? entries : entries.filter(isLong), first, count, lanesMax);
  const lanes = hidden.some(Boolean) ? lanesMax : Math.max(1, ...bars.map(({ lane }) => lane + 1));
  // The first row of the grid has the headings. The elements are in the order in which they are read.
  const elements = daysFrom(first, count).flatMap((day, index) => {
    const more = hidden[index] ?? 0;
    const ofDay = bars
      .filter(({ from }) => from === index)
      .map(({ item, to, lane }) => (
        <EventButton
          key={item.key}
          entry={item}
          shape="bar"
          shownUntil={first + to * DAY_MS}
          style={{ gridArea: `${lane + 2} / ${index + 1} / auto / ${to + 2}` }}
        />
      ));
    const moreButton = (
      <button
        key={`more ${day}`}
        type="button"
        class="calendar-more"
        style={{ gridArea: `${lanesMax + 1} / ${index + 1}` }}
        aria-label={text.calendar.moreOn(more, formatWall('longDay', day))}
        onClick={() => run(showDay(day))}
      >
        {text.calendar.more(more)}
      </button>
    );
    const cell = (
      <Cell key={day} day={day} column={index + 1} hasShort={hasShort} onClick={() => addEventAt(newSpan(day))}>
        {heading(day)}
      </Cell>
    );
    return [cell, ...ofDay, ...(more > 0 ? [moreButton] : [])];
  });
  return (
    <div class="calendar-row" style={{ '--days': count, '--lanes': lanes }}>
      {elements}
    </div>
  );
}

function Cell(props: {
  day: Wall;
  column: number;
  hasShort: boolean;
  onClick: () => void;
  children: ComponentChildren;
}) {
  const target = ghost.value;
  const isTarget = target && (props.hasShort || isLong(target)) && touchesDay(target, props.day);
  const onClick = (event: MouseEvent) => {
    if (event.target === event.currentTarget) props.onClick();
  };
  return (
    <div
      class={isTarget ? 'calendar-cell is-target' : 'calendar-cell'}
      style={{ gridColumn: String(props.column) }}
      data-day={props.day}
      onPointerDown={selectTime}
      onClick={onClick}
    >
      {props.children}
    </div>
  );
}
