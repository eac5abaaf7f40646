// Saves cards as a vCard file, by the extension `ContactCard/export`.
import { downloadUrl } from '../jmap/blobs';
import { call } from '../jmap/request';
import type { Id } from '../jmap/types';
import { text } from '../text';
import { withoutBidiControls } from '../text/format';
import { showToast } from '../ui/toast';
import { people } from './store';

const NAME_CHARACTERS_MAX = 80;

export function mayExport(account: Id): boolean {
  return account !== people()?.id;
}

/** Without a book or ids, it exports all books of the account. */
export async function exportCards(account: Id, which: { addressBookId?: Id; ids?: Id[] }, name: string): Promise<void> {
  const { blobId, count } = await call<{ blobId: Id; count: number }>('ContactCard/export', {
    accountId: account,
    ...which,
  });
  const stem = withoutBidiControls(name)
    .replace(/[\s/\\]+/g, ' ')
    .trim()
    .slice(0, NAME_CHARACTERS_MAX);
  // The file is an upload of the user's own account.
  const href = downloadUrl(blobId, `${stem || text.common.contacts}.vcf`, 'text/vcard');
  if (count === 0) showToast(text.contacts.export.nothing);
  else Object.assign(document.createElement('a'), { href, download: '' }).click();
}
