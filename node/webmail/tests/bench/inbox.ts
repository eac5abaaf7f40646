// Prepares the inbox of the benchmark.
import assert from 'node:assert/strict';
import { createWriteStream, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { QueryResponse } from '../../src/jmap/types';
import type { Cluster } from '../support/cluster';
import type { Account } from '../support/mail';
import { mboxEntry, UNREAD_MESSAGES } from './messages';

interface IndexStatus {
  nodes: { is_checking: boolean; waiting_accounts: number }[];
}

/** Imports `count` messages, unless an earlier run has done so in this cluster. Returns once the node is idle. */
export async function fillInbox(cluster: Cluster, account: Account, count: number): Promise<void> {
  const countFile = join(cluster.directory, 'inbox-count');
  if (!existsSync(countFile)) {
    console.error(`importing ${count} messages`);
    const mbox = join(cluster.directory, 'inbox.mbox');
    await pipeline(entries(count), createWriteStream(mbox));
    await cluster.run('import', account.address, mbox, '--inbox', mbox);
    rmSync(mbox);
    writeFileSync(countFile, String(count));
  }
  const kept = Number(readFileSync(countFile, 'utf8'));
  if (kept !== count)
    throw new Error(`${cluster.directory} has ${kept} messages: set MESSAGES=${kept}, or another CLUSTER`);
  assert.equal((await account.folder('Inbox'))?.totalEmails, count);
  console.error('waiting for the search index');
  while (await isIndexing(cluster)) await sleep(1000);
}

function* entries(count: number): Generator<string> {
  for (let number = 1; number <= count; number++) yield mboxEntry(number, count);
}

async function isIndexing(cluster: Cluster): Promise<boolean> {
  const { nodes } = JSON.parse(await cluster.run('index', 'status', '--json')) as IndexStatus;
  return nodes.some((node) => node.is_checking || node.waiting_accounts > 0);
}

/** Undoes the reading of the last turn, so that each client has to mark what it opens. */
export async function markNewestUnread(account: Account): Promise<void> {
  const { ids } = await account.call<QueryResponse>('Email/query', {
    sort: [{ property: 'receivedAt', isAscending: false }],
    limit: UNREAD_MESSAGES,
  });
  await account.call('Email/set', { update: Object.fromEntries(ids.map((id) => [id, { 'keywords/$seen': null }])) });
}
