// The saved searches in the sidebar, and the button that saves one.
import { BookmarkCheck, BookmarkPlus, Ellipsis, Pencil, Search, Trash2 } from 'lucide-preact';
import type { Id } from '../jmap/types';
import { route } from '../router';
import { text } from '../text';
import { IconButton, Link } from '../ui/button';
import { Menu } from '../ui/menu';
import { run } from '../ui/toast';
import { searching } from './module';
import { findSaved, savedSearches, type SavedSearch } from './saved';

type Target = { query: string; accountId?: Id };

const messages = text.search.saved;

const edit = (search: Target) => run(searching.load().then((module) => module.editSaved(search)));
const remove = (saved: SavedSearch) => run(searching.load().then((module) => module.removeSaved(saved)));

const menuOf = (saved: SavedSearch) => [
  { label: messages.edit, icon: Pencil, onSelect: () => edit(saved) },
  { label: messages.remove, icon: Trash2, onSelect: () => remove(saved) },
];

export function SavedSearches() {
  const shown = route.value.view === 'search' ? findSaved(route.value) : undefined;
  if (savedSearches.value.length === 0) return null;
  return (
    <>
      <div class="section-title" id="searches-title">
        {messages.title}
      </div>
      <ul aria-labelledby="searches-title">
        {savedSearches.value.map((saved) => (
          <li key={saved.id} class="folder">
            <Link
              to={{ view: 'search', accountId: saved.accountId, query: saved.query }}
              isCurrent={saved === shown}
              title={saved.query}
            >
              <Search aria-hidden />
              <bdi class="truncate">{saved.name}</bdi>
            </Link>
            <Menu
              icon={Ellipsis}
              class="folder-menu"
              label={text.mail.folder.actions(saved.name)}
              items={menuOf(saved)}
            />
          </li>
        ))}
      </ul>
    </>
  );
}

/** It stays the same button, so that the focus returns to it after saving. */
export function SaveSearchButton({ search }: { search: Target }) {
  const isSaved = findSaved(search) !== undefined;
  return (
    <IconButton
      icon={isSaved ? BookmarkCheck : BookmarkPlus}
      label={isSaved ? messages.edit : messages.save}
      onClick={() => edit(search)}
    />
  );
}
