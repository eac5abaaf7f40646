// Shows that a conversation is snoozed, has come back, or is muted.
import { AlarmClock, BellOff } from 'lucide-preact';
import type { Id } from '../jmap/types';
import type { MailAccount } from '../store/accounts';
import type { EmailState } from '../store/emails';
import { pendingSnooze } from '../store/snooze';
import { text } from '../text';
import { dateFormatter, fullDate, timeOfDay } from '../text/format';

const messages = text.organize;
/** Further ahead, the name of a day could mean two days. */
const WEEKDAY_AHEAD_MAX_MS = 5 * 86_400_000;

const withWeekday = dateFormatter({ weekday: 'short', hour: 'numeric', minute: '2-digit' });
const withDay = dateFormatter({ day: 'numeric', month: 'short', hour: 'numeric', minute: '2-digit' });

/** A time in the future, as short as it can be. */
export function wakeTime(time: Date, now = new Date()): string {
  const aheadMs = time.getTime() - now.getTime();
  if (time.toDateString() === now.toDateString()) return timeOfDay(time);
  if (aheadMs > 0 && aheadMs < WEEKDAY_AHEAD_MAX_MS) return withWeekday(time);
  return time.getFullYear() === now.getFullYear() ? withDay(time) : fullDate(time);
}

/** Replies do not get the keyword, and one in Trash still counts. So `emails` has to be the whole thread. */
export function isMuted(emails: EmailState[]): boolean {
  return emails.some(({ keywords }) => keywords.$muted);
}

export function Marks({ account, threadId }: { account: MailAccount; threadId: Id }) {
  const [emails, snoozedId] = [account.emails.threadEmails(threadId) ?? [], account.mailboxes.byRole('snoozed')?.id];
  const [until] = emails.flatMap((email) => pendingSnooze(email, snoozedId)?.until ?? []).sort();
  return (
    <>
      {until ? (
        <span
          class="chip plain mark"
          role="img"
          aria-label={messages.snooze.until(fullDate(until))}
          title={messages.snooze.until(fullDate(until))}
        >
          <AlarmClock aria-hidden />
          {wakeTime(new Date(until))}
        </span>
      ) : emails.some(({ mailboxIds }) => mailboxIds[snoozedId ?? '']) ? (
        <span class="chip plain mark">{messages.snooze.noTime}</span>
      ) : (
        emails.some(({ keywords }) => keywords.$new && !keywords.$seen) && (
          <span class="chip mark woken">
            <AlarmClock aria-hidden />
            {messages.snooze.hasWoken}
          </span>
        )
      )}
      {isMuted(emails) && (
        <span class="chip plain mark">
          <BellOff aria-hidden />
          {messages.mute.isMuted}
        </span>
      )}
    </>
  );
}
