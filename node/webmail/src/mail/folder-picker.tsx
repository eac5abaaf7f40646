// A dialog in which the user finds a folder by typing.
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Mailbox } from '../jmap/types';
import { openAccounts, type MailAccount } from '../store/accounts';
import { text } from '../text';
import { fold } from '../text/fold';
import { openDialog } from '../ui/dialog';
import { FolderIcon } from './folder-icon';

type IsOffered = (mailbox: Mailbox) => boolean;

/** The folders of the first account come first. Those of shared accounts join the list as they are loaded. */
export function pickFolder(title: string, accounts: MailAccount[], isOffered: IsOffered): Promise<Mailbox | undefined> {
  void openAccounts(accounts);
  return openDialog<Mailbox>(title, (close) => (
    <FolderPicker accounts={accounts} isOffered={isOffered} onPick={close} />
  ));
}

function FolderPicker(props: { accounts: MailAccount[]; isOffered: IsOffered; onPick: (mailbox: Mailbox) => void }) {
  const { accounts, isOffered, onPick } = props;
  const offered = accounts.flatMap(({ mailboxes, isOwn, name }) =>
    mailboxes.folders.value
      .filter(({ mailbox }) => isOffered(mailbox))
      .map(({ mailbox, path }) => ({ mailbox, path: isOwn ? path : `${name}/${path}` })),
  );
  const [typed, setTyped] = useState('');
  const [active, setActive] = useState(0);
  const [id, list] = [useId(), useRef<HTMLUListElement>(null)];
  const matches = offered.filter(({ path }) => fold(path).includes(fold(typed.trim())));
  useLayoutEffect(() => {
    list.current?.children[active]?.scrollIntoView({ block: 'nearest' });
  }, [active]);
  const onKeyDown = (event: KeyboardEvent) => {
    const match = matches[active];
    if (event.key === 'Enter' && match) onPick(match.mailbox);
    else if (event.key === 'ArrowDown') setActive(Math.min(active + 1, matches.length - 1));
    else if (event.key === 'ArrowUp') setActive(Math.max(active - 1, 0));
    else return;
    event.preventDefault();
  };
  return (
    <div class="folder-picker">
      <input
        role="combobox"
        aria-label={text.mail.folder.filter}
        aria-expanded
        aria-controls={id}
        aria-activedescendant={matches[active] && `${id}-${active}`}
        placeholder={text.mail.folder.filter}
        autocomplete="off"
        autofocus
        onInput={(event) => {
          setTyped(event.currentTarget.value);
          setActive(0);
        }}
        onKeyDown={onKeyDown}
      />
      <ul ref={list} id={id} role="listbox" aria-label={text.mail.folders}>
        {matches.map(({ mailbox, path }, index) => (
          <li
            key={`${mailbox.accountId} ${mailbox.id}`}
            id={`${id}-${index}`}
            role="option"
            aria-selected={index === active}
            onClick={() => onPick(mailbox)}
          >
            <FolderIcon mailbox={mailbox} />
            <bdi class="truncate">{path}</bdi>
          </li>
        ))}
      </ul>
      {matches.length === 0 && <p class="faint">{text.mail.folder.noMatch}</p>}
    </div>
  );
}
