// What the rest of webmail uses of searching.
import type { Id } from '../jmap/types';
import { lazyComponent } from '../ui/lazy';
import { ErrorState, LoadingState } from '../ui/states';
import { searching } from './module';
import './search.css';

export { Highlighted, highlightIn, Preview, scrollToHit, SearchTerms, useHits, type Hits } from './highlight';
export { searching } from './module';
export type { Filter } from './operators';
export type { Terms } from './query';
export { findSaved } from './saved';
export { SavedSearches, SaveSearchButton } from './saved-list';
export { SearchBox } from './search-box';

/** Stands for the results until the code and the folders are loaded. */
export const LoadingSearch = lazyComponent(searching, () => LoadingState, { isView: true });

/** Why a list cannot be shown. A mistake in a search comes with help. */
export function ListError({ error, accountId, onRetry }: { error: unknown; accountId?: Id; onRetry?: () => void }) {
  const module = searching.loaded.peek();
  return module && error instanceof module.SearchError ? (
    <module.SearchProblem error={error} accountId={accountId} />
  ) : (
    <ErrorState error={error} onRetry={onRetry} />
  );
}
