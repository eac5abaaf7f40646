// The dialog that creates or edits a rule.
import { useId, useRef, useState } from 'preact/hooks';
import { mailAccount } from '../../store/accounts';
import { LABEL_NAME_CHARACTERS_MAX, normalName } from '../../store/label-keywords';
import { keywordFor, knownLabels, labelName, nameLabel } from '../../store/labels';
import { text } from '../../text';
import { UserError } from '../../text/error';
import { openDialog } from '../../ui/dialog';
import { DialogForm } from '../../ui/dialog-form';
import { run } from '../../ui/toast';
import { applyToExistingMail } from './apply-dialog';
import { ConditionFields } from './condition-fields';
import { targetsOf, withCurrentFolder } from './folders';
import { newRule, problemOf, type Condition, type Rule } from './rule';
import { changeRules } from './store';

const messages = text.settings.filters;

/** How the editor starts a new rule. */
interface Start {
  rule: Rule;
  suggestions: Condition[];
  onSaved?: () => void;
}

export async function editRule(original?: Rule, start: Start = { rule: newRule(), suggestions: [] }): Promise<void> {
  const title = original ? messages.edit : messages.create;
  const saved = await openDialog<Saved>(
    title,
    (close) => <RuleEditor original={original} start={start} close={close} />,
    { isWide: true },
  );
  if (saved) start.onSaved?.();
  if (saved?.applies) await applyToExistingMail(saved.rule);
}

interface Saved {
  rule: Rule;
  /** Whether the user wants it applied to existing mail. */
  applies: boolean;
}

/** In the form, `label` is the name that the user sees. */
function fromForm(form: Rule, formerLabel: string | undefined): Rule {
  const name = normalName(form.label ?? '');
  const label = formerLabel && labelName(formerLabel) === name ? formerLabel : name ? keywordFor(name) : undefined;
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

function RuleEditor({ original, start, close }: { original?: Rule; start: Start; close: (saved?: Saved) => void }) {
  const [applies, setApplies] = useState(false);
  const [form, setForm] = useState((): Rule => {
    if (!original) return start.rule;
    return {
      ...withCurrentFolder(original, targetsOf(mailAccount().mailboxes.folders.value)),
      label: original.label && labelName(original.label),
    };
  });
  const change = (part: Partial<Rule>) => setForm((old) => ({ ...old, ...part }));
  /** The JSON of the stored rule that the user knows of, and so may replace. */
  const seen = useRef<string | undefined>(original && JSON.stringify(original));
  const save = async () => {
    const rule = fromForm(form, original?.label);
    await changeRules((rules) => {
      const stored = rules.find(({ id }) => id === rule.id);
      const json = stored && JSON.stringify(stored);
      if (json !== seen.current && json !== JSON.stringify(rule)) {
        seen.current = json;
        throw new UserError(messages.ruleChanged);
      }
      return stored ? rules.map((other) => (other === stored ? rule : other)) : [...rules, rule];
    });
    if (rule.label) run(nameLabel(rule.label, normalName(form.label ?? '')));
    close({ rule, applies });
  };
  return (
    <DialogForm class="settings-rule" onSubmit={save} onCancel={() => close()}>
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
      <ConditionFields rule={form} suggestions={start.suggestions} change={change} />
      <ActionFields rule={form} change={change} />
      <label class="check settings-checks settings-also">
        <input type="checkbox" checked={applies} onChange={(event) => setApplies(event.currentTarget.checked)} />
        {text.organize.rules.alsoApply}
      </label>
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
      dir={name === 'label' ? 'auto' : 'ltr'}
      maxLength={name === 'label' ? LABEL_NAME_CHARACTERS_MAX : undefined}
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
      .filter(
        ({ id, folder }) =>
          !['trash', 'snoozed'].includes(folder.mailbox.role ?? '') || (typeof moveTo === 'object' && moveTo.id === id),
      )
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
