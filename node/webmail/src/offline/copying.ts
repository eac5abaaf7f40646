// The code that only the user's own device needs.
import { lazyModule } from '../lazy-module';

export const copying = lazyModule(() => import('./on-demand'));
