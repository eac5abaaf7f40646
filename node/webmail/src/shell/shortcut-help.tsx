// The dialog that lists the keyboard shortcuts.
import { text } from '../text';
import { openDialog } from '../ui/dialog';
import { keyName } from '../ui/shortcuts';
import { SHORTCUT_GROUPS } from './shortcut-list';

export function showShortcuts(): Promise<unknown> {
  const content = (
    <div class="shortcuts">
      {SHORTCUT_GROUPS.map((group) => (
        <div key={group.title}>
          <h3>{group.title}</h3>
          <dl>
            {group.keys.map(([key, meaning]) => (
              <div key={key}>
                <dt>{meaning}</dt>
                <dd>
                  <kbd dir="ltr">{keyName(key)}</kbd>
                </dd>
              </div>
            ))}
          </dl>
        </div>
      ))}
    </div>
  );
  return openDialog(text.common.shortcuts.title, () => content, { isWide: true });
}
