// Templates are messages in the folder `Templates`, as in Thunderbird. They are no drafts, so using one leaves it there.
import { withRetries } from '../jmap/connection';
import { checked } from '../jmap/errors';
import { Batch, call, getAll } from '../jmap/request';
import { coreLimit } from '../jmap/session';
import type { GetResponse, Id, QueryResponse, SetResponse } from '../jmap/types';
import { mailAccount } from '../store/accounts';
import { changeEmails } from '../store/email-writes';
import { STATE_PROPERTIES, type EmailState } from '../store/emails';
import { isTemplates, TEMPLATES } from '../store/mailboxes';
import { compareText } from '../text/locale';
import { usedAttachments, type Content } from './content';
import { emailOf, folderId, messageIdOf } from './versions';

export interface Template {
  id: Id;
  subject: string | null;
  preview: string;
  hasAttachment: boolean;
}

const findFolder = () => mailAccount().mailboxes.all.find(isTemplates)?.id;

function requireFolder(): Promise<Id> {
  const { mailboxes } = mailAccount();
  return withRetries(async () => {
    if (!findFolder()) await mailboxes.load();
    if (!findFolder()) await mailboxes.create({ name: TEMPLATES });
    return findFolder() ?? '';
  });
}

/** In the order of their subjects. */
export async function readTemplates(): Promise<Template[]> {
  const [inMailbox, batch] = [findFolder(), new Batch()];
  if (!inMailbox) return [];
  const found = batch.add<QueryResponse>('Email/query', { filter: { inMailbox }, limit: coreLimit('maxObjectsInGet') });
  const templates = batch.add<GetResponse<Template>>('Email/get', {
    '#ids': found.ref('/ids'),
    properties: ['subject', 'preview', 'hasAttachment'],
  });
  await batch.send();
  return templates.result().list.sort((a, b) => compareText(a.subject ?? '', b.subject ?? ''));
}

/** Creates a template, and then removes the one that `content` replaces. */
export async function storeTemplate(content: Content): Promise<void> {
  const [inMailbox, key] = [await requireFolder(), crypto.randomUUID()];
  const template = {
    ...emailOf({ ...content, inReplyTo: [], references: [] }, usedAttachments(content)),
    messageId: [messageIdOf(key)],
    mailboxIds: { [inMailbox]: true },
    keywords: { $seen: true },
  };
  await withRetries(async () => {
    // The response to an earlier attempt may have been lost.
    const filter = { inMailbox, header: ['Message-ID', key] };
    if ((await call<QueryResponse>('Email/query', { filter }, { retry: false })).ids.length > 0) return;
    checked(await call<SetResponse>('Email/set', { create: { template } }, { retry: false }));
  });
  if (content.templateId) await removeTemplate(content.templateId, {});
}

export async function trashTemplate(id: Id): Promise<void> {
  await removeTemplate(id, { [await folderId('trash')]: true });
}

/** A message that was copied into the folder stays in its other ones. */
async function removeTemplate(id: Id, added: Record<Id, boolean>): Promise<void> {
  const emails = await getAll<EmailState>('Email', [id], { properties: STATE_PROPERTIES });
  const mailboxIds = { [findFolder() ?? '']: false, ...added };
  await changeEmails(
    mailAccount(),
    emails.map((email) => ({ email, mailboxIds })),
  );
}
