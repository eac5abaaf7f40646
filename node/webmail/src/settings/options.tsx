// The parts that the sections of the general settings are made of.
import type { ComponentChildren } from 'preact';
import { useId } from 'preact/hooks';
import { text } from '../text';

interface OptionProps<T> {
  label: string;
  hint?: string;
  value: T;
  onChange: (value: T) => void;
  /** Whether it belongs to this browser, and not to the account. */
  isLocal?: boolean;
}

export function Section({ title, children }: { title: string; children: ComponentChildren }) {
  return (
    <div class="settings-section">
      <h3>{title}</h3>
      {children}
    </div>
  );
}

export function CheckOption({ label, value, onChange, ...notes }: OptionProps<boolean>) {
  const notesId = useId();
  return (
    <div class="settings-option">
      <label class="check">
        <input
          type="checkbox"
          checked={value}
          aria-describedby={notesId}
          onChange={(event) => onChange(event.currentTarget.checked)}
        />
        {label}
      </label>
      <Notes id={notesId} {...notes} />
    </div>
  );
}

export function SelectOption<T extends string | number>({
  label,
  options,
  value,
  onChange,
  ...notes
}: OptionProps<T> & { options: (readonly [value: T, label: string])[] }) {
  const [id, notesId] = [useId(), useId()];
  return (
    <div class="field settings-option">
      <label for={id}>{label}</label>
      <select
        id={id}
        value={value}
        aria-describedby={notesId}
        onChange={(event) => onChange(options[event.currentTarget.selectedIndex]?.[0] ?? value)}
      >
        {options.map(([option, name]) => (
          <option key={option} value={option}>
            {name}
          </option>
        ))}
      </select>
      <Notes id={notesId} {...notes} />
    </div>
  );
}

function Notes({ id, hint, isLocal }: { id: string; hint?: string; isLocal?: boolean }) {
  return (
    <p id={id} class="faint" hidden={!hint && !isLocal}>
      {hint} {isLocal && <span class="chip plain">{text.settings.general.isLocal}</span>}
    </p>
  );
}
