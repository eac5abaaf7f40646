// To, Cc or Bcc: chips, and a combobox that completes addresses (WAI-ARIA).
import { CircleAlert, X } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useEffect, useId, useRef, useState } from 'preact/hooks';
import { suggestAddresses } from '../contacts/suggest';
import type { Address } from '../jmap/types';
import { text } from '../text';
import { displayName, withoutBidiControls } from '../text/format';
import { arrowStep } from '../ui/direction';
import { distinct, formatAddress, isValidEmail, parseAddresses } from './addresses';
import { addressesIn, type Field } from './content';
import type { Draft } from './draft';

const SUGGESTIONS_MAX = 6;
const SUGGEST_PAUSE_MS = 80;

const messages = text.compose.recipients;

/** The suggestions, and the text that they are for. They stay while those for newer text are loading. */
function useSuggestions(typed: string): { query: string; addresses: Address[] } {
  const [found, setFound] = useState({ query: '', addresses: [] as Address[] });
  useEffect(() => {
    const request = new AbortController();
    const show = (addresses: Address[]) => {
      if (!request.signal.aborted) setFound({ query: typed, addresses });
    };
    // An address can be typed without suggestions, so their failure is no error.
    const load = () => void suggestAddresses(typed, request.signal).then(show, () => show([]));
    const timer = typed ? setTimeout(load, SUGGEST_PAUSE_MS) : undefined;
    if (!typed) show([]);
    return () => {
      clearTimeout(timer);
      request.abort();
    };
  }, [typed]);
  return found;
}

export function RecipientField({
  draft,
  field,
  children,
}: {
  draft: Draft;
  field: Field;
  children?: ComponentChildren;
}) {
  const [id, input] = [useId(), useRef<HTMLInputElement>(null)];
  const [chips, typed] = [draft.content.value[field], draft.content.value.typed[field]];
  const [isOpen, setIsOpen] = useState(false);
  const [chosen, setChosen] = useState<Address>();
  const found = useSuggestions(isOpen ? typed.trim() : '');
  const options = isOpen && typed.trim() ? distinct(found.addresses, chips).slice(0, SUGGESTIONS_MAX) : [];
  // Enter must not replace a complete address, nor take a suggestion for older text.
  const offersFirst = found.query === typed.trim() && !parseAddresses(typed).some(({ email }) => isValidEmail(email));
  const active = options.find(({ email }) => email === chosen?.email) ?? (offersFirst ? options[0] : undefined);

  const set = (addresses: Address[], rest: string) => {
    draft.edit({ [field]: distinct(addresses), typed: { ...draft.content.value.typed, [field]: rest } });
    setChosen(undefined);
  };
  const current = () => draft.content.value[field];
  const commit = (value: string) => set([...current(), ...parseAddresses(value)], '');
  const accept = ({ name, email }: Address) => set([...current(), { name, email }], '');
  const remove = (address: Address, rest = '') => {
    set(distinct(addressesIn(draft.content.value, field), [address]), rest);
    input.current?.focus();
  };

  const onInput = (value: string) => {
    setIsOpen(true);
    // A comma before the @, or within quotes, is part of a name.
    if (/@.*[,;]$/.test(value) && value.split('"').length % 2 === 1) commit(value);
    else set(current(), value);
  };
  // A field for one line would join the lines of a list.
  const onPaste = (event: ClipboardEvent) => {
    const pasted = event.clipboardData?.getData('text/plain') ?? '';
    if (!input.current || !/[@\n]/.test(pasted)) return;
    event.preventDefault();
    const { value, selectionStart, selectionEnd } = input.current;
    commit(value.slice(0, selectionStart ?? 0) + pasted + value.slice(selectionEnd ?? 0));
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const [value, last] = [input.current?.value ?? '', current().at(-1)];
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.isComposing || event.ctrlKey || event.metaKey) return;
    if (step && options.length > 0) {
      setChosen(options.at((active ? options.indexOf(active) + step : Math.min(step, 0)) % options.length));
    } else if (active && (event.key === 'Enter' || (event.key === 'Tab' && !event.shiftKey))) accept(active);
    else if (event.key === 'Enter' && value) commit(value);
    else if (event.key === 'Escape' && options.length > 0) setIsOpen(false);
    else if (event.key === 'Backspace' && !value && last && !event.repeat) remove(last, formatAddress(last));
    else return;
    event.preventDefault();
  };
  const onBlur = () => {
    // Whoever goes to another window, to look up the rest of an address, has not finished.
    if (!document.hasFocus()) return;
    setIsOpen(false);
    if (draft.content.value.typed[field]) commit(draft.content.value.typed[field]);
  };

  return (
    <div class="composer-row">
      <label for={id}>{text.compose.fields[field]}</label>
      <div class="recipients" onKeyDown={moveBetweenChips}>
        {chips.map((address) => (
          <Chip
            key={address.email}
            address={address}
            onEdit={() => remove(address, formatAddress(address))}
            onRemove={() => remove(address)}
          />
        ))}
        <input
          ref={input}
          id={id}
          name={field}
          type="text"
          role="combobox"
          inputMode="email"
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          aria-autocomplete="list"
          aria-expanded={options.length > 0}
          aria-controls={`${id}-options`}
          aria-activedescendant={active && `${id}-${options.indexOf(active)}`}
          aria-describedby={`${id}-chips`}
          value={typed}
          onInput={(event) => onInput(event.currentTarget.value)}
          onKeyDown={onKeyDown}
          onPaste={onPaste}
          onBlur={onBlur}
        />
      </div>
      <span id={`${id}-chips`} hidden>
        {chips.map(displayName).join(', ')}
      </span>
      {children}
      <Suggestions id={id} options={options} active={active} onAccept={accept} />
    </div>
  );
}

