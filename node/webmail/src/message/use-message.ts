// Gives components messages from a cache. Only the account that was used last has one, so memory stays bounded.
import { useLayoutEffect, useState } from 'preact/hooks';
import type { Id } from '../jmap/types';
import { isReadingCopy, until } from '../offline/state';
import type { Loaded } from '../ui/use-load';
import { MessageCache } from './cache';
import { readMessages, required, type Message } from './message';

let latest: { accountId: Id; cache: MessageCache } | undefined;

export function messageCache(accountId: Id): MessageCache {
  if (latest?.accountId !== accountId)
    latest = { accountId, cache: new MessageCache((ids, options) => readMessages(accountId, ids, options)) };
  return latest.cache;
}

export async function loadMessage(accountId: Id, id: Id): Promise<Message> {
  const message = await messageCache(accountId).load(id);
  if (message ?? !isReadingCopy.peek()) return required(message);
  await until(() => !isReadingCopy.value);
  return loadMessage(accountId, id);
}

/** Unlike with `useLoad`, a cached message is there at the first render. The ids must not change. */
export function useMessage(accountId: Id, id: Id): Loaded<Message> {
  const [state, setState] = useState<{ value?: Message; error?: unknown }>(() => ({
    value: messageCache(accountId).get(id),
  }));
  const reload = () => {
    setState({});
    loadMessage(accountId, id).then(
      (value) => setState({ value }),
      (error: unknown) => setState({ error }),
    );
  };
  useLayoutEffect(() => {
    if (!state.value) reload();
  }, []);
  return { ...state, reload };
}
