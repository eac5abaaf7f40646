// The pane with the search field, the choice of the address book, and one page of cards.
import {
  BookUser,
  ChevronLeft,
  ChevronRight,
  Download,
  Ellipsis,
  Plus,
  Search,
  SearchX,
  Upload,
  UserPlus,
  Users,
  X,
} from 'lucide-preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { accountId, session } from '../jmap/session';
import { navigate } from '../router';
import { share } from '../sharing';
import { text } from '../text';
import { Button, IconButton } from '../ui/button';
import { DrawerButton } from '../ui/drawer';
import { Menu, type MenuItems } from '../ui/menu';
import { useShortcuts } from '../ui/shortcuts';
import { EmptyState, ErrorState, LoadingState } from '../ui/states';
import { run } from '../ui/toast';
import { useLoad } from '../ui/use-load';
import { CardList } from './card-list';
import { createContact } from './editor';
import { exportCards, mayExport } from './export';
import { newGroup } from './group-editor';
import { importContacts } from './import-dialog';
import {
  loadBooks,
  loadPage,
  loadSharedBooks,
  PAGE_SIZE,
  parseReference,
  people,
  SEARCH_DELAY_MS,
  type Book,
  type CardPage,
  type CardQuery,
  type Place,
} from './store';

const messages = text.contacts;

export function ListPane({ openReference }: { openReference?: string }) {
  const [query, setQuery] = useState<CardQuery>(() => {
    const place: Place = { account: openReference === undefined ? accountId() : parseReference(openReference).account };
    return { place, search: '', isOnlyGroups: false, position: 0 };
  });
  const { place, isOnlyGroups } = query;
  const change = (part: Partial<CardQuery>) => setQuery((old) => ({ ...old, position: 0, ...part }));
  const options = usePlaces();
  const { book } = options.list.find((option) => isSamePlace(option, place)) ?? {};
  const target = place.account === accountId() || book?.myRights.mayWrite ? place : { account: accountId() };
  const load = async () => ({ ...(await loadPage(query)), query });
  const { value, error, reload } = useLoad(load, JSON.stringify(query), ['ContactCard'], place.account);
  // The last page stays while the next is loading, so the list does not flash as the user types.
  const last = useRef(value);
  const page = (last.current = value ?? last.current);

  const create = async (openEditor: (place: Place) => Promise<string | undefined>) => {
    const cardId = await openEditor(target);
    if (cardId && target !== place) change({ place: target });
    if (cardId) navigate({ view: 'contacts', cardId });
  };
  // The server imports only into the user's own books.
  const startImport = () => run(importContacts(place.account === accountId() ? place.bookId : undefined));
  const menu: MenuItems = [
    { label: messages.groups.create, icon: Plus, onSelect: () => run(create(newGroup)) },
    { label: messages.groups.only, isChecked: isOnlyGroups, onSelect: () => change({ isOnlyGroups: !isOnlyGroups }) },
    mayExport(place.account) && {
      label: place.bookId ? messages.export.book : messages.export.all,
      icon: Download,
      onSelect: () =>
        run(exportCards(place.account, { addressBookId: place.bookId }, (place.bookId && book?.name) ?? '')),
    },
  ];
  return (
    <>
      <h1 class="visually-hidden">{text.common.contacts}</h1>
      <div class="bar">
        <DrawerButton />
        <SearchField onSearch={(typed) => change({ search: typed })} />
        <IconButton icon={UserPlus} label={messages.create} onClick={() => run(create(createContact))} />
        <IconButton icon={Upload} label={messages.import.title} onClick={startImport} />
        <Menu icon={Ellipsis} label={messages.more} items={menu} />
      </div>
      <div class="contacts-heading">
        <PlaceSelect options={options} place={place} onChange={(other) => change({ place: other })} />
        {book?.myRights.mayShare && (
          <IconButton
            icon={Users}
            label={text.sharing.shareBook}
            onClick={() => run(share({ type: 'AddressBook', accountId: place.account, id: book.id, name: book.name }))}
          />
        )}
        <span class="spacer" />
        {page && (
          <Pager page={page} isOfGroups={page.query.isOnlyGroups} onMove={(other) => change({ position: other })} />
        )}
      </div>
      {error ? (
        <ErrorState error={error} onRetry={reload} />
      ) : !page ? (
        <LoadingState />
      ) : page.total > 0 ? (
        <CardList
          key={JSON.stringify(page.query)}
          account={page.query.place.account}
          cards={page.cards}
          openReference={openReference}
        />
      ) : page.query.isOnlyGroups && !page.query.search ? (
        <EmptyState icon={Users} title={messages.groups.none}>
          <Button icon={Plus} onClick={() => run(create(newGroup))}>
            {messages.groups.create}
          </Button>
        </EmptyState>
      ) : page.query.search || page.query.place.account !== accountId() ? (
        <NoMatch place={place} onChange={(other) => change({ place: other })} />
      ) : (
        <EmptyState icon={BookUser} title={messages.empty}>
          <p>{messages.emptyAdvice}</p>
          <Button icon={Upload} onClick={startImport}>
            {messages.import.start}
          </Button>
        </EmptyState>
      )}
    </>
  );
}

