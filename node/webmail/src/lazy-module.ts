// Loads a module on demand, through a failover.
//
// A browser remembers a failed `import()` until the page is loaded again, also for the files that the module imports. So the
// files are first fetched into the HTTP cache, which can be repeated, and are imported from there.
import { signal, type ReadonlySignal } from '@preact/signals';
import { delay } from './jmap/connection';
import { ConnectionError } from './jmap/errors';
import { ReloadNeeded } from './text/error';

/** A failover is over within these. */
const RETRY_DELAYS_MS = [200, 500, 1_000, 2_000, 3_000, 5_000];
const FILE_TIMEOUT_MS = 60_000;
const PREFETCH_PAUSE_MS = 5_000;

/** The forms in which the bundler writes imports. */
const DYNAMIC_IMPORT = /\bimport\("\.\/([\w-]+\.js)"\)/;
const STATIC_IMPORTS = /\b(?:from|import)"\.\/(chunk-\w+\.js)"/g;

export interface LazyModule<Module> {
  /** `undefined` until it is loaded. */
  readonly loaded: ReadonlySignal<Module | undefined>;
  /** Fails with a `ConnectionError`, after which it can be called again, or with `ReloadNeeded`. */
  readonly load: () => Promise<Module>;
  /** Loads it in the background, for as long as that takes. */
  readonly prefetch: () => void;
}

/** `importModule` must have the form `() => import('./name')`, since the name of the file is taken from its source. */
export function lazyModule<Module>(importModule: () => Promise<Module>): LazyModule<Module> {
  const loaded = signal<Module | undefined>(undefined);
  let loading: Promise<Module> | undefined;
  let isPrefetching = false;
  const attempt = async () => {
    const name = DYNAMIC_IMPORT.exec(String(importModule))?.[1];
    if (name) await fetchModule(name);
    return (loaded.value = await importModule().catch((error: unknown) => {
      console.error(error);
      throw new ReloadNeeded();
    }));
  };
  const load = () =>
    (loading ??= attempt().catch((error: unknown) => {
      loading = undefined;
      throw error;
    }));
  const keepLoading = () => {
    load().catch((error: unknown) => {
      if (error instanceof ConnectionError) setTimeout(keepLoading, PREFETCH_PAUSE_MS);
    });
  };
  const prefetch = () => {
    if (!isPrefetching) keepLoading();
    isPrefetching = true;
  };
  return { loaded, load, prefetch };
}

/** The bundler makes a module import all chunks that it needs, also the indirect ones. */
async function fetchModule(name: string): Promise<void> {
  const chunks = Array.from((await fetchAsset(name)).matchAll(STATIC_IMPORTS), ([, chunk = '']) => chunk);
  const isInPage = (chunk: string) => document.querySelector(`link[rel=modulepreload][href$="/${chunk}"]`);
  await Promise.all(chunks.filter((chunk) => !isInPage(chunk)).map(fetchAsset));
}

/** It leaves `connection` alone: an asset may come from the cache, and needs no sign-in. */
export async function fetchAsset(name: string): Promise<string> {
  for (let failures = 0; ; failures++) {
    const response = await fetch(`/assets/${name}`, { signal: AbortSignal.timeout(FILE_TIMEOUT_MS) }).catch(
      () => undefined,
    );
    // An upgrade has replaced the assets.
    if (response?.status === 404) throw new ReloadNeeded();
    const source = response?.ok ? await response.text().catch(() => undefined) : undefined;
    if (source !== undefined) return source;
    const delayMs = RETRY_DELAYS_MS[failures];
    if (delayMs === undefined) throw new ConnectionError();
    await delay(delayMs);
  }
}
