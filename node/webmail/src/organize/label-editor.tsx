// Creates, renames, colours and deletes a label of the user's own account.
import { useState } from 'preact/hooks';
import { changeWithProgress, undoChanges } from '../mail/actions';
import { navigate, route } from '../router';
import { rulesWithLabel } from '../settings';
import { mailAccount } from '../store/accounts';
import { readResults } from '../store/email-reads';
import { LABEL_NAME_CHARACTERS_MAX, normalName } from '../store/label-keywords';
import {
  findLabel,
  forgetLabel,
  keywordFor,
  LABEL_HUES,
  labelColor,
  labelIn,
  labelName,
  labelQuery,
  labelSettings,
  rememberLabels,
  setLabelSettings,
  type LabelColor,
} from '../store/labels';
import { text } from '../text';
import { UserError } from '../text/error';
import { confirm, openDialog } from '../ui/dialog';
import { DialogForm } from '../ui/dialog-form';
import { showToast } from '../ui/toast';

const messages = text.organize.labels;

function isShown(keyword: string): boolean {
  return route.value.view === 'search' && !route.value.accountId && labelIn(route.value.query) === keyword;
}

export async function editLabel(keyword?: string): Promise<void> {
  const title = keyword ? messages.edit : messages.create;
  await openDialog(title, (close) => <LabelEditor keyword={keyword} close={() => close()} />);
}

function LabelEditor({ keyword, close }: { keyword?: string; close: () => void }) {
  const [typed, setTyped] = useState(keyword ? labelName(keyword) : '');
  const [color, setColor] = useState(keyword ? labelColor(keyword) : undefined);
  const save = async () => {
    const name = normalName(typed);
    if (!name) throw new UserError(messages.noName);
    const isRenamed = !keyword || name !== labelName(keyword);
    if (isRenamed && (findLabel(name) ?? keyword) !== keyword) throw new UserError(messages.nameIsTaken);
    const [label, wasShown] = [keyword ?? keywordFor(name), keyword !== undefined && isShown(keyword)];
    // The search names the label, so it has to change in the same step.
    const saving = setLabelSettings(label, { name, color, isShared: undefined });
    if (wasShown && route.value.view === 'search')
      navigate({ ...route.value, query: labelQuery(label) }, { replace: true });
    await saving;
    close();
  };
  return (
    <DialogForm onSubmit={save} onCancel={close}>
      <label class="field">
        {messages.name}
        <input
          value={typed}
          dir="auto"
          maxLength={LABEL_NAME_CHARACTERS_MAX}
          autocomplete="off"
          required
          autofocus
          onInput={(event) => setTyped(event.currentTarget.value)}
        />
      </label>
      <fieldset>
        <legend>{messages.color}</legend>
        <div class="label-colors">
          {(Object.keys(LABEL_HUES) as LabelColor[]).map((other) => (
            <input
              key={other}
              type="radio"
              name="color"
              checked={other === color}
              aria-label={messages.colors[other]}
              title={messages.colors[other]}
              style={{ '--hue': LABEL_HUES[other] }}
              onChange={() => setColor(other)}
            />
          ))}
        </div>
      </fieldset>
    </DialogForm>
  );
}

export async function deleteLabel(keyword: string): Promise<void> {
  const [account, name, settings] = [mailAccount(), labelName(keyword), labelSettings(keyword)];
  const [rules, emails] = await Promise.all([
    rulesWithLabel(keyword),
    readResults(account, { filter: { hasKeyword: keyword } }),
  ]);
  // The next matching message would bring it back.
  if (rules.length > 0) throw new UserError(messages.isInRules(name, rules));
  if (emails.length > 0 && !(await confirm(messages.delete, messages.deleteQuestion(name, emails.length)))) return;
  if (isShown(keyword)) navigate({ view: 'mail' });
  const removals = emails.map((email) => ({ email, keywords: { [keyword]: false } }));
  const task = changeWithProgress(account, removals).then(async (changes) => {
    forgetLabel(keyword);
    await setLabelSettings(keyword, null);
    return changes;
  });
  const undo = async () => {
    const changes = await task;
    if (settings) await setLabelSettings(keyword, settings);
    await undoChanges(account, changes);
    rememberLabels([keyword]);
  };
  showToast(messages.deleted(name), { undo, task });
  await task;
}
