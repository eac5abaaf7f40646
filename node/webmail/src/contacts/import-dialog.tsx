// The dialog that imports a file of contacts, by the extension `ContactCard/import`.
import { useRef, useState } from 'preact/hooks';
import { upload } from '../jmap/blobs';
import { call } from '../jmap/request';
import type { Id } from '../jmap/types';
import { text } from '../text';
import { openDialog } from '../ui/dialog';
import { DialogForm } from '../ui/dialog-form';
import { Select } from '../ui/select';
import { BookSelect } from './book-select';
import { ImportResult } from './import-result';
import { announceCards, loadBooks, type Book } from './store';

interface Report {
  created: number;
  merged: number;
  skipped: number;
  /** Entries that are left out, because the user has deleted their cards. */
  deleted: number;
  problemCount: number;
  problems: { line: number | null; description: string }[];
  /** Some words of the file in each likely charset. Nothing was imported then. */
  unknownCharset?: Record<string, string>;
}

const messages = text.contacts.import;

export async function importContacts(bookId?: Id): Promise<void> {
  const books = await loadBooks();
  const report = await openDialog<Report>(messages.title, (close) => (
    <ImportForm books={books} initialBook={bookId ?? books[0]?.id ?? ''} close={close} />
  ));
  if (report) await openDialog(messages.title, (close) => <Result report={report} close={close} />);
}

function ImportForm(props: { books: Book[]; initialBook: Id; close: (report?: Report) => void }) {
  const [file, setFile] = useState<File>();
  const [bookId, setBookId] = useState(props.initialBook);
  const [dateOrder, setDateOrder] = useState<keyof typeof messages.dateOrders>('');
  const [samples, setSamples] = useState<Record<string, string>>();
  const [charset, setCharset] = useState<string>();
  const [includeDeleted, setIncludeDeleted] = useState(false);
  const uploaded = useRef<{ file: File; blobId: Id }>(undefined);
  const choose = (chosen?: File) => {
    setFile(chosen);
    setSamples(undefined);
    setCharset(undefined);
  };
  const submit = async () => {
    if (!file) return;
    if (uploaded.current?.file !== file) uploaded.current = { file, blobId: (await upload(file)).blobId };
    // A repeated import changes nothing, so the request may be retried.
    const report = await call<Report>('ContactCard/import', {
      blobId: uploaded.current.blobId,
      addressBookId: bookId,
      fileName: file.name,
      charset,
      dateOrder: dateOrder || undefined,
      includeDeleted: includeDeleted || undefined,
    });
    announceCards();
    if (report.unknownCharset) setSamples(report.unknownCharset);
    else props.close(report);
  };
  return (
    <DialogForm
      action={{ idle: messages.start, busy: messages.running }}
      onSubmit={submit}
      onCancel={() => props.close()}
    >
      <p class="faint">{messages.advice}</p>
      <label class="field">
        {messages.file}
        <input type="file" required autofocus onChange={(event) => choose(event.currentTarget.files?.[0])} />
      </label>
      <BookSelect books={props.books} bookId={bookId} onChange={setBookId} />
      <label class="field">
        {messages.dateOrder}
        <Select options={messages.dateOrders} value={dateOrder} onChange={setDateOrder} />
      </label>
      <label class="check">
        <input
          type="checkbox"
          checked={includeDeleted}
          onChange={(event) => setIncludeDeleted(event.currentTarget.checked)}
        />
        {messages.includeDeleted}
      </label>
      {samples && (
        <fieldset>
          <legend>
            <span role="alert">{messages.chooseCharset}</span>
          </legend>
          {mostLikelyFirst(samples).map(([label, sample]) => (
            <label key={label} class="check contacts-charset">
              <input type="radio" name="charset" required onChange={() => setCharset(label)} />
              <bdi class="user-text">{sample}</bdi>
              <span class="faint">{label}</span>
            </label>
          ))}
        </fieldset>
      )}
    </DialogForm>
  );
}

/** Several charsets may read the same in the sample. Most old address books are in windows-1252. */
function mostLikelyFirst(samples: Record<string, string>): [label: string, sample: string][] {
  const rank = ([label]: [string, string]) => Number(label !== 'windows-1252');
  return Object.entries(samples).sort((a, b) => rank(a) - rank(b));
}

function Result({ report, close }: { report: Report; close: () => void }) {
  return (
    <ImportResult problemCount={report.problemCount} problems={report.problems} close={close}>
      <h3>{messages.created(report.created)}</h3>
      {report.merged > 0 && <p>{messages.merged(report.merged)}</p>}
      {report.skipped > 0 && <p>{messages.skipped(report.skipped)}</p>}
      {report.deleted > 0 && <p>{messages.deleted(report.deleted)}</p>}
    </ImportResult>
  );
}
