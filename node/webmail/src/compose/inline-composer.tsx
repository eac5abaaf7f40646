// The place below the open conversation, where its answer is written.
import { useLayoutEffect } from 'preact/hooks';
import type { Id } from '../jmap/types';
import { Composer } from './composer';
import { expanded, isAmong, opening } from './dock';
import { LoadingComposer } from './loading-composer';
import { belongsInline, fitsInline, inline, openConversation, show } from './placement';

export function InlineComposer({ accountId, emails }: { accountId: Id; emails: { id: Id }[] }) {
  useLayoutEffect(() => {
    const conversation = (openConversation.value = { accountId, emails });
    // After a reload, the draft may be there before its conversation.
    const docked = expanded.value;
    if (docked && belongsInline(docked))
      show(docked, { takesFocus: Boolean(document.activeElement?.closest('.composer')) });
    return () => {
      if (openConversation.value === conversation) openConversation.value = undefined;
    };
  }, [accountId, emails.map(({ id }) => id).join()]);
  const draft = inline.value;
  if (fitsInline(opening.value?.original)) return <LoadingComposer isInline />;
  if (!draft || !isAmong(draft.content.peek().original, accountId, emails)) return null;
  return <Composer key={draft.key} draft={draft} place="inline" />;
}
