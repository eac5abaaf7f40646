// Shows that a message has not left yet: in a line of a list or a conversation, and above its text.
import { Clock } from 'lucide-preact';
import type { Id } from '../jmap/types';
import type { MailAccount } from '../store/accounts';
import { text } from '../text';
import { dateFormatter, fullDate } from '../text/format';
import { Button } from '../ui/button';
import { run } from '../ui/toast';
import { isHeld, scheduleOf } from './scheduled-mail';
import { writing } from './writing';

const messages = text.compose.later;

const dayAndTime = dateFormatter({ day: 'numeric', month: 'short', hour: 'numeric', minute: '2-digit' });

interface Props {
  account: MailAccount;
  emails: { id: Id }[];
}

export function ScheduledMark({ account, emails }: Props) {
  const submission = scheduleOf(account, emails);
  if (!submission) return null;
  const label = isHeld(submission) ? messages.held : messages.scheduled(fullDate(submission.sendAt));
  return (
    <span class="scheduled-mark" role="img" aria-label={label} title={label}>
      <Clock aria-hidden />
      {isHeld(submission) ? messages.heldMark : dayAndTime(new Date(submission.sendAt))}
    </span>
  );
}

export function ScheduledNotice({ account, emails }: Props) {
  const submission = scheduleOf(account, emails);
  if (!submission) return null;
  return (
    <p class="notice message-notice has-buttons">
      <Clock aria-hidden />
      <span>{isHeld(submission) ? messages.held : messages.willBeSent(fullDate(submission.sendAt))}</span>
      <Button kind="quiet" onClick={() => run(writing.load().then((module) => module.cancelAndEdit(submission)))}>
        {messages.cancel}
      </Button>
    </p>
  );
}
