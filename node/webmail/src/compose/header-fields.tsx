// The sender, the recipients and the subject of a draft.
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { text } from '../text';
import { Button } from '../ui/button';
import { chooseIdentity } from './commands';
import type { Field } from './content';
import type { Draft } from './draft';
import { identities } from './identities';
import { RecipientField } from './recipient-field';

const messages = text.compose;
const OPTIONAL_FIELDS = ['cc', 'bcc'] as const;

export function HeaderFields({ draft }: { draft: Draft }) {
  const [content, id, root] = [draft.content.value, useId(), useRef<HTMLDivElement>(null)];
  const [requested, setRequested] = useState<Field>();
  // A field stays when its last chip is removed.
  const shown = useRef(new Set<Field>()).current;
  for (const field of OPTIONAL_FIELDS) {
    if (field === requested || content[field].length > 0 || content.typed[field]) shown.add(field);
  }
  useLayoutEffect(() => {
    if (requested) root.current?.querySelector<HTMLElement>(`[name=${requested}]`)?.focus();
  }, [requested]);
  return (
    <div ref={root} class="composer-header">
      <FromField draft={draft} />
      <RecipientField draft={draft} field="to">
        {OPTIONAL_FIELDS.filter((field) => !shown.has(field)).map((field) => (
          <Button
            key={field}
            kind="quiet"
            aria-label={messages.addField(messages.fields[field])}
            onClick={() => setRequested(field)}
          >
            {messages.fields[field]}
          </Button>
        ))}
      </RecipientField>
      {OPTIONAL_FIELDS.map((field) => shown.has(field) && <RecipientField key={field} draft={draft} field={field} />)}
      <div class="composer-row">
        <label for={id}>{messages.subject}</label>
        <input
          id={id}
          name="subject"
          dir="auto"
          autocomplete="off"
          spellcheck
          value={content.subject}
          onInput={(event) => draft.edit({ subject: event.currentTarget.value })}
        />
      </div>
    </div>
  );
}

function FromField({ draft }: { draft: Draft }) {
  const [{ identityId, from }, own, id] = [draft.content.value, identities().value, useId()];
  const label = ({ name, email }: { name: string | null; email: string }) => (name ? `${name} <${email}>` : email);
  return (
    <div class="composer-row">
      <label for={id}>{messages.from}</label>
      <select id={id} value={identityId} onChange={(event) => chooseIdentity(draft, event.currentTarget.value)}>
        {/* The account has lost this address since the draft was begun. */}
        {!own.some((identity) => identity.id === identityId) && (
          <option value={identityId} disabled>
            {label(from)}
          </option>
        )}
        {own.map((identity) => (
          <option key={identity.id} value={identity.id}>
            {label(identity)}
          </option>
        ))}
      </select>
    </div>
  );
}
