// The types of a service worker's global scope, as far as webmail uses it. TypeScript's own conflict with those of the DOM.

export interface ExtendableEvent extends Event {
  waitUntil(task: Promise<unknown>): void;
}

export interface FetchEvent extends ExtendableEvent {
  request: Request;
  preloadResponse?: Promise<Response | undefined>;
  respondWith(response: Promise<Response>): void;
}

export interface InstallEvent extends ExtendableEvent {
  addRoutes?: (rules: { condition: object; source: 'fetch-event' | 'network' }[]) => Promise<void>;
}

export interface WindowClient {
  url: string;
  focused: boolean;
  frameType: 'auxiliary' | 'top-level' | 'nested' | 'none';
  focus(): Promise<unknown>;
  postMessage(message: unknown): void;
}

interface Events {
  install: InstallEvent;
  activate: ExtendableEvent;
  fetch: FetchEvent;
  message: ExtendableEvent & { data: unknown; ports: MessagePort[] };
  push: ExtendableEvent & { data: { text(): string } | null };
  pushsubscriptionchange: ExtendableEvent;
  notificationclick: ExtendableEvent & { notification: Notification };
}

export interface Scope {
  registration: ServiceWorkerRegistration;
  clients: {
    claim(): Promise<void>;
    /** The one that had the focus last comes first. */
    matchAll(options: { type: 'window'; includeUncontrolled: boolean }): Promise<WindowClient[]>;
    openWindow(url: string): Promise<unknown>;
  };
  skipWaiting(): Promise<void>;
  addEventListener<Type extends keyof Events>(type: Type, listener: (event: Events[Type]) => void): void;
}

export const scope = globalThis as unknown as Scope;
