// Chooses and orders what completes the recipient that the user is typing. No I/O.
import type { Address } from '../jmap/types';
import { fold } from '../text/fold';
import { addressesOf, componentText, isDistributionList, nameOf, valuesOf, type Card } from './card';
import type { Group } from './group';

/** `isCollected` is true if the address is known only from sent mail. */
export type Suggestion = { address: Address; isCollected: boolean } | { group: Group };

export interface Candidates {
  cards: Card[];
  groups: Group[];
  /** Whom the user has written to, the most likely one first. */
  written: Address[];
}

export const SUGGESTIONS_MAX = 20;
/** It lifts an address over better matches, but not from the inside of a word to its start. */
const WRITTEN_BONUS = 1.5;

/** Lower is better: the word starts a text, starts a word of it, or is somewhere in it. */
function distance(word: string, texts: string[]): number {
  const startsWord = (value: string) => value.split(/[\s.,_+'"(-]+/).some((part) => part.startsWith(word));
  if (texts.some((value) => value.startsWith(word))) return 0;
  if (texts.some(startsWord)) return 1;
  return texts.some((value) => value.includes(word)) ? 3 : Infinity;
}

/** `Infinity` unless each word is in one of the texts. */
function scoreOf(words: string[], texts: string[]): number {
  const folded = texts.map(fold);
  return words.reduce((sum, word) => sum + distance(fold(word), folded), 0);
}

/** The whole name of a group means the group. */
export function groupScore(words: string[], name: string): number {
  return fold(words.join(' ')) === fold(name.trim()) ? -Infinity : scoreOf(words, [name]);
}

/** Among equal matches, those written to come first, then groups, then cards. An address has the name of its first card. */
export function rankSuggestions(words: string[], { cards, groups, written }: Candidates): Suggestion[] {
  const best = new Map<string | Group, { suggestion: Suggestion; score: number; bonus: number }>();
  for (const address of written) {
    const score = scoreOf(words, [address.name ?? '', address.email]);
    best.set(address.email.toLowerCase(), { suggestion: { address, isCollected: true }, score, bonus: WRITTEN_BONUS });
  }
  for (const group of groups)
    best.set(group, { suggestion: { group }, score: groupScore(words, group.name), bonus: 0 });
  for (const card of cards) {
    const nicknames = valuesOf(card.nicknames).map(({ name }) => name);
    // The name of a list stands for all its addresses, and never for one.
    const names = isDistributionList(card)
      ? []
      : [nameOf(card), componentText(card.name ?? {}, ['given', 'surname']), ...nicknames];
    for (const { name, email } of addressesOf(card).filter((address) => address.email.includes('@'))) {
      const [known, score] = [best.get(email.toLowerCase()), scoreOf(words, [...names, email])];
      const old = known && 'address' in known.suggestion ? known.suggestion : undefined;
      const address = old && !old.isCollected ? old.address : { name: name ?? old?.address.name ?? null, email };
      best.set(email.toLowerCase(), {
        suggestion: { address, isCollected: false },
        score: Math.min(known?.score ?? Infinity, score),
        bonus: known?.bonus ?? 0,
      });
    }
  }
  return [...best.values()]
    .filter(({ score }) => score < Infinity)
    .sort((a, b) => a.score - a.bonus - (b.score - b.bonus) || 0)
    .slice(0, SUGGESTIONS_MAX)
    .map(({ suggestion }) => suggestion);
}
