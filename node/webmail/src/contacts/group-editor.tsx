// The dialog that creates a group, or changes its name and its members.
import { Plus, X } from 'lucide-preact';
import type { RefObject } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Id } from '../jmap/types';
import { text } from '../text';
import { describeError, UserError } from '../text/error';
import { IconButton } from '../ui/button';
import { openDialog } from '../ui/dialog';
import { DialogForm } from '../ui/dialog-form';
import { useLoad } from '../ui/use-load';
import { nameOf, titleOf, type Card } from './card';
import { CardSummary } from './card-list';
import { changeGroup, createGroup } from './group-store';
import { findCards, loadWritableBooks, referenceTo, SEARCH_DELAY_MS, type Place } from './store';

const OFFERED_MAX = 5;
/** Most of the matches may be members already. */
const MATCHES_MAX = 250;

const messages = text.contacts.groups;

interface Values {
  name: string;
  members: Card[];
}

interface EditorProps {
  account: Id;
  /** It cannot be its own member. */
  groupId?: Id;
  initial: Values;
  save: (values: Values) => Promise<Id>;
}

const without = (cards: Card[], others: Card[]) => {
  const ids = new Set(others.map(({ id }) => id));
  return cards.filter(({ id }) => !ids.has(id));
};

/** Resolves with the reference of the new group, unless the user cancels. Without `bookId`, it goes into the default book. */
export function newGroup({ account, bookId }: Place, members: Card[] = []): Promise<string | undefined> {
  const save = async (values: Values) => {
    const book = bookId ?? (await loadWritableBooks(account))[0]?.id ?? '';
    return referenceTo(account, await createGroup(account, book, values.name, values.members));
  };
  return openEditor(messages.create, { account, initial: { name: '', members }, save });
}

export async function editGroup(account: Id, group: Card, members: Card[]): Promise<void> {
  const initial = { name: nameOf(group), members };
  const save = async (values: Values) => {
    await changeGroup(account, group.id, {
      name: values.name === initial.name ? undefined : values.name,
      added: without(values.members, members),
      removed: without(members, values.members),
    });
    return group.id;
  };
  await openEditor(messages.edit, { account, groupId: group.id, initial, save });
}

function openEditor(title: string, props: EditorProps): Promise<Id | undefined> {
  return openDialog<Id>(title, (close) => <Editor {...props} close={close} />);
}

function Editor({ account, groupId, initial, save, close }: EditorProps & { close: (id?: Id) => void }) {
  const [values, setValues] = useState(initial);
  const [{ name, members }, search] = [values, useRef<HTMLInputElement>(null)];
  const change = (part: Partial<Values>) => setValues((old) => ({ ...old, ...part }));
  const submit = async () => {
    if (name.trim() === '') throw new UserError(messages.noName);
    close(await save({ ...values, name: name.trim() }));
  };
  const remove = (member: Card, button: Element) => {
    const row = button.closest('li');
    ((row?.nextElementSibling ?? row?.previousElementSibling)?.querySelector('button') ?? search.current)?.focus();
    change({ members: without(members, [member]) });
  };
  return (
    <DialogForm onSubmit={submit} onCancel={() => close()}>
      <label class="field">
        {messages.name}
        <input
          value={name}
          dir="auto"
          autocomplete="off"
          autofocus
          onInput={(event) => change({ name: event.currentTarget.value })}
        />
      </label>
      <MemberSearch
        account={account}
        input={search}
        excluded={[...members, { id: groupId ?? '' }]}
        onAdd={(card) => change({ members: [card, ...members] })}
      />
      {/* By this, the dialog knows that closing would lose a change. */}
      <input type="hidden" value={members.map(({ id }) => id).join()} />
      <div>
        <h3 aria-live="polite">{messages.members(members.length)}</h3>
        <ul class="contacts-members" aria-label={text.contacts.members}>
          {members.map((member) => (
            <li key={member.id} class="contacts-member">
              <CardSummary card={member} />
              <IconButton
                icon={X}
                label={text.contacts.remove(titleOf(member) || text.contacts.unnamed)}
                onClick={(event) => remove(member, event.currentTarget)}
              />
            </li>
          ))}
        </ul>
      </div>
    </DialogForm>
  );
}

function MemberSearch(props: {
  account: Id;
  input: RefObject<HTMLInputElement | null>;
  excluded: Card[];
  onAdd: (card: Card) => void;
}) {
  const [typed, setTyped] = useState('');
  const [searched, setSearched] = useState('');
  useEffect(() => {
    const timer = setTimeout(() => setSearched(typed.trim()), SEARCH_DELAY_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  const load = async () => (searched ? findCards(props.account, searched, MATCHES_MAX) : undefined);
  const { value, error } = useLoad(load, searched);
  // The last matches stay while the next are loading, so the dialog does not flash as the user types.
  const last = useRef(value);
  last.current = typed.trim() ? (value ?? last.current) : undefined;
  const offered = last.current && without(last.current, props.excluded).slice(0, OFFERED_MAX);
  const add = (card: Card) => {
    props.onAdd(card);
    setTyped('');
    props.input.current?.focus();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== 'Enter' || event.isComposing || typed === '') return;
    event.preventDefault();
    if (offered?.[0] && value && searched === typed.trim()) add(offered[0]);
  };
  return (
    <div>
      <label class="field">
        {messages.addMember}
        <input
          ref={props.input}
          value={typed}
          dir="auto"
          placeholder={text.contacts.search}
          autocomplete="off"
          autocapitalize="none"
          onInput={(event) => setTyped(event.currentTarget.value)}
          onKeyDown={onKeyDown}
        />
      </label>
      <div class="contacts-members" aria-live="polite">
        {offered?.map((card) => (
          <button key={card.id} type="button" class="contacts-member" onClick={() => add(card)}>
            <CardSummary card={card} />
            <Plus aria-hidden />
          </button>
        ))}
        {error !== undefined ? (
          <p class="faint">{describeError(error)}</p>
        ) : (
          offered?.length === 0 && <p class="faint">{messages.noOtherMatch}</p>
        )}
      </div>
    </div>
  );
}
