// The sidebar: folders, labels, the other views, and the account.
import { BookUser, Clock, Flag, LogOut, Plus, Settings, SquarePen, TreePalm } from 'lucide-preact';
import { Fragment, type ComponentChildren } from 'preact';
import { useMemo } from 'preact/hooks';
import { signOut } from '../account';
import { compose, saveDrafts, scheduledCount } from '../compose';
import { call } from '../jmap/request';
import { accountKey, CONTACTS, session } from '../jmap/session';
import type { GetResponse, Id } from '../jmap/types';
import { FLAGGED_QUERY, labelQuery } from '../mail/list-pane';
import { route, type Route } from '../router';
import { storedSignal } from '../storage';
import { knownLabels, labelName } from '../store/labels';
import { folders, roleOf, type Folder } from '../store/mailboxes';
import { useQuota } from '../store/quota';
import { text } from '../text';
import { byteSize } from '../text/format';
import { hueOf } from '../ui/avatar';
import { Button, IconButton, Link } from '../ui/button';
import { confirm } from '../ui/dialog';
import { isDrawerOpen } from '../ui/drawer';
import { run } from '../ui/toast';
import { useLoad } from '../ui/use-load';
import { FolderItem } from './folder-item';
import { createFolder } from './folder-menu';
import { site } from './site';

export function Sidebar() {
  const closeAfterChoice = ({ target }: Event) => {
    if ((target as Element).closest('a, .write')) isDrawerOpen.value = false;
  };
  return (
    <nav
      class={isDrawerOpen.value ? 'sidebar open' : 'sidebar'}
      aria-label={text.common.navigation}
      onClick={closeAfterChoice}
    >
      <div class="site">
        {site.logo ? <img src={site.logo} alt={site.name} /> : <span class="truncate">{site.name}</span>}
      </div>
      <Button kind="primary" class="write" icon={SquarePen} onClick={() => compose()}>
        {text.mail.write}
      </Button>
      <div class="scroller">
        <Folders />
        <Labels />
      </div>
      <ul class="views">
        {folders.value.length > 0 && <Vacation />}
        {CONTACTS in session().capabilities && (
          <Item to={{ view: 'contacts' }} icon={<BookUser aria-hidden />} name={text.common.contacts} />
        )}
        <Item to={{ view: 'settings' }} icon={<Settings aria-hidden />} name={text.common.settings} />
      </ul>
      <div class="account">
        <div>
          <div class="truncate" title={session().username}>
            {session().username}
          </div>
          {folders.value.length > 0 && <Quota />}
        </div>
        <IconButton icon={LogOut} label={text.common.signOut} onClick={() => run(saveAndSignOut())} />
      </div>
    </nav>
  );
}

async function saveAndSignOut(): Promise<void> {
  if ((await saveDrafts()) || (await confirm(text.common.signOut, text.common.signOutQuestion))) await signOut();
}

function Item({ to, icon, name, count }: { to: Route; icon: ComponentChildren; name: string; count?: number }) {
  const current = route.value;
  const isCurrent =
    current.view === to.view && (current.view !== 'search' || (to.view === 'search' && current.query === to.query));
  return (
    <li>
      <Link to={to} isCurrent={isCurrent}>
        {icon}
        <span class="truncate">{name}</span>
        {count !== undefined && <span class="count">{count}</span>}
      </Link>
    </li>
  );
}

function Folders() {
  const collapsed = useMemo(() => storedSignal<Id[]>(accountKey('collapsed'), []), []);
  const toggle = (id: Id) => {
    collapsed.value = collapsed.value.includes(id)
      ? collapsed.value.filter((other) => other !== id)
      : [...collapsed.value, id];
  };
  const [special, own]: [Folder[], Folder[]] = [[], []];
  let [section, hiddenBelow] = [special, Infinity];
  for (const folder of folders.value) {
    if (folder.depth > hiddenBelow) continue;
    if (folder.depth === 0) section = roleOf(folder.mailbox.id) ? special : own;
    hiddenBelow = collapsed.value.includes(folder.mailbox.id) ? folder.depth : Infinity;
    section.push(folder);
  }
  const item = (folder: Folder) => {
    const { id } = folder.mailbox;
    return (
      <Fragment key={id}>
        <FolderItem folder={folder} isExpanded={!collapsed.value.includes(id)} onToggle={() => toggle(id)} />
        {roleOf(id) === 'drafts' && scheduledCount.value > 0 && (
          <Item
            to={{ view: 'scheduled' }}
            icon={<Clock aria-hidden />}
            name={text.mail.scheduled}
            count={scheduledCount.value}
          />
        )}
      </Fragment>
    );
  };
  if (special.length === 0) return null;
  return (
    <>
      <ul>{special.map(item)}</ul>
      <div class="section-title">
        <span id="folders-title">{text.mail.folders}</span>
        <IconButton icon={Plus} label={text.mail.folder.create} onClick={() => run(createFolder())} />
      </div>
      <ul aria-labelledby="folders-title">{own.map(item)}</ul>
    </>
  );
}

function Labels() {
  if (folders.value.length === 0) return null;
  return (
    <>
      <div class="section-title" id="labels-title">
        {text.mail.labels}
      </div>
      <ul aria-labelledby="labels-title">
        <Item to={{ view: 'search', query: FLAGGED_QUERY }} icon={<Flag aria-hidden />} name={text.mail.flagged} />
        {knownLabels().value.map((label) => (
          <Item
            key={label}
            to={{ view: 'search', query: labelQuery(label) }}
            icon={<span class="lucide label-dot" style={{ '--hue': hueOf(label) }} />}
            name={labelName(label)}
          />
        ))}
      </ul>
    </>
  );
}

function Vacation() {
  type Response = GetResponse<{ isEnabled: boolean; fromDate: string | null; toDate: string | null }>;
  const { value } = useLoad(() => call<Response>('VacationResponse/get', { ids: null }), '', ['VacationResponse']);
  const reply = value?.list[0];
  const hasPassed = (date: string) => new Date(date) <= new Date();
  if (!reply?.isEnabled || (reply.fromDate && !hasPassed(reply.fromDate)) || (reply.toDate && hasPassed(reply.toDate)))
    return null;
  return (
    <li class="vacation">
      <Link to={{ view: 'settings', tab: 'vacation' }}>
        <TreePalm aria-hidden />
        <span class="truncate">{text.common.vacationIsOn}</span>
      </Link>
    </li>
  );
}

function Quota() {
  const quota = useQuota().value;
  if (!quota) return null;
  return (
    <div class={quota.isNearlyFull ? 'quota nearly-full' : 'quota'} style={{ '--share': `${quota.share * 100}%` }}>
      {text.common.quota(byteSize(quota.used), byteSize(quota.hardLimit))}
    </div>
  );
}
