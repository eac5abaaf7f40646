// The part of searching that is not in the first load. `module.ts` loads it.
export { complete } from './complete';
export { searchIn } from './context';
export { SearchProblem, showHelp } from './help';
export { findHits, scrollToHit } from './hits';
export { markText } from './marks';
export { findMatches, splitAt } from './matches';
export { ANYWHERE } from './operators';
export { SearchError } from './query';
export { editSaved, removeSaved } from './saved-editor';
export { Snippet } from './snippet';
