// The dialog that applies a rule to existing mail. It counts the matches first, and changes nothing until the user agrees.
import { useEffect, useState } from 'preact/hooks';
import type { Id } from '../../jmap/types';
import { undoChanges } from '../../mail/actions';
import { mailAccount } from '../../store/accounts';
import type { EmailChange } from '../../store/email-writes';
import type { Folder } from '../../store/mailboxes';
import { text } from '../../text';
import { describeError, UserError } from '../../text/error';
import { Button } from '../../ui/button';
import { openDialog } from '../../ui/dialog';
import { run, showToast } from '../../ui/toast';
import { useUnmountSignal } from '../../ui/use-unmount-signal';
import { applyChanges, changeByRule, changesMail, findMatches, type Matches, type Progress } from './apply';
import { findTarget, targetsOf } from './folders';
import type { Rule } from './rule';
import { summaryOf } from './summary';

const messages = text.organize.rules;
const EVERYWHERE = '';

type Phase =
  | { name: 'checking' | 'applying'; done: number; all?: number }
  | { name: 'found'; matches: Matches }
  | { name: 'failed'; error: unknown };

export async function applyToExistingMail(rule: Rule): Promise<void> {
  if (!changesMail(rule)) throw new UserError(messages.nothingToApply);
  await targetOf(rule);
  await openDialog(messages.apply, (close) => <ApplyRule rule={rule} close={() => close()} />);
}

async function targetOf({ moveTo }: Rule): Promise<Id | undefined> {
  const { mailboxes } = mailAccount();
  if (typeof moveTo !== 'object') return moveTo && (await mailboxes.require(moveTo)).id;
  const target = findTarget(moveTo, targetsOf(mailboxes.folders.value));
  if (!target) throw new UserError(messages.folderIsGone(moveTo.path));
  return target.id;
}

/** Rules are for mail that has arrived. Snoozed mail has to stay where it is, in order to return. */
function offeredFolders(): Folder[] {
  return mailAccount().mailboxes.folders.value.filter(
    ({ mailbox }) => mailbox.myRights.mayAddItems && !['sent', 'drafts', 'snoozed'].includes(mailbox.role ?? ''),
  );
}

function folderIdsOf(place: Id, { includesJunk }: Rule): Id[] {
  if (place !== EVERYWHERE) return [place];
  const mailboxes = offeredFolders().map(({ mailbox }) => mailbox);
  return mailboxes.filter(({ role }) => role !== 'trash' && (role !== 'junk' || includesJunk)).map(({ id }) => id);
}

/** What it has changed before a failure or Cancel can be undone, too. */
async function apply(rule: Rule, folderIds: Id[], ids: Id[], progress: Progress): Promise<void> {
  const [account, targetId, undoing] = [mailAccount(), await targetOf(rule), [] as EmailChange[]];
  try {
    await applyChanges(account, ids, (email) => changeByRule(email, rule, folderIds, targetId), undoing, progress);
    if (undoing.length === 0 && !progress.signal.aborted) showToast(messages.unchanged);
  } finally {
    if (undoing.length > 0)
      showToast(messages.applied(undoing.length, rule.name), { undo: () => undoChanges(account, undoing) });
  }
}

function ApplyRule({ rule, close }: { rule: Rule; close: () => void }) {
  // A move out of all folders would take back what the user has filed by hand.
  const [place, setPlace] = useState((rule.moveTo && mailAccount().mailboxes.byRole('inbox')?.id) ?? EVERYWHERE);
  const [phase, setPhase] = useState<Phase>({ name: 'checking', done: 0 });
  const closing = useUnmountSignal();
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    const show = (next: Phase) => !signal.aborted && setPhase(next);
    const onProgress = (done: number, all: number) => show({ name: 'checking', done, all });
    findMatches(mailAccount(), rule, folderIdsOf(place, rule), { signal, onProgress }).then(
      (matches) => show({ name: 'found', matches }),
      (error: unknown) => show({ name: 'failed', error }),
    );
    return () => controller.abort();
  }, [place]);

  const ids = phase.name === 'found' ? phase.matches.ids : [];
  const start = () => {
    if (ids.length === 0) return;
    const onProgress = (done: number, all: number) => setPhase({ name: 'applying', done, all });
    onProgress(0, ids.length);
    run(apply(rule, folderIdsOf(place, rule), ids, { signal: closing, onProgress }).finally(close));
  };
  return (
    <div class="dialog-form settings-apply">
      <p class="user-text">{summaryOf({ ...rule, forwardTo: undefined, stops: undefined })}</p>
      {rule.forwardTo && <p class="faint">{messages.noForwarding}</p>}
      <label class="field">
        {messages.place}
        <select
          value={place}
          disabled={phase.name === 'applying'}
          autofocus
          onChange={(event) => {
            setPhase({ name: 'checking', done: 0 });
            setPlace(event.currentTarget.value);
          }}
        >
          <option value={EVERYWHERE}>{messages.everywhere}</option>
          {offeredFolders().map(({ mailbox, path }) => (
            <option key={mailbox.id} value={mailbox.id}>
              {path}
            </option>
          ))}
        </select>
      </label>
      <div class="settings-apply-state" role="status">
        <State phase={phase} />
      </div>
      <div class="dialog-buttons">
        <Button onClick={close}>{text.common.cancel}</Button>
        <Button kind="primary" aria-disabled={ids.length === 0} onClick={start}>
          {messages.start}
        </Button>
      </div>
    </div>
  );
}

function State({ phase }: { phase: Phase }) {
  if (phase.name === 'failed') return <p class="notice bad user-text">{describeError(phase.error)}</p>;
  if (phase.name === 'found') {
    const { ids, unchecked } = phase.matches;
    return (
      <>
        <strong>{ids.length > 0 ? messages.matches(ids.length) : messages.noMatch}</strong>
        {unchecked > 0 && <p>{messages.unchecked(unchecked)}</p>}
      </>
    );
  }
  const { name, done, all } = phase;
  const label = all
    ? (name === 'checking' ? messages.checking : text.mail.actions.progress)(done, all)
    : messages.searching;
  return (
    <label>
      {label}
      <progress value={done} max={all ?? 1} />
    </label>
  );
}
