// The pane of the open card, with what the user can do with it.
import { ArrowLeft, Pencil, SquarePen, Trash2, UserPlus, UserX } from 'lucide-preact';
import { compose } from '../compose';
import { accountId } from '../jmap/session';
import type { Address, Id } from '../jmap/types';
import { navigateUp, route } from '../router';
import { text } from '../text';
import { Button, IconButton } from '../ui/button';
import { confirm } from '../ui/dialog';
import { useShortcuts } from '../ui/shortcuts';
import { EmptyState, ErrorState, LoadingState } from '../ui/states';
import { run, showToast } from '../ui/toast';
import { useLoad } from '../ui/use-load';
import { addressesOf, isDistributionList, titleOf, type Card } from './card';
import { CardDetails } from './card-details';
import { editContact } from './editor';
import { copyCard, destroyCard, loadCard, loadMembers, loadWritableBooks, parseReference, referenceTo } from './store';

const messages = text.contacts;

export function CardPane({ reference }: { reference: string }) {
  const { account, id } = parseReference(reference);
  const load = async () => {
    const card = await loadCard(account, id);
    const writable = account === accountId() || !card ? undefined : await loadWritableBooks(account);
    const mayWrite = writable?.some((book) => card?.addressBookIds?.[book.id]) ?? true;
    return { card, mayWrite, members: card ? await loadMembers(account, card) : [] };
  };
  const { value, error, reload } = useLoad(load, reference, ['ContactCard', 'AddressBook'], account);
  const close = () => navigateUp({ view: 'contacts' });
  useShortcuts({ u: close, Escape: close });
  return (
    <>
      <div class="bar contacts-actions">
        <IconButton icon={ArrowLeft} label={text.common.back} class="phone-only" onClick={close} />
        <h1 class="visually-hidden phone-only">{text.common.contacts}</h1>
        {value?.card && <Actions account={account} {...value} card={value.card} />}
      </div>
      {error ? (
        <ErrorState error={error} onRetry={reload} />
      ) : !value ? (
        <LoadingState />
      ) : value.card ? (
        <CardDetails account={account} card={value.card} members={value.members} />
      ) : (
        <EmptyState icon={UserX} title={messages.gone} />
      )}
    </>
  );
}

function recipientsOf(card: Card, members: Card[]): Address[] {
  if (members.length > 0) return members.flatMap((member) => recipientsOf(member, []));
  return addressesOf(card).slice(0, isDistributionList(card) ? undefined : 1);
}

function Actions({
  account,
  card,
  members,
  mayWrite,
}: {
  account: Id;
  card: Card;
  members: Card[];
  mayWrite: boolean;
}) {
  const to = recipientsOf(card, members);
  const copy = async () => showToast((await copyCard(account, card.id)) ? messages.copied : messages.alreadyCopied);
  return (
    <>
      {to.length > 0 && (
        <Button icon={SquarePen} onClick={() => compose({ to })}>
          {to.length > 1 ? messages.writeToAll : messages.write}
        </Button>
      )}
      {mayWrite && (
        <Button icon={Pencil} onClick={() => run(editContact(account, card))}>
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
      {mayWrite && <IconButton icon={Trash2} label={messages.delete} onClick={() => run(remove(account, card))} />}
    </>
  );
}

async function remove(account: Id, card: Card): Promise<void> {
  const question = account === accountId() ? messages.deleteQuestion : messages.deleteSharedQuestion;
  if (!(await confirm(messages.delete, question(titleOf(card) || messages.unnamed)))) return;
  await destroyCard(account, card.id);
  if (route.value.view === 'contacts' && route.value.cardId === referenceTo(account, card.id))
    navigateUp({ view: 'contacts' });
  showToast(messages.deleted);
}
