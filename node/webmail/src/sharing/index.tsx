// What the rest of webmail uses of sharing folders, address books and calendars.
import { lazyModule } from '../lazy-module';
import type { Collection } from './grants';
import './sharing.css';

const sharing = lazyModule(() => import('./on-demand'));

export async function share(collection: Collection): Promise<unknown> {
  return (await sharing.load()).share(collection);
}
