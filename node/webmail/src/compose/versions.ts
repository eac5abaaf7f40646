// The versions of a draft on the server. An email cannot change, so each save creates a new one.
//
// All versions have the draft's Message-ID. That finds those whose creation was never confirmed.
// Another client may keep the Message-ID when it edits a draft, so nothing is removed once the known version is gone.
import { withRetries } from '../jmap/connection';
import { checked, JmapError } from '../jmap/errors';
import { Batch, call, getAll, type Call, type SendOptions } from '../jmap/request';
import { session } from '../jmap/session';
import type { GetResponse, Id, IdSet, QueryResponse, Role, SetResponse } from '../jmap/types';
import { mailAccount } from '../store/accounts';
import { forMessage, htmlToText } from './clean-html';
import { addressesIn, FIELDS, RECEIPT_TO, usedAttachments, type Attachment, type Content } from './content';

export interface Version {
  id: Id;
  /** The blob of each attachment within this version, by the attachment's id. */
  blobIds: Map<string, Id | undefined>;
  obsoleteIds: Id[];
}

export interface EmailPlace {
  keywords: IdSet;
  mailboxIds: IdSet;
}

export const PLACE_PROPERTIES = ['keywords', 'mailboxIds'];
const ANSWERS_MAX = 20;

/** An upload has expired, or the email that held an attachment was deleted. */
export class MissingBlobs extends Error {
  constructor(readonly blobIds: Id[]) {
    super('an attachment is not on the server');
  }
}

/** The known version was sent, deleted or replaced by another client. */
export class VersionGone extends Error {}

/** What identifies the versions of one draft. */
export interface Versions {
  /** The first part of their Message-ID. */
  key: string;
  /** The newest that the server has confirmed. It may have another Message-ID. */
  knownId?: Id;
  /** Whether the known one was discarded here, and may be in the Trash. */
  wasDiscarded?: boolean;
}

export function messageIdOf(key: string): string {
  return `${key}@${new URL(`https://${session().username.replace(/.*@/, '')}`).hostname}`;
}

export async function folderId(role: Role): Promise<Id> {
  const { mailboxes } = mailAccount();
  return (mailboxes.byRole(role) ?? (await withRetries(() => mailboxes.require(role)))).id;
}

/** Creates a version, and leaves the known one. `date` is the time at which a scheduled message leaves. */
export async function createVersion(versions: Versions, content: Content, date?: string): Promise<Version> {
  const draftsId = await folderId('drafts');
  return withRetries(async () => {
    // Copies from earlier attempts must not fill the quota. One version always stays.
    const ids = await findVersions(versions, draftsId, { retry: false });
    const strays = ids.filter((id) => id !== (versions.knownId ?? ids[0]));
    if (strays.length > 0) await destroyVersions(strays);
    return attemptCreation(versions, content, draftsId, date);
  });
}

async function attemptCreation(versions: Versions, content: Content, draftsId: Id, date?: string): Promise<Version> {
  const batch = new Batch();
  const attachments = usedAttachments(content).filter(({ blobId }) => blobId);
  const email = {
    ...emailOf(content, attachments),
    ...(date && { sentAt: date, receivedAt: date }),
    messageId: [messageIdOf(versions.key)],
    mailboxIds: { [draftsId]: true },
    keywords: { $draft: true, $seen: true },
  };
  const set = batch.add<SetResponse>('Email/set', { create: { draft: email } });
  const parts = batch.add<GetResponse<{ attachments: { blobId: Id }[] }>>('Email/get', {
    ids: ['#draft'],
    properties: ['attachments'],
    bodyProperties: ['blobId'],
  });
  const found = addVersionQuery(batch, versions.key, draftsId);
  await batch.send({ retry: false });
  const refusal = set.result().notCreated?.draft as { notFound?: Id[] } | undefined;
  if (refusal?.notFound) throw new MissingBlobs(refusal.notFound);
  const id = checked(set.result()).created?.draft?.id;
  const blobs = parts.result().list[0]?.attachments;
  if (!id || blobs?.length !== attachments.length) throw new JmapError('serverFail');
  return {
    id,
    blobIds: new Map(attachments.map((attachment, index) => [attachment.id, blobs[index]?.blobId])),
    obsoleteIds: withKnown(found.result().ids, versions).filter((other) => other !== id),
  };
}

