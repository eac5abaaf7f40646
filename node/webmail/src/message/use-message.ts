// Gives components the messages of the page's one cache.
import { useLayoutEffect, useState } from 'preact/hooks';
import type { Id } from '../jmap/types';
import type { Loaded } from '../ui/use-load';
import { MessageCache } from './cache';
import { readMessages, required, type Message } from './message';

export const messageCache = new MessageCache(readMessages);

export async function loadMessage(id: Id): Promise<Message> {
  return required(await messageCache.load(id));
}

/** Unlike with `useLoad`, a cached message is there at the first render. `id` must not change. */
export function useMessage(id: Id): Loaded<Message> {
  const [state, setState] = useState<{ value?: Message; error?: unknown }>(() => ({ value: messageCache.get(id) }));
  const reload = () => {
    setState({});
    loadMessage(id).then(
      (value) => setState({ value }),
      (error: unknown) => setState({ error }),
    );
  };
  useLayoutEffect(() => {
    if (!state.value) reload();
  }, []);
  return { ...state, reload };
}
