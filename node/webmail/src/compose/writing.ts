// The part of writing that is loaded on demand, for those parts that are in the first load.
import { lazyModule } from '../lazy-module';

export const writing = lazyModule(() => import('./on-demand'));