function moveBetweenChips(event: KeyboardEvent): void {
  const target = event.target as HTMLElement;
  const step = arrowStep(event.key);
  if (!step || (target instanceof HTMLInputElement && target.selectionEnd !== 0)) return;
  const stops = [...(event.currentTarget as Element).querySelectorAll<HTMLElement>('.recipient-name, input')];
  stops[stops.indexOf(target) + step]?.focus();
}

function Chip({ address, onEdit, onRemove }: { address: Address; onEdit: () => void; onRemove: () => void }) {
  const [isValid, full] = [isValidEmail(address.email), withoutBidiControls(formatAddress(address))];
  // A name alone would hide where a reply really goes.
  const [name, email] = [displayName(address), withoutBidiControls(address.email)];
  const label = name === email ? email : `${name} ${email}`;
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== 'Backspace' && event.key !== 'Delete') return;
    event.preventDefault();
    onRemove();
  };
  return (
    <span class={isValid ? 'recipient' : 'recipient invalid'} onKeyDown={onKeyDown}>
      {!isValid && <CircleAlert aria-hidden />}
      <button
        type="button"
        class="recipient-name truncate"
        tabIndex={-1}
        title={full}
        aria-label={isValid ? messages.edit(label) : messages.editInvalid(label)}
        onClick={onEdit}
      >
        <bdi>{name}</bdi> {name !== email && <bdi class="faint">{email}</bdi>}
      </button>
      <button type="button" tabIndex={-1} aria-label={messages.remove(label)} onClick={onRemove}>
        <X aria-hidden />
      </button>
    </span>
  );
}

function Suggestions(props: {
  id: string;
  options: Address[];
  active?: Address;
  onAccept: (address: Address) => void;
}) {
  return (
    <ul
      id={`${props.id}-options`}
      class="recipient-options"
      role="listbox"
      aria-label={messages.suggestions}
      hidden={props.options.length === 0}
      // The focus stays in the field.
      onMouseDown={(event) => event.preventDefault()}
    >
      {props.options.map((address, index) => (
        <li
          key={address.email}
          id={`${props.id}-${index}`}
          class="truncate"
          role="option"
          aria-selected={address === props.active}
          onClick={() => props.onAccept(address)}
        >
          <bdi>{displayName(address)}</bdi> {address.name && <bdi class="faint">{address.email}</bdi>}
        </li>
      ))}
    </ul>
  );
}
