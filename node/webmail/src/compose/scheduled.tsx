// The messages that wait on the server for their time.
import { Clock } from 'lucide-preact';
import { Batch, getAll } from '../jmap/request';
import type { Address, GetResponse, Id, QueryResponse } from '../jmap/types';
import { coalesced } from '../store/coalesced';
import { text } from '../text';
import { displayName, fullDate } from '../text/format';
import { formatList } from '../text/locale';
import { Button } from '../ui/button';
import { confirm } from '../ui/dialog';
import { DrawerButton } from '../ui/drawer';
import { EmptyState, ErrorState, LoadingState } from '../ui/states';
import { run } from '../ui/toast';
import { useLoad } from '../ui/use-load';
import { reopenSubmitted } from './open';
import { scheduledCount } from './scheduled-count';
import { cancel, isHeld, type Submission } from './submission';

/** A shorter delay is there for undoing. */
const UNDO_SECONDS_MAX = 120;

const messages = text.compose.later;

interface Entry {
  submission: Submission;
  email?: { id: Id; subject: string | null; preview: string; to: Address[] | null };
}

export const countScheduled = coalesced(async () => {
  scheduledCount.value = (await readScheduled()).length;
});

function isUndoDelay({ envelope }: Submission): boolean {
  return Number(envelope.mailFrom.parameters?.HOLDFOR ?? Infinity) <= UNDO_SECONDS_MAX;
}

async function readScheduled(): Promise<Submission[]> {
  const batch = new Batch();
  const query = batch.add<QueryResponse>('EmailSubmission/query', {
    filter: { undoStatus: 'pending' },
  });
  const submissions = batch.add<GetResponse<Submission>>('EmailSubmission/get', { '#ids': query.ref('/ids') });
  await batch.send();
  return submissions
    .result()
    .list.filter((submission) => isHeld(submission) || !isUndoDelay(submission))
    .sort((a, b) => a.sendAt.localeCompare(b.sendAt));
}

async function readEntries(): Promise<Entry[]> {
  const submissions = await readScheduled();
  const ids = [...new Set(submissions.map(({ emailId }) => emailId))];
  const emails = await getAll<Required<Entry>['email']>('Email', ids, { properties: ['subject', 'preview', 'to'] });
  return submissions.map((submission) => ({ submission, email: emails.find(({ id }) => id === submission.emailId) }));
}

async function cancelEntry({ submission, email }: Entry): Promise<void> {
  if (!email && !(await confirm(messages.cancel, messages.cancelQuestion))) return;
  await cancel(submission.id);
  if (email) await reopenSubmitted(email.id);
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
