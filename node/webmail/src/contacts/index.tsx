// What the rest of webmail uses of contacts.
export { ContactsView } from './contacts-view';
export { showOrAddContact } from './editor';
export { suggestAddresses } from './suggest';
