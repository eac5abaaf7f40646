// To, Cc, Bcc or the attendees of an event: chips, and a combobox that completes addresses (WAI-ARIA).
import { CircleAlert, Users, X } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useEffect, useId, useRef, useState } from 'preact/hooks';
import { reportLeftOut } from '../contacts/group-store';
import type { Suggestion } from '../contacts/ranking';
import { suggestRecipients } from '../contacts/suggest';
import { hideRecipient, isHidden, prepareWrittenTo, unhideRecipients } from '../contacts/written-to';
import type { Address } from '../jmap/types';
import { text } from '../text';
import { displayName, withoutBidiControls } from '../text/format';
import { isolate } from '../text/locale';
import { arrowStep } from '../ui/direction';
import { isComposing } from '../ui/ime';
import { keyOf } from '../ui/keys';
import { keyName } from '../ui/shortcuts';
import { run, showToast } from '../ui/toast';
import { distinct, formatAddress, isValidEmail, parseAddresses } from './addresses';
import type { Field } from './content';
import type { Draft } from './draft';

const SUGGESTIONS_MAX = 6;
const SUGGEST_PAUSE_MS = 80;
/** As in the lists of browsers. */
const HIDE_KEY = 'Shift+Delete';

const messages = text.compose.recipients;

/** The suggestions, and the text that they are for. They stay while those for newer text are loading. */
function useSuggestions(typed: string): { query: string; suggestions: Suggestion[] } {
  const [found, setFound] = useState({ query: '', suggestions: [] as Suggestion[] });
  useEffect(prepareWrittenTo, []);
  useEffect(() => {
    const request = new AbortController();
    const show = (suggestions: Suggestion[]) => setFound({ query: typed, suggestions });
    const timer = typed
      ? setTimeout(() => suggestRecipients(typed, request.signal, show), SUGGEST_PAUSE_MS)
      : undefined;
    if (!typed) show([]);
    return () => {
      clearTimeout(timer);
      request.abort();
    };
  }, [typed]);
  return found;
}

/** What tells a suggestion from the others, also after they are loaded again. */
function identityOf(suggestion: Suggestion): string {
  return 'address' in suggestion ? suggestion.address.email : JSON.stringify(suggestion.group);
}

function isOffered(suggestion: Suggestion, chips: Address[]): boolean {
  if ('group' in suggestion) return true;
  return distinct([suggestion.address], chips).length > 0 && !(suggestion.isCollected && isHidden(suggestion.address));
}

/** The address, if it can be taken out of the suggestions. A contact is changed in its address book instead. */
function collectedAddress(suggestion: Suggestion | undefined): Address | undefined {
  return suggestion && 'address' in suggestion && suggestion.isCollected ? suggestion.address : undefined;
}

function hide(address: Address): void {
  const task = hideRecipient(address);
  const message = text.contacts.suggestions.hidden(isolate(withoutBidiControls(address.email)));
  showToast(message, { task, undo: () => unhideRecipients([address]) });
  run(task);
}

export function RecipientField(props: { draft: Draft; field: Field; children?: ComponentChildren }) {
  const { draft, field } = props;
  return (
    <AddressField
      name={field}
      label={text.compose.fields[field]}
      read={() => ({ chips: draft.content.value[field], typed: draft.content.value.typed[field] })}
      write={(chips, typed) => draft.edit({ [field]: chips, typed: { ...draft.content.value.typed, [field]: typed } })}
    >
      {props.children}
    </AddressField>
  );
}

