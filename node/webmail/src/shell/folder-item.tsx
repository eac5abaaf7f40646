// One folder in the sidebar: a link, its unread count, its menu, and a target for dragged conversations.
import { computed } from '@preact/signals';
import { ChevronRight, Ellipsis } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { dropOn, isOwnDrag } from '../mail/drag';
import { FolderIcon } from '../mail/folder-icon';
import { route } from '../router';
import { inboxId, mailboxName, roleOf, type Folder } from '../store/mailboxes';
import { text } from '../text';
import { IconButton, Link } from '../ui/button';
import { Menu } from '../ui/menu';
import { folderMenu } from './folder-menu';

const currentId = computed(() => (route.value.view === 'mail' ? (route.value.mailboxId ?? inboxId()) : undefined));

export function FolderItem({
  folder,
  isExpanded,
  onToggle,
}: {
  folder: Folder;
  isExpanded: boolean;
  onToggle: () => void;
}) {
  const { mailbox, depth, hasChildren } = folder;
  const [isDropTarget, setDropTarget] = useState(false);
  const [name, role] = [mailboxName(mailbox), roleOf(mailbox.id)];
  const isCurrent = currentId.value === mailbox.id;
  const count = role === 'drafts' ? mailbox.totalEmails : role === 'trash' ? 0 : mailbox.unreadEmails;
  const onDragOver = (event: DragEvent) => {
    if (!isOwnDrag(event) || isCurrent || !mailbox.myRights.mayAddItems) return;
    event.preventDefault();
    setDropTarget(true);
  };
  const onDrop = (event: DragEvent) => {
    event.preventDefault();
    setDropTarget(false);
    dropOn(mailbox);
  };
  return (
    <li
      class={isDropTarget ? 'folder drop-target' : 'folder'}
      style={{ '--depth': depth }}
      onDragEnter={onDragOver}
      onDragOver={onDragOver}
      onDragLeave={() => setDropTarget(false)}
      onDrop={onDrop}
    >
      <Link
        to={{ view: 'mail', mailboxId: role === 'inbox' ? undefined : mailbox.id }}
        isCurrent={isCurrent}
        title={folder.path}
      >
        <FolderIcon mailbox={mailbox} />
        <bdi class="truncate">{name}</bdi>
        {count > 0 && (
          <span class={role === 'drafts' || role === 'junk' ? 'count' : 'count unread'}>
            {count.toLocaleString()}
            {role !== 'drafts' && <span class="visually-hidden"> {text.mail.unread}</span>}
          </span>
        )}
      </Link>
      {hasChildren && (
        <IconButton
          icon={ChevronRight}
          class="expander"
          label={text.mail.folder.expand(name)}
          aria-expanded={isExpanded}
          onClick={onToggle}
        />
      )}
      <Menu icon={Ellipsis} class="folder-menu" label={text.mail.folder.actions(name)} items={folderMenu(folder)} />
    </li>
  );
}
