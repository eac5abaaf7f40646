// The ways in which a draft is opened: new, as a reply, from the server, or from the browser's storage.
import { OR_COPY } from '../jmap/request';
import type { Address, Id } from '../jmap/types';
import { isReadingCopy } from '../offline/state';
import { preferences } from '../preferences';
import { route } from '../router';
import { mailAccount, type MailAccount } from '../store/accounts';
import { transferEmails } from '../store/email-transfers';
import type { EmailState } from '../store/emails';
import { text } from '../text';
import { run, showToast } from '../ui/toast';
import { distinct, isSameEmail } from './addresses';
import { afterSend, markOriginal, type Reopen } from './after-send';
import { emptyContent, newBody } from './body';
import { FIELDS, recipientsOf, type Content } from './content';
import { addDraft, drafts, dropDraft, isAmong, opening, type EmailName } from './dock';
import { Draft, type DraftEvents } from './draft';
import { identitiesFor, requireIdentities, requireIdentitiesOf } from './identities';
import { allRecords, isPending, lockRecord, readRecord, recordKeys, type DraftRecord } from './local-drafts';
import { parseMailto, type Mailto } from './mailto';
import {
  draftContent,
  findOriginal,
  readMessage,
  replyContent,
  withOwnBlobs,
  type Original,
  type ReplyKind,
} from './original';
import { isStatedElsewhere } from './other-tabs';
import { inDock, inline, isOwnWindow, show, showAnswer } from './placement';
import { findAnswer, folderId, isDraft, messageIdOf } from './versions';
import { tellOpener } from './window-notes';

/** A page that is being reloaded releases its locks within this time. */
export const LOCK_WAIT_MS = 2_000;

const events: DraftEvents = {
  onReturn: present,
  onEnd: (draft) => {
    const [phase, content, savedId] = [draft.phase.value, draft.content.value, draft.savedId.value];
    if (phase.name === 'closing' && !tellOpener({ kind: 'kept' })) showToast(text.compose.saving.inDrafts);
    if (phase.name === 'discarding' && phase.keepsInTrash) tellOpener({ kind: 'discarded', content, savedId });
    dropDraft(draft);
  },
  onSubmitted: (content, order, submission) => {
    if (!tellOpener({ kind: 'submitted', content, order, submission }))
      afterSend(content, order, submission, reopenSubmitted);
  },
};

/** Shows a draft, unless that would take the keyboard from somebody who is typing in another one. */
function present(draft: Draft): void {
  const shown = inDock.value ?? inline.value;
  const isTyping = shown && shown !== draft && document.activeElement?.closest('.composer');
  addDraft(draft);
  if (!isTyping) show(draft);
  else if (draft.notice.value) showToast(draft.notice.value);
}

export function newDraft(content: Content, savedId?: Id): Draft {
  const [key, phase] = [crypto.randomUUID(), { name: 'editing' } as const];
  return new Draft({ key, versionKey: key, phase, content, isDirty: false, savedId, obsoleteIds: [] }, events);
}

/** Shows an empty composer meanwhile, so that the first keys are not taken for commands. */
export async function open<T>(
  load: () => Promise<T>,
  makeDraft: (loaded: T) => Draft | undefined | Promise<Draft | undefined>,
  original?: EmailName,
): Promise<void> {
  const request = (opening.value = { original });
  try {
    const loaded = await load();
    const draft = opening.value === request ? await makeDraft(loaded) : undefined;
    if (draft) (original ? showAnswer : show)(draft);
  } finally {
    if (opening.value === request) opening.value = undefined;
  }
}

/** In a shared account, a new message has its address. */
function openNew({ body, bcc = [], ...fields }: Partial<Mailto>): void {
  const isRich = preferences.writesRichText.value;
  const account = mailAccount('accountId' in route.value ? route.value.accountId : undefined);
  const load = async () => identitiesFor(await requireIdentitiesOf(account), account);
  run(
    open(load, ([identity]) =>
      newDraft({
        ...emptyContent(identity, isRich),
        ...fields,
        bcc: distinct([...bcc, ...(identity.bcc ?? [])]),
        references: fields.inReplyTo ?? [],
        body: newBody(identity, isRich, body),
      }),
    ),
  );
}

export function compose({ to = [] }: { to?: Address[] } = {}): void {
  openNew({ to: to.map(({ name, email }) => ({ name, email })) });
}

export function composeMailto(url: string): void {
  openNew(parseMailto(url));
}

/** The drafts of this tab that answer an email. */
function answersTo({ accountId = '', id }: EmailName): Draft[] {
  return drafts.value.filter(
    ({ content: { value: content } }) =>
      content.original?.keyword === '$answered' && isAmong(content.original, accountId, [{ id }]),
  );
}