export function emailOf(content: Content, attachments: Attachment[]) {
  const { from, replyTo, subject, inReplyTo, references, isRich } = content;
  // The server refuses a request with half a surrogate pair.
  const wellFormed = (value: string) => value.replace(/\p{Surrogate}/gu, '\ufffd');
  const body = wellFormed(content.body);
  return {
    ...Object.fromEntries(FIELDS.map((field) => [field, addressesIn(content, field)])),
    from: [from],
    replyTo,
    subject: wellFormed(subject),
    inReplyTo,
    references,
    ...(content.wantsReceipt && { [RECEIPT_TO]: [from] }),
    textBody: [{ partId: 'text' }],
    ...(isRich && { htmlBody: [{ partId: 'html' }] }),
    bodyValues: isRich
      ? { text: { value: htmlToText(body) }, html: { value: forMessage(body) } }
      : { text: { value: body } },
    attachments: attachments.map(({ id, blobId, name, type, charset, isInline }) => ({
      blobId,
      name: wellFormed(name),
      type,
      charset,
      ...(isInline ? { disposition: 'inline', cid: id } : { disposition: 'attachment' }),
    })),
  };
}

function addVersionQuery(batch: Batch, key: string, draftsId: Id): Call<QueryResponse> {
  return batch.add('Email/query', {
    filter: { inMailbox: draftsId, hasKeyword: '$draft', header: ['Message-ID', key] },
  });
}

function withKnown(ids: Id[], { knownId }: Versions): Id[] {
  return knownId && !ids.includes(knownId) ? [...ids, knownId] : ids;
}

/** The ids of all versions. Throws `VersionGone`. */
async function findVersions(versions: Versions, draftsId: Id, options?: SendOptions): Promise<Id[]> {
  const [{ key, knownId, wasDiscarded }, batch] = [versions, new Batch()];
  const found = addVersionQuery(batch, key, draftsId);
  const known = batch.add<GetResponse<EmailPlace>>('Email/get', {
    ids: knownId ? [knownId] : [],
    properties: PLACE_PROPERTIES,
  });
  await batch.send(options);
  const [email] = known.result().list;
  if (knownId && !(wasDiscarded ? email?.keywords.$draft : isDraft(email))) throw new VersionGone();
  return withKnown(found.result().ids, versions);
}

export async function destroyVersions(ids: Id[]): Promise<void> {
  await changeVersions({ destroy: ids });
}

/** Destroys all versions. With `keepsInTrash` the known one goes there instead, and its attachments stay usable. */
export async function removeDraft(versions: Versions, keepsInTrash: boolean): Promise<void> {
  const ids = await findVersions(versions, await folderId('drafts'));
  const keptId = keepsInTrash ? versions.knownId : undefined;
  await changeVersions({
    update: keptId ? { [keptId]: { mailboxIds: { [await folderId('trash')]: true } } } : {},
    destroy: ids.filter((id) => id !== keptId),
  });
}

async function changeVersions(args: Record<string, unknown>): Promise<void> {
  const { notUpdated, notDestroyed } = await call<SetResponse>('Email/set', args);
  const error = Object.values({ ...notUpdated, ...notDestroyed }).find(({ type }) => type !== 'notFound');
  if (error) throw new JmapError(error.type, error.description);
}

/** False once somebody has sent or deleted it. */
export function isDraft(email: EmailPlace | undefined): boolean {
  return Boolean(email?.keywords.$draft && !email.mailboxIds[mailAccount().mailboxes.byRole('trash')?.id ?? '']);
}

/** Whether a message with the Message-ID of these versions is in Sent. */
export async function wasSent(key: string): Promise<boolean> {
  const filter = { inMailbox: await folderId('sent'), notKeyword: '$draft', header: ['Message-ID', key] };
  return (await call<QueryResponse>('Email/query', { filter, limit: 1 })).ids.length > 0;
}

/** The newest draft in Drafts that answers the message with this Message-ID. */
export async function findAnswer(messageId: string): Promise<Id | undefined> {
  const [draftsId, batch] = [mailAccount().mailboxes.byRole('drafts')?.id, new Batch()];
  if (!draftsId) return undefined;
  const found = batch.add<QueryResponse>('Email/query', {
    filter: { inMailbox: draftsId, hasKeyword: '$draft', header: ['In-Reply-To', messageId] },
    sort: [{ property: 'receivedAt', isAscending: false }],
    limit: ANSWERS_MAX,
  });
  const answers = batch.add<GetResponse<{ id: Id; inReplyTo: string[] | null }>>('Email/get', {
    '#ids': found.ref('/ids'),
    properties: ['inReplyTo'],
  });
  await batch.send();
  // The filter also finds a part of a longer id.
  const exact = answers.result().list.filter(({ inReplyTo }) => inReplyTo?.includes(messageId));
  return found.result().ids.find((id) => exact.some((answer) => answer.id === id));
}

export async function isStillDraft(id: Id): Promise<boolean> {
  // This loads the folders.
  await folderId('drafts');
  return isDraft((await getAll<EmailPlace>('Email', [id], { properties: PLACE_PROPERTIES }))[0]);
}
