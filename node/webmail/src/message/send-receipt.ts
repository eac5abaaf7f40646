// Sends a read receipt that the user has confirmed (RFC 9007 2.1).
import { ownAmong } from '../compose/on-demand';
import { JmapError } from '../jmap/errors';
import { call } from '../jmap/request';
import type { GetResponse, Id, SetError } from '../jmap/types';
import type { MailAccount } from '../store/accounts';
import { text } from '../text';
import { UserError } from '../text/error';
import type { Message } from './message';
import { ANSWERED } from './receipts';

const DISPOSITION = { actionMode: 'manual-action', sendingMode: 'mdn-sent-manually', type: 'displayed' };

/** False if the request had been answered before. The server sends at most one receipt, so this is safe to repeat. */
export async function sendReceipt(account: MailAccount, emailId: Id, { to, cc }: Message): Promise<boolean> {
  const accountId = account.id;
  const { list } = await call<GetResponse<{ id: Id; email: string }>>('Identity/get', { accountId, ids: null });
  const own = list.filter(({ email }) => !email.startsWith('*@'));
  // The address that the sender has written to reveals nothing new.
  const identity = ownAmong(own, [...(to ?? []), ...(cc ?? []), { name: null, email: account.name }]) ?? own[0];
  if (!identity) throw new UserError(text.compose.noIdentity);
  const { notSent } = await call<{ notSent: Record<string, SetError> | null }>('MDN/send', {
    accountId,
    identityId: identity.id,
    send: { receipt: { forEmailId: emailId, disposition: DISPOSITION } },
    onSuccessUpdateEmail: { '#receipt': { [`keywords/${ANSWERED}`]: true } },
  });
  const error = notSent?.receipt;
  if (error && error.type !== 'mdnAlreadySent') throw new JmapError(error.type, error.description);
  return !error;
}
