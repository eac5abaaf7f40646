// What the rest of webmail uses of contacts.
import type { Address, Id } from '../jmap/types';

export declare function ContactsView(props: { cardId?: Id }): null;
/** Addresses from the user's contacts and the site's people that match what was typed, best first. */
export declare function suggestAddresses(typed: string, signal: AbortSignal): Promise<Address[]>;
/** Opens the contact that has this address, or the editor for a new one. */
export declare function showOrAddContact(address: Address): void;
