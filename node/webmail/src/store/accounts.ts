// One store for each account whose mail the user can see: their own, and those that are shared with them.
//
// Invariant: an id means something only in its account, so nothing is cached across accounts.
import { onChange } from '../jmap/push';
import { accountId, EXTENSIONS, MAIL, session, sharedAccountIds } from '../jmap/session';
import type { Id, Mailbox, MailboxRight } from '../jmap/types';
import { text } from '../text';
import { EmailCache, type EmailState } from './emails';
import { Mailboxes, mailboxName } from './mailboxes';

const stores = new Map<Id, MailAccount>();

export class MailAccount {
  readonly mailboxes: Mailboxes;
  readonly emails = new EmailCache();
  /** Changes of emails go out in order. An account that does not answer holds up only its own. */
  writeQueue: Promise<unknown> = Promise.resolve();

  private opening?: Promise<void>;

  constructor(readonly id: Id) {
    this.mailboxes = new Mailboxes(id);
  }

  get isOwn(): boolean {
    return this.id === accountId();
  }

  /** False once the share has ended. */
  get isAvailable(): boolean {
    return this.id in session().accounts;
  }

  /** Its address. */
  get name(): string {
    return session().accounts[this.id]?.name ?? '';
  }

  /** How a route names it. */
  get routeId(): Id | undefined {
    return this.isOwn ? undefined : this.id;
  }

  get maySend(): boolean {
    return this.isOwn || (this.share?.sendRight ?? 'none') !== 'none';
  }

  /** Whether the share is for the whole account, and not only for some folders or books. */
  get isWhole(): boolean {
    return this.isOwn || this.share?.isWholeAccount === true;
  }

  private get share(): { sendRight?: string; isWholeAccount?: boolean } | undefined {
    return session().accounts[this.id]?.accountCapabilities[EXTENSIONS];
  }

  /** Loads the folders of a shared account once, and keeps them up to date. It never fails: see `mailboxes.error`. */
  open(): Promise<void> {
    if (this.isOwn) return Promise.resolve();
    const load = () => (this.isAvailable ? this.mailboxes.load().catch(() => undefined) : Promise.resolve());
    if (!this.opening) onChange(['Mailbox'], () => void load(), this.id);
    return (this.opening ??= load());
  }

  /** Whether the user has a right in all folders of an email. In their own account, the server decides. */
  may(right: MailboxRight, { mailboxIds }: Pick<EmailState, 'mailboxIds'>): boolean {
    return this.isOwn || Object.keys(mailboxIds).every((id) => this.mailboxes.get(id)?.myRights[right]);
  }
}

/** Without `id`, the user's own. */
export function mailAccount(id = accountId()): MailAccount {
  const account = stores.get(id) ?? new MailAccount(id);
  stores.set(id, account);
  return account;
}

/** The name of a folder, with that of its account unless it is the user's own. */
export function fullName(mailbox: Mailbox): string {
  const { isOwn, name } = mailAccount(mailbox.accountId);
  return isOwn ? mailboxName(mailbox) : text.sharing.folderOf(mailboxName(mailbox), name);
}

/** `first`, and then all others. */
export function allAccounts(first = mailAccount()): MailAccount[] {
  return [...new Set([first, mailAccount(), ...sharedAccounts()])];
}

/** In the order of their names. */
export function sharedAccounts(): MailAccount[] {
  return sharedAccountIds(MAIL).map((id) => mailAccount(id));
}

/** One at a time, so that many shares do not use up the requests that the server allows at once. */
export async function openAccounts(accounts: MailAccount[]): Promise<void> {
  for (const account of accounts) await account.open();
}
