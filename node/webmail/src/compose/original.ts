// Reads a message, and turns it into the content of a reply, a forward or a reopened draft.
import { copyBlobs } from '../jmap/blobs';
import { contentIdOf } from '../jmap/image-urls';
import { JmapError } from '../jmap/errors';
import { Batch, call, getAll, type SendOptions } from '../jmap/request';
import type { Address, GetResponse, Id, IdSet, QueryResponse } from '../jmap/types';
import { mailAccount, type MailAccount } from '../store/accounts';
import type { Thread } from '../store/emails';
import { text } from '../text';
import { UserError } from '../text/error';
import { unflowed } from '../text/flowed';
import { displayName, fullDate } from '../text/format';
import { inlineSign } from '../ui/direction';
import { formatAddress } from './addresses';
import { emptyContent, newBody } from './body';
import { clean, replaceSources, serialize } from './clean-html';
import { newAttachment, RECEIPT_TO, type Attachment, type Content } from './content';
import { identitiesFor, OWNER, type Identity } from './identities';
import { inlineStyles } from './inline-styles';
import { parseSource } from './measuring-frame';
import { quoted, textToHtml, treeToText } from './plain-text';
import * as fields from './reply-fields';

/** A stored email by its id, or an attached message by its blob. */
export type Original = { accountId: Id } & ({ emailId: Id } | { blobId: Id });
export type ReplyKind = 'reply' | 'replyAll' | 'forward' | 'forwardAsAttachment';

interface Part {
  partId: string;
  blobId: Id;
  size: number;
  name: string | null;
  type: string;
  charset: string | null;
  cid: string | null;
  'header:Content-Type': string | null;
}

/** An attached message has no `id`, `threadId`, `keywords` or `mailboxIds`. */
export interface Message extends fields.Header, Record<'textBody' | 'htmlBody' | 'attachments', Part[]> {
  id?: Id | null;
  threadId: Id | null;
  keywords: IdSet | null;
  mailboxIds: IdSet | null;
  blobId: Id;
  size: number;
  sentAt: string | null;
  [RECEIPT_TO]: Address[] | null;
  bodyValues: Record<string, { value: string; isHtml?: boolean }>;
}

const READ_ARGUMENTS = {
  properties: (
    'threadId keywords mailboxIds blobId size sentAt from replyTo to cc bcc subject messageId inReplyTo references ' +
    `textBody htmlBody attachments bodyValues ${RECEIPT_TO}`
  ).split(' '),
  bodyProperties: ['partId', 'blobId', 'size', 'name', 'type', 'charset', 'cid', 'header:Content-Type'],
  fetchTextBodyValues: true,
  fetchHTMLBodyValues: true,
  sanitizeHtml: true,
};

export async function readMessage(original: Original, options?: SendOptions): Promise<Message> {
  const args = { accountId: original.accountId, ...READ_ARGUMENTS };
  if ('emailId' in original) {
    const { list } = await call<GetResponse<Message>>('Email/get', { ids: [original.emailId], ...args }, options);
    if (!list[0]) throw new JmapError('notFound');
    return list[0];
  }
  type Parsed = { parsed: Record<Id, Message> | null };
  const { parsed } = await call<Parsed>('Email/parse', { blobIds: [original.blobId], ...args });
  const message = parsed?.[original.blobId];
  if (!message) throw new UserError(text.compose.quote.unreadable);
  return message;
}

/** The HTML as its reader has seen it. */
function asShown(html: string): DocumentFragment {
  return inlineStyles(parseSource(html), 'message');
}

/** The editor's own HTML has no style sheet. It stays as the user has left it, even with white text. */
function asWritten(html: string): DocumentFragment {
  return html.startsWith('<style>') ? asShown(html) : clean(html);
}

