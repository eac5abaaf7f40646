// The part of sharing that is not in the first load. `index.tsx` loads it.
export { AccessOverview } from './access-overview';
export { hasSharing } from './principals';
export { share } from './share-dialog';
