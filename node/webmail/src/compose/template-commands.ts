// Saves, inserts, uses and edits templates. A template has no signature: the message that is made of it brings its own.
import type { Id } from '../jmap/types';
import { mailAccount } from '../store/accounts';
import { text } from '../text';
import { UserError } from '../text/error';
import { prompt } from '../ui/dialog';
import { run, showToast } from '../ui/toast';
import { distinct } from './addresses';
import { newBody } from './body';
import { addressesIn, NOTHING_TYPED, recipientsOf, usedAttachments, type Content } from './content';
import { drafts } from './dock';
import type { Draft } from './draft';
import { identityById, requireIdentities } from './identities';
import { newDraft, open } from './open';
import { bodyOf, draftContent, readMessage } from './original';
import { ownBody } from './own-body';
import { show } from './placement';
import { storeTemplate } from './templates';

const messages = text.compose.templates;

const beingSaved = new WeakSet<Draft>();

/** Without `isRich`, in the format that it has. */
async function readTemplate(emailId: Id, isRich?: boolean): Promise<Content> {
  const [message, own] = await Promise.all([
    readMessage({ accountId: mailAccount().id, emailId }),
    requireIdentities(),
  ]);
  const converted = isRich === undefined ? {} : { isRich, ...bodyOf(message, isRich) };
  return { ...draftContent(message, own), ...converted, inReplyTo: [], references: [] };
}

/** Other clients save a template with the signature. */
function withoutSignature(template: Content): Content {
  return { ...template, body: ownBody(template, identityById(template.identityId)) };
}

/** The draft's content, once its attachments are on the server. Each save gives them other blobs. */
async function settledContent(draft: Draft): Promise<Content> {
  if (draft.uploads.isBusy) throw new UserError(text.compose.attachments.stillUploading);
  await draft.advance();
  const missing = usedAttachments(draft.content.value).find(({ blobId }) => !blobId);
  if (missing) throw new UserError(text.compose.attachments.failed(missing.name));
  return draft.content.value;
}

/** Of an answer, only the user's own text and files become the template. */
export async function saveAsTemplate(draft: Draft): Promise<void> {
  const isAnswer = draft.content.value.references.length > 0 || draft.content.value.original !== undefined;
  const subject = await prompt(messages.saveTitle, messages.subject, isAnswer ? '' : draft.content.value.subject);
  if (!subject) return;
  const content = await settledContent(draft);
  const bcc = distinct(addressesIn(content, 'bcc'), identityById(content.identityId)?.bcc ?? []);
  const recipients = isAnswer ? { to: [], cc: [], bcc: [], typed: NOTHING_TYPED } : { bcc };
  await storeTemplate({ ...withoutSignature(content), ...recipients, subject });
  showToast(messages.saved);
}

/** Replaces the template that the draft was made of, and ends the draft. */
export async function saveTemplateChanges(draft: Draft): Promise<void> {
  if (beingSaved.has(draft)) return;
  beingSaved.add(draft);
  try {
    const content = await settledContent(draft);
    await storeTemplate(content);
    showToast(messages.saved);
    // What was changed meanwhile stays, as an ordinary draft.
    if (draft.content.value === content) draft.discard(false);
    else draft.edit({ templateId: undefined });
  } finally {
    beingSaved.delete(draft);
  }
}

/** `insert` puts a body at the cursor. The template's subject and recipients count only where the draft has none. */
export async function insertTemplate(draft: Draft, emailId: Id, insert: (body: string) => void): Promise<void> {
  const template = withoutSignature(await readTemplate(emailId, draft.content.value.isRich));
  const content = draft.content.value;
  if (draft.phase.value.name !== 'editing' || content.isRich !== template.isRich) return;
  const hasRecipients = distinct(recipientsOf(content), identityById(content.identityId)?.bcc ?? []).length > 0;
  draft.edit({
    ...(!hasRecipients && { to: template.to, cc: template.cc, bcc: distinct([...content.bcc, ...template.bcc]) }),
    subject: content.subject.trim() ? content.subject : template.subject,
    attachments: [...content.attachments, ...usedAttachments(template)],
    wantsReceipt: content.wantsReceipt === true || template.wantsReceipt,
  });
  insert(template.body);
}

/** Begins a new message with a template. */
export function writeFromTemplate(emailId: Id): void {
  const withSignature = (template: Content): Content => {
    const identity = identityById(template.identityId);
    if (!identity) return template;
    const body = ownBody(template, identity) + newBody(identity, template.isRich);
    return { ...template, body, bcc: distinct([...template.bcc, ...(identity.bcc ?? [])]) };
  };
  run(
    open(
      () => readTemplate(emailId),
      (template) => newDraft(withSignature(template)),
    ),
  );
}

export function editTemplate(emailId: Id): void {
  const here = drafts.value.find(
    ({ content, phase }) => content.value.templateId === emailId && phase.value.name === 'editing',
  );
  if (here) show(here);
  else
    run(
      open(
        () => readTemplate(emailId),
        (template) => newDraft({ ...template, templateId: emailId }),
      ),
    );
}
