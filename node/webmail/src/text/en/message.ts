// Texts of an open conversation.
import { count } from './plural';

const UNITS = {
  SECONDLY: 'second',
  MINUTELY: 'minute',
  HOURLY: 'hour',
  DAILY: 'day',
  WEEKLY: 'week',
  MONTHLY: 'month',
  YEARLY: 'year',
};
const ORDINALS = ['first', 'second', 'third', 'fourth', 'fifth'];

export const message = {
  moreMessages: (number: number) => count(number, 'more message'),
  expandAll: 'Expand all',
  printAll: 'Print the conversation',
  collapse: (date: string) => `${date}: collapse this message`,
  reply: 'Reply',
  replyAll: 'Reply all',
  forward: 'Forward',
  forwardAsAttachment: 'Forward as attachment',
  editDraft: 'Edit the draft',
  actions: 'Actions for this message',
  showSource: 'Show source',
  source: 'Source',
  sourceIsCut: (size: string) => `These are the first ${size}. Download the message to get all of it.`,
  download: 'Download',
  downloadMessage: 'Download as .eml',
  print: 'Print',
  addContact: 'Add to contacts',
  block: 'Block the sender',
  blocked: (address: string) => `New mail from ${address} goes to Junk`,
  alreadyBlocked: (address: string) => `${address} is already blocked`,
  unblocked: (address: string) => `${address} is no longer blocked`,
  header: {
    recipients: (names: string[], others: number) =>
      names.length === 0 ? 'no recipient' : `to ${names.join(', ')}${others > 0 ? ` and ${others} more` : ''}`,
    writeTo: (address: string) => `Write to ${address}`,
    fields: { from: 'From', sender: 'Sent by', replyTo: 'Reply to', to: 'To', cc: 'Cc', bcc: 'Bcc' },
    noAddress: '(no address)',
    date: 'Date',
    subject: 'Subject',
    attachments: 'Attachments',
  },
  sender: {
    unconfirmed: 'Unconfirmed sender',
    unconfirmedMeaning:
      'The sender’s domain has not confirmed this message. That is often harmless, but anybody could have used this address.',
    failed: 'This message may be forged.',
    failedMeaning:
      'It has failed the check that the sender’s domain asks for. Be careful with its links and attachments.',
  },
  unsubscribe: 'Unsubscribe',
  unsubscribeAt: (target: string) => `Unsubscribe at ${target}`,
  unsubscribeQuestion: (address: string, content: string) =>
    content ? `Send “${content}” to ${address}?` : `Send an empty message to ${address}?`,
  unsubscribeUnanswered: (host: string) =>
    `${host} has not confirmed the request. Choose Unsubscribe again to open its page.`,
  unsubscribed: (address: string) => `Request to unsubscribe sent to ${address}`,
  body: {
    frame: 'Text of the message',
    frameFailed: 'The images could not be loaded.',
    empty: 'This message has no text.',
    unreadable: 'The server could not read this message.',
    quoted: 'Quoted text',
    imagesBlocked: 'Remote images are hidden for your privacy.',
    showImages: 'Show images',
    isSimplified: 'The layout of this message cannot be shown safely, so this is only its text.',
    isCut: 'This message is long, and only its beginning is shown.',
    isTooLong: 'This message is too long to show. Download it to get all of it.',
    showAll: 'Show all',
  },
  attachment: {
    unnamed: 'attachment',
    unnamedMessage: 'Attached message',
    download: (name: string) => `Download ${name}`,
    preview: (name: string) => `Show ${name}`,
  },
  invitation: {
    kinds: {
      invitation: 'Invitation',
      cancellation: 'Cancelled',
      reply: 'Reply to an invitation',
      event: 'Event',
    },
    untitled: '(no title)',
    when: 'When',
    allDay: (days: string) => `${days}, all day`,
    inZone: (time: string, zone: string) => `${time} (time zone ${zone})`,
    repeats: 'Repeats',
    where: 'Where',
    organizer: 'Organiser',
    attendees: 'Attendees',
    description: 'Description',
    others: (number: number) => `and ${number.toLocaleString('en')} more`,
    otherEvents: (number: number) => `The file has ${count(number, 'more event')}.`,
    unreadable: 'This invitation could not be read. You can still download it.',
    answers: { ACCEPTED: 'accepted', DECLINED: 'declined', TENTATIVE: 'maybe' } as Partial<Record<string, string>>,
    every: (frequency: keyof typeof UNITS, interval: number) =>
      `Every ${interval === 1 ? UNITS[frequency] : count(interval, UNITS[frequency])}`,
    /** A negative position counts from the end. */
    nth: (position: number, day: string) =>
      position === -1
        ? `the last ${day}`
        : `the ${ORDINALS[Math.abs(position) - 1] ?? `${Math.abs(position)}.`}${position < 0 ? ' last' : ''} ${day}`,
    monthDay: (day: number) => (day === -1 ? 'the last day' : day < 0 ? `day ${-day} from the end` : `day ${day}`),
    on: (days: string[]) => ` on ${days.join(', ')}`,
    in: (months: string[]) => ` in ${months.join(', ')}`,
    times: (number: number) => `, ${count(number, 'time')}`,
    until: (date: string) => `, until ${date}`,
    irregular: 'On several dates',
    withExceptions: ', with exceptions',
  },
};
