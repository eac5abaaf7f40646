// The sender, the recipients and the subject of a draft.
import { ChevronDown } from 'lucide-preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { text } from '../text';
import { withoutBidiControls } from '../text/format';
import { formatList, isolate } from '../text/locale';
import { Button } from '../ui/button';
import { inlineSign } from '../ui/direction';
import { screen } from '../ui/screen';
import { chooseIdentity } from './commands';
import { recipientsOf, type Field } from './content';
import type { Draft } from './draft';
import { identities } from './identities';
import { RecipientField } from './recipient-field';

const messages = text.compose;
const OPTIONAL_FIELDS = ['cc', 'bcc'] as const;

export function HeaderFields({ draft }: { draft: Draft }) {
  const [content, id, root] = [draft.content.value, useId(), useRef<HTMLDivElement>(null)];
  const [requested, setRequested] = useState<Field>();
  // On a phone, the fields of a reply would take the room that the keyboard leaves for its text.
  const [isFolded, setFolded] = useState(
    () => screen.isPhone.peek() && content.original?.keyword === '$answered' && recipientsOf(content).length > 0,
  );
  useLayoutEffect(() => {
    if (draft.notice.value) setFolded(false);
  }, [draft.notice.value]);
  // A field stays when its last chip is removed.
  const shown = useRef(new Set<Field>()).current;
  for (const field of OPTIONAL_FIELDS) {
    if (field === requested || content[field].length > 0 || content.typed[field]) shown.add(field);
  }
  useLayoutEffect(() => {
    if (requested) root.current?.querySelector<HTMLElement>(`[name=${requested}]`)?.focus();
  }, [requested]);
  if (isFolded) {
    const unfold = () => {
      setFolded(false);
      setRequested('to');
    };
    // A name alone would hide where a reply really goes.
    const emails = recipientsOf(content).map(({ email }) => withoutBidiControls(email));
    return (
      <div class="composer-header">
        <button type="button" class="composer-summary" aria-expanded={false} onClick={unfold}>
          <span>{text.mail.list.to(formatList(emails, 'plain'))}</span>
          <ChevronDown role="img" aria-label={messages.showHeader} aria-hidden={false} />
        </button>
      </div>
    );
  }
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
  const label = ({ name, email }: { name: string | null; email: string }) => {
    // An option cannot contain a `<bdi>`.
    const address = inlineSign() < 0 ? isolate(`<${email}>`) : `<${email}>`;
    return name ? `${name} ${address}` : email;
  };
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
