// The part of contacts that is not in the first load. `index.tsx` loads it.
export { ContactsView } from './contacts-view';
export { showOrAddContact } from './editor';
