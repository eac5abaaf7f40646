// Saves, changes and removes a saved search.
import { useState } from 'preact/hooks';
import { navigate, route } from '../router';
import { mailAccount } from '../store/accounts';
import { text } from '../text';
import { UserError } from '../text/error';
import { compareText } from '../text/locale';
import { openDialog } from '../ui/dialog';
import { DialogForm } from '../ui/dialog-form';
import { showToast } from '../ui/toast';
import { searchIn } from './context';
import { findSaved, savedSearches, type SavedSearch } from './saved';

const NAME_CHARACTERS_MAX = 100;

const messages = text.search.saved;

function store(saved: SavedSearch): Promise<void> {
  return savedSearches.update((all) =>
    [...all.filter(({ id }) => id !== saved.id), saved].sort((a, b) => compareText(a.name, b.name)),
  );
}

/** If the search is saved already, it changes that one. */
export async function editSaved(search: Pick<SavedSearch, 'query' | 'accountId'>): Promise<void> {
  const [known, { query, accountId }] = [findSaved(search), search];
  const initial = known ?? { id: crypto.randomUUID(), name: query.slice(0, NAME_CHARACTERS_MAX), query, accountId };
  const save = async (saved: SavedSearch) => {
    const [account, other] = [mailAccount(accountId), findSaved(saved)];
    if (saved.name === '' || saved.query === '') throw new UserError(messages.isEmpty);
    if (other && other.id !== saved.id) throw new UserError(messages.exists(other.name));
    // This throws for a mistake. The folders of a shared account may not be loaded.
    if (saved.query !== query && account.mailboxes.byId.value) searchIn(account, saved.query, new Date());
    await store(saved);
    return saved;
  };
  const saved = await openDialog<SavedSearch>(known ? messages.edit : messages.save, (close) => (
    <Editor initial={initial} onSubmit={(edited) => save(edited).then(close)} onCancel={() => close()} />
  ));
  const current = route.value;
  const isShown = current.view === 'search' && current.query === query && current.accountId === accountId;
  if (saved && isShown && saved.query !== query) navigate({ view: 'search', accountId, query: saved.query });
  if (saved && !known) showToast(messages.done(saved.name));
}

export async function removeSaved(saved: SavedSearch): Promise<void> {
  await savedSearches.update((all) => all.filter(({ id }) => id !== saved.id));
  showToast(messages.removed(saved.name), { undo: () => store(saved) });
}

function Editor(props: {
  initial: SavedSearch;
  onSubmit: (saved: SavedSearch) => Promise<void>;
  onCancel: () => void;
}) {
  const [name, setName] = useState(props.initial.name);
  const [query, setQuery] = useState(props.initial.query);
  const submit = () => props.onSubmit({ ...props.initial, name: name.trim(), query: query.trim() });
  return (
    <DialogForm onSubmit={submit} onCancel={props.onCancel}>
      <label class="field">
        {messages.name}
        <input
          value={name}
          maxLength={NAME_CHARACTERS_MAX}
          dir="auto"
          autocomplete="off"
          autofocus
          onFocus={(event) => event.currentTarget.select()}
          onInput={(event) => setName(event.currentTarget.value)}
        />
      </label>
      <label class="field">
        {messages.query}
        <input
          value={query}
          dir="auto"
          autocomplete="off"
          autocapitalize="none"
          spellcheck={false}
          onInput={(event) => setQuery(event.currentTarget.value)}
        />
      </label>
    </DialogForm>
  );
}
