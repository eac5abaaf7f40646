// Puts mail into a cluster and reads it back, without the browser.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import type { GetResponse, Mailbox, QueryResponse, Session } from '../../src/jmap/types';
import { PASSWORD, type Cluster } from './cluster';

let messageCount = 0;

/** A message with these header fields, and usable values for the rest. */
export function message(fields: Record<string, string>, body = 'Hello.'): string {
  const all = {
    From: 'Ann Lee <ann@example.org>',
    To: 'user1@demo.test',
    Date: new Date().toUTCString(),
    'Message-ID': `<${++messageCount}@example.org>`,
    'Content-Type': 'text/plain; charset=utf-8',
    ...fields,
  };
  return [...Object.entries(all).map(([name, value]) => `${name}: ${value}`), '', body].join('\n');
}

/** An account, as another mail client sees it at the last node. */
export class Account {
  readonly address: string;
  private session?: Session;

  constructor(
    private readonly cluster: Cluster,
    private readonly user: number,
    /** The shared account that the user's calls are for. */
    private readonly owner?: string,
  ) {
    this.address = `user${user}@demo.test`;
  }

  /** The account with this address, as this user sees it. */
  in(owner: string): Account {
    return new Account(this.cluster, this.user, owner);
  }

  /** Delivers by LMTP. */
  async deliver(...messages: (string | Buffer)[]): Promise<void> {
    const socket = connect({
      port: this.cluster.port(this.cluster.nodes.length, 'lmtp'),
      host: '127.0.0.1',
      noDelay: true,
    });
    const lines = createInterface(socket)[Symbol.asyncIterator]();
    const exchange = async (command?: string) => {
      if (command !== undefined) socket.write(`${command}\r\n`, 'latin1');
      let line = '';
      while (!/^\d{3} /.test(line)) line = (await lines.next()).value ?? '421 closed';
      assert.match(line, /^[23]/);
    };
    await exchange();
    await exchange('LHLO test.example');
    for (const content of messages) {
      const data = Buffer.from(content)
        .toString('latin1')
        .replace(/\r?\n/g, '\r\n')
        .replace(/(^|\n)\./g, '$1..');
      for (const command of [
        'MAIL FROM:<ann@example.org>',
        `RCPT TO:<${this.owner ?? this.address}>`,
        'DATA',
        `${data}\r\n.`,
      ]) {
        await exchange(command);
      }
    }
    socket.end('QUIT\r\n');
  }

  async call<T>(name: string, args: Record<string, unknown>): Promise<T> {
    this.session ??= JSON.parse(await this.http('/.well-known/jmap')) as Session;
    const { accounts, capabilities, primaryAccounts } = this.session;
    const accountId = this.owner
      ? Object.keys(accounts).find((id) => accounts[id]?.name === this.owner)
      : Object.values(primaryAccounts)[0];
    const using = Object.keys(capabilities);
    const body = await this.http(
      '/jmap/api',
      JSON.stringify({ using, methodCalls: [[name, { accountId, ...args }, '0']] }),
    );
    const [kind, response] = (JSON.parse(body) as { methodResponses: [string, T][] }).methodResponses[0] ?? [];
    assert.equal(kind, name, body);
    return response as T;
  }

  async folder(name: string): Promise<Mailbox | undefined> {
    return (await this.call<GetResponse<Mailbox>>('Mailbox/get', { ids: null })).list.find(
      (other) => other.name === name,
    );
  }

  /** The emails of a folder, newest first, with their bodies. */
  async emailsIn<T = { subject: string }>(folder: string, properties = ['subject']): Promise<T[]> {
    const filter = { inMailbox: (await this.folder(folder))?.id ?? 'none' };
    const { ids } = await this.call<QueryResponse>('Email/query', {
      filter,
      sort: [{ property: 'receivedAt', isAscending: false }],
    });
    return (await this.call<GetResponse<T>>('Email/get', { ids, properties, fetchAllBodyValues: true })).list;
  }

  async http(path: string, body?: string | Buffer, type = 'application/json'): Promise<string> {
    const sending = request({
      host: '127.0.0.1',
      port: this.cluster.port(this.cluster.nodes.length, 'https'),
      path,
      method: body === undefined ? 'GET' : 'POST',
      auth: `${this.address}:${PASSWORD}`,
      headers: { 'Content-Type': type },
      // The test has just started this server itself.
      rejectUnauthorized: false,
    }).end(body);
    const [response] = (await once(sending, 'response')) as [IncomingMessage];
    return text(response);
  }
}
