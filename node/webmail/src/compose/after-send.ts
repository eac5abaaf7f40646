// What follows a submission: the mark on the original, the offer to undo, and a refusal that comes late.
import { unhideRecipients } from '../contacts/written-to';
import { onChange } from '../jmap/push';
import { getAll } from '../jmap/request';
import type { Id } from '../jmap/types';
import { mailAccount } from '../store/accounts';
import { coalesced } from '../store/coalesced';
import { setKeyword } from '../store/email-writes';
import { text } from '../text';
import { fullDate } from '../text/format';
import { run, showToast } from '../ui/toast';
import type { Content } from './content';
import { loadScheduled } from './scheduled-mail';
import { cancel, moveToDrafts, refusalsOf, type SendOrder, type Submission } from './submission';

/** Opens a submitted email as a draft. With `onlyTo`, the others have got it, and the draft is a copy for these. */
export type Reopen = (emailId: Id, options?: { notice?: string; onlyTo?: string[] }) => Promise<void>;

const messages = text.compose.sending;

/** Colleagues see the mark in a shared account. The user may lack the right to set it there, which is no error. */
export function markOriginal({ original }: Content, isSet: boolean): void {
  if (!original) return;
  const account = mailAccount(original.accountId);
  const email = account.emails.get(original.id);
  if (email && !account.may('maySetKeywords', email)) return;
  const marking = setKeyword(account, [original.id], original.keyword, isSet);
  run(account.isOwn ? marking : marking.catch(() => undefined));
}

export function afterSend(
  content: Content,
  order: SendOrder,
  submission: Submission | undefined,
  reopen: Reopen,
): void {
  markOriginal(content, true);
  run(unhideRecipients([...content.to, ...content.cc, ...content.bcc]));
  const channel = `send ${submission?.id ?? ''}`;
  if (submission?.undoStatus !== 'pending') {
    const dismiss = showToast(messages.sent, { channel, isFinal: true });
    if (submission) watchForRefusal(submission, reopen, dismiss);
    return;
  }
  const undo = () => cancel(submission.id).then(() => reopen(submission.emailId));
  if (order.sendAt) {
    // Its mark must not wait for push.
    run(loadScheduled());
    // The server reports a refusal by mail.
    showToast(text.compose.later.scheduled(fullDate(order.sendAt)), {
      channel,
      undo,
      undoUntilMs: Date.parse(order.sendAt),
    });
  } else {
    const durationMs = order.undoSeconds * 1000;
    const dismiss = showToast(messages.sent, { channel, undo, durationMs, undoUntilMs: Date.now() + durationMs });
    watchForRefusal(submission, reopen, dismiss);
  }
}

function watchForRefusal({ id, emailId }: Submission, reopen: Reopen, dismissToast: () => void): void {
  let isDecided = false;
  const check = coalesced(async () => {
    if (isDecided) return;
    const [submission] = await getAll<Submission>('EmailSubmission', [id]);
    const refusals =
      submission && submission.undoStatus !== 'canceled' ? refusalsOf(submission) : new Map<string, string>();
    if (!refusals) return;
    isDecided = true;
    stop();
    if (refusals.size === 0) return;
    dismissToast();
    const reasons = [...refusals].map(([email, reply]) => `${email}: ${reply}`).join('; ');
    if (refusals.size === submission?.envelope.rcptTo.length) {
      await moveToDrafts(emailId);
      await reopen(emailId, { notice: messages.refused(reasons) });
    } else {
      await reopen(emailId, { notice: messages.partlyRefused(reasons), onlyTo: [...refusals.keys()] });
    }
  });
  const stop = onChange(['EmailSubmission'], () => run(check()));
  run(check());
}
