// The tab of the settings that lists the folders, books and calendars that the user shares.
import { BookUser, CalendarDays, Folder } from 'lucide-preact';
import { accountId, CALENDARS, CONTACTS, session } from '../jmap/session';
import { mailAccount } from '../store/accounts';
import { text } from '../text';
import { compareText } from '../text/locale';
import { Button, Link } from '../ui/button';
import { ErrorState, LoadingState } from '../ui/states';
import { run } from '../ui/toast';
import { useLoad } from '../ui/use-load';
import { grantsOf, principalIdsOf, readShared, type Collection, type Grant } from './grants';
import type { CollectionType } from './presets';
import { loadPrincipals, nameOf } from './principals';
import { share } from './share-dialog';

const messages = text.sharing;
const ICONS = { Mailbox: Folder, AddressBook: BookUser, Calendar: CalendarDays };

interface Entry {
  collection: Collection;
  grants: Grant[];
}

async function loadEntries(): Promise<Entry[]> {
  const types: CollectionType[] = ['Mailbox'];
  if (CONTACTS in session().capabilities) types.push('AddressBook');
  if (CALENDARS in session().capabilities) types.push('Calendar');
  const lists = await Promise.all(types.map(async (type) => ({ type, all: await readShared(type, accountId()) })));
  const principals = await loadPrincipals(principalIdsOf(lists.flatMap(({ all }) => all)));
  const paths = new Map(
    mailAccount()
      .mailboxes.folders.peek()
      .map(({ mailbox, path }) => [mailbox.id, path]),
  );
  return lists.flatMap(({ type, all }) =>
    all
      .map((shared) => {
        const name = (type === 'Mailbox' && paths.get(shared.id)) || shared.name;
        const collection = { type, accountId: accountId(), id: shared.id, name };
        return { collection, grants: grantsOf(type, shared, principals) };
      })
      .filter(({ grants }) => grants.length > 0)
      .sort((a, b) => compareText(a.collection.name, b.collection.name)),
  );
}

export function AccessOverview() {
  const { value: entries, error, reload } = useLoad(loadEntries, '', Object.keys(ICONS), accountId());
  if (error !== undefined) return <ErrorState error={error} onRetry={reload} />;
  if (!entries) return <LoadingState />;
  return (
    <div class="sharing-overview">
      <p class="faint">{entries.length > 0 ? messages.overview.advice : messages.overview.nothingGiven}</p>
      {entries.length > 0 && (
        <ul aria-label={text.settings.tabs.shared}>
          {entries.map((entry) => (
            <GivenRow key={`${entry.collection.type} ${entry.collection.id}`} entry={entry} />
          ))}
        </ul>
      )}
      <p>
        {messages.overview.wholeAccount}{' '}
        <Link to={{ view: 'settings', tab: 'sharing' }}>{text.settings.tabs.sharing}</Link>
      </p>
    </div>
  );
}

function GivenRow({ entry: { collection, grants } }: { entry: Entry }) {
  const Icon = ICONS[collection.type];
  return (
    <li>
      <Icon role="img" aria-hidden={false} aria-label={messages.kinds[collection.type]} />
      <div>
        <bdi class="sharing-name">{collection.name}</bdi>
        {grants.map(({ principalId, principal, preset }) => (
          <p key={principalId} class="faint">
            <bdi title={principal?.email ?? undefined}>{nameOf(principal)}</bdi>:{' '}
            {preset ? messages.presets[preset] : messages.custom}
          </p>
        ))}
      </div>
      <Button aria-label={messages.overview.changeOf(collection.name)} onClick={() => run(share(collection))}>
        {messages.overview.change}
      </Button>
    </li>
  );
}
