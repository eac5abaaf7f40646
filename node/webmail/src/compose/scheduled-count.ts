// How many messages are scheduled. The sidebar shows it, and `scheduled.tsx` counts them once it is loaded.
import { signal } from '@preact/signals';

export const scheduledCount = signal(0);
