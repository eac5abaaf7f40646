// What the buttons of a composer do.
import { utcDate } from '../date-values';
import { connection } from '../jmap/connection';
import { accountId, MAIL, session } from '../jmap/session';
import { isOwnDevice } from '../own-device';
import { preferences } from '../preferences';
import { text } from '../text';
import { byteSize } from '../text/format';
import { confirm } from '../ui/dialog';
import { showToast } from '../ui/toast';
import { mentionsAttachment } from './attachment-words';
import { hasFormatting, isBlank, withIdentity, withOtherFormat } from './body';
import { clean, htmlToText, serialize } from './clean-html';
import {
  addressesIn,
  newAttachment,
  NOTHING_TYPED,
  recipientProblem,
  usedAttachments,
  type Attachment,
  type Content,
} from './content';
import { replaceDataPictures } from './data-pictures';
import type { Draft } from './draft';
import { identities, identityById } from './identities';
import { ownBody } from './own-body';

const messages = text.compose;
const askedAboutSubject = new WeakSet<Draft>();

function isDraftBlank({ content }: Draft): boolean {
  return isBlank(content.value, identityById(content.value.identityId));
}

/** Whether the user's own words announce an attachment that is not there. A picture among them counts as one. */
function lacksAttachment(content: Content): boolean {
  if (content.attachments.some(({ isInline }) => !isInline)) return false;
  const body = ownBody(content, identityById(content.identityId));
  if (content.isRich && body.includes('<img')) return false;
  const isInherited =
    (content.references.length > 0 || content.original) && /^\s*\p{L}{1,4}\s*:/u.test(content.subject);
  const lines = (content.isRich ? htmlToText(body) : body).split('\n').filter((line) => !line.startsWith('>'));
  return mentionsAttachment([isInherited ? '' : content.subject, ...lines].join('\n'));
}

export async function send(draft: Draft, sendAt?: Date): Promise<void> {
  const content = draft.content.value;
  const [to, cc, bcc] = [addressesIn(content, 'to'), addressesIn(content, 'cc'), addressesIn(content, 'bcc')];
  const isSenderLost = identities().value.length > 0 && !identityById(content.identityId);
  draft.notice.value = isSenderLost ? text.sharing.senderLost(content.from.email) : recipientProblem(content);
  if (Object.values(content.typed).some(Boolean)) draft.edit({ to, cc, bcc, typed: NOTHING_TYPED });
  if (draft.notice.value) return;
  if (content.subject.trim() === '' && !askedAboutSubject.has(draft)) {
    askedAboutSubject.add(draft);
    if (!(await confirm(messages.sending.noSubject, messages.sending.noSubjectQuestion))) return;
  }
  const { noAttachment, noAttachmentQuestion } = messages.sending;
  if (lacksAttachment(content) && !(await confirm(noAttachment, noAttachmentQuestion))) return;
  if (!attachDataPictures(draft)) return;
  const undoSeconds = preferences.undoSendSeconds.value;
  draft.send({ orderedAtMs: Date.now(), undoSeconds, sendAt: sendAt && utcDate(sendAt) });
}

export function close(draft: Draft): void {
  if (isDraftBlank(draft)) {
    draft.discard(false);
    return;
  }
  if (draft.isDirty.value && connection.value === 'offline')
    showToast(isOwnDevice.value ? messages.saving.later : messages.saving.laterInTab);
  draft.close();
}

export function discard(draft: Draft): void {
  const isWorthKeeping = !draft.isUntouched && !isDraftBlank(draft);
  const uploading = [...draft.uploads.progress.value.keys()];
  draft.discard(isWorthKeeping);
  const undo = () => {
    // It may have been opened again from the list, while the server did not answer.
    if (['discarding', 'ended'].includes(draft.phase.value.name)) {
      draft.resume();
      for (const id of uploading) draft.uploads.start(id);
    }
    return Promise.resolve();
  };
  if (isWorthKeeping) showToast(messages.discarded, { undo, channel: `discard ${draft.key}` });
}

export function chooseIdentity(draft: Draft, id: string): void {
  const [content, identity] = [draft.content.value, identityById(id)];
  if (identity) draft.edit(withIdentity(content, identityById(content.identityId), identity));
}

export async function switchFormat(draft: Draft): Promise<void> {
  const { toPlainText, toPlainTextQuestion } = messages.format;
  if (hasFormatting(draft.content.value) && !(await confirm(toPlainText, toPlainTextQuestion))) return;
  draft.edit(withOtherFormat(draft.content.value));
}

/** Returns `undefined`, and says why, if the message would become too large. */
export function attach(draft: Draft, file: File, isInline = false): Attachment | undefined {
  const content = draft.content.value;
  const limit = session().accounts[accountId()]?.accountCapabilities[MAIL]?.maxSizeAttachmentsPerEmail as number;
  if (usedAttachments(content).reduce((sum, { size }) => sum + size, file.size) > limit) {
    const refusal = messages.attachments.tooLarge(file.name, byteSize(file.size), byteSize(limit));
    const earlier = draft.notice.value ?? '';
    draft.notice.value = earlier.includes(refusal) ? earlier : `${earlier}\n${refusal}`.trim();
    return undefined;
  }
  const attachment = newAttachment(file, isInline);
  draft.edit({ attachments: [...content.attachments, attachment] });
  draft.uploads.start(attachment.id, file);
  return attachment;
}

/** A signature's logo and quoted pictures become parts only now, so that opening a draft does not change it. Returns whether all fit. */
function attachDataPictures(draft: Draft): boolean {
  const { isRich, body } = draft.content.value;
  if (!isRich || !/data:image/i.test(body)) return true;
  const fragment = clean(body);
  const isComplete = replaceDataPictures(fragment, (file) => {
    const attachment = attach(draft, file, true);
    return attachment && `cid:${attachment.id}`;
  });
  draft.edit({ body: serialize(fragment) });
  return isComplete;
}

/** For a click that removes its button. With the focus outside the composer, the next keys would be commands. */
export function keepFocus({ target }: Event): void {
  (target as Element).closest('button')?.closest<HTMLElement>('.composer')?.focus();
}

export function removeAttachment(draft: Draft, id: string): void {
  draft.uploads.cancel(id);
  draft.edit({ attachments: draft.content.value.attachments.filter((other) => other.id !== id) });
}