/** The text of a message, and its other parts. Those that the HTML shows are inline, under new Content-IDs. */
export function bodyOf(
  message: Message,
  isRich: boolean,
  read = asWritten,
): { body: string; attachments: Attachment[] } {
  // A plain alternative is not what the user has read, and may say something else.
  const values = message.htmlBody.flatMap((part) => {
    const body = message.bodyValues[part.partId];
    if (!body) return [];
    return body.isHtml ? body : { ...body, value: unflowed(body.value, part['header:Content-Type']) };
  });
  const media = [...message.htmlBody, ...message.textBody].filter(({ type }) => !type.startsWith('text/'));
  const parts = [...new Map([...media, ...message.attachments].map((part) => [part.partId, part])).values()];
  const attachments = parts.map((part) => newAttachment(part));
  if (!isRich) {
    const texts = values.map(({ value, isHtml }) => (isHtml ? treeToText(read(value)) : value));
    return { body: texts.join('\n'), attachments };
  }
  // Each part is cleaned alone, so that none can close an element around it.
  const html = values.map(({ value, isHtml }) => (isHtml ? serialize(read(value)) : textToHtml(value.trimEnd())));
  const fragment = clean(html.join(''));
  replaceSources(fragment, (source) => {
    const cid = contentIdOf(source);
    if (cid === undefined) return source;
    const attachment = attachments[parts.findIndex((part) => part.cid === cid)];
    if (attachment) attachment.isInline = true;
    return attachment && `cid:${attachment.id}`;
  });
  return { body: serialize(fragment), attachments };
}

/** Mail from an address that the user may send as is still somebody else's, unless the user has sent it. */
function identitiesOfReply(account: MailAccount, message: Message, all: [Identity, ...Identity[]]) {
  const isSentByUser = account.isOwn && message.mailboxIds?.[account.mailboxes.byRole('sent')?.id ?? ''];
  return isSentByUser ? all : identitiesFor(all, account);
}

/** Makes the attachments independent of the share. One that cannot be copied shows as missing. */
export async function withOwnBlobs(account: MailAccount, content: Content): Promise<Content> {
  if (account.isOwn) return content;
  const copies = await copyBlobs(
    account.id,
    content.attachments.flatMap(({ blobId }) => blobId ?? []),
  );
  const attachments = content.attachments.map((it) => ({ ...it, blobId: copies.get(it.blobId ?? '') }));
  return { ...content, attachments };
}

export function replyContent(
  account: MailAccount,
  message: Message,
  kind: ReplyKind,
  all: [Identity, ...Identity[]],
  isRich: boolean,
): Content {
  const own = identitiesOfReply(account, message, all);
  const identity = fields.replyIdentity(message, own) ?? own[0];
  const isReply = kind === 'reply' || kind === 'replyAll';
  const content: Content = {
    ...emptyContent(identity, isRich),
    subject: (isReply ? fields.replySubject : fields.forwardSubject)(message.subject),
    references: fields.referencesAfter(message),
    original: message.id
      ? { accountId: account.id, id: message.id, keyword: isReply ? '$answered' : '$forwarded' }
      : undefined,
  };
  if (kind === 'forwardAsAttachment') {
    const name = `${message.subject?.replace(/[\\/:*?"<>|]/g, '_').trim() || text.compose.attachments.unnamed}.eml`;
    const attachment = newAttachment({ name, type: 'message/rfc822', size: message.size, blobId: message.blobId });
    return { ...content, body: newBody(identity, isRich), attachments: [attachment] };
  }
  const { body, attachments } = bodyOf(message, isRich, asShown);
  if (kind === 'forward') {
    const [quoteIntro, header] = [text.compose.quote.forwarded, forwardedHeader(message)];
    const quote = isRich
      ? `${textToHtml(`${quoteIntro}\n${header}\n`)}<div>${body}</div>`
      : `${quoteIntro}\n${header}\n\n${body}`;
    return { ...content, quoteIntro, body: newBody(identity, isRich, '', quote), attachments };
  }
  const author = message.from?.[0] ? displayName(message.from[0]) : text.mail.list.noSender;
  const quoteIntro = text.compose.quote.wrote(fullDate(message.sentAt ?? ''), author);
  const quote = isRich
    ? `${textToHtml(quoteIntro)}<blockquote>${body}</blockquote>`
    : `${quoteIntro}\n${quoted(body.trimEnd())}\n`;
  return {
    ...content,
    ...fields.replyRecipients(message, own, kind === 'replyAll'),
    inReplyTo: fields.usableMessageIds(message.messageId),
    quoteIntro,
    body: newBody(identity, isRich, '', quote),
    attachments: attachments.filter(({ isInline }) => isInline),
  };
}

