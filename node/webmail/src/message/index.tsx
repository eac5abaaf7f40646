// What the rest of webmail uses of reading messages.
import type { ComponentChildren } from 'preact';
import type { CachedEmail } from '../store/emails';

/** `emails` is oldest first and never empty. It is mounted anew for each thread. `labels` go beside the subject. */
export declare function Conversation(props: {
  emails: CachedEmail[];
  labels: ComponentChildren;
  onJunk: () => Promise<void>;
}): null;
/** Loads what `Conversation` would show first. Called often: on hover, and for the neighbours of the cursor. */
export declare function prefetchConversation(emails: CachedEmail[]): void;
