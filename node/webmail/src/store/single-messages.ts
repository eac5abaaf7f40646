// With conversations off, rows, routes and the cache treat each message as a thread of its own.
//
// The id of such a thread exists only in the client. The server's thread is the `threadId` of the email.
import type { Id } from '../jmap/types';

/** No id of the server has this character. */
const PREFIX = '~';

export function singleThreadId(emailId: Id): Id {
  return PREFIX + emailId;
}

/** `undefined` for a thread of the server. */
export function singleEmailId(threadId: Id): Id | undefined {
  return threadId.startsWith(PREFIX) ? threadId.slice(PREFIX.length) : undefined;
}
