// Shows the event of a calendar file. The file itself stays among the attachments.
import { CalendarDays, CalendarX } from 'lucide-preact';
import { downloadText } from '../jmap/blobs';
import { lazyModule } from '../lazy-module';
import { text } from '../text';
import { withoutBidiControls } from '../text/format';
import { locale } from '../text/locale';
import { useLoad } from '../ui/use-load';
import { Field, Person } from './header';
import type { Attendee, Invitation } from './invitation';
import type { Part } from './message';
import { PlainText } from './plain-text';

const messages = text.message.invitation;
/** A larger file is a whole calendar. */
const CALENDAR_BYTES_MAX = 500_000;
const ATTENDEES_MAX = 20;

/** Its library is large, and most days bring no invitation. */
const reader = lazyModule(() => import('./invitation'));

export async function loadInvitation(part: Part): Promise<Invitation | undefined> {
  const { charset, size } = part;
  if (size > CALENDAR_BYTES_MAX) return undefined;
  const { readInvitation } = await reader.load();
  // MIME's default is ASCII, but that of iCalendar is UTF-8.
  return readInvitation(await downloadText(part, !charset || /^us-ascii$/i.test(charset) ? 'utf-8' : charset), {
    locale,
  });
}

export function InvitationCard({ part }: { part: Part }) {
  const { value: invitation, error } = useLoad(() => loadInvitation(part));
  if (error !== undefined) return <p class="notice message-notice is-quiet">{messages.unreadable}</p>;
  if (!invitation) return null;
  const { kind, organizer, attendees, description, otherEvents } = invitation;
  const Icon = kind === 'cancellation' ? CalendarX : CalendarDays;
  return (
    <div class={kind === 'cancellation' ? 'message-invitation is-cancelled' : 'message-invitation'}>
      <p class="message-invitation-kind">
        <Icon aria-hidden />
        {messages.kinds[kind]}
      </p>
      <h3 class="user-text" dir="auto">
        {withoutBidiControls(invitation.title) || messages.untitled}
      </h3>
      <dl class="message-fields">
        <Field name={messages.when}>{invitation.when}</Field>
        <Field name={messages.repeats}>{invitation.repeats}</Field>
        <Field name={messages.where}>{invitation.place && <PlainText value={invitation.place} />}</Field>
        <Field name={messages.organizer}>{organizer && <Person address={organizer} />}</Field>
        <Field name={messages.attendees}>{attendees.length > 0 && <Attendees attendees={attendees} />}</Field>
      </dl>
      {description && (
        <details>
          <summary>{messages.description}</summary>
          <PlainText value={description} />
        </details>
      )}
      {otherEvents > 0 && <p class="faint">{messages.otherEvents(otherEvents)}</p>}
    </div>
  );
}

function Attendees({ attendees }: { attendees: Attendee[] }) {
  return (
    <>
      {attendees.slice(0, ATTENDEES_MAX).map(({ name, email, answer }) => (
        <div>
          <Person address={{ name, email }} /> {answer && <span class="chip plain">{answer}</span>}
        </div>
      ))}
      {attendees.length > ATTENDEES_MAX && messages.others(attendees.length - ATTENDEES_MAX)}
    </>
  );
}
