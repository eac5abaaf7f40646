// The dialog that creates or edits a rule.
import { useId, useRef, useState } from 'preact/hooks';
import { keywordOf, knownLabels, labelName, rememberLabels } from '../../store/labels';
import { mailAccount } from '../../store/accounts';
import { text } from '../../text';
import { UserError } from '../../text/error';
import { openDialog } from '../../ui/dialog';
import { DialogForm } from '../../ui/dialog-form';
import { ConditionFields } from './condition-fields';
import { targetsOf, withCurrentFolder } from './folders';
import { newRule, problemOf, type Rule } from './rule';
import { changeRules } from './store';

const messages = text.settings.filters;

export async function editRule(original?: Rule): Promise<void> {
  const title = original ? messages.edit : messages.create;
  await openDialog(title, (close) => <RuleEditor original={original} close={() => close()} />, { isWide: true });
}

/** In the form, `label` is the name that the user sees. */
function fromForm(form: Rule): Rule {
  const name = form.label?.trim();
  const label = name ? (knownLabels().value.find((known) => labelName(known) === name) ?? newKeyword(name)) : undefined;
  const conditions = form.conditions.map(({ field, header, operator, value }) => ({
    field,
    header: field === 'header' ? header?.trim() : undefined,
    operator,
    value: value.trim(),
  }));
  const rule = { ...form, name: form.name.trim(), conditions, label, forwardTo: form.forwardTo?.trim() || undefined };
  const problem = problemOf(rule);
  if (problem) throw new UserError(problem);
  return rule;
}

function newKeyword(name: string): string {
  const keyword = keywordOf(name);
  if (!keyword || keyword.startsWith('$')) throw new UserError(text.mail.actions.badLabel);
  return keyword;
}

function RuleEditor({ original, close }: { original?: Rule; close: () => void }) {
  const [form, setForm] = useState((): Rule => {
    if (!original) return newRule();
    rememberLabels(original.label ? [original.label] : []);
    return {
      ...withCurrentFolder(original, targetsOf(mailAccount().mailboxes.folders.value)),
      label: original.label && labelName(original.label),
    };
  });
  const change = (part: Partial<Rule>) => setForm((old) => ({ ...old, ...part }));
  /** The JSON of the stored rule that the user knows of, and so may replace. */
  const seen = useRef<string | undefined>(original && JSON.stringify(original));
  const save = async () => {
    const rule = fromForm(form);
    await changeRules((rules) => {
      const stored = rules.find(({ id }) => id === rule.id);
      const json = stored && JSON.stringify(stored);
      if (json !== seen.current && json !== JSON.stringify(rule)) {
        seen.current = json;
        throw new UserError(messages.ruleChanged);
      }
      return stored ? rules.map((other) => (other === stored ? rule : other)) : [...rules, rule];
    });
    rememberLabels(rule.label ? [rule.label] : []);
    close();
  };
  return (
    <DialogForm class="settings-rule" onSubmit={save} onCancel={close}>
      <label class="field">
        {messages.name}
        <input
          value={form.name}
          dir="auto"
          autocomplete="off"
          pattern=".*\S.*"
          required
          autofocus
          onInput={(event) => change({ name: event.currentTarget.value })}
        />
      </label>
      <ConditionFields rule={form} change={change} />
      <ActionFields rule={form} change={change} />
    </DialogForm>
  );
}

function ActionFields({ rule, change }: { rule: Rule; change: (part: Partial<Rule>) => void }) {
  const labelsId = useId();
  const check = (name: 'marksRead' | 'flags' | 'stops' | 'includesJunk', label: string, isImplied = false) => (
    <label class="check">
      <input
        type="checkbox"
        checked={isImplied || Boolean(rule[name])}
        disabled={isImplied}
        onChange={(event) => change({ [name]: event.currentTarget.checked || undefined })}
      />
      {label}
    </label>
  );
  const input = (name: 'label' | 'forwardTo') => (
    <input
      value={rule[name] ?? ''}
      list={name === 'label' ? labelsId : undefined}
      inputMode={name === 'label' ? undefined : 'email'}
      autocomplete="off"
      autocapitalize="none"
      onInput={(event) => change({ [name]: event.currentTarget.value })}
    />
  );
  return (
    <fieldset>
      <legend>{messages.actions}</legend>
      <label class="settings-action">
        {messages.moveTo}
        <FolderSelect moveTo={rule.moveTo} onChange={(moveTo) => change({ moveTo })} />
      </label>
      <label class="settings-action">
        {messages.label}
        {input('label')}
      </label>
      <datalist id={labelsId}>
        {knownLabels().value.map((label) => (
          <option key={label} value={labelName(label)} />
        ))}
      </datalist>
      <label class="settings-action">
        {messages.forward}
        {input('forwardTo')}
      </label>
      <div class="settings-checks">
        {check('marksRead', messages.markRead)}
        {check('flags', messages.flag)}
        {check('stops', rule.moveTo ? messages.stopIsImplied : messages.stop, Boolean(rule.moveTo))}
        {check('includesJunk', messages.includeJunk)}
      </div>
    </fieldset>
  );
}

function FolderSelect({ moveTo, onChange }: { moveTo: Rule['moveTo']; onChange: (moveTo: Rule['moveTo']) => void }) {
  const targets = targetsOf(mailAccount().mailboxes.folders.value);
  const options: { name: string; value: Rule['moveTo'] }[] = [
    { name: messages.stay, value: undefined },
    { name: messages.trash, value: 'trash' },
    ...targets
      .filter(({ id, folder }) => folder.mailbox.role !== 'trash' || (typeof moveTo === 'object' && moveTo.id === id))
      .map(({ id, path, folder }) => ({ name: folder.path, value: { id, path } })),
  ];
  const isChosen = ({ value }: { value: Rule['moveTo'] }) => JSON.stringify(value) === JSON.stringify(moveTo);
  if (typeof moveTo === 'object' && !options.some(isChosen))
    options.push({ name: messages.missingFolder(moveTo.path), value: moveTo });
  return (
    <select
      value={options.findIndex(isChosen)}
      onChange={(event) => onChange(options[event.currentTarget.selectedIndex]?.value)}
    >
      {options.map(({ name }, index) => (
        <option key={index} value={index}>
          {name}
        </option>
      ))}
    </select>
  );
}
