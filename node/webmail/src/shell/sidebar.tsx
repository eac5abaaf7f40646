// The sidebar: folders, labels, the other views, and the account.
import { BookUser, CalendarDays, LogOut, Settings, SquarePen, TreePalm } from 'lucide-preact';
import { signOut } from '../account';
import { hasCalendars } from '../calendar';
import { compose, saveDrafts } from '../compose';
import { call } from '../jmap/request';
import { accountId, CONTACTS, session } from '../jmap/session';
import type { GetResponse } from '../jmap/types';
import { SavedSearches } from '../search';
import { mailAccount } from '../store/accounts';
import { finishWrites } from '../store/email-writes';
import { useQuota } from '../store/quota';
import { text } from '../text';
import { byteSize } from '../text/format';
import { Button, IconButton, Link } from '../ui/button';
import { confirm } from '../ui/dialog';
import { isDrawerOpen } from '../ui/drawer';
import { useRovingFocus } from '../ui/roving-focus';
import { Splitter } from '../ui/splitter';
import { run } from '../ui/toast';
import { useLoad } from '../ui/use-load';
import { OwnFolders, SharedFolders } from './folder-tree';
import { LabelList } from './label-list';
import { SidebarItem } from './sidebar-item';
import { site } from './site';

/** Until they are loaded, the session may be that of the browser's previous user. */
const hasFolders = () => mailAccount().mailboxes.folders.value.length > 0;

export function Sidebar() {
  const ref = useRovingFocus('column', '.scroller [aria-current]', '.scroller a');
  const closeAfterChoice = ({ target, defaultPrevented }: Event) => {
    // Closing goes back in the history, which would cancel a link to another page.
    if ((target as Element).closest(defaultPrevented ? 'a' : '.write')) isDrawerOpen.value = false;
  };
  return (
    <nav
      ref={ref}
      class={isDrawerOpen.value ? 'sidebar open' : 'sidebar'}
      aria-label={text.common.navigation}
      onClick={closeAfterChoice}
    >
      <div class="site">
        {site.logo ? <img src={site.logo} alt={site.name} /> : <span class="site-name truncate">{site.name}</span>}
      </div>
      <Button kind="primary" class="write" icon={SquarePen} onClick={() => compose()}>
        {text.mail.write}
      </Button>
      <div class="scroller">
        <OwnFolders />
        {hasFolders() && <SharedFolders />}
        {hasFolders() && <LabelList />}
        {hasFolders() && <SavedSearches />}
      </div>
      <ul class="views">
        {hasFolders() && <Vacation />}
        {hasCalendars() && (
          <SidebarItem to={{ view: 'calendar' }} icon={<CalendarDays aria-hidden />} name={text.calendar.title} />
        )}
        {CONTACTS in session().capabilities && (
          <SidebarItem to={{ view: 'contacts' }} icon={<BookUser aria-hidden />} name={text.common.contacts} />
        )}
        <SidebarItem to={{ view: 'settings' }} icon={<Settings aria-hidden />} name={text.common.settings} />
      </ul>
      <div class="account">
        <div>
          <div class="truncate" title={session().username}>
            {session().username}
          </div>
          {hasFolders() && <Quota />}
        </div>
        <IconButton icon={LogOut} label={text.common.signOut} onClick={() => run(saveAndSignOut())} />
      </div>
      <Splitter of="sidebar" />
    </nav>
  );
}

async function saveAndSignOut(): Promise<void> {
  const [areSaved, areWritten] = await Promise.all([saveDrafts(), finishWrites()]);
  const question = areSaved ? text.common.signOutChangesQuestion : text.common.signOutQuestion;
  if ((areSaved && areWritten) || (await confirm(text.common.signOut, question))) await signOut();
}

function Vacation() {
  type Response = GetResponse<{ isEnabled: boolean; fromDate: string | null; toDate: string | null }>;
  const { value } = useLoad(
    () => call<Response>('VacationResponse/get', { ids: null }),
    '',
    ['VacationResponse'],
    accountId(),
  );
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
