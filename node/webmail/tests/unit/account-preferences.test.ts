// The preferences of the account against a server in memory, with another device, lost responses and garbage.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Batch } from '../../src/jmap/request';
import { MAIL, openSession } from '../../src/jmap/session';
import {
  accountPreference,
  arePreferencesOnServer,
  isListOf,
  isOneOf,
  isString,
  preferencesLoaded,
  requestPreferences,
} from '../../src/store/account-preferences';

const session = { username: 'ann', state: '', apiUrl: '/api', primaryAccounts: { [MAIL]: 'A' }, capabilities: {} };
const server = { values: new Map<string, unknown>(), isOld: true, losesResponse: false, refusal: '' };

type Arguments = { ifInState?: string; update: Record<string, { value: unknown }> };

function answer(name: string, { ifInState, update }: Arguments): [string, unknown] {
  const state = () => JSON.stringify([...server.values]);
  if (server.isOld) return ['error', { type: 'unknownMethod' }];
  if (name === 'Preference/get')
    return [name, { state: state(), list: [...server.values].map(([id, value]) => ({ id, value })) }];
  if (ifInState !== state()) return ['error', { type: 'stateMismatch' }];
  for (const [id, { value }] of Object.entries(update)) {
    if (server.refusal) return [name, { newState: state(), notUpdated: { [id]: { type: server.refusal } } }];
    if (value === null) server.values.delete(id);
    else server.values.set(id, value);
  }
  return [name, { newState: state() }];
}

globalThis.fetch = (async (url: string, { body }: { body: string }) => {
  await nextTurn();
  if (url !== session.apiUrl) return { status: 200, text: () => JSON.stringify(session) };
  const { methodCalls } = JSON.parse(body) as { methodCalls: [string, Arguments, string][] };
  const methodResponses = methodCalls.map(([name, args, callId]) => [...answer(name, args), callId]);
  const status = server.losesResponse ? 503 : 200;
  server.losesResponse = false;
  return { status, text: () => JSON.stringify({ methodResponses, sessionState: '' }) };
}) as unknown as typeof fetch;

const storage: Record<string, string> = { 'ann preference density': '"compact"' };
Object.setPrototypeOf(storage, {
  getItem: (key: string) => storage[key] ?? null,
  setItem: (key: string, value: string) => (storage[key] = value),
  removeItem: (key: string) => Reflect.deleteProperty(storage, key),
});
Object.defineProperty(globalThis, 'localStorage', { value: storage, configurable: true });

const density = accountPreference('density', 'normal', isOneOf('compact', 'normal', 'wide'), { isCached: true });
const senders = accountPreference('senders', [], isListOf(isString));
const add = (sender: string) => senders.update((list) => [...new Set([...list, sender])]);
const copies = () => Object.entries(storage).filter(([key]) => key.startsWith('ann '));

async function read(): Promise<void> {
  const batch = new Batch();
  const accept = requestPreferences(batch);
  await batch.send();
  accept();
}

test("before the first response, a preference has the browser's copy", async () => {
  assert.equal(density.value, 'normal');
  await openSession();
  assert.equal(density.value, 'compact');
});

test('at an older node, changes stay in the browser', async () => {
  const change = add('early');
  await read();
  await Promise.all([change, preferencesLoaded()]);
  assert.deepEqual([senders.value, arePreferencesOnServer.value], [['early'], false]);
  assert.equal(storage['ann preference senders'], '["early"]');
});

test("the server's values replace the copies, and garbage counts as unset", async () => {
  server.isOld = false;
  server.values.set('density', 'wide').set('senders', ['a', 7]);
  await read();
  assert.deepEqual([density.value, senders.value, arePreferencesOnServer.value], ['wide', [], true]);
  assert.deepEqual(copies(), [['ann preference density', '"wide"']]);
});

test("changes show at once, and keep another device's change", async () => {
  server.values.set('senders', ['other']);
  const changes = [add('a'), add('b')];
  assert.deepEqual(senders.value, ['a', 'b']);
  await Promise.all(changes);
  assert.deepEqual(server.values.get('senders'), ['other', 'a', 'b']);
  assert.deepEqual(senders.value, ['other', 'a', 'b']);
});

test('a change whose response is lost takes effect once', async () => {
  server.losesResponse = true;
  await add('c');
  assert.deepEqual(server.values.get('senders'), ['other', 'a', 'b', 'c']);
});

test('a refused change is taken back, and does not hold up the next', async () => {
  server.refusal = 'overQuota';
  await assert.rejects(density.set('compact'), /cannot store more/);
  assert.equal(density.value, 'wide');
  server.refusal = '';
  await density.set('normal');
  assert.deepEqual([server.values.has('density'), copies()], [false, []]);
});
