// The service worker, a bundle of its own. `../index.tsx` says when it exists, and what it may keep.
//
// Invariants
// - It imports nothing that reads `text` or needs a page.
// - It depends on no release of the page, so a new one takes over the open tabs at once.
import type { WorkerReply, WorkerRequest } from '../protocol';
import { addRoutes, handleFetch, preloadPages } from './files';
import { check, openNotification, receivePush, resubscribe, start, stop } from './notifications';
import { scope } from './scope';

let queue: Promise<unknown> = Promise.resolve();
/** A check that has not begun. It serves all tabs that ask meanwhile. */
let nextCheck: Promise<WorkerReply> | undefined;

/** Runs one task at a time. It never fails. */
function inTurn(task: () => Promise<void>): Promise<WorkerReply> {
  const done = queue.then(task).then(
    () => ({ hasFailed: false }),
    (error: unknown) => {
      console.error(error);
      return { hasFailed: true };
    },
  );
  queue = done;
  return done;
}

function serve(request: WorkerRequest): Promise<WorkerReply> {
  switch (request.type) {
    case 'start':
      return inTurn(() => start(request.accountId, request.texts));
    case 'stop':
      return inTurn(stop);
    case 'check':
      return (nextCheck ??= inTurn(() => {
        nextCheck = undefined;
        return check();
      }));
    default:
      return Promise.resolve({ hasFailed: true });
  }
}

scope.addEventListener('install', (event) => {
  event.waitUntil(Promise.all([addRoutes(event).catch(console.error), scope.skipWaiting()]));
});
scope.addEventListener('activate', (event) => event.waitUntil(Promise.all([preloadPages(), scope.clients.claim()])));
scope.addEventListener('fetch', handleFetch);
scope.addEventListener('message', (event) => {
  event.waitUntil(serve(event.data as WorkerRequest).then((reply) => event.ports[0]?.postMessage(reply)));
});
scope.addEventListener('push', (event) => {
  const payload = event.data?.text() ?? '';
  event.waitUntil(inTurn(() => receivePush(payload)));
});
scope.addEventListener('pushsubscriptionchange', (event) => event.waitUntil(inTurn(resubscribe)));
scope.addEventListener('notificationclick', (event) => event.waitUntil(openNotification(event.notification)));
