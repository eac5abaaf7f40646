// How full the account is (RFC 9425).
import { call } from '../jmap/request';
import { accountId } from '../jmap/session';
import type { GetResponse } from '../jmap/types';
import { useLoad } from '../ui/use-load';

const NEARLY_FULL_SHARE = 0.9;

/** Sizes are in bytes, and `share` is from 0 to 1. The value is `null` for an account without a limit. */
export function useQuota() {
  const load = async () => {
    type Response = GetResponse<{ resourceType: string; used: number; hardLimit: number }>;
    const { list } = await call<Response>('Quota/get', { ids: null });
    const quota = list.find(({ resourceType }) => resourceType === 'octets');
    if (!quota) return null;
    const share = Math.min(quota.used / Math.max(quota.hardLimit, 1), 1);
    return { ...quota, share, isNearlyFull: share >= NEARLY_FULL_SHARE };
  };
  return useLoad(load, '', ['Quota'], accountId());
}