function forwardedHeader({ from, to, cc, sentAt, subject }: Message): string {
  // In a line from right to left, the brackets would turn around. Not every mail client knows the marks of `isolate`.
  const keepBrackets = (address: string) =>
    inlineSign() < 0 ? address.replace(/<[^<]*>$/, '\u200e$&\u200e') : address;
  const list = (addresses: Address[] | null) => addresses?.map(formatAddress).map(keepBrackets).join(', ');
  const lines: [name: string, value: string | null | undefined][] = [
    [text.compose.from, list(from)],
    [text.compose.fields.to, list(to)],
    [text.compose.fields.cc, list(cc)],
    [text.compose.quote.date, fullDate(sentAt ?? '')],
    [text.compose.subject, subject],
  ];
  return lines.flatMap(([name, value]) => (value ? `${name}: ${value}` : [])).join('\n');
}

/** A From that is not the user's own is replaced. */
export function draftContent(message: Message, own: [Identity, ...Identity[]]): Content {
  const namesakes = own.filter(({ name }) => name === (message.from?.[0]?.name ?? ''));
  const identity = fields.ownAmong([...namesakes, ...own], message.from ?? []) ?? own[0];
  const isRich = message.htmlBody.some(({ partId }) => message.bodyValues[partId]?.isHtml);
  return {
    ...emptyContent(identity, isRich),
    ...bodyOf(message, isRich),
    to: message.to ?? [],
    cc: message.cc ?? [],
    bcc: message.bcc ?? [],
    replyTo: message.replyTo ?? [],
    subject: message.subject ?? '',
    inReplyTo: fields.usableMessageIds(message.inReplyTo),
    references: fields.usableMessageIds(message.references),
    wantsReceipt: Boolean(message[RECEIPT_TO]?.length),
  };
}

/** Where the email is that a draft answers: in the draft's thread, or else in the shared account of its sender. */
async function findThread(draft: Message, messageId: string, sender?: Identity): Promise<[MailAccount, Id | null]> {
  const account = mailAccount(sender?.[OWNER] ?? undefined);
  if (!account.isOwn) {
    const batch = new Batch(account.id);
    const found = batch.add<QueryResponse>('Email/query', { filter: { header: ['Message-ID', messageId] }, limit: 1 });
    const emails = batch.add<GetResponse<{ threadId: Id }>>('Email/get', {
      '#ids': found.ref('/ids'),
      properties: ['threadId'],
    });
    // The draft must open even if that account does not answer.
    const threadId = await batch
      .send({ retry: false })
      .then(() => emails.result().list[0]?.threadId)
      .catch(() => undefined);
    if (threadId) return [account, threadId];
  }
  return [mailAccount(), draft.threadId];
}

/** The email that a draft answers or forwards, and whether another message in Sent does the same. */
export async function findOriginal(
  draft: Message,
  sender?: Identity,
): Promise<{ original?: Content['original']; hasOther?: boolean }> {
  const messageId = draft.inReplyTo?.[0] ?? draft.references?.at(-1);
  if (!messageId) return {};
  const [{ id: accountId, mailboxes }, threadId] = await findThread(draft, messageId, sender);
  if (!threadId) return {};
  type Member = Pick<Message, 'messageId' | 'inReplyTo' | 'references'> & { id: Id; mailboxIds: IdSet };
  const [thread] = await getAll<Thread>('Thread', [threadId], { accountId });
  const properties = ['messageId', 'inReplyTo', 'references', 'mailboxIds'];
  const members = await getAll<Member>('Email', thread?.emailIds ?? [], { accountId, properties });
  const id = members.find((member) => member.messageId?.includes(messageId))?.id;
  const hasOther = members.some(
    ({ mailboxIds, inReplyTo, references }) =>
      mailboxIds[mailboxes.byRole('sent')?.id ?? ''] &&
      references?.at(-1) === messageId &&
      Boolean(inReplyTo) === Boolean(draft.inReplyTo),
  );
  return {
    original: id ? { accountId, id, keyword: draft.inReplyTo ? '$answered' : '$forwarded' } : undefined,
    hasOther,
  };
}
