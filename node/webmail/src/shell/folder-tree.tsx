// The folders in the sidebar: the user's own, and a section for each account that is shared with them.
import { ChevronRight, Clock, Plus } from 'lucide-preact';
import { Fragment } from 'preact';
import { useEffect, useId } from 'preact/hooks';
import { scheduledCount } from '../compose';
import { session } from '../jmap/session';
import type { Id } from '../jmap/types';
import { route } from '../router';
import { accountPreference, isListOf, isRecord, isString } from '../store/account-preferences';
import { mailAccount, openAccounts, sharedAccounts, type MailAccount } from '../store/accounts';
import { roleOf, type Folder } from '../store/mailboxes';
import { text } from '../text';
import { formatNumber } from '../text/locale';
import { Button, IconButton } from '../ui/button';
import { run } from '../ui/toast';
import { FolderItem } from './folder-item';
import { createFolder } from './folder-menu';
import { SidebarItem } from './sidebar-item';

/** An account that shares only an address book has no section. Only loading it tells, so a few are loaded at once. */
const PARTLY_SHARED_LOADED_MAX = 8;

const isIdSets = (value: unknown): value is Record<string, Id[]> =>
  isRecord(value) && Object.values(value).every(isListOf(isString));
/** Which folders are collapsed, and which shared accounts are opened. */
const idSets = accountPreference<Record<string, Id[]>>('folder-tree', {}, isIdSets, { isCached: true });

/** A set of ids that follows the user to each tab and device. */
function storedIds(name: string) {
  const has = (id: Id) => idSets.value[name]?.includes(id) ?? false;
  const set = (id: Id, isMember: boolean) => {
    const changed = (ids: Id[] = []) => [...ids.filter((other) => other !== id), ...(isMember ? [id] : [])];
    if (has(id) !== isMember) run(idSets.update((sets) => ({ ...sets, [name]: changed(sets[name]) })));
  };
  return { has, set };
}

/** The folders that are not below a collapsed one, and the function that renders one. */
function useFolders(account: MailAccount) {
  const collapsed = storedIds(account.isOwn ? 'collapsed' : `collapsed ${account.id}`);
  let hiddenBelow = Infinity;
  const shown = account.mailboxes.folders.value.filter(({ mailbox, depth }) => {
    if (depth > hiddenBelow) return false;
    hiddenBelow = collapsed.has(mailbox.id) ? depth : Infinity;
    return true;
  });
  const item = (folder: Folder) => {
    const [{ id }, isExpanded] = [folder.mailbox, !collapsed.has(folder.mailbox.id)];
    return (
      <FolderItem key={id} folder={folder} isExpanded={isExpanded} onToggle={() => collapsed.set(id, isExpanded)} />
    );
  };
  return { shown, item };
}

export function OwnFolders() {
  const account = mailAccount();
  const { shown, item } = useFolders(account);
  const [special, others]: [Folder[], Folder[]] = [[], []];
  let section = special;
  for (const folder of shown) {
    if (folder.depth === 0) section = roleOf(folder.mailbox) ? special : others;
    section.push(folder);
  }
  const withScheduled = (folder: Folder) => (
    <Fragment key={folder.mailbox.id}>
      {item(folder)}
      {roleOf(folder.mailbox) === 'drafts' && scheduledCount.value > 0 && (
        <SidebarItem
          to={{ view: 'scheduled' }}
          icon={<Clock aria-hidden />}
          name={text.mail.scheduled}
          count={scheduledCount.value}
        />
      )}
    </Fragment>
  );
  if (special.length === 0) return null;
  return (
    <>
      <ul>{special.map(withScheduled)}</ul>
      <div class="section-title">
        <span id="folders-title">{text.mail.folders}</span>
        <IconButton icon={Plus} label={text.mail.folder.create} onClick={() => run(createFolder(account))} />
      </div>
      <ul aria-labelledby="folders-title">{others.map(withScheduled)}</ul>
    </>
  );
}

export function SharedFolders() {
  const [accounts, opened] = [sharedAccounts(), storedIds('opened accounts')];
  const routeId = 'accountId' in route.value ? route.value.accountId : undefined;
  useEffect(() => {
    if (routeId && accounts.some(({ id }) => id === routeId)) opened.set(routeId, true);
  }, [routeId]);
  const partlyShared = accounts.filter(({ isWhole }) => !isWhole).slice(0, PARTLY_SHARED_LOADED_MAX);
  const needed = accounts.filter((account) => opened.has(account.id) || partlyShared.includes(account));
  useEffect(() => void openAccounts(needed), [needed.map(({ id }) => id).join()]);
  const shown = accounts.filter((account) => {
    const count = account.mailboxes.byId.value?.size;
    return count === undefined ? !partlyShared.includes(account) || account.mailboxes.error.value : count > 0;
  });
  if (shown.length === 0) return null;
  return (
    <>
      <div class="section-title">{text.sharing.sharedWithMe}</div>
      {shown.map((account) => (
        <SharedAccount
          key={account.id}
          account={account}
          isOpen={opened.has(account.id)}
          onToggle={(isOpen) => opened.set(account.id, isOpen)}
        />
      ))}
    </>
  );
}

function SharedAccount(props: { account: MailAccount; isOpen: boolean; onToggle: (isOpen: boolean) => void }) {
  const { account, isOpen } = props;
  const [{ mailboxes, name }, { shown, item }, titleId] = [account, useFolders(account), useId()];
  const unread = isOpen ? 0 : (mailboxes.byRole('inbox')?.unreadEmails ?? 0);
  const mayCreate = account.isWhole && session().accounts[account.id]?.isReadOnly === false;
  return (
    <div class="shared-account" role="group" aria-labelledby={titleId}>
      <div class="shared-title">
        <button type="button" aria-expanded={isOpen} title={name} onClick={() => props.onToggle(!isOpen)}>
          <ChevronRight aria-hidden />
          <bdi id={titleId} class="truncate">
            {name}
          </bdi>
          {unread > 0 && (
            <span class="count unread">
              {formatNumber(unread)}
              <span class="visually-hidden"> {text.mail.unread}</span>
            </span>
          )}
        </button>
        {isOpen && mayCreate && (
          <IconButton
            icon={Plus}
            label={text.sharing.createFolderIn(name)}
            onClick={() => run(createFolder(account))}
          />
        )}
      </div>
      {isOpen && shown.length > 0 && <ul>{shown.map(item)}</ul>}
      {isOpen && !mailboxes.byId.value && (
        <p class="shared-state" role="status">
          {mailboxes.error.value ? text.sharing.notAnswering : text.common.loading}
          {mailboxes.error.value !== undefined && (
            <Button kind="quiet" onClick={() => run(mailboxes.load())}>
              {text.common.retry}
            </Button>
          )}
        </p>
      )}
    </div>
  );
}
