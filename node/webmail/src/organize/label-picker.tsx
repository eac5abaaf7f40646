// The dialog that adds labels to conversations, removes them, and creates new ones.
import { Plus } from 'lucide-preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { setKeywords } from '../mail/actions';
import { LabelChip } from '../mail/labels';
import type { ListState } from '../mail/list-state';
import type { Row } from '../store/email-reads';
import { LABEL_NAME_CHARACTERS_MAX, normalName } from '../store/label-keywords';
import {
  findLabel,
  followLabels,
  keywordFor,
  knownLabels,
  labelName,
  labelsOf,
  nameLabel,
  rememberLabels,
} from '../store/labels';
import { text } from '../text';
import { fold } from '../text/fold';
import { openDialog } from '../ui/dialog';
import { isComposing } from '../ui/ime';
import { run } from '../ui/toast';
import { moveFocusByArrows } from './list-keys';

const messages = text.organize.labels;

export async function pickLabels(state: ListState, rows: Row[]): Promise<void> {
  await openDialog(text.mail.actions.editLabels, (close) => (
    <LabelPicker state={state} rows={rows} close={() => close()} />
  ));
}

/** The label of this name comes first, and then those in which a word starts with it. */
function matching(name: string, account: string): string[] {
  const [exact, start] = [name ? findLabel(name, account) : undefined, fold(name)];
  const hasWord = (keyword: string) => {
    const other = fold(labelName(keyword));
    return other.startsWith(start) || [' ', '/', '-'].some((separator) => other.includes(separator + start));
  };
  return [...new Set([...(exact ? [exact] : []), ...knownLabels(account).value.filter(hasWord)])];
}

function LabelPicker({ state, rows, close }: { state: ListState; rows: Row[]; close: () => void }) {
  const { account } = state;
  const [typed, setTyped] = useState('');
  const input = useRef<HTMLInputElement>(null);
  // The sidebar follows the user's own.
  useEffect(() => (account.isOwn ? undefined : followLabels(account)), []);

  const loaded = rows.map((row) => state.emailsOf(row.threadId)).filter((emails) => emails.length > 0);
  const labelsByRow = loaded.map(labelsOf);
  const countOf = (label: string) => labelsByRow.filter((labels) => labels.includes(label)).length;
  const isOnAll = (label: string) => loaded.length > 0 && countOf(label) === loaded.length;
  const set = (label: string, isSet: boolean) => {
    const message = (isSet ? messages.added : messages.removed)(labelName(label));
    run(setKeywords(state, rows, { [label]: isSet }, 'all', { message }));
  };
  const create = (name: string) => {
    const label = keywordFor(name, account.id);
    run(nameLabel(label, name, account.id));
    rememberLabels([label], account.id);
    set(label, true);
    setTyped('');
    input.current?.focus();
  };
  const onEnter = (event: KeyboardEvent) => {
    if (event.key !== 'Enter' || isComposing(event)) return;
    event.preventDefault();
    const name = normalName(input.current?.value ?? '');
    const [first] = matching(name, account.id);
    if (!name) close();
    else if (first) set(first, !isOnAll(first));
    else create(name);
    setTyped('');
  };

  const name = normalName(typed);
  return (
    <div class={name ? 'label-picker is-filtered' : 'label-picker'} onKeyDown={moveFocusByArrows}>
      <input
        ref={input}
        value={typed}
        dir="auto"
        aria-label={messages.findOrCreate}
        placeholder={messages.findOrCreate}
        maxLength={LABEL_NAME_CHARACTERS_MAX}
        autocomplete="off"
        autofocus
        onInput={(event) => setTyped(event.currentTarget.value)}
        onKeyDown={onEnter}
      />
      <div class="choices">
        {matching(name, account.id).map((label) => (
          <label key={label}>
            <input
              type="checkbox"
              checked={isOnAll(label)}
              indeterminate={countOf(label) > 0 && !isOnAll(label)}
              onChange={(event) => set(label, event.currentTarget.checked)}
              onKeyDown={(event) => event.key === 'Enter' && event.currentTarget.click()}
            />
            <LabelChip label={label} />
          </label>
        ))}
        {name && !findLabel(name, account.id) && (
          <button type="button" onClick={() => create(name)}>
            <Plus aria-hidden />
            <span class="user-text">{messages.createNamed(name)}</span>
          </button>
        )}
      </div>
    </div>
  );
}
