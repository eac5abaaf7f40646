// What the rest of webmail uses of writing.
import { signal } from '@preact/signals';
import type { Address, Id } from '../jmap/types';

/** A stored email by its id, or an attached message by its blob. */
export type Original = { emailId: Id } | { blobId: Id };

export declare function compose(fields?: { to?: Address[] }): void;
export declare function composeMailto(url: string): void;
export declare function reply(original: Original, kind: 'reply' | 'replyAll' | 'forward' | 'forwardAsAttachment'): void;
export declare function openDraft(emailId: Id): void;
/** Sends the message of a mailto: URL without a composer, from the identity that is among `recipients`, or else the first. */
export declare function sendMailto(url: string, recipients: Address[]): Promise<void>;
/** Saves all open drafts on the server. Resolves to false, within seconds, if some text is only in this browser. */
export declare function saveDrafts(): Promise<boolean>;
export const scheduledCount = signal(0);
export declare function Composers(): null;
export declare function ScheduledView(): null;
/** The tab of the settings with names and signatures. */
export declare function IdentitySettings(): null;
