// The search field above the list: a combobox that suggests operators and their values (WAI-ARIA).
import { CircleHelp, Search, X } from 'lucide-preact';
import { useEffect, useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { navigate } from '../router';
import type { MailAccount } from '../store/accounts';
import { text } from '../text';
import { IconButton } from '../ui/button';
import { useShortcuts } from '../ui/shortcuts';
import { run } from '../ui/toast';
import { searching } from './module';
import type { Suggestion } from './suggestions';

const messages = text.search;

type Option = Suggestion | 'help';

/** `typed` is `undefined` while the list is closed. */
function useOptions(typed: string | undefined, account: MailAccount): Option[] {
  const [suggestions, setSuggestions] = useState<Suggestion[]>([]);
  const module = searching.loaded.value;
  useEffect(() => {
    const request = new AbortController();
    if (typed === undefined) setSuggestions([]);
    else if (module) module.complete(typed, account, request.signal, setSuggestions);
    else searching.prefetch();
    return () => request.abort();
  }, [typed, module]);
  return typed === undefined || suggestions.length === 0 ? [] : [...suggestions, 'help'];
}

/** `query` is the search that the list shows. */
export function SearchBox({ account, query }: { account: MailAccount; query?: string }) {
  const accountId = account.routeId;
  const sharedLabel = accountId && account.isAvailable ? text.sharing.searchIn(account.name) : undefined;
  const [id, input] = [useId(), useRef<HTMLInputElement>(null)];
  const [typed, setTyped] = useState<string>();
  // No option is active until the user goes to one, so Enter searches for what was typed.
  const [activeIndex, setActiveIndex] = useState(-1);
  const options = useOptions(typed, account);
  const active = options[activeIndex];
  const suggestFor = (value: string | undefined) => {
    setTyped(value);
    setActiveIndex(-1);
  };
  useShortcuts({
    '/': () => {
      input.current?.focus();
      input.current?.select();
    },
  });
  useLayoutEffect(() => {
    if (input.current) input.current.value = query ?? '';
  }, [query, accountId]);
  useLayoutEffect(() => {
    document.getElementById(`${id}-${activeIndex}`)?.scrollIntoView({ block: 'nearest' });
  }, [activeIndex]);

  const onSubmit = (event: Event) => {
    event.preventDefault();
    const value = input.current?.value.trim();
    navigate(value ? { view: 'search', accountId, query: value } : { view: 'mail', accountId });
    // From here on, keys are commands again.
    input.current?.blur();
  };
  const accept = (option: Option) => {
    if (option === 'help') run(searching.load().then((module) => module.showHelp()));
    else if (input.current) suggestFor((input.current.value = option.query));
  };
  const onKeyDown = (event: KeyboardEvent & { currentTarget: HTMLInputElement }) => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.isComposing) return;
    // The text itself is one more place in the cycle.
    if (step && options.length > 0)
      setActiveIndex(((activeIndex + options.length + 2 + step) % (options.length + 1)) - 1);
    else if (step) suggestFor(event.currentTarget.value);
    else if (active && (event.key === 'Enter' || (event.key === 'Tab' && !event.shiftKey))) accept(active);
    else if (event.key === 'Escape' && options.length > 0 && typed) suggestFor(undefined);
    else if (event.key === 'Escape') event.currentTarget.blur();
    else return;
    event.preventDefault();
  };
  return (
    <form class="search" role="search" onSubmit={onSubmit}>
      <Search aria-hidden />
      <input
        ref={input}
        dir="auto"
        role="combobox"
        aria-label={sharedLabel ?? messages.label}
        aria-autocomplete="list"
        aria-expanded={options.length > 0}
        aria-controls={options.length > 0 ? id : undefined}
        aria-activedescendant={active && `${id}-${activeIndex}`}
        placeholder={sharedLabel ?? messages.placeholder}
        enterKeyHint="search"
        autocomplete="off"
        autocapitalize="none"
        spellcheck={false}
        onFocus={({ currentTarget }) => suggestFor(currentTarget.value === '' ? '' : undefined)}
        onInput={({ currentTarget }) => suggestFor(currentTarget.value)}
        onBlur={() => suggestFor(undefined)}
        onKeyDown={onKeyDown}
      />
      {query !== undefined && (
        <IconButton icon={X} label={messages.clear} onClick={() => navigate({ view: 'mail', accountId })} />
      )}
      {options.length > 0 && <Options id={id} options={options} activeIndex={activeIndex} onAccept={accept} />}
    </form>
  );
}

function Options(props: { id: string; options: Option[]; activeIndex: number; onAccept: (option: Option) => void }) {
  return (
    <ul
      id={props.id}
      class="search-options"
      role="listbox"
      tabIndex={-1}
      aria-label={messages.suggestions}
      // The focus stays in the field.
      onMouseDown={(event) => event.preventDefault()}
    >
      {props.options.map((option, index) => (
        <li
          key={index}
          id={`${props.id}-${index}`}
          role="option"
          aria-selected={index === props.activeIndex}
          onClick={() => props.onAccept(option)}
        >
          {option === 'help' ? (
            <>
              <CircleHelp aria-hidden />
              {messages.help.title}
            </>
          ) : (
            <>
              <bdi class="truncate" dir="ltr">
                {option.term}
              </bdi>{' '}
              <bdi class="truncate faint">{option.meaning}</bdi>
            </>
          )}
        </li>
      ))}
    </ul>
  );
}
