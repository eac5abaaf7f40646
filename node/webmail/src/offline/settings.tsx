// The settings of this device: notifications, the mark as the user's own, and installation.
import { signal } from '@preact/signals';
import { MonitorDown } from 'lucide-preact';
import { connection } from '../jmap/connection';
import { session } from '../jmap/session';
import { isOwnDevice, setOwnDevice } from '../own-device';
import { CheckOption, Section } from '../settings/options';
import { text } from '../text';
import { byteSize } from '../text/format';
import { Button } from '../ui/button';
import { run } from '../ui/toast';
import { copying } from './copying';
import { install, installOffer } from './installation';
import { areNotificationsOn, hasPushFailed, permission, setNotifications } from './notifications';
import { pushKeyOf } from './protocol';

const messages = text.offline;

export function DeviceSection() {
  const { notifications, ownDevice } = messages;
  return (
    <Section title={messages.device}>
      {permission.value === 'unsupported' ? (
        <p class="faint">{notifications.unsupported}</p>
      ) : (
        <CheckOption
          label={notifications.label}
          hint={pushKeyOf(session()) ? notifications.hintWithPush : notifications.hintWithoutPush}
          value={areNotificationsOn.value || isAsking.value}
          onChange={(isOn) => run(switchNotifications(isOn))}
          isLocal
        />
      )}
      <p class="device-status" role="status">
        {permission.value === 'denied' && notifications.blocked}
        {areNotificationsOn.value && hasPushFailed.value && notifications.pushFailed}
      </p>
      <CheckOption
        label={ownDevice.label}
        hint={ownDevice.hint}
        value={isOwnDevice.value}
        onChange={setOwnDevice}
        isLocal
      />
      <p class="device-status">{isOwnDevice.value && copyText()}</p>
      {installOffer.value && (
        <div class="settings-option">
          <Button icon={MonitorDown} onClick={() => run(install())}>
            {messages.install}
          </Button>
          <p class="faint">{messages.installHint}</p>
        </div>
      )}
    </Section>
  );
}

/** While the browser asks for its permission. If the user refuses, the box is cleared again. */
const isAsking = signal(false);

function switchNotifications(isOn: boolean): Promise<void> {
  isAsking.value = isOn;
  return setNotifications(isOn).finally(() => (isAsking.value = false));
}

function copyText(): string | undefined {
  const [{ storing, stored, failed }, status] = [messages.ownDevice, copying.loaded.value?.copyStatus.value];
  if (status === 'failed' || !('caches' in globalThis)) return failed;
  if (status?.isComplete) return stored(status.count, byteSize(status.bytes));
  return connection.value === 'online' ? storing : undefined;
}
