// What the browser keeps between visits. Webmail also works where the storage is full or switched off.
import { effect, signal, type Signal } from '@preact/signals';

export function readStored(key: string): unknown {
  try {
    return JSON.parse(localStorage.getItem(key) ?? '') as unknown;
  } catch {
    return undefined;
  }
}

/** Returns whether the value is stored. */
export function writeStored(key: string, value: unknown): boolean {
  try {
    localStorage.setItem(key, JSON.stringify(value));
    return true;
  } catch {
    return false;
  }
}

export function storedKeys(prefix: string): string[] {
  try {
    return Object.keys(localStorage).filter((key) => key.startsWith(prefix));
  } catch {
    return [];
  }
}

export function removeStored(key: string): void {
  if (storedKeys(key).includes(key)) localStorage.removeItem(key);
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
