// What the browser keeps. Webmail also works where the storage is full or switched off.
//
// A key that begins with an address belongs to that account. Its value ends with the tab, unless the user has marked the
// device as their own (`own-device.ts`). All other values stay.
import { effect, signal, type Signal } from '@preact/signals';

type Area = 'sessionStorage' | 'localStorage';

const AREAS: Area[] = ['sessionStorage', 'localStorage'];

let isFrozen = false;

function attempt<T>(area: Area, task: (storage: Storage) => T): T | undefined {
  try {
    return task(globalThis[area]);
  } catch {
    return undefined;
  }
}

/** The address of the account that a key belongs to. */
export function ownerOf(key: string): string | undefined {
  return /^(\S+@\S+) /.exec(key)?.[1];
}

/** While this key has a value, the other values of the account outlast the tab. */
export function ownDeviceKey(owner: string): string {
  return `${owner} own device`;
}

export function readStored(key: string): unknown {
  const read = (area: Area) => attempt(area, (storage) => JSON.parse(storage.getItem(key) ?? 'null') as unknown);
  return read('sessionStorage') ?? read('localStorage') ?? undefined;
}

/** Returns whether the value is stored. `owner` is for a value of an account whose key has no address. */
export function writeStored(key: string, value: unknown, owner = ownerOf(key)): boolean {
  if (isFrozen && owner) return false;
  const isLasting = !owner || key === ownDeviceKey(owner) || readStored(ownDeviceKey(owner)) !== undefined;
  const isStored = attempt(isLasting ? 'localStorage' : 'sessionStorage', (storage) => {
    storage.setItem(key, JSON.stringify(value));
    return true;
  });
  if (isStored) removeStored(key, [isLasting ? 'sessionStorage' : 'localStorage']);
  return isStored ?? false;
}

export function storedKeys(prefix: string, areas = AREAS): string[] {
  const keys = areas.flatMap((area) => attempt(area, (storage) => Object.keys(storage)) ?? []);
  return [...new Set(keys)].filter((key) => key.startsWith(prefix));
}

export function removeStored(key: string, areas = AREAS): void {
  for (const area of areas) attempt(area, (storage) => storage.removeItem(key));
}

/** From now on, this page stores nothing of an account. */
export function freezeStorage(): void {
  isFrozen = true;
}

export function isStorageFrozen(): boolean {
  return isFrozen;
}

/** A signal whose value the browser keeps. */
export function storedSignal<T>(key: string, initial: T): Signal<T> {
  const stored = readStored(key) as T | undefined;
  const value = signal(stored ?? initial);
  effect(() => {
    if (value.value === initial) removeStored(key);
    else writeStored(key, value.value);
  });
  return value;
}