function SearchField({ onSearch }: { onSearch: (typed: string) => void }) {
  const [typed, setTyped] = useState('');
  const [input, searched] = [useRef<HTMLInputElement>(null), useRef('')];
  useShortcuts({ '/': () => input.current?.focus() });
  useEffect(() => {
    const timer = setTimeout(() => {
      if (typed.trim() !== searched.current) onSearch((searched.current = typed.trim()));
    }, SEARCH_DELAY_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  const clear = () => {
    setTyped('');
    input.current?.focus();
  };
  return (
    <div class="search" role="search">
      <Search aria-hidden />
      <input
        ref={input}
        value={typed}
        dir="auto"
        aria-label={messages.search}
        placeholder={messages.search}
        autocomplete="off"
        autocapitalize="none"
        onInput={(event) => setTyped(event.currentTarget.value)}
        onKeyDown={(event) => {
          if (event.key === 'Escape' || event.key === 'Enter') event.currentTarget.blur();
        }}
      />
      {typed && <IconButton icon={X} label={messages.clearSearch} onClick={clear} />}
    </div>
  );
}

/** `book` is set if the place has exactly one. */
type Option = Place & { name: string; book?: Book };

const isSamePlace = (a: Place, b: Place) => a.account === b.account && a.bookId === b.bookId;

function usePlaces(): { list: Option[]; isComplete: boolean } {
  const [account, site] = [accountId(), people()];
  const books = useLoad(loadBooks, '', ['AddressBook'], account).value;
  const shared = useLoad(loadSharedBooks, '', ['AddressBook']).value;
  const list: Option[] = [
    { account, name: messages.allBooks, book: books?.length === 1 ? books[0] : undefined },
    ...(books && books.length > 1 ? books.map((book) => ({ account, bookId: book.id, name: book.name, book })) : []),
    ...(shared ?? []).flatMap(({ account, books }) =>
      books.map((book) => {
        const name = text.sharing.folderOf(book.name, session().accounts[account]?.name ?? '');
        return { account, bookId: book.id, name, book };
      }),
    ),
    ...(site ? [{ account: site.id, name: site.name }] : []),
  ];
  return { list, isComplete: books !== undefined && shared !== undefined };
}

function PlaceSelect(props: { options: ReturnType<typeof usePlaces>; place: Place; onChange: (place: Place) => void }) {
  const [{ list: options, isComplete }, { place }] = [props.options, props];
  const chosen = options.findIndex((option) => isSamePlace(option, place));
  const choose = ({ account, bookId }: Place = { account: accountId() }) => props.onChange({ account, bookId });
  // The chosen book may be deleted, or no longer be shared. The link to a shared card names no book.
  useEffect(() => {
    if (chosen < 0 && isComplete) choose(options.find(({ account }) => account === place.account));
  }, [chosen, isComplete]);
  return (
    <select
      aria-label={messages.book}
      value={chosen}
      onChange={(event) => choose(options[event.currentTarget.selectedIndex])}
    >
      {options.map(({ name }, index) => (
        <option key={index} value={index}>
          {name}
        </option>
      ))}
    </select>
  );
}

function Pager(props: { page: CardPage; isOfGroups: boolean; onMove: (position: number) => void }) {
  const [{ position, total }, { onMove }] = [props.page, props];
  const count = props.isOfGroups ? messages.groups.total : messages.total;
  const end = Math.min(position + PAGE_SIZE, total);
  return (
    <>
      <span class="contacts-count" role="status">
        {total > PAGE_SIZE ? messages.range(position + 1, end, total) : count(total)}
      </span>
      {total > PAGE_SIZE && (
        <>
          <IconButton
            icon={ChevronLeft}
            label={messages.previousPage}
            disabled={position === 0}
            onClick={() => onMove(position - PAGE_SIZE)}
          />
          <IconButton
            icon={ChevronRight}
            label={messages.nextPage}
            disabled={end === total}
            onClick={() => onMove(end)}
          />
        </>
      )}
    </>
  );
}

function NoMatch({ place, onChange }: { place: Place; onChange: (place: Place) => void }) {
  const site = people();
  return (
    <EmptyState icon={SearchX} title={messages.noMatch}>
      {site && site.id !== place.account && (
        <Button onClick={() => onChange({ account: site.id })}>{messages.searchIn(site.name)}</Button>
      )}
    </EmptyState>
  );
}
