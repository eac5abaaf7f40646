// The searches that the user has saved, in the order of their names.
import type { Id } from '../jmap/types';
import { accountPreference, isListOf, isRecord } from '../store/account-preferences';

export interface SavedSearch {
  id: string;
  name: string;
  query: string;
  /** The shared account that it searches. */
  accountId?: Id;
}

function isSavedSearch(value: unknown): value is SavedSearch {
  return (
    isRecord(value) && [value.id, value.name, value.query, value.accountId ?? ''].every((it) => typeof it === 'string')
  );
}

export const savedSearches = accountPreference<SavedSearch[]>('saved-searches', [], isListOf(isSavedSearch));

export function findSaved({ query, accountId }: { query: string; accountId?: Id }): SavedSearch | undefined {
  return savedSearches.value.find((saved) => saved.query === query && saved.accountId === accountId);
}
