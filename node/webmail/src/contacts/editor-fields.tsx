// The fields of the editor of a contact.
import { Plus, X } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { text } from '../text';
import { Button, IconButton } from '../ui/button';
import { Select } from '../ui/select';
import { dateText, type Kind } from './card';
import { newEntry, newKey, POSTAL_PARTS, postalEntry, type Draft, type Entry, type PostalEntry } from './draft';

const { fields, ...messages } = text.contacts;

interface Form {
  draft: Draft;
  change: (part: Partial<Draft>) => void;
}

export function TextField({
  draft,
  change,
  name,
  ...rest
}: Form & {
  name: 'given' | 'surname' | 'full' | 'nickname' | 'organization' | 'title';
  placeholder?: string;
  autofocus?: boolean;
}) {
  return (
    <label class="field">
      {fields[name]}
      <input
        value={draft[name]}
        dir="auto"
        autocomplete="off"
        onInput={(event) => change({ [name]: event.currentTarget.value })}
        {...rest}
      />
    </label>
  );
}

export function EntryFields({ draft, change, name }: Form & { name: 'emails' | 'phones' }) {
  return (
    <Entries<Entry>
      name={name}
      entries={draft[name]}
      create={newEntry}
      onChange={(entries) => change({ [name]: entries })}
      render={(entry, label, edit) => (
        <input
          value={entry.value}
          aria-label={label}
          inputMode={name === 'emails' ? 'email' : 'tel'}
          autocomplete="off"
          autocapitalize="none"
          onInput={(event) => edit({ value: event.currentTarget.value })}
        />
      )}
    />
  );
}

export function PostalFields({ draft, change }: Form) {
  return (
    <Entries<PostalEntry>
      name="addresses"
      entries={draft.addresses}
      create={() => postalEntry(newKey(), '', {})}
      onChange={(addresses) => change({ addresses })}
      render={(entry, label, edit) => (
        <div class="contacts-postal" role="group" aria-label={label}>
          {POSTAL_PARTS.map((part) => (
            <input
              key={part}
              value={entry[part].replace(/\s*\n/g, ', ')}
              dir="auto"
              aria-label={fields[part]}
              placeholder={fields[part]}
              autocomplete="off"
              onInput={(event) => edit({ [part]: event.currentTarget.value })}
            />
          ))}
        </div>
      )}
    />
  );
}

function Entries<E extends Entry | PostalEntry>(props: {
  name: 'emails' | 'phones' | 'addresses';
  entries: E[];
  create: () => E;
  onChange: (entries: E[]) => void;
  render: (entry: E, label: string, edit: (part: Partial<E>) => void) => ComponentChildren;
}) {
  const { name, entries, onChange } = props;
  const { mobile, ...places } = messages.kinds;
  const kinds: Partial<Record<Kind, string>> = name === 'phones' ? { ...places, mobile } : places;
  const [group, count] = [useRef<HTMLFieldSetElement>(null), useRef(entries.length)];
  // The focus goes to a new entry, or from a removed one to the button that adds one.
  useLayoutEffect(() => {
    const selector = entries.length > count.current ? '.contacts-entry:last-of-type input' : ':scope > .button';
    if (entries.length !== count.current) group.current?.querySelector<HTMLElement>(selector)?.focus();
    count.current = entries.length;
  }, [entries.length]);
  return (
    <fieldset ref={group}>
      <legend>{fields[name]}</legend>
      {entries.map((entry, index) => {
        const label = messages.numbered(fields[name], index + 1);
        const edit = (part: object) => onChange(entries.map((it) => (it === entry ? { ...entry, ...part } : it)));
        return (
          <div key={entry.key} class="contacts-entry">
            {props.render(entry, label, edit)}
            <Select
              label={messages.kindOf(label)}
              options={kinds}
              value={entry.kind}
              onChange={(kind) => edit({ kind })}
            />
            <IconButton
              icon={X}
              label={messages.remove(label)}
              onClick={() => onChange(entries.filter((other) => other !== entry))}
            />
          </div>
        );
      })}
      <Button kind="quiet" icon={Plus} onClick={() => onChange([...entries, props.create()])}>
        {messages.add[name]}
      </Button>
    </fieldset>
  );
}

/** A date field of the browser cannot leave out the year. */
export function BirthdayFields({ draft, change }: Form) {
  const number = (part: 'day' | 'year') => (
    <input
      value={draft[part]}
      aria-label={fields[part]}
      placeholder={fields[part]}
      inputMode="numeric"
      autocomplete="off"
      onInput={(event) => change({ [part]: event.currentTarget.value.trim() })}
    />
  );
  return (
    <fieldset>
      <legend>{fields.birthday}</legend>
      <div class="contacts-birthday">
        {number('day')}
        <select
          value={draft.month}
          aria-label={fields.month}
          onChange={(event) => change({ month: event.currentTarget.value })}
        >
          <option value="">{fields.month}</option>
          {monthNames().map((name, index) => (
            <option key={name} value={index + 1}>
              {name}
            </option>
          ))}
        </select>
        {number('year')}
      </div>
    </fieldset>
  );
}

let months: string[] | undefined;

function monthNames(): string[] {
  return (months ??= Array.from({ length: 12 }, (_, index) => dateText({ month: index + 1 })));
}
