// Asks which events of a series a change is for.
import { text } from '../text';
import { Button } from '../ui/button';
import { openDialog } from '../ui/dialog';
import type { Instance, Scope } from './event';

const messages = text.calendar.scope;

/** Only the organizer can split a series. */
export function scopesOf({ baseEventId, isOrigin }: Instance): Scope[] {
  if (baseEventId === null) return ['instance'];
  return isOrigin ? ['instance', 'following', 'series'] : ['instance', 'series'];
}

/**
 * Resolves to `undefined` if the user cancels. With one scope it asks only if there is a `note`, and `action` is then the
 * label of the button.
 */
export async function chooseScope(
  action: string,
  scopes: Scope[],
  { note, isDanger = false }: { note?: string; isDanger?: boolean } = {},
): Promise<Scope | undefined> {
  const only = scopes.length === 1 ? scopes[0] : undefined;
  if (only && !note) return only;
  return openDialog<Scope>(action, (close) => (
    <div class="dialog-form">
      {note && <p class="user-text">{note}</p>}
      {!only && <p>{messages.question}</p>}
      {!only &&
        scopes.map((scope, index) => (
          <Button key={scope} autofocus={index === 0 && !isDanger} onClick={() => close(scope)}>
            {messages.choices[scope]}
          </Button>
        ))}
      <div class="dialog-buttons">
        <Button autofocus={isDanger} onClick={() => close()}>
          {text.common.cancel}
        </Button>
        {only && (
          <Button kind={isDanger ? 'danger' : 'primary'} autofocus={!isDanger} onClick={() => close(only)}>
            {action}
          </Button>
        )}
      </div>
    </div>
  ));
}
