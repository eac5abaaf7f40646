// Finds the folders that rules name. No I/O.
import type { Mailbox } from '../../jmap/types';
import type { Folder } from '../../store/mailboxes';
import type { FolderReference, Rule } from './rule';

/** The folders that can take mail, with their paths in Sieve, in which the inbox is `INBOX` in every language. */
export function targetsOf(folders: Folder[]): (FolderReference & { folder: Folder })[] {
  const byId = new Map(folders.map(({ mailbox }) => [mailbox.id, mailbox]));
  const pathOf = (mailbox: Mailbox): string => {
    const parent = byId.get(mailbox.parentId ?? '');
    return parent ? `${pathOf(parent)}/${mailbox.name}` : mailbox.role === 'inbox' ? 'INBOX' : mailbox.name;
  };
  return folders
    .filter(({ mailbox }) => mailbox.myRights.mayAddItems)
    .map((folder) => ({ id: folder.mailbox.id, path: pathOf(folder.mailbox), folder }));
}

/** The folder as it is now. The path comes first, since that is where the script puts mail. */
export function findTarget(reference: FolderReference, targets: FolderReference[]): FolderReference | undefined {
  const target = targets.find(({ path }) => path === reference.path) ?? targets.find(({ id }) => id === reference.id);
  return target && { id: target.id, path: target.path };
}

export function withCurrentFolder(rule: Rule, targets: FolderReference[]): Rule {
  return typeof rule.moveTo === 'object' ? { ...rule, moveTo: findTarget(rule.moveTo, targets) ?? rule.moveTo } : rule;
}
