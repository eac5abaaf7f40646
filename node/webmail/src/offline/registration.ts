// Registers the service worker while something needs it, and sends it requests.
import { isOwnDevice, mayStore } from '../own-device';
import type { WorkerReply, WorkerRequest } from './protocol';
import { currentRegistration, NOTIFICATIONS_CACHE } from './stores';

/** A worker that the browser has ended does not reply. */
const REPLY_TIMEOUT_MS = 60_000;

/** A private window may have none. */
export const supportsWorker = () => 'serviceWorker' in navigator;

/** Runs one task at a time in all tabs, so that none removes a worker that another is about to use. */
async function inTurn<T>(task: () => Promise<T>): Promise<T> {
  return await navigator.locks.request('service worker', task);
}

/** Resolves to the reply to `request`, if there is one. */
export function requireWorker(request?: WorkerRequest): Promise<WorkerReply | undefined> {
  return inTurn(async () => {
    if (!mayStore() || !(request ?? isOwnDevice.peek())) return undefined;
    const registration = await navigator.serviceWorker.register('/service-worker.js');
    const worker = registration.active ?? registration.waiting ?? registration.installing;
    return request && worker ? ask(await activated(worker), request) : undefined;
  });
}

/** Sends `request` to a worker that is there, and removes that if nothing needs it any more. */
export function releaseWorker(request?: WorkerRequest): Promise<void> {
  return inTurn(async () => {
    const registration = await currentRegistration();
    if (request && registration?.active) await ask(registration.active, request);
    if (registration && !isOwnDevice.peek() && !(await caches.has(NOTIFICATIONS_CACHE)))
      await registration.unregister();
  });
}

async function activated(worker: ServiceWorker): Promise<ServiceWorker> {
  while (worker.state !== 'activated') {
    if (worker.state === 'redundant') throw new Error('the service worker was not installed');
    await new Promise((resolve) => worker.addEventListener('statechange', resolve, { once: true }));
  }
  return worker;
}

function ask(worker: ServiceWorker, request: WorkerRequest): Promise<WorkerReply> {
  const { port1, port2 } = new MessageChannel();
  worker.postMessage(request, [port2]);
  return new Promise<WorkerReply>((resolve) => {
    port1.onmessage = ({ data }: MessageEvent<WorkerReply>) => resolve(data);
    setTimeout(() => resolve({ hasFailed: true }), REPLY_TIMEOUT_MS);
  }).finally(() => port1.close());
}
