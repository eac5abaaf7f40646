// The page: the sidebar, the view of the route, and all that floats above them.
import { CircleAlert, LogIn, SquarePen, WifiOff } from 'lucide-preact';
import { useEffect, useErrorBoundary, useLayoutEffect } from 'preact/hooks';
import { signInUrl } from '../account';
import { CalendarView } from '../calendar';
import { compose, Composers, ComposeView, ScheduledView } from '../compose';
import { ContactsView } from '../contacts';
import { connection } from '../jmap/connection';
import { pickFolder } from '../mail/folder-picker';
import { density } from '../mail/layout';
import { listTitle } from '../mail/list-pane';
import { MailView } from '../mail/mail-view';
import { OfflineText } from '../offline';
import { isReadingCopy } from '../offline/state';
import { isOwnDevice } from '../own-device';
import { navigate, pathOf, route } from '../router';
import { SettingsView } from '../settings';
import { allAccounts, mailAccount } from '../store/accounts';
import { text } from '../text';
import { describeError } from '../text/error';
import { Button, IconButton } from '../ui/button';
import { Dialogs } from '../ui/dialog';
import { isDrawerOpen } from '../ui/drawer';
import { focusRegion, isFocusLost, useRegionKeys } from '../ui/regions';
import { screen } from '../ui/screen';
import { useShortcuts } from '../ui/shortcuts';
import { EmptyState } from '../ui/states';
import { run, Toasts, undoLatest } from '../ui/toast';
import { useBackToClose } from '../ui/use-back';
import { showShortcuts } from './shortcut-help';
import { Sidebar } from './sidebar';
import { site } from './site';
import { SkipLinks } from './skip-links';
import './shell.css';

export function App() {
  useRegionKeys();
  useShortcuts({
    c: route.value.view === 'compose' ? undefined : () => compose(),
    g: () => run(goToFolder()),
    z: undoLatest,
    'Ctrl+z': undoLatest,
    '?': () => run(showShortcuts()),
  });
  const current = route.value;
  const isList = (current.view === 'mail' || current.view === 'search') && !current.threadId;
  return (
    <div class={density.value === 'compact' ? 'app is-compact' : 'app'}>
      <Title />
      {!isDrawerOpen.value && current.view !== 'compose' && <SkipLinks />}
      {current.view !== 'compose' && <Sidebar />}
      {isDrawerOpen.value && <Scrim />}
      <main tabIndex={-1} inert={isDrawerOpen.value}>
        <ConnectionBanner />
        <View />
        {isList && (
          <IconButton icon={SquarePen} label={text.mail.write} class="floating-write" onClick={() => compose()} />
        )}
      </main>
      <Composers />
      <Dialogs />
      <Toasts />
    </div>
  );
}

async function goToFolder(): Promise<void> {
  const mailbox = await pickFolder(text.mail.folder.goTo, allAccounts(), ({ myRights }) => myRights.mayReadItems);
  if (mailbox) navigate({ view: 'mail', accountId: mailAccount(mailbox.accountId).routeId, mailboxId: mailbox.id });
}

/** An error in a view leaves the sidebar and open drafts working. */
function View() {
  const current = route.value;
  const [error, reset] = useErrorBoundary(reportError) as [unknown, () => void];
  useEffect(reset, [pathOf(current)]);
  if (error) {
    return (
      <EmptyState icon={CircleAlert} title={text.common.crashed}>
        <p class="user-text">{describeError(error)}</p>
        <Button onClick={() => location.reload()}>{text.common.reload}</Button>
      </EmptyState>
    );
  }
  switch (current.view) {
    case 'mail':
    case 'search':
      return <MailView route={current} />;
    case 'scheduled':
      return <ScheduledView />;
    case 'compose':
      return <ComposeView mailto={current.mailto} draftKey={current.draftKey} />;
    case 'calendar':
      return <CalendarView kind={current.kind} day={current.day} />;
    case 'contacts':
      return <ContactsView cardId={current.cardId} />;
    case 'settings':
      return <SettingsView tab={current.tab} />;
  }
}

/** It names no subject, since titles end up in the browser's history. */
function Title() {
  const [current, unread] = [route.value, mailAccount().mailboxes.byRole('inbox')?.unreadEmails];
  const others = {
    compose: text.mail.write,
    scheduled: text.mail.scheduled,
    calendar: text.calendar.title,
    contacts: text.common.contacts,
    settings: text.common.settings,
  };
  const name = current.view === 'mail' || current.view === 'search' ? listTitle(current) : others[current.view];
  const title = `${unread ? `(${unread}) ` : ''}${name} – ${site.name}`;
  useEffect(() => {
    document.title = title;
  }, [title]);
  return null;
}

function Scrim() {
  const close = () => (isDrawerOpen.value = false);
  useShortcuts({ Escape: close });
  useBackToClose(close);
  const isNarrow = screen.isNarrow.value;
  useEffect(() => {
    if (!isNarrow) close();
  }, [isNarrow]);
  useLayoutEffect(() => {
    const [opener, sidebar] = [document.activeElement, document.querySelector<HTMLElement>('.sidebar')];
    focusRegion(sidebar);
    // Until the page is rendered, the opener is inert.
    return () =>
      queueMicrotask(() => {
        if (opener instanceof HTMLElement && (isFocusLost() || sidebar?.contains(document.activeElement)))
          opener.focus();
      });
  }, []);
  return <div class="scrim" onClick={close} />;
}

function ConnectionBanner() {
  return (
    <div role="alert">
      {(connection.value === 'offline' || isReadingCopy.value) && (
        <p class="notice warning banner">
          <WifiOff aria-hidden />
          <OfflineText />
        </p>
      )}
      {connection.value === 'restricted' && (
        <p class="notice bad banner">
          <CircleAlert aria-hidden />
          <a href="/account">{text.common.restricted}</a>
        </p>
      )}
      {connection.value === 'signedOut' && (
        <p class="notice bad banner">
          <LogIn aria-hidden />
          <span>{isOwnDevice.value ? text.common.signedOutOnOwnDevice : text.common.signedOut}</span>
          <a class="button primary" href={signInUrl()}>
            {text.common.signIn}
          </a>
        </p>
      )}
    </div>
  );
}
