// The folders of the account.
import { computed, signal } from '@preact/signals';
import { checked } from '../jmap/errors';
import { call } from '../jmap/request';
import { accountKey } from '../jmap/session';
import type { GetResponse, Id, Mailbox, Patch, Role, SetResponse } from '../jmap/types';
import { readStored, writeStored } from '../storage';
import { text } from '../text';
import { coalesced } from './coalesced';

export interface Folder {
  mailbox: Mailbox;
  depth: number;
  hasChildren: boolean;
  /** Its name after those of its ancestors. */
  path: string;
}

const ROLES: Role[] = ['inbox', 'drafts', 'sent', 'archive', 'junk', 'trash'];

/** `undefined` until they are loaded. */
export const mailboxes = signal<ReadonlyMap<Id, Mailbox> | undefined>(undefined);

export const loadMailboxes = coalesced(async () => {
  const { list } = await call<GetResponse<Mailbox>>('Mailbox/get', { ids: null });
  mailboxes.value = new Map(list.map((mailbox) => [mailbox.id, mailbox]));
  writeStored(accountKey('inbox'), mailboxByRole('inbox')?.id);
});

const byRole = computed(
  () => new Map([...(mailboxes.value?.values() ?? [])].map((mailbox) => [mailbox.role, mailbox])),
);

export function mailboxByRole(role: Role): Mailbox | undefined {
  return byRole.value.get(role);
}

export function roleOf(id: Id | undefined): Role | undefined {
  const role = id && mailboxes.value?.get(id)?.role;
  return ROLES.find((known) => known === role);
}

/** Known from the last visit, so that the list need not wait for the folders. */
export function inboxId(): Id | undefined {
  return mailboxByRole('inbox')?.id ?? (readStored(accountKey('inbox')) as Id | undefined);
}

/** The folder with this role. If there is none, one with the usual name gets the role, or is created. */
export async function requireMailbox(role: Role): Promise<Mailbox> {
  if (!mailboxByRole(role)) await loadMailboxes();
  if (!mailboxByRole(role)) {
    const name = text.mail.roles[role];
    const namesake = folders.value.find(({ path }) => path === name)?.mailbox;
    await (namesake ? updateMailbox(namesake.id, { role }) : createMailbox({ name, role }));
  }
  const mailbox = mailboxByRole(role);
  if (!mailbox) throw new Error(`there is no folder for ${role}`);
  return mailbox;
}

export function mailboxName(mailbox: Mailbox): string {
  return mailbox.role === 'inbox' ? text.mail.roles.inbox : mailbox.name;
}

/** All folders as a tree, in the order in which they are shown. */
export const folders = computed(() => {
  const children = new Map<Id | null, Mailbox[]>();
  const collator = new Intl.Collator(undefined, { numeric: true });
  const rank = ({ role }: Mailbox) => (ROLES.includes(role as Role) ? ROLES.indexOf(role as Role) : ROLES.length);
  const sorted = [...(mailboxes.value?.values() ?? [])].sort(
    (a, b) => rank(a) - rank(b) || a.sortOrder - b.sortOrder || collator.compare(a.name, b.name),
  );
  for (const mailbox of sorted) {
    const siblings = children.get(mailbox.parentId) ?? [];
    children.set(mailbox.parentId, siblings);
    siblings.push(mailbox);
  }
  const below = (parentId: Id | null, depth: number, prefix: string): Folder[] =>
    (children.get(parentId) ?? []).flatMap((mailbox) => {
      const path = prefix + mailboxName(mailbox);
      return [
        { mailbox, depth, path, hasChildren: children.has(mailbox.id) },
        ...below(mailbox.id, depth + 1, `${path}/`),
      ];
    });
  return below(null, 0, '');
});

async function setMailboxes(args: Patch): Promise<void> {
  // A repeated creation would fail on the name that the first one has taken.
  checked(await call<SetResponse>('Mailbox/set', args, { retry: !('create' in args) }));
  await loadMailboxes();
}

export async function createMailbox(properties: { name: string; parentId?: Id; role?: Role }): Promise<void> {
  await setMailboxes({ create: { new: { ...properties, isSubscribed: true } } });
}

export async function updateMailbox(id: Id, patch: Patch): Promise<void> {
  await setMailboxes({ update: { [id]: patch } });
}

/** Without `withEmails`, it fails if the folder has any. */
export async function destroyMailbox(id: Id, withEmails: boolean): Promise<void> {
  await setMailboxes({ destroy: [id], onDestroyRemoveEmails: withEmails });
}
