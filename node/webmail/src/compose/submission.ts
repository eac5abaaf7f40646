// Submits a saved draft at most once, and cancels submissions (RFC 8621 7).
//
// The server recognises a repeated request only for an hour. So each attempt first looks for a submission of the email,
// and then creates one on the condition that the account's submissions are still as it has seen them.
//
// A message moves to Sent when it is submitted, even for later. The server would not move it when it leaves, and in
// Drafts it would look as if editing or deleting it had an effect.
import { withRetries } from '../jmap/connection';
import { checked, ConnectionError, JmapError } from '../jmap/errors';
import { Batch, call } from '../jmap/request';
import type { GetResponse, Id, Patch, QueryResponse, SetResponse } from '../jmap/types';
import { text } from '../text';
import { describeError, UserError } from '../text/error';
import { recipientsOf, type Content } from './content';
import { folderId, isDraft, PLACE_PROPERTIES, type EmailPlace } from './versions';

/** What the user has asked for. It never changes, so all attempts are equal. */
export interface SendOrder {
  /** By `Date.now()`. */
  orderedAtMs: number;
  undoSeconds: number;
  /** A UTCDate, for a scheduled message. */
  sendAt?: string;
}

export interface Submission {
  id: Id;
  emailId: Id;
  sendAt: string;
  undoStatus: 'pending' | 'final' | 'canceled';
  envelope: { mailFrom: { parameters: Record<string, string | null> | null }; rcptTo: { email: string }[] };
  deliveryStatus: Record<string, { delivered: 'queued' | 'yes' | 'no' | 'unknown'; smtpReply: string }> | null;
}

/** Sending has ended without success, and another attempt is the user's decision. */
export class NotSent extends UserError {}

/** The server forgets a submission after three days. Well before that, finding none stops being proof. */
const ORDER_AGE_MAX_MS = 24 * 3600 * 1000;
/** Then the user gets the choice to take the message back. */
const RETRY_PERIOD_MS = 30_000;

/**
 * Safe to repeat at any time. Resolves to `undefined` if the message was sent so long ago that its submission is gone.
 * After any error but `NotSent`, the outcome is unknown.
 */
export async function submit(emailId: Id, content: Content, order: SendOrder): Promise<Submission | undefined> {
  const toSent = { mailboxIds: { [await folderId('sent')]: true }, 'keywords/$draft': null };
  const attempt = async () => {
    let found = await lookUp(emailId);
    if (!found.submission) {
      if (found.email && !found.email.keywords.$draft) return undefined;
      if (!isDraft(found.email)) throw new NotSent(text.compose.saving.changedElsewhere);
      if (Date.now() - order.orderedAtMs > ORDER_AGE_MAX_MS) throw new NotSent(text.compose.sending.unconfirmed);
      await create(
        { emailId, identityId: content.identityId, envelope: envelopeOf(content, order) },
        found.state,
        toSent,
      );
      found = await lookUp(emailId);
    }
    if (!found.submission) throw new ConnectionError();
    if (found.submission.undoStatus === 'canceled') throw new NotSent(text.compose.sending.cancelled);
    // The node may have died between the submission and the move.
    if (isDraft(found.email)) checked(await call<SetResponse>('Email/set', { update: { [emailId]: toSent } }));
    return found.submission;
  };
  const timeout = AbortSignal.timeout(RETRY_PERIOD_MS);
  return withRetries(attempt, timeout).catch((error: unknown) => {
    throw error === timeout.reason ? new ConnectionError() : error;
  });
}

async function lookUp(emailId: Id): Promise<{ state: string; submission?: Submission; email?: EmailPlace }> {
  const batch = new Batch();
  // The state comes first, so that it is not newer than what the query finds.
  const before = batch.add<GetResponse<Submission>>('EmailSubmission/get', { ids: [] });
  const query = batch.add<QueryResponse>('EmailSubmission/query', { filter: { emailIds: [emailId] } });
  const submissions = batch.add<GetResponse<Submission>>('EmailSubmission/get', { '#ids': query.ref('/ids') });
  const emails = batch.add<GetResponse<EmailPlace>>('Email/get', { ids: [emailId], properties: PLACE_PROPERTIES });
  await batch.send({ retry: false });
  return { state: before.result().state, submission: submissions.result().list.at(-1), email: emails.result().list[0] };
}

function envelopeOf(content: Content, { sendAt, undoSeconds }: SendOrder) {
  const parameters = sendAt ? { HOLDUNTIL: sendAt } : undoSeconds > 0 ? { HOLDFOR: String(undoSeconds) } : null;
  return {
    mailFrom: { email: content.from.email, parameters },
    rcptTo: recipientsOf(content).map(({ email }) => ({ email })),
  };
}

async function create(submission: Patch, ifInState: string, onSuccess: Patch): Promise<void> {
  const args = { ifInState, create: { send: submission }, onSuccessUpdateEmail: { '#send': onSuccess } };
  const response = await call<SetResponse>('EmailSubmission/set', args, { retry: false }).catch((error: unknown) => {
    throw error instanceof JmapError && error.type === 'stateMismatch' ? new ConnectionError() : error;
  });
  const refusal = response.notCreated?.send;
  if (refusal)
    throw new NotSent(text.compose.sending.refused(reasonOf(new JmapError(refusal.type, refusal.description))));
}

/** The server's own words, unless the catalogue has better ones. */
export function reasonOf(error: unknown): string {
  const description = describeError(error);
  return error instanceof Error && description === text.common.errors.other(error.message)
    ? error.message
    : description;
}

/** Stops a submission, and makes its email a draft again. Unless it `staysInPlace`, that moves to Drafts. */
export async function cancel(id: Id, { staysInPlace = false } = {}): Promise<void> {
  const { notUpdated } = await call<SetResponse>('EmailSubmission/set', {
    update: { [id]: { undoStatus: 'canceled' } },
    onSuccessUpdateEmail: { [id]: staysInPlace ? { 'keywords/$draft': true } : await toDrafts() },
  });
  const refusal = notUpdated?.[id];
  if (refusal?.type === 'cannotUnsend') throw new UserError(text.compose.sending.tooLate);
  if (refusal) throw new JmapError(refusal.type, refusal.description);
}

/** For a message that has reached nobody. */
export async function moveToDrafts(emailId: Id): Promise<void> {
  checked(await call<SetResponse>('Email/set', { update: { [emailId]: await toDrafts() } }));
}

async function toDrafts(): Promise<Patch> {
  return { mailboxIds: { [await folderId('drafts')]: true }, 'keywords/$draft': true };
}

/** The server's reply for each recipient that it has refused. `undefined` while it has not decided. */
export function refusalsOf({ deliveryStatus }: Submission): Map<string, string> | undefined {
  const statuses = Object.entries(deliveryStatus ?? {});
  if (statuses.some(([, { delivered }]) => delivered === 'queued')) return undefined;
  const refused = statuses.filter(([, { delivered }]) => delivered === 'no');
  return new Map(refused.map(([email, { smtpReply }]) => [email, smtpReply.replace(/^\d{3} [\d.]+ /, '')]));
}
