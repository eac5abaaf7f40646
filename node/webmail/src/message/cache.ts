// A bounded cache of messages, which reads them in batches. Reading never changes an email.
import type { Id } from '../jmap/types';
import type { Message } from './message';

export const CACHED_MESSAGES_MAX = 200;
export const CACHED_CHARACTERS_MAX = 16_000_000;
export const BATCH_MESSAGES_MAX = 16;
/** The pointer crosses several rows in this time. */
const PREFETCH_DELAY_MS = 25;
const PREFETCH_PAUSE_AFTER_FAILURE_MS = 5_000;

type Read = (ids: Id[], options: { retry: boolean }) => Promise<Message[]>;

export class MessageCache {
  /** The one that was used longest ago comes first. */
  private readonly entries = new Map<Id, { message: Message; characters: number }>();
  private characters = 0;
  private readonly prefetching = new Map<Id, Promise<unknown>>();
  /** The ids for the next prefetch, the latest last. */
  private wanted: Id[] = [];
  private isPrefetchDue = false;
  private nextBatch?: { ids: Id[]; messages: Promise<Message[]> };

  constructor(private readonly read: Read) {}

  get(id: Id): Message | undefined {
    const entry = this.entries.get(id);
    if (entry && this.entries.delete(id)) this.entries.set(id, entry);
    return entry?.message;
  }

  /** Calls within one task share a request. Resolves to `undefined` if the server does not have the message. */
  async load(id: Id): Promise<Message | undefined> {
    await this.prefetching.get(id);
    const cached = this.get(id);
    if (cached) return cached;
    if (!this.nextBatch || this.nextBatch.ids.length >= BATCH_MESSAGES_MAX) {
      const ids: Id[] = [];
      const messages = Promise.resolve().then(() => {
        this.nextBatch = undefined;
        return this.fetch(ids, true);
      });
      this.nextBatch = { ids, messages };
    }
    this.nextBatch.ids.push(id);
    return (await this.nextBatch.messages).find((message) => message.id === id);
  }

  /** One request runs at a time, for the latest ids. One that fails is not repeated. */
  prefetch(ids: Id[]): void {
    const missing = ids.filter((id) => !this.get(id) && !this.prefetching.has(id));
    this.wanted = [...this.wanted.filter((id) => !missing.includes(id)), ...missing].slice(-BATCH_MESSAGES_MAX);
    if (this.isPrefetchDue || this.wanted.length === 0) return;
    this.isPrefetchDue = true;
    setTimeout(() => void this.prefetchWanted(), PREFETCH_DELAY_MS);
  }

  private async prefetchWanted(): Promise<void> {
    const ids = this.wanted.splice(0).filter((id) => !this.entries.has(id));
    const outcome = this.fetch(ids, false).then(Boolean, () => false);
    for (const id of ids) this.prefetching.set(id, outcome);
    const hasWorked = await outcome;
    this.prefetching.clear();
    const resume = () => {
      this.isPrefetchDue = false;
      this.prefetch([]);
    };
    if (hasWorked) resume();
    else setTimeout(resume, PREFETCH_PAUSE_AFTER_FAILURE_MS);
  }

  private async fetch(ids: Id[], retry: boolean): Promise<Message[]> {
    const messages = ids.length > 0 ? await this.read(ids, { retry }) : [];
    for (const message of messages) if (message.id !== null) this.add(message.id, message);
    return messages;
  }

  private add(id: Id, message: Message): void {
    if (this.entries.has(id)) return;
    const characters = JSON.stringify(message).length;
    this.entries.set(id, { message, characters });
    this.characters += characters;
    for (const [oldId, old] of this.entries) {
      if (this.entries.size <= CACHED_MESSAGES_MAX && this.characters <= CACHED_CHARACTERS_MAX) break;
      this.entries.delete(oldId);
      this.characters -= old.characters;
    }
  }
}
