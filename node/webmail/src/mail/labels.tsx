// Shows labels, and lets the user change them.
import { useState } from 'preact/hooks';
import type { Row } from '../store/email-reads';
import { keywordOf, knownLabels, labelName, labelsOf, rememberLabels } from '../store/labels';
import { text } from '../text';
import { hueOf } from '../ui/avatar';
import { Button } from '../ui/button';
import { openDialog } from '../ui/dialog';
import { run } from '../ui/toast';
import { setKeywords } from './actions';
import type { ListState } from './list-state';

const messages = text.mail.actions;

export function LabelChip({ label }: { label: string }) {
  return (
    <span class="chip truncate" style={{ '--hue': hueOf(label) }}>
      {labelName(label)}
    </span>
  );
}

export async function editLabels(state: ListState): Promise<void> {
  const rows = state.targets;
  if (rows.length > 0) await openDialog(messages.editLabels, () => <LabelEditor state={state} rows={rows} />);
}

function LabelEditor({ state, rows }: { state: ListState; rows: Row[] }) {
  const [isRefused, setRefused] = useState(false);
  const loaded = rows.map((row) => state.emailsOf(row.threadId)).filter((emails) => emails.length > 0);
  const labelsByRow = loaded.map(labelsOf);
  const set = (label: string, isSet: boolean) => run(setKeywords(state, rows, { [label]: isSet }, 'all'));
  const add = (form: HTMLFormElement) => {
    const label = keywordOf(form.querySelector('input')?.value ?? '');
    setRefused(!label || label.startsWith('$'));
    if (!label || label.startsWith('$')) return;
    rememberLabels([label], state.account.id);
    set(label, true);
    form.reset();
  };
  return (
    <>
      {knownLabels(state.account.id).value.map((label) => {
        const count = labelsByRow.filter((labels) => labels.includes(label)).length;
        return (
          <label key={label} class="check">
            <input
              type="checkbox"
              checked={count > 0 && count === loaded.length}
              indeterminate={count > 0 && count < loaded.length}
              onChange={(event) => set(label, event.currentTarget.checked)}
            />
            <LabelChip label={label} />
          </label>
        );
      })}
      <form
        class="new-label"
        onSubmit={(event) => {
          event.preventDefault();
          add(event.currentTarget);
        }}
      >
        <input aria-label={messages.newLabel} placeholder={messages.newLabel} autocomplete="off" required autofocus />
        <Button type="submit">{messages.addLabel}</Button>
      </form>
      {isRefused && (
        <p class="notice bad" role="alert">
          {messages.badLabel}
        </p>
      )}
    </>
  );
}
