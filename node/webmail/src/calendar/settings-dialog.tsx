// The dialog with the settings of the calendar. Each change takes effect at once.
import { checked } from '../jmap/errors';
import { call } from '../jmap/request';
import { accountId } from '../jmap/session';
import type { GetResponse, SetResponse } from '../jmap/types';
import { SelectOption } from '../settings/options';
import { text } from '../text';
import { isolate } from '../text/locale';
import { Button } from '../ui/button';
import { openDialog } from '../ui/dialog';
import { ErrorState } from '../ui/states';
import { run } from '../ui/toast';
import { useLoad } from '../ui/use-load';
import { alertAt, OFFSETS } from './alerts';
import { userZone } from './clock';
import { defaultReminder, WEEK_STARTS, weekStart } from './preferences';
import { useTask } from './use-task';
import { describeAlert, weekdayName } from './words';
import { change } from './writes';

const messages = text.calendar.settings;

type Audience = keyof typeof messages.busyAudiences;

export function showSettings(): Promise<unknown> {
  return openDialog(messages.title, (close) => <Options close={close} />);
}

function Options({ close }: { close: () => void }) {
  return (
    <div class="dialog-form">
      <SelectOption<number | 'region'>
        label={messages.weekStart}
        options={[['region', messages.byRegion], ...WEEK_STARTS.map((day) => [day, weekdayName(day)] as const)]}
        value={weekStart.value}
        onChange={(value) => run(weekStart.set(value))}
      />
      <SelectOption<number | 'none'>
        label={messages.defaultReminder}
        hint={messages.reminderHint}
        options={[
          ['none', messages.noReminder],
          ...OFFSETS.map((minutes) => [minutes, describeAlert(alertAt(minutes), false)] as const),
        ]}
        value={defaultReminder.value}
        onChange={(value) => run(defaultReminder.set(value))}
      />
      <BusyAudience />
      <p class="faint">{messages.zone(isolate(userZone))}</p>
      <div class="dialog-buttons">
        <Button kind="primary" onClick={() => close()}>
          {text.sharing.done}
        </Button>
      </div>
    </div>
  );
}

function BusyAudience() {
  const load = () => call<GetResponse<{ busyAudience: Audience }>>('SchedulingSettings/get', { ids: null });
  const { value, error, reload } = useLoad(load, '', ['SchedulingSettings']);
  const [{ start, problem }, audience] = [useTask(), value?.list[0]?.busyAudience];
  const save = async (busyAudience: Audience) =>
    checked(
      await change<SetResponse>('SchedulingSettings/set', accountId(), { update: { singleton: { busyAudience } } }),
    );
  if (!audience) return error === undefined ? null : <ErrorState error={error} onRetry={reload} />;
  return (
    <>
      <SelectOption<Audience>
        label={messages.busyAudience}
        options={[
          ['everyone', messages.busyAudiences.everyone],
          ['grantees', messages.busyAudiences.grantees],
        ]}
        value={audience}
        onChange={(chosen) => start(() => save(chosen))}
      />
      {problem}
    </>
  );
}
