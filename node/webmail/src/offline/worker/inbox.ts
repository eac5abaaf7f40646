// Reads the newest mail of the inbox, and what else decides about a notification.
import type { GetResponse, Id, IdSet, Mailbox } from '../../jmap/types';
import { CHECKED_EMAILS_MAX } from '../limits';
import { isWanted, type Arrival } from './new-mail';
import { digest, type Server } from './server';

type Email = Omit<Arrival, 'timeMs' | 'key'> & { receivedAt: string; snoozed?: { until: string } | null };

const reference = (name: string, path: string, position = 0) => ({ resultOf: String(position), name, path });

export async function readInbox(server: Server): Promise<{ unread: number; newest: Arrival[] }> {
  const [mailboxes] = await server.send<[GetResponse<Mailbox>]>([
    'Mailbox/get',
    { ids: null, properties: ['role', 'unreadEmails'] },
  ]);
  const inbox = mailboxes.list.find(({ role }) => role === 'inbox');
  if (!inbox) return { unread: 0, newest: [] };
  const knowsSnooze = 'urn:ietf:params:jmap:mail:snooze' in server.session.capabilities;
  const order = knowsSnooze ? { property: 'snoozedUntil', mailboxId: inbox.id } : { property: 'receivedAt' };
  const properties = ['threadId', 'keywords', 'from', 'subject', 'receivedAt', ...(knowsSnooze ? ['snoozed'] : [])];
  const [{ ids }, { list }] = await server.send<[{ ids: Id[] }, GetResponse<Email>]>(
    [
      'Email/query',
      { filter: { inMailbox: inbox.id }, sort: [{ ...order, isAscending: false }], limit: CHECKED_EMAILS_MAX },
    ],
    ['Email/get', { '#ids': reference('Email/query', '/ids'), properties }],
  );
  const arrivalOf = async (email: Email): Promise<Arrival> => {
    const time = email.snoozed?.until ?? email.receivedAt;
    return { ...email, timeMs: Date.parse(time), key: await digest(`${email.id} ${time}`) };
  };
  const ordered = ids.flatMap((id) => list.find((email) => email.id === id) ?? []);
  return { unread: inbox.unreadEmails, newest: await Promise.all(ordered.map(arrivalOf)) };
}

/** Without the user's own mail, and that of muted conversations. */
export async function withoutUnwanted(server: Server, emails: Arrival[]): Promise<Arrival[]> {
  if (emails.length === 0) return [];
  type Identity = { email: string; 'holdfast.invalid:ownerAccountId'?: Id | null };
  const threadIds = [...new Set(emails.map(({ threadId }) => threadId))];
  const [identities] = await server
    .send<[GetResponse<Identity>]>(['Identity/get', { ids: null }])
    .catch(() => [undefined]);
  // Others also write from the address of a shared account.
  const own = (identities?.list ?? []).flatMap((it) => (it['holdfast.invalid:ownerAccountId'] ? [] : it.email));
  // This fails for very long conversations. The server keeps muted mail out of the inbox anyway, unless a filter puts it there.
  const [, members] = await server
    .send<[unknown, GetResponse<{ threadId: Id; keywords: IdSet }>]>(
      ['Thread/get', { ids: threadIds }],
      ['Email/get', { '#ids': reference('Thread/get', '/list/*/emailIds'), properties: ['threadId', 'keywords'] }],
    )
    .catch(() => [undefined, undefined] as const);
  const muted = (members?.list ?? []).filter(({ keywords }) => keywords.$muted).map(({ threadId }) => threadId);
  return emails.filter((email) => isWanted(email, [server.session.username, ...own], muted));
}
