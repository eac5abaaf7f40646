// Imports real messages. `CORPUS` names a directory with .eml files, at any depth.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Session, SetResponse } from '../../src/jmap/types';
import type { BodyValue } from '../../src/message/message';
import type { Account } from './mail';
import { sanitizedBodies } from './walls';

export const CORPUS = process.env.CORPUS;
export const BATCH_MESSAGES = 50;

export interface Sample {
  file: string;
  values: BodyValue[];
}

export function filesIn(directory: string): string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    return entry.isDirectory() ? filesIn(path) : path.endsWith('.eml') ? [path] : [];
  });
}

/** Imports the files, by default byte for byte, and returns them by the ids of their emails. */
export async function importFiles(
  account: Account,
  files: string[],
  read = (file: string): Buffer => readFileSync(file),
): Promise<Map<string, Sample>> {
  const session = JSON.parse(await account.http('/.well-known/jmap')) as Session;
  const uploadPath = `/jmap/upload/${Object.values(session.primaryAccounts)[0] ?? ''}/`;
  const mailboxIds = { [(await account.folder('Inbox'))?.id ?? '']: true };
  const samples = new Map<string, Sample>();
  for (let start = 0; start < files.length; start += BATCH_MESSAGES) {
    const [batch, emails] = [files.slice(start, start + BATCH_MESSAGES), {} as Record<string, unknown>];
    for (const [index, file] of batch.entries()) {
      // The import refuses what does not begin with a header field. Delivery would put one before it.
      const bytes = read(file);
      const trace = /^(From |[!-9;-~]+:)/.test(bytes.toString('latin1', 0, 999)) ? '' : 'Return-Path: <>\r\n';
      const uploaded = await account.http(uploadPath, Buffer.concat([Buffer.from(trace), bytes]), 'message/rfc822');
      const { blobId } = JSON.parse(uploaded) as { blobId: string };
      emails[`m${index}`] = { blobId, mailboxIds, keywords: { $seen: true } };
    }
    const { created, notCreated } = await account.call<SetResponse>('Email/import', { emails });
    assert.deepEqual(notCreated ?? {}, {}, `in the batch from ${batch[0] ?? ''}`);
    const ids = batch.map((_, index) => created?.[`m${index}`]?.id ?? '');
    for (const { id, bodyValues } of await sanitizedBodies(account, [...new Set(ids)])) {
      samples.set(id, { file: batch[ids.indexOf(id)] ?? '', values: Object.values(bodyValues) });
    }
    assert.deepEqual(
      batch.filter((_, index) => !samples.has(ids[index] ?? '')),
      [],
    );
  }
  return samples;
}
