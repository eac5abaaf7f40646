// The search field above the list.
import { Search, X } from 'lucide-preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { navigate } from '../router';
import type { MailAccount } from '../store/accounts';
import { text } from '../text';
import { IconButton } from '../ui/button';
import { useShortcuts } from '../ui/shortcuts';

const messages = text.mail.search;

/** `query` is the search that the list shows. */
export function SearchBox({ account, query }: { account: MailAccount; query?: string }) {
  const accountId = account.routeId;
  const sharedLabel = accountId && account.isAvailable ? text.sharing.searchIn(account.name) : undefined;
  const input = useRef<HTMLInputElement>(null);
  useShortcuts({
    '/': () => {
      input.current?.focus();
      input.current?.select();
    },
  });
  useLayoutEffect(() => {
    if (input.current) input.current.value = query ?? '';
  }, [query, accountId]);
  const onSubmit = (event: Event) => {
    event.preventDefault();
    const typed = input.current?.value.trim();
    navigate(typed ? { view: 'search', accountId, query: typed } : { view: 'mail', accountId });
    // From here on, keys are commands again.
    input.current?.blur();
  };
  return (
    <form class="search" role="search" onSubmit={onSubmit}>
      <Search aria-hidden />
      <input
        ref={input}
        dir="auto"
        aria-label={sharedLabel ?? messages.label}
        aria-describedby="search-hint"
        placeholder={sharedLabel ?? messages.placeholder}
        enterKeyHint="search"
        autocomplete="off"
        autocapitalize="none"
        onKeyDown={(event) => {
          if (event.key === 'Escape') event.currentTarget.blur();
        }}
      />
      {query !== undefined && (
        <IconButton icon={X} label={messages.clear} onClick={() => navigate({ view: 'mail', accountId })} />
      )}
      <p id="search-hint">{messages.hint}</p>
    </form>
  );
}
