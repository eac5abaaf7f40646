// The rules in their order. Each change is saved at once.
import { ArrowDown, ArrowUp, Ellipsis, Pencil, Play, Trash2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { mailAccount } from '../../store/accounts';
import { text } from '../../text';
import { Button } from '../../ui/button';
import { Menu } from '../../ui/menu';
import { run, showError, showToast } from '../../ui/toast';
import { changesMail } from './apply';
import { applyToExistingMail } from './apply-dialog';
import { findTarget, targetsOf } from './folders';
import type { FolderReference, Rule } from './rule';
import { editRule } from './rule-editor';
import { changeRules, followRenamedFolders } from './store';
import { summaryOf } from './summary';

const messages = text.settings.filters;

export function RuleList({ rules }: { rules: Rule[] }) {
  if (rules.length === 0) return <p class="settings-empty faint">{messages.none}</p>;
  const targets = targetsOf(mailAccount().mailboxes.folders.value);
  return (
    <ol class="settings-list">
      {rules.map((rule, index) => (
        <li key={rule.id}>
          <Switch rule={rule} />
          <button type="button" class="settings-item user-text" onClick={() => run(editRule(rule))}>
            <bdi>{rule.name}</bdi>
            <span class="faint">{summaryOf(rule)}</span>
          </button>
          <Menu
            icon={Ellipsis}
            label={messages.menuOf(rule.name)}
            items={[
              { label: messages.edit, icon: Pencil, onSelect: () => run(editRule(rule)) },
              changesMail(rule) && {
                label: text.organize.rules.apply,
                icon: Play,
                onSelect: () => run(applyToExistingMail(rule)),
              },
              index > 0 && { label: messages.moveUp, icon: ArrowUp, onSelect: () => run(place(rule, index - 1)) },
              index < rules.length - 1 && {
                label: messages.moveDown,
                icon: ArrowDown,
                onSelect: () => run(place(rule, index + 1)),
              },
              { label: messages.delete, icon: Trash2, onSelect: () => run(remove(rule, index)) },
            ]}
          />
          {typeof rule.moveTo === 'object' && <FolderWarning reference={rule.moveTo} targets={targets} />}
        </li>
      ))}
    </ol>
  );
}

function Switch({ rule }: { rule: Rule }) {
  // The user's choice shows until the rule is loaded again.
  const [choice, setChoice] = useState<{ rule: Rule; isOn: boolean }>();
  const set = (isOn: boolean) => {
    setChoice({ rule, isOn });
    changeRules((rules) => rules.map((other) => (other.id === rule.id ? { ...other, isOn } : other))).catch(
      (error: unknown) => {
        setChoice(undefined);
        showError(error);
      },
    );
  };
  return (
    <input
      type="checkbox"
      role="switch"
      class="settings-switch"
      aria-label={messages.isOn(rule.name)}
      checked={choice?.rule === rule ? choice.isOn : rule.isOn}
      onChange={(event) => set(event.currentTarget.checked)}
    />
  );
}

function FolderWarning({ reference, targets }: { reference: FolderReference; targets: FolderReference[] }) {
  const target = findTarget(reference, targets);
  if (target?.path === reference.path) return null;
  return (
    <p class="notice warning">
      <span class="user-text">
        {target ? messages.folderIsRenamed(reference.path, target.path) : messages.folderIsGone(reference.path)}
      </span>
      {target && <Button onClick={() => run(followRenamedFolders())}>{messages.follow}</Button>}
    </p>
  );
}

/** Moves the rule to this index, or puts it back there. */
function place(rule: Rule, index: number): Promise<void> {
  return changeRules((rules) => {
    const others = rules.filter(({ id }) => id !== rule.id);
    return [...others.slice(0, index), rules.find(({ id }) => id === rule.id) ?? rule, ...others.slice(index)];
  });
}

async function remove(rule: Rule, index: number): Promise<void> {
  await changeRules((rules) => rules.filter(({ id }) => id !== rule.id));
  // Only this toast still has the rule, and putting back one that forwards may need a new sign-in.
  const undo = (): Promise<void> =>
    place(rule, index).catch((error: unknown) => {
      showToast(messages.deleted, { undo, durationMs: Infinity, channel: `rule ${rule.id}` });
      throw error;
    });
  showToast(messages.deleted, { undo });
}
