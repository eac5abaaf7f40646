// The choice of the calendar in a form, for users who have several.
import { accountId } from '../jmap/session';
import { text } from '../text';
import { withoutBidiControls } from '../text/format';
import { calendarKey, type Calendar } from './event';
import { addressOfAccount } from './reads';

/** With the address of its account, unless that is the user's own. */
export function fullNameOf(calendar: Calendar): string {
  const name = withoutBidiControls(calendar.name);
  if (calendar.accountId === accountId()) return name;
  return text.calendar.list.nameIn(name, addressOfAccount(calendar.accountId));
}

export function CalendarSelect(props: { choices: Calendar[]; value: Calendar; onChange: (chosen: Calendar) => void }) {
  const { choices, value, onChange } = props;
  if (choices.length < 2) return null;
  return (
    <label class="field">
      {text.calendar.editor.calendar}
      <select
        value={calendarKey(value)}
        onChange={(event) => onChange(choices[event.currentTarget.selectedIndex] ?? value)}
      >
        {choices.map((calendar) => (
          <option key={calendarKey(calendar)} value={calendarKey(calendar)}>
            {fullNameOf(calendar)}
          </option>
        ))}
      </select>
    </label>
  );
}
