// The dialog that lists the keyboard shortcuts.
import { text } from '../text';
import { openDialog } from '../ui/dialog';

export function showShortcuts(): Promise<unknown> {
  const { title, groups } = text.common.shortcuts;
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
                  <kbd>{key}</kbd>
                </dd>
              </div>
            ))}
          </dl>
        </div>
      ))}
    </div>
  );
  return openDialog(title, () => content, { isWide: true });
}
