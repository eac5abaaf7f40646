// A hook for data that only one view needs.
import { useEffect, useState } from 'preact/hooks';
import { onChange } from '../jmap/push';
import type { Id } from '../jmap/types';

export interface Loaded<T> {
  /** `undefined` until the first result. The old value stays while a new one is loading. */
  value?: T;
  error?: unknown;
  reload: () => void;
}

/** Runs `load` now, when `key` changes, and when the server reports a change of one of `types`, in `account` or any. */
export function useLoad<T>(load: () => Promise<T>, key = '', types: string[] = [], account?: Id): Loaded<T> {
  const [result, setResult] = useState<{ key: string; value?: T; error?: unknown }>();
  const [attempt, setAttempt] = useState(0);
  const reload = () => setAttempt((number) => number + 1);
  useEffect(() => onChange(types, reload, account), [account]);
  useEffect(() => {
    let isCurrent = true;
    const finish = (outcome: { value?: T; error?: unknown }) => {
      if (isCurrent) setResult({ key, ...outcome });
    };
    load().then(
      (value) => finish({ value }),
      (error: unknown) => finish({ error }),
    );
    return () => {
      isCurrent = false;
    };
  }, [key, attempt]);
  return { ...(result?.key === key && result), reload };
}
