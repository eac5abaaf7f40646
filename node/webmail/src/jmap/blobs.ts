// Uploads and downloads (RFC 8620 6).
import { decoderFor } from '../text/charset';
import { checkStatus, OWN_HEADER, withRetries } from './connection';
import { JmapError } from './errors';
import { call, chunks } from './request';
import { accountId, coreLimit, expand, session } from './session';
import type { Id } from './types';

export interface Uploaded {
  blobId: Id;
  type: string;
  size: number;
}

export interface UploadOptions {
  /** Gets the share that is sent, from 0 to 1. */
  onProgress?: (share: number) => void;
  signal?: AbortSignal;
}

/** The browser sends the session cookie with it, so it works in links and images. */
export function downloadUrl(blobId: Id, name: string, type: string, account = accountId()): string {
  // A browser would resolve a name of dots as a path, and a lone surrogate cannot be encoded.
  const safeName = name.replace(/^\.+$|\p{Surrogate}/gu, '_');
  return expand(session().downloadUrl, { accountId: account, blobId, name: safeName, type });
}

/** The download ends after `bytesMax`. */
export function downloadBlob(
  { blobId, accountId }: { blobId: Id; accountId?: Id },
  { bytesMax = Infinity, signal }: { bytesMax?: number; signal?: AbortSignal } = {},
): Promise<Blob> {
  const url = downloadUrl(blobId, 'file', 'application/octet-stream', accountId);
  return withRetries(async () => {
    const { status, blob } = await fetch(url, { cache: 'no-store', signal })
      .then(async (response) => ({ status: response.status, blob: await readAtMost(response, bytesMax) }))
      .catch(() => ({ status: 0, blob: new Blob() }));
    signal?.throwIfAborted();
    if (status !== 200) checkStatus(status, await blob.text());
    return blob;
  }, signal);
}

export async function downloadText(
  source: { blobId: Id; accountId?: Id },
  charset = 'utf-8',
  bytesMax = Infinity,
): Promise<string> {
  const blob = await downloadBlob(source, { bytesMax });
  return (decoderFor(charset) ?? new TextDecoder()).decode(await blob.arrayBuffer());
}

async function readAtMost(response: Response, bytesMax: number): Promise<Blob> {
  const [reader, pieces] = [response.body?.getReader(), [] as BlobPart[]];
  for (let bytes = 0; bytes < bytesMax;) {
    const piece = (await reader?.read())?.value;
    if (!piece) break;
    pieces.push(piece.subarray(0, bytesMax - bytes));
    bytes += piece.length;
  }
  await reader?.cancel();
  return new Blob(pieces);
}

/** Copies blobs of a shared account into the user's own. Returns the new ids by the old ones, without those that failed. */
export async function copyBlobs(fromAccountId: Id, blobIds: Id[]): Promise<Map<Id, Id>> {
  const copies = new Map<Id, Id>();
  for (const chunk of chunks([...new Set(blobIds)], coreLimit('maxObjectsInSet'))) {
    const { copied } = await call<{ copied: Record<Id, Id> | null }>('Blob/copy', { fromAccountId, blobIds: chunk });
    for (const [from, to] of Object.entries(copied ?? {})) copies.set(from, to);
  }
  return copies;
}

/** Starts again at another node if this one dies. */
export async function upload(data: Blob, { onProgress, signal }: UploadOptions = {}): Promise<Uploaded> {
  if (data.size > coreLimit('maxSizeUpload')) throw new JmapError('tooLarge');
  return withRetries(async () => {
    // `fetch` does not report the progress of a request.
    const request = new XMLHttpRequest();
    request.open('POST', expand(session().uploadUrl, { accountId: accountId() }));
    for (const [name, value] of Object.entries(OWN_HEADER)) request.setRequestHeader(name, value);
    request.upload.addEventListener('progress', (event) => onProgress?.(event.loaded / (event.total || 1)));
    signal?.addEventListener('abort', () => request.abort());
    await new Promise((resolve) => {
      request.addEventListener('loadend', resolve);
      request.send(data);
    });
    signal?.throwIfAborted();
    // A folder, or a file that was changed after it was chosen, fails like the network does.
    if (request.status === 0) await data.slice(0, 1).arrayBuffer();
    checkStatus(request.status, request.responseText);
    return JSON.parse(request.responseText) as Uploaded;
  }, signal);
}
