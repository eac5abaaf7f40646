// Loads the part of searching that the inbox does not need. No search has results before that.
import { lazyModule } from '../lazy-module';

export const searching = lazyModule(() => import('./on-demand'));
