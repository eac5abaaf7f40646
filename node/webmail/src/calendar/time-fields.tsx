// The editor's fields for when an event is, how it repeats, and its reminders.
import { Plus, X } from 'lucide-preact';
import { useMemo, useState } from 'preact/hooks';
import { text } from '../text';
import { compareText } from '../text/locale';
import { Button, IconButton } from '../ui/button';
import { Select } from '../ui/select';
import { alertAt, ALL_DAY_OFFSETS, minutesOf, OFFSETS } from './alerts';
import { dayOf, lastDayOf, userZone, zoneName } from './clock';
import { withLastDay, withStart } from './draft';
import type { Alert, Rule } from './event';
import { CheckField, DateField, edit, NumberField, TimeField, type DraftProps } from './fields';
import { defaultAlerts, firstWeekday } from './preferences';
import { noRepeat, positionOf, ruleOf, type Repeat } from './repeat';
import { describeAlert, describeRule, weekdayName } from './words';

const messages = text.calendar;
const ALERTS_MAX = 5;

export function WhenFields({ draft }: DraftProps) {
  const { start, end, isAllDay, zone, alerts, isBusy } = draft.value;
  const [startDay, endDay] = [dayOf(start), dayOf(end)];
  const setStart = (wall: number) => (draft.value = withStart(draft.peek(), wall));
  const setAllDay = (isOn: boolean) => {
    // What the user has left at its default follows the kind of event.
    const hasDefaults = JSON.stringify(alerts) === JSON.stringify(defaultAlerts(isAllDay)) && isBusy !== isAllDay;
    edit(draft, { isAllDay: isOn, ...(hasDefaults ? { alerts: defaultAlerts(isOn), isBusy: !isOn } : {}) });
  };
  const { editor } = messages;
  return (
    <>
      <div class="calendar-fields">
        <DateField label={editor.startDate} value={startDay} onChange={(day) => setStart(day + start - startDay)} />
        {!isAllDay && (
          <TimeField label={editor.startTime} value={start - startDay} onChange={(time) => setStart(startDay + time)} />
        )}
        <DateField
          label={editor.endDate}
          value={isAllDay && end > start ? lastDayOf({ start, end }) : endDay}
          onChange={(day) => edit(draft, isAllDay ? withLastDay(draft.peek(), day) : { end: day + end - endDay })}
        />
        {!isAllDay && (
          <TimeField
            label={editor.endTime}
            value={end - endDay}
            onChange={(time) => edit(draft, { end: endDay + time })}
          />
        )}
      </div>
      <div class="calendar-fields">
        <CheckField label={messages.allDay} value={isAllDay} onChange={setAllDay} />
        {!isAllDay && <ZoneSelect value={zone} onChange={(chosen) => edit(draft, { zone: chosen })} />}
      </div>
    </>
  );
}

function ZoneSelect({ value, onChange }: { value: string; onChange: (zone: string) => void }) {
  const options = useMemo(() => {
    const zones = [...Intl.supportedValuesOf('timeZone').map(zoneName), 'UTC', userZone, value].sort(compareText);
    return Object.fromEntries(zones.map((zone) => [zone, zone.replaceAll('_', ' ')] as const));
  }, []);
  return <Select label={messages.editor.zone} options={options} value={value} onChange={onChange} />;
}

/** `storedRule` is named if the editor cannot show it. */
export function RepeatFields({ draft, storedRule }: DraftProps & { storedRule?: Rule | null }) {
  const [{ repeat, start }, texts] = [draft.value, messages.repeat];
  const { frequency, end } = repeat;
  const [hasOther] = useState(frequency === 'other');
  const set = (changes: Partial<Repeat>) => edit(draft, { repeat: { ...repeat, ...changes } });
  const other = storedRule ? describeRule(storedRule) : text.message.invitation.irregular;
  return (
    <>
      <div class="calendar-fields">
        <label class="field">
          {texts.label}
          <Select<Repeat['frequency']>
            options={hasOther ? { ...texts.frequencies, other } : texts.frequencies}
            value={frequency}
            onChange={(chosen) => set({ frequency: chosen })}
          />
        </label>
        {frequency !== 'none' && frequency !== 'other' && (
          <>
            <NumberField
              label={texts.intervals[frequency]}
              value={repeat.interval}
              onChange={(interval) => set({ interval })}
            />
            <label class="field">
              {texts.end}
              <Select options={texts.ends} value={end} onChange={(chosen) => set({ end: chosen })} />
            </label>
            {end === 'count' && (
              <NumberField label={texts.count} value={repeat.count} onChange={(count) => set({ count })} />
            )}
            {end === 'until' && (
              <DateField label={texts.until} value={repeat.until} onChange={(until) => set({ until })} />
            )}
          </>
        )}
      </div>
      {frequency === 'weekly' && <Weekdays chosen={repeat.weekdays} onChange={(weekdays) => set({ weekdays })} />}
      {frequency === 'monthly' && (
        <MonthlySelect start={start} value={repeat.monthly} onChange={(monthly) => set({ monthly })} />
      )}
    </>
  );
}

