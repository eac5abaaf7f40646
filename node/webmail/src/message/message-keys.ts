// The keys that go through the messages of a conversation, also through those that are folded away.
import type { RefObject } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import type { Id } from '../jmap/types';
import type { CachedEmail } from '../store/emails';
import { useShortcuts } from '../ui/shortcuts';

export function useMessageKeys(
  scroller: RefObject<HTMLElement | null>,
  emails: CachedEmail[],
  folding: { isExpanded: (id: Id) => boolean; setExpanded: (emails: CachedEmail[], isOn: boolean) => void },
): void {
  const [target, setTarget] = useState<{ id: Id }>();
  useLayoutEffect(() => {
    const card = target && scroller.current?.querySelector<HTMLElement>(`[data-email="${CSS.escape(target.id)}"]`);
    card?.focus({ preventScroll: true });
    card?.scrollIntoView();
  }, [target]);

  /** The message with the focus, or else the first expanded one that is not above the screen. */
  const currentId = () => {
    const cards = [...(scroller.current?.querySelectorAll<HTMLElement>('[data-email]') ?? [])];
    const top = scroller.current?.getBoundingClientRect().top ?? 0;
    const isRead = (card: HTMLElement) =>
      folding.isExpanded(card.dataset.email ?? '') && card.getBoundingClientRect().bottom > top;
    return (cards.find((card) => card.contains(document.activeElement)) ?? cards.find(isRead))?.dataset.email;
  };
  const step = (direction: 1 | -1) => {
    const current = currentId();
    const index = emails.findIndex(({ id }) => id === current);
    const email = emails[index + direction] ?? emails.at(index);
    if (!email) return;
    folding.setExpanded([email], true);
    setTarget({ id: email.id });
  };
  useShortcuts({ n: () => step(1), p: () => step(-1) }, () => emails.length > 1);
}
