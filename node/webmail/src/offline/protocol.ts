// The messages between the page and the service worker. After an upgrade they may be of different releases, so only add to these.
import type { Session } from '../jmap/types';

/** The service worker has no catalogue. */
export interface NotificationTexts {
  locale: string;
  direction: 'ltr' | 'rtl';
  general: string;
  noSender: string;
  noSubject: string;
  /** The titles of summaries, by the number of messages. The last one is also for more. */
  counts: string[];
}

export type WorkerRequest =
  /** Switches notifications on for this account, or keeps them on. */
  | { type: 'start'; accountId: string; texts: NotificationTexts }
  | { type: 'stop' }
  /** Mail may have arrived. */
  | { type: 'check' };

/** The reply to a request that comes with a port. */
export interface WorkerReply {
  hasFailed: boolean;
}

/** The user has clicked a notification. */
export interface OpenRequest {
  type: 'open';
  path: string;
}

/** The site's VAPID key (RFC 9749), if it pushes new mail. Read receipts came in the same release as that type of push. */
export function pushKeyOf({ capabilities }: Session): string | undefined {
  const key = capabilities['urn:ietf:params:jmap:webpush-vapid']?.applicationServerKey as string | undefined;
  return 'urn:ietf:params:jmap:mdn' in capabilities ? key : undefined;
}