function Weekdays({ chosen, onChange }: { chosen: number[]; onChange: (weekdays: number[]) => void }) {
  return (
    <fieldset>
      <legend>{messages.repeat.weekdays}</legend>
      <div class="calendar-choices">
        {Array.from({ length: 7 }, (_, index) => (firstWeekday() + index) % 7).map((weekday) => (
          <CheckField
            key={weekday}
            label={weekdayName(weekday, 'shortWeekday')}
            value={chosen.includes(weekday)}
            onChange={(isOn) => onChange([...chosen.filter((other) => other !== weekday), ...(isOn ? [weekday] : [])])}
          />
        ))}
      </div>
    </fieldset>
  );
}

type Monthly = Repeat['monthly'];

function MonthlySelect({
  start,
  value,
  onChange,
}: {
  start: number;
  value: Monthly;
  onChange: (value: Monthly) => void;
}) {
  // The second Tuesday is never the last one, and the fifth always is.
  const meaning = (mode: Monthly): Monthly =>
    mode === 'day' ? mode : positionOf(start, mode === 'last') < 0 ? 'last' : 'nth';
  const options: Partial<Record<Monthly, string>> = {};
  for (const monthly of ['day', 'nth', 'last'] as const) {
    const rule = ruleOf({ ...noRepeat(start), frequency: 'monthly', monthly }, start);
    if (rule) options[meaning(monthly)] = describeRule(rule);
  }
  return (
    <label class="field">
      {messages.repeat.monthly}
      <Select options={options} value={meaning(value)} onChange={onChange} />
    </label>
  );
}

export function AlertFields({ draft }: DraftProps) {
  const { alerts, isAllDay } = draft.value;
  const offered = (isAllDay ? ALL_DAY_OFFSETS : OFFSETS).map(alertAt);
  const set = (changed: Alert[]) => edit(draft, { alerts: changed });
  const isSameTime = (a: Alert, b: Alert) => minutesOf(a) === minutesOf(b) && b.trigger.relativeTo !== 'end';
  const unused = [...defaultAlerts(isAllDay), ...offered].find((one) => !alerts.some((it) => isSameTime(one, it)));
  return (
    <fieldset>
      <legend>{messages.alerts.title}</legend>
      {alerts.map((alert, index) => {
        // Another client may have set any time.
        const choices = offered.some((one) => isSameTime(one, alert)) ? offered : [...offered, alert];
        const replace = (chosen = alert) => set(alerts.map((old) => (old === alert ? chosen : old)));
        return (
          <div key={index} class="calendar-line">
            <select
              aria-label={messages.alerts.numbered(index + 1)}
              value={choices.findIndex((one) => one === alert || isSameTime(one, alert))}
              onChange={(event) => replace(choices[event.currentTarget.selectedIndex])}
            >
              {choices.map((one, position) => (
                <option key={position} value={position}>
                  {describeAlert(one, isAllDay)}
                </option>
              ))}
            </select>
            <IconButton
              icon={X}
              label={messages.alerts.remove(index + 1)}
              onClick={() => set(alerts.filter((old) => old !== alert))}
            />
          </div>
        );
      })}
      {unused && alerts.length < ALERTS_MAX && (
        <Button kind="quiet" icon={Plus} onClick={() => set([...alerts, unused])}>
          {messages.alerts.add}
        </Button>
      )}
    </fieldset>
  );
}
