// Keeps the browser's push subscription and that of the server (RFC 8620 7.2) alive, and equal.
//
// The server shows a subscription only to the sign-in that has made it, so all that it lists are this browser's. Their
// `deviceClientId` is a digest of the browser's endpoint, which the server never returns.
import type { GetResponse, Id, SetResponse } from '../../jmap/types';
import { RENEWAL_INTERVAL_MS, SUBSCRIBE_TIMEOUT_MS, SUBSCRIPTION_MS, VERIFICATION_TIMEOUT_MS } from '../limits';
import { pushKeyOf } from '../protocol';
import { scope } from './scope';
import { digest, type Server } from './server';

/** Unlike `EmailDelivery`, it does not change with drafts, sent mail and spam, for which there would be nothing to show. */
const TYPES = ['holdfast.invalid:InboxDelivery'];

interface Subscription {
  id: Id;
  deviceClientId: string;
  verificationCode: string | null;
}

/** By `Date.now()`. */
export interface Schedule {
  createdAtMs: number;
  dueAtMs: number;
}

/** Returns when it has to be called again. */
export async function maintain(server: Server, { createdAtMs }: Schedule): Promise<Schedule> {
  const [key, nowMs] = [pushKeyOf(server.session), Date.now()];
  if (!key || !('pushManager' in scope.registration)) return { createdAtMs, dueAtMs: nowMs + RENEWAL_INTERVAL_MS };
  // Where a firewall blocks the push service, a browser may never answer, and notifications would wait behind this.
  const timeout = new Promise<undefined>((resolve) => setTimeout(resolve, SUBSCRIBE_TIMEOUT_MS));
  const { endpoint, keys } = (await Promise.race([subscribeBrowser(key), timeout]))?.toJSON() ?? {};
  if (!endpoint) throw new Error('the push service does not answer');
  const [deviceClientId, all] = [await digest(endpoint), await subscriptions(server)];
  const isAwaited = nowMs < createdAtMs + VERIFICATION_TIMEOUT_MS;
  const own = all.find((it) => it.deviceClientId === deviceClientId && (it.verificationCode !== null || isAwaited));
  const destroy = all.filter((it) => it !== own).map(({ id }) => id);
  const expires = new Date(nowMs + SUBSCRIPTION_MS).toISOString().replace(/\.\d+/, '');
  if (own) {
    await change(server, { update: { [own.id]: { expires } }, destroy });
    return { createdAtMs, dueAtMs: nowMs + (own.verificationCode ? RENEWAL_INTERVAL_MS : VERIFICATION_TIMEOUT_MS) };
  }
  await change(server, { create: { own: { deviceClientId, url: endpoint, keys, types: TYPES } }, destroy });
  return { createdAtMs: nowMs, dueAtMs: nowMs + VERIFICATION_TIMEOUT_MS };
}

/** The site's key changes when a node is removed, and a subscription is bound to its key. */
async function subscribeBrowser(key: string): Promise<PushSubscription> {
  const { pushManager } = scope.registration;
  const text = atob(key.replaceAll('-', '+').replaceAll('_', '/'));
  const applicationServerKey = Uint8Array.from(text, (character) => character.charCodeAt(0));
  const old = await pushManager.getSubscription();
  const oldKey = new Uint8Array(old?.options.applicationServerKey ?? new ArrayBuffer(0));
  if (old && oldKey.join() === applicationServerKey.join()) return old;
  await old?.unsubscribe();
  return pushManager.subscribe({ userVisibleOnly: true, applicationServerKey });
}

export function verify(server: Server, id: Id, verificationCode: string): Promise<void> {
  return change(server, { update: { [id]: { verificationCode } } });
}

export async function destroyAll(server: Server): Promise<void> {
  const destroy = (await subscriptions(server)).map(({ id }) => id);
  if (destroy.length > 0) await change(server, { destroy });
}

async function subscriptions(server: Server): Promise<Subscription[]> {
  return (await server.send<[GetResponse<Subscription>]>(['PushSubscription/get', { ids: null }]))[0].list;
}

async function change(server: Server, args: Record<string, unknown>): Promise<void> {
  const [{ notCreated, notUpdated }] = await server.send<[SetResponse]>(['PushSubscription/set', args]);
  const [error] = Object.values({ ...notCreated, ...notUpdated });
  if (error) throw new Error(`the server refuses the push subscription: ${error.description ?? error.type}`);
}