/** A reply continues an answer to the same message that the user has begun, here or in Drafts. */
export function reply(original: Original, kind: ReplyKind): void {
  const account = mailAccount(original.accountId);
  const name = 'emailId' in original ? { accountId: account.id, id: original.emailId } : undefined;
  const answers = name && (kind === 'reply' || kind === 'replyAll') ? answersTo(name) : undefined;
  const begun = answers?.findLast(({ phase, isUntouched }) => !isUntouched && /editing|closing/.test(phase.value.name));
  if (begun && editable(begun)) showAnswer(begun);
  if (begun && kind === 'reply') return;
  const load = async () => {
    const [message, all] = await Promise.all([readMessage(original, OR_COPY), requireIdentitiesOf(account)]);
    const contentOf = (wanted: ReplyKind) =>
      replyContent(account, message, wanted, all, preferences.writesRichText.value);
    return { messageId: message.messageId?.[0], contentOf };
  };
  if (begun) {
    run(load().then(({ contentOf }) => widenToAll(begun, contentOf)));
    return;
  }
  // Drafts still has the versions of one that is being sent or discarded.
  const mayBeSaved = answers?.every(({ isUntouched }) => isUntouched);
  const loadWithSaved = async () => {
    const { messageId, contentOf } = await load();
    const savedId = mayBeSaved && messageId && !isReadingCopy.peek() ? await findAnswer(messageId) : undefined;
    if (savedId) return { contentOf, saved: await readDraft(savedId) };
    return { contentOf, content: await withOwnBlobs(account, contentOf(kind)) };
  };
  const makeDraft = async ({ contentOf, saved, content }: Awaited<ReturnType<typeof loadWithSaved>>) => {
    if (content) {
      if (!account.maySend) showToast(text.sharing.repliesAsSelf(account.name));
      return newDraft(content);
    }
    const draft = await draftOf({ ...saved, content: { ...saved.content, original: contentOf(kind).original } });
    if (draft && kind === 'replyAll') widenToAll(draft, contentOf);
    return draft;
  };
  run(open(loadWithSaved, makeDraft, name));
}

/** Turns a reply into a reply to all. Recipients that the user has changed stay as they are. */
function widenToAll(draft: Draft, contentOf: (kind: ReplyKind) => Content): void {
  const [current, plain] = [recipientsOf(draft.content.value), recipientsOf(contentOf('reply'))];
  const { cc } = contentOf('replyAll');
  if (cc.length > 0 && current.length === plain.length && distinct(current, plain).length === 0)
    draft.edit({ cc: distinct([...draft.content.value.cc, ...cc]) });
}

async function readDraft(emailId: Id) {
  const [message, own] = await Promise.all([
    readMessage({ accountId: mailAccount().id, emailId }),
    requireIdentities(),
  ]);
  const content = draftContent(message, own);
  const { original, hasOther } = await findOriginal(
    message,
    own.find(({ id }) => id === content.identityId),
  );
  return { emailId, message, hasOther, content: { ...content, original } };
}

/** Opens a draft of a shared account in the user's own. It leaves the shared one if it may, so that it is sent only once. */
export async function takeDraft(account: MailAccount, email: EmailState): Promise<void> {
  const leftIds = account.may('mayRemoveItems', email) ? Object.keys(email.mailboxIds) : [];
  const drafts = { accountId: mailAccount().id, id: await folderId('drafts') };
  for (const { copy } of await transferEmails(account, [{ email, leftIds }], drafts)) openDraft(copy.id);
}

export function openDraft(emailId: Id): void {
  const here = drafts.value.find(({ savedId }) => savedId.value === emailId);
  if (!here) run(open(() => readDraft(emailId), draftOf));
  else if (editable(here)) show(here);
}

/** The draft that an email is a version of. `undefined`, and the user is told, if it cannot be edited here. */
async function draftOf({ emailId, message, content }: Awaited<ReturnType<typeof readDraft>>) {
  // A version whose creation was not confirmed is known only by its Message-ID.
  const messageId = message.messageId?.[0] ?? emailId;
  const key = allRecords().find(
    (record) => record.savedId === emailId || (isPending(record) && messageId === messageIdOf(record.versionKey)),
  )?.key;
  if (key === undefined && !(await isStatedElsewhere(emailId, messageId))) {
    const place = { keywords: message.keywords ?? {}, mailboxIds: message.mailboxIds ?? {} };
    return newDraft(content, isDraft(place) ? emailId : undefined);
  }
  const draft =
    key === undefined ? undefined : (drafts.value.find((other) => other.key === key) ?? (await restore(key)));
  if (!draft) showToast(text.compose.openElsewhere);
  return draft && editable(draft) ? draft : undefined;
}

/** Takes back a draft that is being closed. Says so if it is being sent. */
function editable(draft: Draft): boolean {
  const { name } = draft.phase.value;
  if (name === 'closing' || name === 'discarding') draft.resume();
  else if (name !== 'editing') showToast(text.compose.sending.isUnderWay);
  return draft.phase.value.name === 'editing';
}

export const reopenSubmitted: Reopen = async (emailId, { notice, onlyTo } = {}) => {
  const { content, hasOther } = await readDraft(emailId);
  if (onlyTo) {
    const remains = ({ email }: Address) => onlyTo.some((other) => isSameEmail(other, email));
    for (const field of FIELDS) content[field] = content[field].filter(remains);
  } else if (!hasOther) {
    markOriginal(content, false);
  }
  const here = drafts.value.find(({ savedId }) => savedId.value === emailId);
  (here ?? newDraft(content, onlyTo ? undefined : emailId)).resume(notice);
};

/** For a scheduled email that is deleted instead of sent. */
export async function unmarkOriginalOf(emailId: Id): Promise<void> {
  const { content, hasOther } = await readDraft(emailId);
  if (!hasOther) markOriginal(content, false);
}

/** Goes on with the drafts that an earlier page has left. */
export function restoreDrafts(): void {
  if (isOwnWindow.value) return;
  const left = recordKeys().filter((key) => !drafts.value.some((draft) => draft.key === key));
  for (const key of left) run(restore(key));
}

async function restore(key: string): Promise<Draft | undefined> {
  const unlock = await lockRecord(key, AbortSignal.timeout(LOCK_WAIT_MS)).catch(() => undefined);
  // The tab that had the lock may have finished the draft.
  return unlock && goOnWith(readRecord(key), unlock);
}

/** `unlock` releases the lock of the record. */
export function goOnWith(record: DraftRecord | undefined, unlock: () => void): Draft | undefined {
  if (!record) {
    unlock();
    return undefined;
  }
  const draft = new Draft(record, events, unlock);
  addDraft(draft);
  if (draft.phase.value.name === 'editing') present(draft);
  void draft.advance();
  return draft;
}
