// What the rest of webmail uses of sharing folders and address books.
import './sharing.css';

export { AccessOverview } from './access-overview';
export { hasSharing } from './principals';
export { share } from './share-dialog';
