// The pane of the open card, with what the user can do with it.
import { ArrowLeft, Download, Pencil, Plus, SquarePen, Trash2, UserPlus, Users, UserX } from 'lucide-preact';
import { compose } from '../compose';
import { accountId } from '../jmap/session';
import type { Id } from '../jmap/types';
import { navigateUp, route } from '../router';
import { text } from '../text';
import { Button, IconButton } from '../ui/button';
import { confirm } from '../ui/dialog';
import { Menu, type MenuItems } from '../ui/menu';
import { useShortcuts } from '../ui/shortcuts';
import { EmptyState, ErrorState, LoadingState } from '../ui/states';
import { run, showToast } from '../ui/toast';
import { useLoad } from '../ui/use-load';
import { titleOf, type Card } from './card';
import { CardDetails } from './card-details';
import { editContact } from './editor';
import { exportCards, mayExport } from './export';
import { groupOf, hasMember, isGroup } from './group';
import { editGroup, newGroup } from './group-editor';
import { changeGroup, loadMembers, reportLeftOut } from './group-store';
import { copyCard, destroyCard, loadCard, loadWritableBooks, parseReference, referenceTo } from './store';

const messages = text.contacts;

interface Shown {
  account: Id;
  card: Card;
  members: Record<'direct' | 'all', Card[]>;
  /** Whether the user may change a card of this account. */
  mayWrite: (card: Card) => boolean;
  /** All that the account has. */
  groups: Card[];
}

export function CardPane({ reference, groups }: { reference: string; groups: Card[] }) {
  const { account, id } = parseReference(reference);
  const load = async () => {
    const card = await loadCard(account, id);
    if (!card) return null;
    const writable = account === accountId() ? undefined : await loadWritableBooks(account);
    const mayWrite = ({ addressBookIds }: Card) => writable?.some((book) => addressBookIds?.[book.id]) ?? true;
    return { card, mayWrite, members: await loadMembers(account, card) };
  };
  const { value, error, reload } = useLoad(load, reference, ['ContactCard', 'AddressBook'], account);
  const close = () => navigateUp({ view: 'contacts' });
  useShortcuts({ u: close, Escape: close });
  return (
    <>
      <div class="bar contacts-actions">
        <IconButton icon={ArrowLeft} label={text.common.back} class="phone-only" onClick={close} />
        <h1 class="visually-hidden phone-only">{text.common.contacts}</h1>
        {value && <Actions account={account} groups={groups} {...value} />}
      </div>
      {error ? (
        <ErrorState error={error} onRetry={reload} />
      ) : value === undefined ? (
        <LoadingState />
      ) : value ? (
        <CardDetails
          account={account}
          card={value.card}
          members={value.members.direct}
          groups={groups.filter((group) => hasMember(group, value.card))}
        />
      ) : (
        <EmptyState icon={UserX} title={messages.gone} />
      )}
    </>
  );
}

function Actions(shown: Shown) {
  const { account, card, members } = shown;
  const [mayWrite, title] = [shown.mayWrite(card), titleOf(card)];
  const recipients = groupOf(title, members.all.length > 0 ? members.all : [card]);
  const write = () => {
    compose({ to: recipients.addresses });
    reportLeftOut(recipients);
  };
  const edit = () => (isGroup(card) ? editGroup(account, card, members.direct) : editContact(account, card));
  const copy = async () => showToast((await copyCard(account, card.id)) ? messages.copied : messages.alreadyCopied);
  const save = () => exportCards(account, { ids: [card, ...members.all].map(({ id }) => id) }, title);
  const names = isGroup(card) ? messages.groups : messages;
  return (
    <>
      {recipients.addresses.length > 0 && (
        <Button icon={SquarePen} onClick={write}>
          {recipients.addresses.length > 1 ? messages.writeToAll : messages.write}
        </Button>
      )}
      {mayWrite && (
        <Button icon={Pencil} onClick={() => run(edit())}>
          {messages.edit}
        </Button>
      )}
      {!mayWrite && (
        <Button icon={UserPlus} onClick={() => run(copy())}>
          {messages.copy}
        </Button>
      )}
      <span class="spacer" />
      {mayWrite && account !== accountId() && (
        <IconButton icon={UserPlus} label={messages.copy} onClick={() => run(copy())} />
      )}
      {mayWrite && !isGroup(card) && (
        <Menu icon={Users} label={messages.groups.choose} items={() => groupItems(shown)} />
      )}
      {mayExport(account) && (
        <IconButton
          icon={Download}
          label={isGroup(card) ? messages.export.group : messages.export.card}
          onClick={() => run(save())}
        />
      )}
      {mayWrite && <IconButton icon={Trash2} label={names.delete} onClick={() => run(remove(account, card))} />}
    </>
  );
}

/** Each group takes the card in, or removes it. */
function groupItems({ account, card, groups, mayWrite }: Shown): MenuItems {
  const setMember = (group: Card, isMember: boolean) =>
    changeGroup(account, group.id, isMember ? { added: [card] } : { removed: [card] });
  const items = groups.filter(mayWrite).map((group) => {
    const [label, isChecked] = [titleOf(group) || messages.unnamed, hasMember(group, card)];
    const toggle = async () => {
      await setMember(group, !isChecked);
      const message = isChecked ? messages.groups.removed(label) : messages.groups.added(label);
      showToast(message, { undo: () => setMember(group, isChecked) });
    };
    return { label, isChecked, onSelect: () => run(toggle()) };
  });
  const place = { account, bookId: Object.keys(card.addressBookIds ?? {})[0] };
  return [
    ...items,
    items.length > 0 && 'separator',
    { label: messages.groups.create, icon: Plus, onSelect: () => run(newGroup(place, [card])) },
  ];
}

async function remove(account: Id, card: Card): Promise<void> {
  const names = isGroup(card) ? messages.groups : messages;
  const question = account === accountId() ? names.deleteQuestion : names.deleteSharedQuestion;
  if (!(await confirm(names.delete, question(titleOf(card) || messages.unnamed)))) return;
  await destroyCard(account, card.id);
  if (route.value.view === 'contacts' && route.value.cardId === referenceTo(account, card.id))
    navigateUp({ view: 'contacts' });
  showToast(names.deleted);
}
