// A message as the reader needs it, and the requests that read one (RFC 8621 4.2, 4.9).
import { getAll, call, OR_COPY, type SendOptions } from '../jmap/request';
import type { Address, GetResponse, Id } from '../jmap/types';
import { text } from '../text';
import { UserError } from '../text/error';

/** The node adds it to an attached message. */
export const PART_SUBJECT = 'holdfast.invalid:subject';

export interface Part {
  /** That of its message. */
  accountId: Id;
  partId: string;
  blobId: Id;
  size: number;
  name: string | null;
  type: string;
  charset: string | null;
  disposition: string | null;
  cid: string | null;
  'header:Content-Type': string | null;
  'header:Content-Transfer-Encoding'?: string | null;
  [PART_SUBJECT]?: string;
  /** The bytes of a file that the client has unpacked. `blobId` then names the part that contains it. */
  content?: Blob;
  /** A picture from the device's copy of recent mail, as a data URL. */
  storedUrl?: string;
}

export interface BodyValue {
  value: string;
  isTruncated: boolean;
  /** Only then is `value` HTML. The node turns HTML that it cannot sanitise into text. */
  isHtml?: boolean;
}

export const ADDRESS_FIELDS = ['from', 'sender', 'replyTo', 'to', 'cc', 'bcc'] as const;
export const SENDER_CHECK = 'holdfast.invalid:senderCheck';
/** The node adds it to `SENDER_CHECK`. */
export const ONE_CLICK_SIGNED = 'holdfast.invalid:isOneClickSigned';

/** Nothing in it ever changes. */
export interface Message extends Record<(typeof ADDRESS_FIELDS)[number], Address[] | null> {
  /** `null` for an attached message. */
  id: Id | null;
  /** The account that has it. The client adds this. */
  accountId: Id;
  blobId: Id;
  size: number;
  subject: string | null;
  sentAt: string | null;
  receivedAt: string | null;
  htmlBody: Part[];
  attachments: Part[];
  bodyValues: Record<string, BodyValue>;
  'header:List-Unsubscribe:asURLs': string[] | null;
  'header:List-Unsubscribe-Post': string | null;
  'header:Content-Type': string | null;
  'header:Disposition-Notification-To:asAddresses': Address[] | null;
  'header:Disposition-Notification-Options': string | null;
  'header:Return-Path:all': string[];
  [SENDER_CHECK]: 'confirmed' | 'unconfirmed' | 'failed' | null;
  [ONE_CLICK_SIGNED]?: true;
}

const FIRST_BODY_BYTES_MAX = 256_000;
/** More text would block the browser for a long time. */
const WHOLE_BODY_BYTES_MAX = 8_000_000;

export const MESSAGE_ARGUMENTS = {
  properties: [
    ...ADDRESS_FIELDS,
    ...['id', 'blobId', 'size', 'subject', 'sentAt', 'receivedAt', 'htmlBody', 'attachments', 'bodyValues'],
    ...['header:List-Unsubscribe:asURLs', 'header:List-Unsubscribe-Post', SENDER_CHECK],
    ...['header:Disposition-Notification-To:asAddresses', 'header:Disposition-Notification-Options'],
    ...['header:Content-Type', 'header:Return-Path:all'],
  ],
  bodyProperties: [
    ...['partId', 'blobId', 'size', 'name', 'type', 'charset', 'disposition', 'cid'],
    ...['header:Content-Type', 'header:Content-Transfer-Encoding'],
  ],
  fetchHTMLBodyValues: true,
  sanitizeHtml: true,
  maxBodyValueBytes: FIRST_BODY_BYTES_MAX,
};

function inAccount(accountId: Id, message: Message): Message {
  const tagged = (parts: Part[]) => parts.map((part) => ({ ...part, accountId }));
  return { ...message, accountId, htmlBody: tagged(message.htmlBody), attachments: tagged(message.attachments) };
}

/** Long bodies are truncated. Emails that are gone or damaged are left out. */
export async function readMessages(accountId: Id, ids: Id[], options?: SendOptions): Promise<Message[]> {
  const args = { ...MESSAGE_ARGUMENTS, accountId, ids };
  const { list } = await call<GetResponse<Message>>('Email/get', args, { ...OR_COPY, ...options });
  return list.map((message) => inAccount(accountId, message));
}

export async function parseMessage(
  { accountId, blobId }: Pick<Part, 'accountId' | 'blobId'>,
  maxBodyValueBytes = FIRST_BODY_BYTES_MAX,
): Promise<Message> {
  const args = { ...MESSAGE_ARGUMENTS, accountId, blobIds: [blobId], maxBodyValueBytes };
  const { parsed } = await call<{ parsed: Record<Id, Message> | null }>('Email/parse', args);
  return inAccount(accountId, required(parsed?.[blobId]));
}

/** The same message with all of its text. */
export async function readWhole(message: Message): Promise<Message> {
  const { id, accountId, bodyValues } = message;
  if (!Object.values(bodyValues).some(({ isTruncated }) => isTruncated)) return message;
  if (id === null) return parseMessage(message, WHOLE_BODY_BYTES_MAX);
  const args = { ...MESSAGE_ARGUMENTS, accountId, maxBodyValueBytes: WHOLE_BODY_BYTES_MAX };
  return inAccount(accountId, required((await getAll<Message>('Email', [id], args))[0]));
}

export function required(message: Message | undefined): Message {
  if (!message) throw new UserError(text.message.body.unreadable);
  return message;
}
