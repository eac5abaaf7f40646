// Levels of access, the sender in a shared account, and transfers between accounts against a server in memory.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { identitiesFor, OWNER, type Identity } from '../../src/compose/identities';
import { CORE, MAIL, openSession } from '../../src/jmap/session';
import type { IdSet } from '../../src/jmap/types';
import { presetOf, presetsOf, rightsOf } from '../../src/sharing/presets';
import { mailAccount } from '../../src/store/accounts';
import { transferEmails, undoTransfer } from '../../src/store/email-transfers';

test('each level of access is recognised, and other rights are none of them', () => {
  for (const type of ['Mailbox', 'AddressBook', 'Calendar'] as const)
    for (const preset of presetsOf(type)) assert.equal(presetOf(type, rightsOf(type, preset)), preset);
  assert.equal(presetOf('Mailbox', { mayReadItems: true, maySubmit: false }), 'read');
  assert.equal(presetOf('Mailbox', { mayReadItems: true, maySetSeen: true }), undefined);
  assert.equal(presetOf('Calendar', { mayReadFreeBusy: true, mayReadItems: false }), 'busy');
  assert.equal(presetOf('Mailbox', {}), undefined);
});

test('a shared address is the sender only in its own account', () => {
  const identity = (email: string, owner?: string) => ({ email, [OWNER]: owner }) as Identity;
  const all: [Identity, ...Identity[]] = [
    identity('ann@a.org'),
    identity('info@a.org', 'office'),
    identity('office@a.org', 'office'),
    identity('boss@a.org', 'boss'),
  ];
  const senders = (id: string) => identitiesFor(all, { id, name: `${id}@a.org` }).map(({ email }) => email);
  assert.deepEqual(['ann', 'office', 'reading'].map(senders), [
    ['ann@a.org'],
    ['office@a.org', 'info@a.org'],
    ['ann@a.org'],
  ]);
});

const session = {
  state: '',
  apiUrl: '/api',
  primaryAccounts: { [MAIL]: 'own' },
  capabilities: { [CORE]: { maxObjectsInSet: 500 } },
};

/** The folders of each email, by account and id. A copy keeps its id. */
const server = { emails: new Map<string, IdSet>(), refused: '' };

interface Arguments {
  accountId: string;
  ids?: string[];
  create?: Record<string, { id: string; mailboxIds: IdSet }>;
  update?: Record<string, Record<string, true | null>>;
  destroy?: string[];
}

function respond(name: string, { accountId, ids = [], create = {}, update = {}, destroy = [] }: Arguments): unknown {
  const key = (id: string) => `${accountId} ${id}`;
  if (name === 'Email/get')
    return { list: ids.map((id) => ({ id, mailboxIds: server.emails.get(key(id)), keywords: {} })) };
  const copied = Object.values(create).filter(({ id }) => id !== server.refused);
  for (const { id, mailboxIds } of copied) server.emails.set(key(id), mailboxIds);
  for (const [id, patch] of Object.entries(update)) {
    const changes = Object.entries(patch).map(([path, value]) => [path.replace('mailboxIds/', ''), value] as const);
    const folders = Object.entries({ ...server.emails.get(key(id)), ...Object.fromEntries(changes) });
    server.emails.set(key(id), Object.fromEntries(folders.filter(([, isSet]) => isSet)) as IdSet);
  }
  for (const id of destroy) server.emails.delete(key(id));
  const created = Object.fromEntries(copied.map(({ id }) => [id, { id }]));
  return { created, notCreated: { [server.refused]: { type: 'overQuota' } } };
}

globalThis.fetch = ((url: string, { body }: { body: string }) => {
  const calls =
    url === session.apiUrl && (JSON.parse(body) as { methodCalls: [string, Arguments, string][] }).methodCalls;
  const methodResponses = calls && calls.map(([name, args, id]) => [name, respond(name, args), id]);
  return Promise.resolve({
    status: 200,
    text: () => JSON.stringify(calls ? { methodResponses, sessionState: '' } : session),
  });
}) as unknown as typeof fetch;

const BEFORE: [string, IdSet][] = [
  ['office a', { inbox: true }],
  ['office b', { inbox: true, work: true }],
];

async function moveInbox(refused: string) {
  await openSession();
  Object.assign(server, { emails: new Map(BEFORE), refused });
  const transfers = BEFORE.map(([key, mailboxIds]) => ({
    email: { id: key.slice(-1), threadId: '', mailboxIds, keywords: {} },
    leftIds: ['inbox'],
  }));
  return transferEmails(mailAccount('office'), transfers, { accountId: 'own', id: 'archive' });
}

test('a move to another account leaves only its folder, and can be undone', async () => {
  const moved = await moveInbox('');
  const expected = { 'office b': { work: true }, 'own a': { archive: true }, 'own b': { archive: true } };
  assert.deepEqual(Object.fromEntries(server.emails), expected);
  await undoTransfer(mailAccount('office'), mailAccount(), moved);
  assert.deepEqual(server.emails, new Map(BEFORE));
});

test('an email whose copy is refused stays where it is', async () => {
  await assert.rejects(moveInbox('a'), { type: 'overQuota' });
  const expected = { 'office a': { inbox: true }, 'office b': { work: true }, 'own b': { archive: true } };
  assert.deepEqual(Object.fromEntries(server.emails), expected);
});
