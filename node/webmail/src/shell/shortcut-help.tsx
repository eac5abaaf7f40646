// The dialog that lists the keyboard shortcuts.
import { hasCalendars } from '../calendar';
import { text } from '../text';
import { openDialog } from '../ui/dialog';
import { keyName } from '../ui/shortcuts';
import { CALENDAR_SHORTCUTS, SHORTCUT_GROUPS } from './shortcut-list';

export function showShortcuts(): Promise<unknown> {
  const groups = hasCalendars() ? [...SHORTCUT_GROUPS, CALENDAR_SHORTCUTS] : SHORTCUT_GROUPS;
  const content = (
    <div class="shortcuts">
      {groups.map((group) => (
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
