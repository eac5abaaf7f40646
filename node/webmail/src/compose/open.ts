// The ways in which a draft is opened: new, as a reply, from the server, or from the browser's storage.
import type { Address, Id } from '../jmap/types';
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
import { FIELDS, type Content } from './content';
import { addDraft, drafts, dropDraft, expanded, opening } from './dock';
import { Draft, type DraftEvents } from './draft';
import { identitiesFor, requireIdentities, requireIdentitiesOf } from './identities';
import { allRecords, isPending, lockRecord, readRecord, recordKeys } from './local-drafts';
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
import { folderId, isDraft, messageIdOf } from './versions';

/** A page that is being reloaded releases its locks within this time. */
const LOCK_WAIT_MS = 2_000;

const events: DraftEvents = {
  onReturn: present,
  onEnd: (draft) => {
    if (draft.phase.value.name === 'closing') showToast(text.compose.saving.inDrafts);
    dropDraft(draft);
  },
  onSubmitted: (content, order, submission) => afterSend(content, order, submission, reopenSubmitted),
};

/** Expands a draft, unless that would take the keyboard from somebody who is typing in another one. */
function present(draft: Draft): void {
  addDraft(draft);
  const isTyping = expanded.value !== draft && document.activeElement?.closest('.composer:not(.composer-loading)');
  if (!isTyping) expanded.value = draft;
  else if (draft.notice.value) showToast(draft.notice.value);
}

function newDraft(content: Content, savedId?: Id): Draft {
  const [key, phase] = [crypto.randomUUID(), { name: 'editing' } as const];
  return new Draft({ key, versionKey: key, phase, content, isDirty: false, savedId, obsoleteIds: [] }, events);
}

/** Shows an empty composer meanwhile, so that the first keys are not taken for commands. */
async function open<T>(load: () => Promise<T>, makeDraft: (loaded: T) => Draft | Promise<Draft | undefined>) {
  const request = (opening.value = {});
  try {
    const loaded = await load();
    const draft = opening.value === request ? await makeDraft(loaded) : undefined;
    if (!draft) return;
    addDraft(draft);
    expanded.value = draft;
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

export function reply(original: Original, kind: ReplyKind): void {
  const account = mailAccount(original.accountId);
  const load = async () => {
    const [message, all] = await Promise.all([readMessage(original), requireIdentitiesOf(account)]);
    return withOwnBlobs(account, replyContent(account, message, kind, all, preferences.writesRichText.value));
  };
  run(
    open(load, (content) => {
      if (!account.maySend) showToast(text.sharing.repliesAsSelf(account.name));
      return newDraft(content);
    }),
  );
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
  return { message, hasOther, content: { ...content, original } };
}

/** Opens a draft of a shared account in the user's own. It leaves the shared one if it may, so that it is sent only once. */
export async function takeDraft(account: MailAccount, email: EmailState): Promise<void> {
  const leftIds = account.may('mayRemoveItems', email) ? Object.keys(email.mailboxIds) : [];
  const drafts = { accountId: mailAccount().id, id: await folderId('drafts') };
  for (const { copy } of await transferEmails(account, [{ email, leftIds }], drafts)) openDraft(copy.id);
}

export function openDraft(emailId: Id): void {
  const here = drafts.value.find(({ savedId }) => savedId.value === emailId);
  if (here) {
    if (editable(here)) expanded.value = here;
    return;
  }
  run(
    open(
      () => readDraft(emailId),
      async ({ message, content }) => {
        // A version whose creation was not confirmed is known only by its Message-ID.
        const key = allRecords().find(
          (record) =>
            record.savedId === emailId ||
            (isPending(record) && message.messageId?.[0] === messageIdOf(record.versionKey)),
        )?.key;
        if (key === undefined)
          return newDraft(
            content,
            isDraft({ keywords: message.keywords ?? {}, mailboxIds: message.mailboxIds ?? {} }) ? emailId : undefined,
          );
        const draft = drafts.value.find((other) => other.key === key) ?? (await restore(key));
        if (!draft) showToast(text.compose.openElsewhere);
        return draft && editable(draft) ? draft : undefined;
      },
    ),
  );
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

/** Goes on with the drafts that a closed tab has left. */
export function restoreDrafts(): void {
  const left = recordKeys().filter((key) => !drafts.value.some((draft) => draft.key === key));
  for (const key of left) run(restore(key));
}

async function restore(key: string): Promise<Draft | undefined> {
  const unlock = await lockRecord(key, AbortSignal.timeout(LOCK_WAIT_MS)).catch(() => undefined);
  // The tab that had the lock may have finished the draft.
  const record = unlock && readRecord(key);
  if (!record) {
    unlock?.();
    return undefined;
  }
  const draft = new Draft(record, events, unlock);
  addDraft(draft);
  if (draft.phase.value.name === 'editing') present(draft);
  void draft.advance();
  return draft;
}
