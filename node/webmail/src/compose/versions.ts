// The versions of a draft on the server. An email cannot change, so each save creates a new one.
//
// All versions have the draft's Message-ID. That finds those whose creation was never confirmed.
import { withRetries } from '../jmap/connection';
import { checked, JmapError } from '../jmap/errors';
import { Batch, call, getAll } from '../jmap/request';
import { session } from '../jmap/session';
import type { GetResponse, Id, IdSet, QueryResponse, Role, SetResponse } from '../jmap/types';
import { mailboxByRole, requireMailbox } from '../store/mailboxes';
import { forMessage, htmlToText } from './clean-html';
import { addressesIn, FIELDS, usedAttachments, type Attachment, type Content } from './content';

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

/** An upload has expired, or the email that held an attachment was deleted. */
export class MissingBlobs extends Error {
  constructor(readonly blobIds: Id[]) {
    super('an attachment is not on the server');
  }
}

export function messageIdOf(draftKey: string): string {
  return `${draftKey}@${new URL(`https://${session().username.replace(/.*@/, '')}`).hostname}`;
}

export async function folderId(role: Role): Promise<Id> {
  return (await withRetries(() => requireMailbox(role))).id;
}

/** Creates a version, and destroys none. `date` is the time at which a scheduled message leaves. */
export async function createVersion(key: string, content: Content, oldId?: Id, date?: string): Promise<Version> {
  const [draftsId, batch] = [await folderId('drafts'), new Batch()];
  const attachments = usedAttachments(content).filter(({ blobId }) => blobId);
  const email = {
    ...emailOf(content, attachments),
    ...(date && { sentAt: date, receivedAt: date }),
    messageId: [messageIdOf(key)],
    mailboxIds: { [draftsId]: true },
    keywords: { $draft: true, $seen: true },
  };
  const set = batch.add<SetResponse>('Email/set', { create: { draft: email } });
  const parts = batch.add<GetResponse<{ attachments: { blobId: Id }[] }>>('Email/get', {
    ids: ['#draft'],
    properties: ['attachments'],
    bodyProperties: ['blobId'],
  });
  const versions = addVersionQuery(batch, key, draftsId, oldId);
  await batch.send();
  const refusal = set.result().notCreated?.draft as { notFound?: Id[] } | undefined;
  if (refusal?.notFound) throw new MissingBlobs(refusal.notFound);
  const id = checked(set.result()).created?.draft?.id;
  const blobs = parts.result().list[0]?.attachments;
  if (!id || blobs?.length !== attachments.length) throw new JmapError('serverFail');
  return {
    id,
    blobIds: new Map(attachments.map((attachment, index) => [attachment.id, blobs[index]?.blobId])),
    obsoleteIds: versions().filter((other) => other !== id),
  };
}

function emailOf(content: Content, attachments: Attachment[]) {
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

/** Asks for all versions. `knownId` may have another Message-ID, and counts unless another client has sent it. */
function addVersionQuery(batch: Batch, key: string, draftsId: Id, knownId?: Id): () => Id[] {
  const filter = { inMailbox: draftsId, hasKeyword: '$draft', header: ['Message-ID', key] };
  const found = batch.add<QueryResponse>('Email/query', { filter });
  const known = batch.add<GetResponse<{ id: Id; keywords: IdSet }>>('Email/get', {
    ids: knownId ? [knownId] : [],
    properties: ['keywords'],
  });
  return () => {
    const drafts = known.result().list.filter(({ keywords }) => keywords.$draft);
    return [...new Set([...found.result().ids, ...drafts.map(({ id }) => id)])];
  };
}

export async function destroyVersions(ids: Id[]): Promise<void> {
  await changeVersions({ destroy: ids });
}

/** Destroys all versions. With `keepsInTrash` the known one goes there instead, and its attachments stay usable. */
export async function removeDraft(key: string, knownId: Id | undefined, keepsInTrash: boolean): Promise<void> {
  const batch = new Batch();
  const versions = addVersionQuery(batch, key, await folderId('drafts'), knownId);
  await batch.send();
  const keptId = versions().find((id) => keepsInTrash && id === knownId);
  await changeVersions({
    update: keptId ? { [keptId]: { mailboxIds: { [await folderId('trash')]: true } } } : {},
    destroy: versions().filter((id) => id !== keptId),
  });
}

async function changeVersions(args: Record<string, unknown>): Promise<void> {
  const { notUpdated, notDestroyed } = await call<SetResponse>('Email/set', args);
  const error = Object.values({ ...notUpdated, ...notDestroyed }).find(({ type }) => type !== 'notFound');
  if (error) throw new JmapError(error.type, error.description);
}

/** False once somebody has sent or deleted it. */
export function isDraft(email: EmailPlace | undefined): boolean {
  return Boolean(email?.keywords.$draft && !email.mailboxIds[mailboxByRole('trash')?.id ?? '']);
}

export async function isStillDraft(id: Id): Promise<boolean> {
  // This loads the folders.
  await folderId('drafts');
  return isDraft((await getAll<EmailPlace>('Email', [id], { properties: ['keywords', 'mailboxIds'] }))[0]);
}
