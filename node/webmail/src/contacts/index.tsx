// What the rest of webmail uses of contacts. The composer imports `suggest.ts` itself, so that they are loaded together.
import type { Address } from '../jmap/types';
import { lazyModule } from '../lazy-module';
import { lazyComponent } from '../ui/lazy';
import { run } from '../ui/toast';

const contacts = lazyModule(() => import('./on-demand'));

export const ContactsView = lazyComponent(contacts, (module) => module.ContactsView, { isView: true });

export function showOrAddContact(address: Address): void {
  run(contacts.load().then((module) => module.showOrAddContact(address)));
}
