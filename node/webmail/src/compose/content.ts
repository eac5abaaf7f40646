// What a draft says, in the form in which the browser keeps it. No I/O.
import type { Address, Id } from '../jmap/types';
import { text } from '../text';
import { distinct, isValidEmail, parseAddresses } from './addresses';

export const FIELDS = ['to', 'cc', 'bcc'] as const;
export type Field = (typeof FIELDS)[number];

export interface Attachment {
  /** Also the Content-ID of an inline image. */
  id: string;
  name: string;
  type: string;
  charset?: string;
  size: number;
  isInline: boolean;
  /** Absent while the server does not have it. */
  blobId?: Id;
}

export interface Content extends Record<Field, Address[]> {
  identityId: Id;
  from: Address;
  replyTo: Address[];
  /** What stands in each field after its last chip. */
  typed: Record<Field, string>;
  subject: string;
  isRich: boolean;
  /** Text, or HTML that is not trusted. */
  body: string;
  /** The line that introduces the quoted message. A signature goes before it. */
  quoteIntro?: string;
  inReplyTo: string[];
  references: string[];
  /** The email that gets a keyword when this one is sent. Records of older releases lack its account. */
  original?: { accountId?: Id; id: Id; keyword: '$answered' | '$forwarded' };
  attachments: Attachment[];
  /** Whether it asks for a read receipt (RFC 8098 2.1). */
  wantsReceipt?: boolean;
  /** The template that it replaces. Such a draft is not sent. */
  templateId?: Id;
}

/** The property of an email with the address for read receipts. */
export const RECEIPT_TO = 'header:Disposition-Notification-To:asAddresses';

export const NOTHING_TYPED = { to: '', cc: '', bcc: '' };

/** Four bytes each stay within the server's limit for a name. */
const NAME_LENGTH_MAX = 180;

/** Replaces a name or a type that the server would refuse. */
export function newAttachment(
  file: { name: string | null; type: string; size: number; charset?: string | null; blobId?: Id },
  isInline = false,
): Attachment {
  const isKnownType = /^(?!multipart\/)[\w.+-]+\/[\w.+-]+$/i.test(file.type);
  return {
    id: `${Math.random().toString(36).slice(2)}.${Date.now().toString(36)}@webmail.invalid`,
    name:
      Array.from(file.name ?? '')
        .slice(-NAME_LENGTH_MAX)
        .join('') || text.compose.attachments.unnamed,
    type: isKnownType ? file.type : 'application/octet-stream',
    charset: /^[\w.-]+$/.exec(file.charset ?? '')?.[0],
    size: file.size,
    isInline,
    blobId: file.blobId,
  };
}

/** Inline images first, as in the message. One that was deleted from the text is left out, but kept for an undo. */
export function usedAttachments({ attachments, body }: Content): Attachment[] {
  return [
    ...attachments.filter(({ id, isInline }) => isInline && body.includes(`cid:${id}`)),
    ...attachments.filter(({ isInline }) => !isInline),
  ];
}

/** Includes what is typed but is no chip yet. */
export function addressesIn(content: Content, field: Field): Address[] {
  return distinct([...content[field], ...parseAddresses(content.typed[field])]);
}

export function recipientsOf(content: Content): Address[] {
  return distinct(FIELDS.flatMap((field) => addressesIn(content, field)));
}

/** Why the message cannot be sent to its recipients, if so. */
export function recipientProblem(content: Content): string | undefined {
  const recipients = recipientsOf(content);
  if (recipients.length === 0) return text.compose.sending.noRecipient;
  const invalid = recipients.find(({ email }) => !isValidEmail(email));
  return invalid && text.compose.sending.badAddress(invalid.email);
}
