// The dialog that creates or edits a contact.
import { useState } from 'preact/hooks';
import { accountId } from '../jmap/session';
import type { Address, Id } from '../jmap/types';
import { navigate } from '../router';
import { text } from '../text';
import { UserError } from '../text/error';
import { openDialog } from '../ui/dialog';
import { DialogForm } from '../ui/dialog-form';
import { run, showToast } from '../ui/toast';
import { BookSelect } from './book-select';
import type { Card } from './card';
import { draftFor, draftOf, joinedName, newEntry, problemOf, type Draft } from './draft';
import { BirthdayFields, EntryFields, PostalFields, TextField } from './editor-fields';
import {
  createCard,
  findByAddress,
  hasContacts,
  loadWritableBooks,
  referenceTo,
  updateCard,
  type Book,
  type Place,
} from './store';

const messages = text.contacts;

/** Opens the contact that has this address, or the editor for a new one. */
export function showOrAddContact(address: Address): void {
  const showOrAdd = async () => {
    if (!hasContacts()) throw new UserError(messages.unavailable);
    const card = await findByAddress(address.email);
    if (card) navigate({ view: 'contacts', cardId: card.id });
    else if (await createContact({ account: accountId() }, address)) showToast(messages.saved);
  };
  run(showOrAdd());
}

/** Resolves with the reference of the new card, unless the user cancels. */
export async function createContact({ account, bookId }: Place, address?: Address): Promise<string | undefined> {
  const books = await loadWritableBooks(account);
  const before = draftOf({});
  const save = async (draft: Draft, chosenBook: Id) =>
    referenceTo(account, await createCard(account, chosenBook, before, draft));
  const initial = address ? draftFor(address) : before;
  return openEditor(messages.create, { books, bookId: bookId ?? books[0]?.id ?? '', before, initial, save });
}

export async function editContact(account: Id, card: Card): Promise<void> {
  const [before, bookId] = [draftOf(card), Object.keys(card.addressBookIds ?? {})[0] ?? ''];
  const save = async (draft: Draft, chosenBook: Id) => {
    await updateCard(account, card.id, before, draft, chosenBook === bookId ? undefined : chosenBook);
    return card.id;
  };
  await openEditor(messages.editTitle, {
    books: await loadWritableBooks(account),
    bookId,
    before,
    initial: before,
    save,
  });
}

interface EditorProps {
  books: Book[];
  bookId: Id;
  /** What is stored. */
  before: Draft;
  initial: Draft;
  save: (draft: Draft, bookId: Id) => Promise<Id>;
}

function openEditor(title: string, props: EditorProps): Promise<Id | undefined> {
  return openDialog<Id>(title, (close) => <Editor {...props} close={close} />, { isWide: true });
}

function Editor({ books, before, initial, save, close, ...props }: EditorProps & { close: (id?: Id) => void }) {
  const [bookId, setBookId] = useState(props.bookId);
  const [draft, setDraft] = useState(() => ({
    ...initial,
    emails: initial.emails.length > 0 ? initial.emails : [newEntry()],
    phones: initial.phones.length > 0 ? initial.phones : [newEntry()],
  }));
  const form = { draft, change: (part: Partial<Draft>) => setDraft((old) => ({ ...old, ...part })) };
  const submit = async () => {
    const problem = problemOf(before, draft);
    if (problem) throw new UserError(problem);
    close(await save(draft, bookId));
  };
  return (
    <DialogForm class="contacts-editor" onSubmit={submit} onCancel={() => close()}>
      <div class="contacts-columns">
        <TextField {...form} name="given" autofocus />
        <TextField {...form} name="surname" />
        <TextField {...form} name="full" placeholder={joinedName(draft)} />
        <TextField {...form} name="nickname" />
        <TextField {...form} name="organization" />
        <TextField {...form} name="title" />
      </div>
      <EntryFields {...form} name="emails" />
      <EntryFields {...form} name="phones" />
      <PostalFields {...form} />
      <BirthdayFields {...form} />
      <label class="field">
        {messages.fields.note}
        <textarea
          value={draft.note}
          rows={3}
          dir="auto"
          onInput={(event) => form.change({ note: event.currentTarget.value })}
        />
      </label>
      <BookSelect books={books} bookId={bookId} onChange={setBookId} />
    </DialogForm>
  );
}
