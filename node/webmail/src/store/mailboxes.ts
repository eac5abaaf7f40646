// The folders of one account.
import { computed, signal } from '@preact/signals';
import { checked } from '../jmap/errors';
import { Batch, call } from '../jmap/request';
import { accountId } from '../jmap/session';
import type { GetResponse, Id, Mailbox, Patch, Role, SetResponse } from '../jmap/types';
import { text } from '../text';
import { compareText } from '../text/locale';
import { coalesced } from './coalesced';
import { expectedInboxId } from './first-requests';

export interface Folder {
  mailbox: Mailbox;
  depth: number;
  hasChildren: boolean;
  /** Its name after those of its ancestors. */
  path: string;
}

const ROLES: Role[] = ['inbox', 'snoozed', 'drafts', 'sent', 'archive', 'junk', 'trash'];

export class Mailboxes {
  /** `undefined` until they are loaded. */
  readonly byId = signal<ReadonlyMap<Id, Mailbox> | undefined>(undefined);
  /** Why the last attempt to load them has failed. */
  readonly error = signal<unknown>(undefined);
  /** All folders as a tree, in the order in which they are shown. */
  readonly folders = computed(() => treeOf(this.all));

  private readonly roles = computed(() => new Map(this.all.map((mailbox) => [mailbox.role, mailbox])));

  constructor(private readonly account: Id) {}

  private get isOwn(): boolean {
    return this.account === accountId();
  }

  get all(): Mailbox[] {
    return [...(this.byId.value?.values() ?? [])];
  }

  readonly load = coalesced(() => this.loadWith(new Batch()));

  /** Loads them in one request with the calls of `batch`. `onAnswer` runs before the folders are shown. */
  async loadWith(batch: Batch, onAnswer?: () => void): Promise<void> {
    const request = batch.add<GetResponse<Mailbox>>('Mailbox/get', { accountId: this.account, ids: null });
    let list;
    try {
      // A shared account that is down must not look like the loss of the connection.
      await batch.send({ retry: this.isOwn, allowsCopy: this.isOwn });
      list = request.result().list;
    } catch (error) {
      throw (this.error.value = error);
    }
    onAnswer?.();
    this.error.value = undefined;
    this.byId.value = new Map(list.map((mailbox) => [mailbox.id, { ...mailbox, accountId: this.account }]));
  }

  get(id: Id | null | undefined): Mailbox | undefined {
    return this.byId.value?.get(id ?? '');
  }

  byRole(role: Role): Mailbox | undefined {
    return this.roles.value.get(role);
  }

  roleOf(id: Id | undefined): Role | undefined {
    return roleOf(this.get(id));
  }

  /** The inbox. The user's own is known before the folders are, and a shared account may show only other folders. */
  get defaultId(): Id | undefined {
    const inbox = this.byRole('inbox');
    if (inbox || this.isOwn) return inbox?.id ?? expectedInboxId(this.account);
    return this.folders.value.find(({ mailbox }) => mailbox.myRights.mayReadItems)?.mailbox.id;
  }

  /** The folder with this role. If there is none, one with the usual name gets the role, or is created. */
  async require(role: Role): Promise<Mailbox> {
    if (!this.byRole(role)) await this.load();
    if (!this.byRole(role)) {
      // The server and other mail clients know the English names.
      const name = role.charAt(0).toUpperCase() + role.slice(1);
      const namesake = this.all.find((mailbox) => mailbox.parentId === null && mailbox.name === name);
      await (namesake ? this.update(namesake.id, { role }) : this.create({ name, role }));
    }
    const mailbox = this.byRole(role);
    if (!mailbox) throw new Error(`there is no folder for ${role}`);
    return mailbox;
  }

  async create(properties: { name: string; parentId?: Id; role?: Role }): Promise<void> {
    await this.set({ create: { new: { ...properties, isSubscribed: true } } });
  }

  async update(id: Id, patch: Patch): Promise<void> {
    await this.set({ update: { [id]: patch } });
  }

  /** Without `withEmails`, it fails if the folder has any. */
  async destroy(id: Id, withEmails: boolean): Promise<void> {
    await this.set({ destroy: [id], onDestroyRemoveEmails: withEmails });
  }

  private async set(args: Patch): Promise<void> {
    // A repeated creation would fail on the name that the first one has taken.
    const retry = !('create' in args);
    checked(await call<SetResponse>('Mailbox/set', { accountId: this.account, ...args }, { retry }));
    await this.load();
  }
}

/** The folder of templates has no role. Thunderbird and others know it by this name. */
export const TEMPLATES = 'Templates';

export function isTemplates(mailbox: Mailbox | undefined): boolean {
  return mailbox?.parentId === null && mailbox.name.toLowerCase() === TEMPLATES.toLowerCase();
}

export function roleOf(mailbox: Mailbox | undefined): Role | undefined {
  return ROLES.find((known) => known === mailbox?.role);
}

/** A folder with a role has the name of that in the user's language. */
export function mailboxName(mailbox: Mailbox): string {
  const role = roleOf(mailbox);
  return role ? text.mail.roles[role] : isTemplates(mailbox) ? text.compose.templates.title : mailbox.name;
}

function treeOf(mailboxes: Mailbox[]): Folder[] {
  const children = new Map<Id | null, Mailbox[]>();
  const rank = ({ role }: Mailbox) => (ROLES.includes(role as Role) ? ROLES.indexOf(role as Role) : ROLES.length);
  mailboxes.sort((a, b) => rank(a) - rank(b) || a.sortOrder - b.sortOrder || compareText(a.name, b.name));
  for (const mailbox of mailboxes) {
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
}
