// The rule that a message suggests. No I/O.
import type { Address } from '../../jmap/types';
import { displayName, withoutBidiControls } from '../../text/format';
import { withoutPrefixes } from '../../text/subject-prefixes';
import { newRule, type Condition, type Rule } from './rule';

const NAME_CHARACTERS_MAX = 60;

export interface Example {
  from: Address[] | null;
  subject: string | null;
  /** The header `List-Id` (RFC 2919). */
  listId: string | null;
}

/** The rule has the first of the `suggestions` as its condition: the list, or else the sender. */
export function ruleLike({ from, subject, listId }: Example): { rule: Rule; suggestions: Condition[] } {
  const sender = from?.find(({ email }) => email.includes('@'));
  const list = (/<([^<>]+)>\s*$/.exec(listId ?? '')?.[1] ?? listId)?.trim();
  const topic = withoutPrefixes(subject, 'reply', 'forward');
  const candidates: Condition[] = [
    { field: 'list', operator: 'is', value: list ?? '' },
    { field: 'from', operator: 'is', value: sender?.email ?? '' },
    { field: 'subject', operator: 'contains', value: topic },
  ];
  const [suggestions, rule] = [candidates.filter(({ value }) => value !== ''), newRule()];
  const title = withoutBidiControls(list || (sender && displayName(sender)) || topic);
  const name = Array.from(title).slice(0, NAME_CHARACTERS_MAX).join('');
  return {
    rule: { ...rule, name, conditions: suggestions.length > 0 ? suggestions.slice(0, 1) : rule.conditions },
    suggestions,
  };
}
