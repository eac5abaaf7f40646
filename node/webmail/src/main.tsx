// Starts webmail.
import './ui/base.css';
import './ui/controls.css';
import './ui/layout.css';
import { computed, effect } from '@preact/signals';
import { render } from 'preact';
import { signInUrl } from './account';
import { removeExpiredRecords } from './compose';
import { connection } from './jmap/connection';
import { announce, listenForChanges, onChange } from './jmap/push';
import { accountId, forgetSession, openSession, session } from './jmap/session';
import { preloadList } from './mail/mail-view';
import { followHistory, route } from './router';
import { App } from './shell/app';
import { mailAccount } from './store/accounts';
import { pendingWrites } from './store/email-writes';
import { text } from './text';
import { handleShortcut } from './ui/shortcuts';
import { ErrorState, LoadingState } from './ui/states';
import { run } from './ui/toast';

let hasAnswered = false;

/** Until the first response nothing is lost by leaving for the sign-in. Later a banner offers it. */
function leaveIfRefused(): void {
  const state = connection.value;
  if (hasAnswered || state === 'online' || state === 'offline') return;
  forgetSession();
  location.replace(state === 'restricted' ? '/account' : signInUrl());
}

/** With the shares, rights and identities change, although no object does. */
function followShares(): void {
  const state = computed(() => session().state);
  let known = state.peek();
  effect(() => {
    if (state.value !== known) queueMicrotask(() => announce(() => true));
    known = state.value;
  });
}

function Starting() {
  return connection.value === 'offline' ? <p class="state">{text.common.offline}</p> : <LoadingState />;
}

async function start(root: Element): Promise<void> {
  followHistory();
  await removeExpiredRecords();
  effect(leaveIfRefused);
  const opening = openSession();
  render(<Starting />, root);
  await opening;
  preloadList(route.value);
  const { mailboxes } = mailAccount();
  const firstFolders = mailboxes.load();
  render(<App />, root);
  addEventListener('keydown', handleShortcut);
  addEventListener('beforeunload', (event) => {
    if (pendingWrites.value > 0 && connection.value === 'offline') event.preventDefault();
  });
  await firstFolders;
  hasAnswered = true;
  onChange(['Mailbox'], () => run(mailboxes.load()), accountId());
  followShares();
  await listenForChanges();
}

const root = document.getElementById('app') ?? document.body;
start(root).catch((error: unknown) => {
  if (connection.value !== 'online') return;
  render(<ErrorState error={error} onRetry={() => location.reload()} />, root);
});
