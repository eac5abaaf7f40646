// The labels in the sidebar. Each is a link, has a menu, and takes dragged conversations.
import { Ellipsis, Flag, Pencil, Plus, Trash2 } from 'lucide-preact';
import { useEffect } from 'preact/hooks';
import { useDropTarget } from '../mail/drag';
import { labelHue } from '../mail/labels';
import { FLAGGED_QUERY } from '../mail/list-pane';
import { deleteLabel, editLabel } from '../organize';
import { route } from '../router';
import { mailAccount } from '../store/accounts';
import { followLabels, knownLabels, labelIn, labelName, labelQuery, unreadWithLabel } from '../store/labels';
import { text } from '../text';
import { formatNumber } from '../text/locale';
import { IconButton, Link } from '../ui/button';
import { Menu } from '../ui/menu';
import { run } from '../ui/toast';
import { SidebarItem } from './sidebar-item';

const messages = text.organize.labels;

export function LabelList() {
  useEffect(() => followLabels(mailAccount()), []);
  const current = route.value;
  const shown = current.view === 'search' && !current.accountId ? labelIn(current.query) : undefined;
  return (
    <>
      <div class="section-title">
        <span id="labels-title">{text.mail.labels}</span>
        <IconButton icon={Plus} label={messages.create} onClick={() => run(editLabel())} />
      </div>
      <ul aria-labelledby="labels-title">
        <SidebarItem
          to={{ view: 'search', query: FLAGGED_QUERY }}
          icon={<Flag aria-hidden />}
          name={text.mail.flagged}
        />
        {knownLabels().value.map((label) => (
          <LabelItem key={label} label={label} isCurrent={label === shown} />
        ))}
      </ul>
    </>
  );
}

function LabelItem({ label, isCurrent }: { label: string; isCurrent: boolean }) {
  const [name, unread] = [labelName(label), unreadWithLabel(label)];
  const { isOver, listeners } = useDropTarget({ label });
  const menu = [
    { label: messages.edit, icon: Pencil, onSelect: () => run(editLabel(label)) },
    { label: messages.delete, icon: Trash2, onSelect: () => run(deleteLabel(label)) },
  ];
  return (
    <li class={isOver ? 'folder drop-target' : 'folder'} {...listeners}>
      <Link class="folder-link" to={{ view: 'search', query: labelQuery(label) }} isCurrent={isCurrent} title={name}>
        <span class="lucide label-dot" style={{ '--hue': labelHue(label) }} />
        <bdi class="truncate">{name}</bdi>
        {unread > 0 && (
          <span class="count unread">
            {formatNumber(unread)}
            <span class="visually-hidden"> {text.mail.unread}</span>
          </span>
        )}
      </Link>
      <Menu icon={Ellipsis} class="folder-menu" label={text.mail.folder.actions(name)} items={menu} />
    </li>
  );
}
