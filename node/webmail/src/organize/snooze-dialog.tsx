// The dialog that asks until when to snooze.
import { Armchair, Briefcase, Sunrise, Sunset, type LucideIcon } from 'lucide-preact';
import { useRef, useState } from 'preact/hooks';
import { localInputValue, weekOf } from '../date-values';
import { text } from '../text';
import { locale } from '../text/locale';
import { Button } from '../ui/button';
import { openDialog } from '../ui/dialog';
import { moveFocusByArrows } from './list-keys';
import { wakeTime } from './marks';
import { snoozeTimes, type Preset } from './snooze-times';

const messages = text.organize.snooze;
const ICONS: Record<Preset, LucideIcon> = {
  today: Sunset,
  tomorrow: Sunrise,
  weekend: Armchair,
  nextWeekend: Armchair,
  nextWeek: Briefcase,
};
/** The server takes years of four digits. */
const LATEST_INPUT = '9998-12-31T23:59';

interface Props {
  /** The time that it has already. */
  current?: Date;
  /** The name of the folder to which it returns. */
  folder?: string;
}

export function pickSnoozeTime(props: Props): Promise<Date | undefined> {
  const title = props.current ? messages.changeTime : messages.title;
  return openDialog<Date>(title, (close) => <SnoozeTimes {...props} onPick={close} />);
}

function SnoozeTimes({ current, folder, onPick }: Props & { onPick: (time: Date) => void }) {
  const [presets] = useState(() => snoozeTimes(new Date(), weekOf(locale).weekend));
  const [isPast, setPast] = useState(false);
  const input = useRef<HTMLInputElement>(null);
  const initial = current ?? presets.find(([name]) => name === 'tomorrow')?.[1] ?? new Date();
  const pickOwn = () => {
    if (!input.current?.reportValidity()) return;
    // The browser takes a time that the change to summer time skips for one an hour later.
    const time = new Date(input.current.value);
    if (time > new Date()) onPick(time);
    else setPast(true);
  };
  // Without a form, Escape closes the dialog without asking about a changed time.
  return (
    <>
      <div class="choices" onKeyDown={moveFocusByArrows}>
        {presets.map(([name, time], index) => {
          const Icon = ICONS[name];
          return (
            <button key={name} type="button" autofocus={index === 0} onClick={() => onPick(time)}>
              <Icon aria-hidden />
              <span>{messages.presets[name]}</span> <time dateTime={time.toISOString()}>{wakeTime(time)}</time>
            </button>
          );
        })}
      </div>
      <div class="snooze-own">
        <label class="field">
          {messages.time}
          <input
            ref={input}
            type="datetime-local"
            defaultValue={localInputValue(initial)}
            max={LATEST_INPUT}
            required
            onInput={() => setPast(false)}
            onKeyDown={(event) => {
              if (event.key !== 'Enter') return;
              // The key would go on to the element that gets the focus back.
              event.preventDefault();
              pickOwn();
            }}
          />
        </label>
        <Button kind="primary" onClick={pickOwn}>
          {messages.title}
        </Button>
      </div>
      {isPast && (
        <p class="notice bad" role="alert">
          {messages.past}
        </p>
      )}
      {folder && <p class="snooze-hint faint user-text">{messages.returnsTo(folder)}</p>}
    </>
  );
}
