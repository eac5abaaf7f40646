// The name of the cache with the copy of recent mail.
import { accountId, session } from '../jmap/session';
import { isOwnDevice, mayStore } from '../own-device';
import { MAIL_CACHE_PREFIX } from './stores';

/** `undefined` while this browser may have no copy. The address and the id are both in it, since either may be used again. */
export function copyName(): string | undefined {
  const isAllowed = isOwnDevice.peek() && mayStore();
  return isAllowed ? `${MAIL_CACHE_PREFIX}${accountId()} ${session().username}` : undefined;
}
