// One folder in the sidebar: a link, its unread count, its menu, and a target for dragged conversations.
import { computed } from '@preact/signals';
import { ChevronRight, Ellipsis, Users } from 'lucide-preact';
import { useDropTarget } from '../mail/drag';
import { FolderIcon } from '../mail/folder-icon';
import { route } from '../router';
import { mailAccount } from '../store/accounts';
import { mailboxName, roleOf, type Folder } from '../store/mailboxes';
import { text } from '../text';
import { formatNumber } from '../text/locale';
import { IconButton, Link } from '../ui/button';
import { Menu } from '../ui/menu';
import { folderMenu } from './folder-menu';

const currentKey = computed(() => {
  if (route.value.view !== 'mail') return undefined;
  const { id, mailboxes } = mailAccount(route.value.accountId);
  return `${id} ${route.value.mailboxId ?? mailboxes.defaultId ?? ''}`;
});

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
  const [name, role] = [mailboxName(mailbox), roleOf(mailbox)];
  const isCurrent = currentKey.value === `${mailbox.accountId} ${mailbox.id}`;
  const [accountId, menu] = [mailAccount(mailbox.accountId).routeId, folderMenu(folder)];
  const countsAll = role === 'drafts' || role === 'snoozed';
  const count = countsAll ? mailbox.totalEmails : role === 'trash' ? 0 : mailbox.unreadEmails;
  const { isOver, listeners } = useDropTarget(!isCurrent && mailbox.myRights.mayAddItems ? mailbox : undefined);
  const classes = ['folder', hasChildren && 'has-children', isOver && 'drop-target'];
  return (
    <li class={classes.filter(Boolean).join(' ')} style={{ '--depth': depth }} {...listeners}>
      <Link
        to={{ view: 'mail', accountId, mailboxId: role === 'inbox' ? undefined : mailbox.id }}
        class="folder-link"
        isCurrent={isCurrent}
        title={folder.path}
      >
        <FolderIcon mailbox={mailbox} />
        <bdi class="truncate">{name}</bdi>
        {Object.keys(mailbox.shareWith ?? {}).length > 0 && (
          <Users class="shared-mark" role="img" aria-hidden={false} aria-label={text.sharing.isShared} />
        )}
        {count > 0 && (
          <span class={countsAll || role === 'junk' ? 'count' : 'count unread'}>
            {formatNumber(count)}
            {!countsAll && <span class="visually-hidden"> {text.mail.unread}</span>}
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
      {menu.some(Boolean) && (
        <Menu icon={Ellipsis} class="folder-menu" label={text.mail.folder.actions(name)} items={menu} />
      )}
    </li>
  );
}
