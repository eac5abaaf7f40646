// The tab with the settings of this browser.
import type { Signal } from '@preact/signals';
import { useId } from 'preact/hooks';
import { preferences } from '../preferences';
import { text } from '../text';

const messages = text.settings.general;
const UNDO_SECONDS = [0, 5, 10, 20, 30];

export function GeneralSettings() {
  const { undoSendSeconds } = preferences;
  return (
    <>
      <p>{messages.scope}</p>
      <Option value={preferences.writesRichText} label={messages.richText} hint={messages.richTextHint} />
      <Option value={preferences.hasShortcuts} label={messages.shortcuts} hint={messages.shortcutsHint} />
      <label class="field settings-option">
        {messages.undo}
        <select
          value={undoSendSeconds.value}
          onChange={(event) => (undoSendSeconds.value = Number(event.currentTarget.value))}
        >
          {UNDO_SECONDS.map((seconds) => (
            <option key={seconds} value={seconds}>
              {messages.seconds(seconds)}
            </option>
          ))}
        </select>
      </label>
    </>
  );
}

function Option({ value, label, hint }: { value: Signal<boolean>; label: string; hint: string }) {
  const hintId = useId();
  return (
    <div class="settings-option">
      <label class="check">
        <input
          type="checkbox"
          checked={value.value}
          aria-describedby={hintId}
          onChange={(event) => (value.value = event.currentTarget.checked)}
        />
        {label}
      </label>
      <p id={hintId} class="faint">
        {hint}
      </p>
    </div>
  );
}
