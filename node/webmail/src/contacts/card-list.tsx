// The rows of one page of cards. The list is one stop for Tab, and the arrow keys move within it.
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { Id } from '../jmap/types';
import { navigate } from '../router';
import { text } from '../text';
import { Avatar } from '../ui/avatar';
import { Link } from '../ui/button';
import { useShortcuts } from '../ui/shortcuts';
import { byPreference, titleOf, type Card } from './card';
import { isGroup } from './group';
import { referenceTo } from './store';

export function CardList({ account, cards, openReference }: { account: Id; cards: Card[]; openReference?: string }) {
  const list = useRef<HTMLUListElement>(null);
  const links = () => [...(list.current?.querySelectorAll('a') ?? [])];
  const openIndex = cards.findIndex(({ id }) => referenceTo(account, id) === openReference);
  const open = (index: number) => {
    const card = cards[index];
    if (card) navigate({ view: 'contacts', cardId: referenceTo(account, card.id) });
  };
  useShortcuts({ j: () => open(openIndex + 1), k: () => open(openIndex - 1) });
  useLayoutEffect(() => {
    links()[openIndex]?.scrollIntoView({ block: 'nearest' });
  }, [openIndex]);
  const onKeyDown = (event: KeyboardEvent) => {
    const index = links().findIndex((link) => link === event.target);
    const target = { ArrowDown: index + 1, ArrowUp: index - 1, Home: 0, End: cards.length - 1 }[event.key];
    if (target === undefined) return;
    event.preventDefault();
    links()[target]?.focus();
  };
  return (
    <ul ref={list} class="scroller contacts-list" aria-label={text.contacts.list} onKeyDown={onKeyDown}>
      {cards.map((card, index) => (
        <li key={card.id}>
          <Link
            to={{ view: 'contacts', cardId: referenceTo(account, card.id) }}
            isCurrent={index === openIndex}
            tabIndex={index === Math.max(openIndex, 0) ? 0 : -1}
          >
            <CardSummary card={card} />
          </Link>
        </li>
      ))}
    </ul>
  );
}

export function CardAvatar({ card }: { card: Card }) {
  return <Avatar name={titleOf(card)} email={byPreference(card.emails)[0]?.address ?? titleOf(card)} />;
}

export function CardSummary({ card }: { card: Card }) {
  const title = titleOf(card);
  const contact = byPreference(card.emails)[0]?.address ?? byPreference(card.phones)[0]?.number;
  const detail = isGroup(card) ? text.contacts.group : contact;
  return (
    <>
      <CardAvatar card={card} />
      <span class="contacts-summary">
        <span class="truncate">
          <bdi>{title || text.contacts.unnamed}</bdi>
        </span>
        {detail && detail !== title && (
          <span class="truncate faint">
            <bdi>{detail}</bdi>
          </span>
        )}
      </span>
    </>
  );
}
