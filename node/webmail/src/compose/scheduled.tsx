// The view of the messages that wait on the server for their time, and the ways to cancel one.
import { Clock } from 'lucide-preact';
import { getAll } from '../jmap/request';
import type { Address, Id } from '../jmap/types';
import { text } from '../text';
import { displayName, fullDate } from '../text/format';
import { formatList } from '../text/locale';
import { Button } from '../ui/button';
import { confirm } from '../ui/dialog';
import { DrawerButton } from '../ui/drawer';
import { EmptyState, ErrorState, LoadingState } from '../ui/states';
import { run } from '../ui/toast';
import { useLoad } from '../ui/use-load';
import { reopenSubmitted, unmarkOriginalOf } from './open';
import { isHeld, loadScheduled, readScheduled } from './scheduled-mail';
import { cancel, type Submission } from './submission';

const messages = text.compose.later;

interface Entry {
  submission: Submission;
  email?: { id: Id; subject: string | null; preview: string; to: Address[] | null };
}

async function readEntries(): Promise<Entry[]> {
  const submissions = await readScheduled();
  const ids = [...new Set(submissions.map(({ emailId }) => emailId))];
  const emails = await getAll<Required<Entry>['email']>('Email', ids, { properties: ['subject', 'preview', 'to'] });
  return submissions.map((submission) => ({ submission, email: emails.find(({ id }) => id === submission.emailId) }));
}

async function cancelEntry({ submission, email }: Entry): Promise<void> {
  if (email) await cancelAndEdit(submission);
  else if (await confirm(messages.cancel, messages.cancelQuestion)) await cancel(submission.id);
}

export async function cancelAndEdit({ id, emailId }: Submission): Promise<void> {
  await cancel(id);
  await Promise.all([reopenSubmitted(emailId), loadScheduled()]);
}

/** Resolves to whether the user has agreed, and all are cancelled. They become drafts, so none looks sent after an Undo. */
export async function cancelForDeletion(submissions: Submission[]): Promise<boolean> {
  if (!(await confirm(messages.cancelAndDelete, messages.deleteQuestion(submissions.length)))) return false;
  for (const { id, emailId } of submissions) {
    await cancel(id, { staysInPlace: true });
    // The mark is not worth stopping the deletion for.
    await unmarkOriginalOf(emailId).catch(() => undefined);
  }
  await loadScheduled();
  return true;
}

export function ScheduledView() {
  const { value, error, reload } = useLoad(readEntries, '', ['EmailSubmission', 'Email']);
  return (
    <div class="pane scheduled">
      <div class="bar">
        <DrawerButton />
        <h1>{text.mail.scheduled}</h1>
      </div>
      {error !== undefined ? (
        <ErrorState error={error} onRetry={reload} />
      ) : !value ? (
        <LoadingState />
      ) : value.length === 0 ? (
        <EmptyState icon={Clock} title={messages.empty}>
          <p>{messages.hint}</p>
        </EmptyState>
      ) : (
        <div class="scroller">
          <p class="faint">{messages.explanation}</p>
          <ul aria-label={text.mail.scheduled}>
            {value.map((entry) => (
              <ScheduledRow key={entry.submission.id} entry={entry} />
            ))}
          </ul>
        </div>
      )}
    </div>
  );
}

function ScheduledRow({ entry }: { entry: Entry }) {
  const { submission, email } = entry;
  const names = email?.to?.map(displayName) ?? submission.envelope.rcptTo.map((recipient) => recipient.email);
  return (
    <li>
      <div>
        <time dateTime={submission.sendAt}>{fullDate(submission.sendAt)}</time>
        {isHeld(submission) && <p class="scheduled-held">{messages.held}</p>}
        <p class="truncate scheduled-subject" id={`scheduled-${submission.id}`}>
          <bdi>{email ? email.subject || text.mail.list.noSubject : messages.copyDeleted}</bdi>
        </p>
        <p class="truncate">{text.mail.list.to(formatList(names, 'plain'))}</p>
        <p class="truncate faint">
          <bdi>{email?.preview}</bdi>
        </p>
      </div>
      <Button aria-describedby={`scheduled-${submission.id}`} onClick={() => run(cancelEntry(entry))}>
        {messages.cancel}
      </Button>
    </li>
  );
}
