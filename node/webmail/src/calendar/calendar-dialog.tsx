// The dialog that creates a calendar, subscribes to one, or changes its name and color.
import { useState } from 'preact/hooks';
import { accountId } from '../jmap/session';
import type { Patch } from '../jmap/types';
import { text } from '../text';
import { fullDate } from '../text/format';
import { openDialog } from '../ui/dialog';
import { DialogForm } from '../ui/dialog-form';
import { FETCH, SOURCE_URL, type Calendar } from './event';
import { CheckField } from './fields';
import { calendars, colorOf, COLORS } from './store';
import { createCalendar, updateCalendar } from './writes';

const messages = text.calendar.list;
const COLOR_NAMES = Object.keys(COLORS) as (keyof typeof COLORS)[];

type Values = Pick<Calendar, 'name' | 'color' | 'includeInAvailability' | typeof SOURCE_URL>;

export function addCalendar(isSubscription: boolean): Promise<unknown> {
  const used = calendars.peek().map(colorOf);
  const before: Values = {
    name: '',
    color: Object.values(COLORS).find((color) => !used.includes(color)) ?? COLORS.blue,
    includeInAvailability: isSubscription ? 'none' : 'all',
    [SOURCE_URL]: isSubscription ? '' : null,
  };
  return openDialog(isSubscription ? messages.subscribe : messages.create, (close) => (
    <Form before={before} save={(after) => createCalendar({ ...after })} close={close} />
  ));
}

export function editCalendar(calendar: Calendar): Promise<unknown> {
  const { name, includeInAvailability } = calendar;
  const before: Values = { name, color: colorOf(calendar), includeInAvailability, [SOURCE_URL]: calendar[SOURCE_URL] };
  const save = async (after: Values) => {
    const patch: Patch = {};
    for (const key of ['name', 'color', 'includeInAvailability'] as const)
      if (after[key] !== before[key]) patch[key] = after[key];
    if (Object.keys(patch).length > 0) await updateCalendar(calendar, patch);
  };
  return openDialog(messages.editTitle, (close) => (
    <Form before={before} stored={calendar} save={save} close={close} />
  ));
}

function Form(props: { before: Values; stored?: Calendar; save: (after: Values) => Promise<void>; close: () => void }) {
  const { stored } = props;
  const [values, setValues] = useState(props.before);
  const set = (changes: Partial<Values>) => setValues({ ...values, ...changes });
  const [url, fetchedAt] = [values[SOURCE_URL], stored?.[FETCH]?.fetchedAt];
  const submit = async () => {
    await props.save({ ...values, name: values.name.trim(), [SOURCE_URL]: url?.trim() ?? null });
    props.close();
  };
  return (
    <DialogForm onSubmit={submit} onCancel={() => props.close()}>
      <label class="field">
        {messages.name}
        <input
          value={values.name}
          dir="auto"
          autocomplete="off"
          required
          autofocus
          onInput={(event) => set({ name: event.currentTarget.value })}
        />
      </label>
      {(stored ? Boolean(url) : url !== null) && (
        <>
          <label class="field">
            {messages.url}
            <input
              type="url"
              value={url ?? ''}
              autocomplete="off"
              required
              readOnly={Boolean(stored)}
              onInput={(event) => set({ [SOURCE_URL]: event.currentTarget.value })}
            />
          </label>
          <p class="faint">{fetchedAt ? messages.fetchedAt(fullDate(fetchedAt)) : messages.urlHint}</p>
        </>
      )}
      <fieldset>
        <legend>{messages.color}</legend>
        <div class="calendar-choices">
          {COLOR_NAMES.map((name) => (
            <input
              key={name}
              type="radio"
              name="color"
              class="calendar-color"
              style={{ '--color': COLORS[name] }}
              title={messages.colors[name]}
              aria-label={messages.colors[name]}
              checked={values.color === COLORS[name]}
              onChange={() => set({ color: COLORS[name] })}
            />
          ))}
        </div>
      </fieldset>
      {stored && stored.accountId !== accountId() ? (
        <p class="faint">{messages.onlyForYou}</p>
      ) : (
        <CheckField
          label={messages.makesBusy}
          value={values.includeInAvailability !== 'none'}
          onChange={(isOn) => set({ includeInAvailability: isOn ? 'all' : 'none' })}
        />
      )}
    </DialogForm>
  );
}
