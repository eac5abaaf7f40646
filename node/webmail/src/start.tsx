// Shows webmail, once `main.ts` has loaded its texts.
import './ui/base.css';
import './ui/controls.css';
import './ui/direction.css';
import './ui/layout.css';
import { computed, effect } from '@preact/signals';
import { render } from 'preact';
import { signInUrl } from './account';
import { startReminders } from './calendar';
import { removeOutdatedRecords } from './compose';
import { connection } from './jmap/connection';
import { announce, listenForChanges, onChange } from './jmap/push';
import { Batch, dropSentAhead, unansweredChanges } from './jmap/request';
import { accountId, forgetSession, session } from './jmap/session';
import { preloadList } from './mail/mail-view';
import { followDevice, prepareOffline } from './offline';
import { eraseEndedSignIn, removeLeftovers, watchDevice } from './own-device';
import { followHistory, route } from './router';
import { App } from './shell/app';
import { followPreferences, requestPreferences } from './store/account-preferences';
import { mailAccount } from './store/accounts';
import { pendingWrites } from './store/email-writes';
import { followLanguage } from './store/language';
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
  if (state === 'restricted') location.replace('/account');
  else void eraseEndedSignIn().then(() => location.replace(signInUrl()));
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

async function show(root: Element, opening: Promise<void>): Promise<void> {
  followHistory();
  await removeOutdatedRecords();
  effect(leaveIfRefused);
  render(<Starting />, root);
  await opening;
  watchDevice();
  prepareOffline();
  preloadList(route.value);
  const { mailboxes } = mailAccount();
  const firstBatch = new Batch();
  const firstFolders = mailboxes.loadWith(firstBatch, requestPreferences(firstBatch));
  run(followLanguage());
  render(<App />, root);
  addEventListener('keydown', handleShortcut);
  addEventListener('beforeunload', (event) => {
    if (pendingWrites.value + unansweredChanges > 0 && connection.value === 'offline') event.preventDefault();
  });
  await firstFolders;
  hasAnswered = true;
  dropSentAhead();
  removeLeftovers();
  onChange(['Mailbox'], () => run(mailboxes.load()), accountId());
  followShares();
  followPreferences();
  followDevice();
  if (route.value.view !== 'compose') startReminders();
  await listenForChanges();
}

/** `opening` resolves when the session is known. */
export function start(opening: Promise<void>): void {
  const root = document.getElementById('app') ?? document.body;
  show(root, opening).catch((error: unknown) => {
    if (connection.value !== 'online') return;
    render(<ErrorState error={error} onRetry={() => location.reload()} />, root);
  });
}
