// Reads a search with the folders, labels and addresses of an account.
import { identities, loadIdentities, OWNER } from '../compose/identities';
import { session } from '../jmap/session';
import type { Id, Role } from '../jmap/types';
import type { MailAccount } from '../store/accounts';
import { keywordOf } from '../store/labels';
import { mailboxName, type Folder, type Mailboxes } from '../store/mailboxes';
import { fold } from '../text/fold';
import { locale } from '../text/locale';
import { parseSearch, type Search } from './query';

/** What other mail services call these folders. */
const ROLE_SYNONYMS = new Map<string, Role>([
  ['spam', 'junk'],
  ['bin', 'trash'],
  ['deleted', 'trash'],
  ['draft', 'drafts'],
]);

let hasAskedForIdentities = false;

/** A component that calls it follows what the search refers to. Throws a `SearchError`. */
export function searchIn(account: MailAccount, query: string, now: Date): Search {
  return parseSearch(query, {
    now,
    locale,
    findFolder: (name) => findFolder(account.mailboxes, name),
    folderWithRole: (role) => account.mailboxes.byRole(role)?.id,
    keywordOf: (label) => keywordOf(label, account.id),
    ownAddresses: () => ownAddresses(account),
  });
}

/** By the name in the user's language, the server's name, or the role. Accents count only where they tell folders apart. */
function findFolder({ folders }: Mailboxes, typed: string): Id | undefined {
  const namesOf = ({ mailbox, path }: Folder) => [path, mailboxName(mailbox), mailbox.name, mailbox.role ?? ''];
  for (const simplified of [(name: string) => name.toLowerCase(), fold]) {
    const isTyped = (name: string) => simplified(name) === simplified(typed);
    const folder =
      folders.value.find(({ path }) => isTyped(path)) ?? folders.value.find((it) => namesOf(it).some(isTyped));
    if (folder) return folder.mailbox.id;
  }
  return folders.value.find(({ mailbox }) => mailbox.role === ROLE_SYNONYMS.get(typed.toLowerCase()))?.mailbox.id;
}

/** In a shared account, its addresses count too. */
function ownAddresses(account: MailAccount): string[] {
  if (!hasAskedForIdentities) {
    hasAskedForIdentities = true;
    // Until they are there, the browser's copy or the main address has to do.
    loadIdentities().catch(() => undefined);
  }
  const own = identities().value.filter((identity) => (identity[OWNER] ?? account.id) === account.id);
  const addresses = [session().username, account.name, ...own.map(({ email }) => email)];
  return [...new Set(addresses.map((address) => address.toLowerCase()))].filter((address) => address.includes('@'));
}
