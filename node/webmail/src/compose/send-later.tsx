// The menu that schedules a message, and its dialog for any date and time.
import { CalendarClock, Clock } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { localInputValue } from '../date-values';
import { accountId, session, SUBMISSION } from '../jmap/session';
import { text } from '../text';
import { fullDate, timeOfDay } from '../text/format';
import { Button } from '../ui/button';
import { openDialog } from '../ui/dialog';
import { Menu } from '../ui/menu';
import { run } from '../ui/toast';
import { presetTimes } from './send-times';

const messages = text.compose.later;

export function SendLater({ onChoose }: { onChoose: (time: Date) => Promise<void> }) {
  // A composer may stay open for hours, so the times are computed again when the menu opens.
  const [now, setNow] = useState(() => new Date());
  const presets = presetTimes(now);
  const pick = async () => {
    const time = await openDialog<Date>(messages.title, (close) => (
      <TimeForm initial={presets[0]?.[1] ?? now} close={close} />
    ));
    if (time) await onChoose(time);
  };
  const items = presets.map(([name, time]) => ({
    label: messages.preset(messages.presets[name], timeOfDay(time)),
    onSelect: () => run(onChoose(time)),
  }));
  return (
    <span onClickCapture={() => setNow(new Date())}>
      <Menu
        icon={Clock}
        label={messages.title}
        items={[...items, 'separator', { label: messages.pick, icon: CalendarClock, onSelect: () => run(pick()) }]}
      />
    </span>
  );
}

function TimeForm({ initial, close }: { initial: Date; close: (time?: Date) => void }) {
  const [problem, setProblem] = useState<string>();
  const check = (time: Date) => {
    const seconds = session().accounts[accountId()]?.accountCapabilities[SUBMISSION]?.maxDelayedSend as number;
    const latest = new Date(Date.now() + seconds * 1000);
    if (time > latest) setProblem(messages.tooFar(fullDate(latest)));
    else if (time > new Date()) close(time);
    else setProblem(messages.past);
  };
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        check(new Date(event.currentTarget.querySelector('input')?.value ?? ''));
      }}
    >
      <label class="field">
        {messages.time}
        <input type="datetime-local" defaultValue={localInputValue(initial)} required autofocus />
      </label>
      <p class="compose-problem" role="alert">
        {problem}
      </p>
      <div class="dialog-buttons">
        <Button onClick={() => close()}>{text.common.cancel}</Button>
        <Button kind="primary" type="submit">
          {messages.schedule}
        </Button>
      </div>
    </form>
  );
}