/** `read` takes the value from a signal, so it is current also between two renderings. `typed` follows the last chip. */
export function AddressField({
  name,
  label,
  read,
  write,
  children,
}: {
  name: string;
  label: string;
  read: () => { chips: Address[]; typed: string };
  write: (chips: Address[], typed: string) => void;
  children?: ComponentChildren;
}) {
  const [id, input] = [useId(), useRef<HTMLInputElement>(null)];
  const { chips, typed } = read();
  const [isOpen, setIsOpen] = useState(false);
  const [chosen, setChosen] = useState<string>();
  const found = useSuggestions(isOpen ? typed.trim() : '');
  const offered = isOpen && typed.trim() ? found.suggestions.filter((suggestion) => isOffered(suggestion, chips)) : [];
  const options = offered.slice(0, SUGGESTIONS_MAX);
  // Enter must not replace a complete address, nor take a suggestion for older text.
  const offersFirst = found.query === typed.trim() && !parseAddresses(typed).some(({ email }) => isValidEmail(email));
  const active = options.find((option) => identityOf(option) === chosen) ?? (offersFirst ? options[0] : undefined);

  const set = (addresses: Address[], rest: string) => {
    write(distinct(addresses), rest);
    setChosen(undefined);
  };
  const current = () => read().chips;
  const commit = (value: string) => set([...current(), ...parseAddresses(value)], '');
  const accept = (suggestion: Suggestion) => {
    set([...current(), ...('group' in suggestion ? suggestion.group.addresses : [suggestion.address])], '');
    if ('group' in suggestion) reportLeftOut(suggestion.group);
  };
  const remove = (address: Address, rest = '') => {
    set(distinct([...current(), ...parseAddresses(read().typed)], [address]), rest);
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
    const collected = collectedAddress(active);
    if (isComposing(event) || event.ctrlKey || event.metaKey) return;
    if (step && options.length > 0) {
      const next = options.at((active ? options.indexOf(active) + step : Math.min(step, 0)) % options.length);
      setChosen(next && identityOf(next));
    } else if (active && (event.key === 'Enter' || (event.key === 'Tab' && !event.shiftKey))) accept(active);
    // With a selection, this key cuts it.
    else if (collected && keyOf(event) === HIDE_KEY && input.current?.selectionStart === value.length) hide(collected);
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
    if (read().typed) commit(read().typed);
  };

  return (
    <div class="composer-row">
      <label for={id}>{label}</label>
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
          name={name}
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
        dir="auto"
        tabIndex={-1}
        title={full}
        aria-label={isValid ? messages.edit(label) : messages.editInvalid(label)}
        onClick={onEdit}
      >
        {name} {name !== email && <bdi class="faint">{email}</bdi>}
      </button>
      <button type="button" tabIndex={-1} aria-label={messages.remove(label)} onClick={onRemove}>
        <X aria-hidden />
      </button>
    </span>
  );
}

function Suggestions(props: {
  id: string;
  options: Suggestion[];
  active?: Suggestion;
  onAccept: (suggestion: Suggestion) => void;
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
      {props.options.map((option, index) => (
        <li
          key={identityOf(option)}
          id={`${props.id}-${index}`}
          role="option"
          aria-selected={option === props.active}
          aria-description={collectedAddress(option) && text.contacts.suggestions.hideByKey(keyName(HIDE_KEY))}
          onClick={() => props.onAccept(option)}
        >
          <SuggestionLabel suggestion={option} />
        </li>
      ))}
    </ul>
  );
}

function SuggestionLabel({ suggestion }: { suggestion: Suggestion }) {
  if ('group' in suggestion) {
    const { name, addresses, leftOut } = suggestion.group;
    return (
      <>
        <span class="truncate">
          <bdi>{withoutBidiControls(name)}</bdi>{' '}
          <span class="faint">{text.contacts.suggestions.group(addresses.length + leftOut.length)}</span>
        </span>
        <span>
          <Users aria-hidden />
        </span>
      </>
    );
  }
  const { address, isCollected } = suggestion;
  const [name, email] = [displayName(address), withoutBidiControls(address.email)];
  const onHide = (event: MouseEvent) => {
    event.stopPropagation();
    hide(address);
  };
  // An option cannot contain controls. The keyboard has `HIDE_KEY`.
  return (
    <>
      <span class="truncate">
        <bdi>{name}</bdi> {name !== email && <bdi class="faint">{email}</bdi>}
      </span>
      {isCollected && (
        <span
          class="recipient-hide"
          title={`${text.contacts.suggestions.hide} (${keyName(HIDE_KEY)})`}
          aria-hidden
          onClick={onHide}
        >
          <X />
        </span>
      )}
    </>
  );
}
