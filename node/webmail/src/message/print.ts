// Prints messages. The code for that is loaded on demand.
import { lazyModule } from '../lazy-module';
import type { Message } from './message';

const printing = lazyModule(() => import('./print-frame'));

export async function printMessages(messages: Message[]): Promise<void> {
  await (await printing.load()).printMessages(messages);
}
