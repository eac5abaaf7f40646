// All Sieve scripts of the account, for those who write their own.
import { Ellipsis, Pause, Pencil, Play, Plus, Trash2 } from 'lucide-preact';
import { text } from '../../text';
import { Button } from '../../ui/button';
import { confirm } from '../../ui/dialog';
import { Menu, type MenuItems } from '../../ui/menu';
import { run } from '../../ui/toast';
import { editScript } from './script-editor';
import { changeScripts, type Script } from './scripts';
import type { Filters } from './store';

const messages = text.settings.scripts;

export function ScriptList({ filters }: { filters: Filters }) {
  const isIncluded = ({ name }: Script) =>
    filters.isRunning && filters.ownState === 'generated' && filters.ruleSet.includes.includes(name);
  return (
    <details class="settings-scripts">
      <summary>{messages.title}</summary>
      <p class="faint">{messages.intro}</p>
      {filters.scripts.length > 0 && (
        <ul class="settings-list">
          {filters.scripts.map((script) => (
            <li key={script.id}>
              <button type="button" class="settings-item user-text" onClick={() => run(editScript(script))}>
                <bdi>{script.name}</bdi>
              </button>
              {(script.isActive || isIncluded(script)) && (
                <span class="faint">{script.isActive ? messages.active : messages.included}</span>
              )}
              <Menu icon={Ellipsis} label={text.settings.filters.menuOf(script.name)} items={menuOf(script)} />
            </li>
          ))}
        </ul>
      )}
      <Button icon={Plus} onClick={() => run(editScript())}>
        {messages.create}
      </Button>
    </details>
  );
}

function menuOf(script: Script): MenuItems {
  return [
    { label: messages.edit, icon: Pencil, onSelect: () => run(editScript(script)) },
    script.isActive
      ? { label: messages.deactivate, icon: Pause, onSelect: () => run(deactivate(script)) }
      : { label: messages.activate, icon: Play, onSelect: () => run(activate(script)) },
    !script.isActive && { label: messages.delete, icon: Trash2, onSelect: () => run(remove(script)) },
  ];
}

function activate({ id, name }: Script): Promise<void> {
  return changeScripts(async ({ list }) => {
    const old = list.find(({ isActive }) => isActive);
    if (old?.id === id || (old && !(await confirm(messages.activate, messages.activateQuestion(name, old.name)))))
      return undefined;
    return { onSuccessActivateScript: id };
  });
}

function deactivate({ id }: Script): Promise<void> {
  return changeScripts(({ list }) =>
    list.some((script) => script.id === id && script.isActive) ? { onSuccessDeactivateScript: true } : undefined,
  );
}

async function remove({ id, name }: Script): Promise<void> {
  if (await confirm(messages.delete, messages.deleteQuestion(name)))
    await changeScripts(({ list }) => (list.some((script) => script.id === id) ? { destroy: [id] } : undefined));
}
