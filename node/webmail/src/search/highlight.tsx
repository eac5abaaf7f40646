// What rows and messages use to show why a search has found them.
import { createContext } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import type { Id } from '../jmap/types';
import type { Source } from '../mail/source';
import type { CachedEmail } from '../store/emails';
import { searching } from './module';
import type { Terms } from './query';

/** The terms of the search from which the conversation was opened. */
export const SearchTerms = createContext<Terms | undefined>(undefined);

/** The messages of a conversation that a search has found. Until `isComplete`, that is only the one of its row. */
export interface Hits {
  ids: Id[];
  isComplete: boolean;
}

export function Highlighted({ value, terms }: { value: string; terms?: string[] }) {
  const module = searching.loaded.peek();
  if (!module || !terms) return <>{value}</>;
  const parts = module.splitAt(value, module.findMatches(value, terms));
  return <>{parts.map((part, index) => (index % 2 === 0 ? part : <mark class="holdfast-hit">{part}</mark>))}</>;
}

/** For the text of a message, which is not rendered again. */
export function highlightIn(root: HTMLElement | null, terms: Terms | undefined): void {
  if (root && terms) searching.loaded.peek()?.markText(root, terms.body);
}

/** The preview of a row, which in a search is the part that matches. */
export function Preview({ source, email }: { source: Source; email: CachedEmail }) {
  const module = searching.loaded.peek();
  return module && source.terms?.body.length ? <module.Snippet source={source} email={email} /> : <>{email.preview}</>;
}

/** `undefined` unless the list is a search for single messages. `foundId` is the message of the row, if it is listed. */
export function useHits(source: Source, emails: CachedEmail[], foundId: Id | undefined): Hits | undefined {
  const [ids, setIds] = useState<Id[]>();
  const [module, { accountId, query, terms }] = [searching.loaded.peek(), source];
  // Mail that joins the open conversation must not scroll it again.
  const hasSeveral = useMemo(() => emails.length > 1, [emails.length > 0]);
  const known = foundId ? [foundId] : [];
  useEffect(() => {
    if (module && terms && hasSeveral)
      module.findHits(accountId, query.filter, terms, emails).then(setIds, () => setIds(known));
  }, [hasSeveral]);
  return terms && { ids: ids ?? known, isComplete: ids !== undefined || !hasSeveral };
}

export function scrollToHit(scroller: HTMLElement | null, emailId: Id | undefined): (() => void) | undefined {
  return scroller ? searching.loaded.peek()?.scrollToHit(scroller, emailId) : undefined;
}
