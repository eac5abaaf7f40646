// The list against a server in memory, under random scrolling, new mail and removals.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { MAIL, CORE, openSession } from '../../src/jmap/session';
import { mailAccount } from '../../src/store/accounts';
import { ThreadList } from '../../src/store/thread-list';

const SCREEN_ROWS = 15;
const session = {
  state: '',
  apiUrl: '/api',
  primaryAccounts: { [MAIL]: 'A' },
  capabilities: { [CORE]: { maxObjectsInGet: 500 } },
};

/** Each email is a thread of its own, with the same id. */
const server = { ids: [] as string[], state: 0, requests: 0 };

function respond(body: string): unknown {
  type Arguments = { ids?: string[]; position: number; limit: number; properties?: string[] };
  let found: string[] = [];
  const methodResponses = (JSON.parse(body) as { methodCalls: [string, Arguments, string][] }).methodCalls.map(
    ([name, args, callId]) => {
      if (name === 'Email/query') {
        found = server.ids.slice(args.position, args.position + args.limit);
        return [
          name,
          { ids: found, position: args.position, total: server.ids.length, queryState: String(server.state) },
          callId,
        ];
      }
      const summary = args.properties?.includes('receivedAt') ? { receivedAt: '' } : {};
      return [
        name,
        { list: (args.ids ?? found).map((id) => ({ id, threadId: id, emailIds: [id], ...summary })) },
        callId,
      ];
    },
  );
  return { methodResponses, sessionState: '' };
}

globalThis.fetch = (async (url: string, { body }: { body: string }) => {
  server.requests++;
  const text = JSON.stringify(url === session.apiUrl ? respond(body) : session);
  // The response is on its way while the user goes on.
  await nextTurn();
  return { status: 200, text: () => text };
}) as unknown as typeof fetch;

async function settle(): Promise<void> {
  for (let turn = 0; turn < 30; turn++) await nextTurn();
  const { requests } = server;
  for (let turn = 0; turn < 5; turn++) await nextTurn();
  assert.equal(server.requests, requests, 'the list keeps sending requests');
}

for (const size of [3, 60, 100_000]) {
  test(`a list of ${size} ends up showing what the server has, in bounded memory`, async () => {
    await openSession();
    let seed = size;
    const random = (below: number) => (seed = (seed * 48271) % 2147483647) % Math.max(below, 1);
    server.ids = Array.from({ length: size }, (_, index) => `E${size}-${index}`);
    const cachedEmail = (id: string) => mailAccount().emails.get(id);
    const list = new ThreadList(mailAccount(), { filter: null });
    const removed = new Set<string>();
    let start = 0;
    for (let step = 1; step <= 600; step++) {
      const [kind, row] = [random(5), list.rows.value.get(start + random(SCREEN_ROWS))];
      if (kind === 0) start = random(server.ids.length);
      if (kind === 1) start = Math.max(Math.min(start + random(41) - 20, server.ids.length - 1), 0);
      if (kind === 2) {
        server.ids.unshift(`N${size}-${step}`);
        server.state++;
        list.refresh();
      }
      if (kind === 3 && row) {
        removed.add(row.threadId);
        const write = nextTurn().then(() => {
          server.ids.splice(server.ids.indexOf(row.threadId), 1);
          server.state++;
        });
        list.remove(new Set([row.threadId]), write);
      }
      list.show(start, start + SCREEN_ROWS);
      if (random(2) === 0) await nextTurn();
      const ids = [...list.rows.value.values()].map(({ threadId }) => threadId);
      assert.ok(!ids.some((id) => removed.has(id)), `a removed row is back in step ${step}`);
      assert.ok(ids.length < 600 && new Set(ids).size === ids.length && ids.every(cachedEmail));
      if (step % 10 !== 0) continue;
      await settle();
      const expected = server.ids.slice(start, start + SCREEN_ROWS);
      assert.deepEqual(
        expected.map((_, offset) => list.rows.value.get(start + offset)?.emailId),
        expected,
      );
      assert.equal(list.total.value, server.ids.length);
    }
    assert.ok(server.ids.filter(cachedEmail).length < 600);
    list.close();
  });
}
