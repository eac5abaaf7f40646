// The choice of the address book in a form, for users who have several.
import type { Id } from '../jmap/types';
import { text } from '../text';
import type { Book } from './store';

export function BookSelect({ books, bookId, onChange }: { books: Book[]; bookId: Id; onChange: (id: Id) => void }) {
  if (books.length < 2) return null;
  return (
    <label class="field">
      {text.contacts.book}
      <select value={bookId} onChange={(event) => onChange(event.currentTarget.value)}>
        {books.map(({ id, name }) => (
          <option key={id} value={id}>
            {name}
          </option>
        ))}
      </select>
    </label>
  );
}
