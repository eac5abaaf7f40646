// The view of the contacts: the list beside the open card.
import { BookUser } from 'lucide-preact';
import type { Id } from '../jmap/types';
import { text } from '../text';
import { DrawerButton } from '../ui/drawer';
import { Splitter } from '../ui/splitter';
import { EmptyState } from '../ui/states';
import { useLoad } from '../ui/use-load';
import { usePaneFocus } from '../ui/use-pane-focus';
import { CardPane } from './card-pane';
import { loadGroups } from './group-store';
import { ListPane } from './list-pane';
import { hasContacts, parseReference, people } from './store';
import './contacts.css';

/** The server reads all cards to find the groups, so these are kept while the user goes from card to card. */
function OpenCard({ reference }: { reference: string }) {
  const { account } = parseReference(reference);
  const load = async () => (account === people()?.id ? [] : loadGroups(account));
  const groups = useLoad(load, account, ['ContactCard'], account).value;
  return <CardPane key={reference} reference={reference} groups={groups ?? []} />;
}

export function ContactsView({ cardId }: { cardId?: Id }) {
  const panes = usePaneFocus(cardId !== undefined);
  if (!hasContacts()) {
    return (
      <>
        <div class="bar">
          <DrawerButton />
          <h1>{text.common.contacts}</h1>
        </div>
        <EmptyState icon={BookUser} title={text.contacts.unavailable} />
      </>
    );
  }
  return (
    <div ref={panes} class={cardId ? 'panes has-detail' : 'panes'}>
      <div class="pane" tabIndex={-1}>
        <ListPane openReference={cardId} />
        <Splitter of="listWidth" />
      </div>
      <section class="pane" aria-label={text.contacts.detail} tabIndex={-1}>
        {cardId ? <OpenCard reference={cardId} /> : <EmptyState icon={BookUser} title={text.contacts.noneOpen} />}
      </section>
    </div>
  );
}
