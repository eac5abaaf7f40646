// Downloads the bodies of the copy with their inline pictures, and removes those that no longer fit.
import { downloadUrl } from '../jmap/blobs';
import { ConnectionError } from '../jmap/errors';
import { call } from '../jmap/request';
import type { GetResponse, Id } from '../jmap/types';
import { MESSAGE_ARGUMENTS, type Message, type Part } from '../message/message';
import { servedType } from '../message/part-url';
import { contentsOf } from '../message/parts';
import { bodyPath, SIZES_PATH, type CopyIndex } from './copy';
import {
  BACKGROUND_TIMEOUT_MS,
  BODIES_MAX,
  BODIES_PER_BATCH,
  BODY_BYTES_MAX,
  PICTURE_BYTES_MAX,
  PICTURES_MAX,
} from './limits';
import { readJson, writeJson } from './stores';

/** What an answer needs beyond that which the reader shows. */
const REPLY_PROPERTIES = ['messageId', 'inReplyTo', 'references', 'textBody'];

type Sizes = Partial<Record<Id, number>>;

export interface BodyTotals {
  count: number;
  bytes: number;
  isComplete: boolean;
}

/** The first of `ids` whose bodies fit. One that was never downloaded counts as empty. */
export function fittingIds(ids: Id[], sizes: Sizes): Id[] {
  let bytes = 0;
  return ids.slice(0, BODIES_MAX).filter((id) => sizes[id] !== 0 && (bytes += sizes[id] ?? 0) <= BODY_BYTES_MAX);
}

/** Downloads at most `batchesMax` batches. */
export async function storeBodies(cache: Cache, { emails }: CopyIndex, batchesMax: number): Promise<BodyTotals> {
  // Each save of a draft is a new email.
  const ids = emails.filter(({ keywords }) => !keywords.$draft).map(({ id }) => id);
  const oldSizes = (await readJson<Sizes>(cache, SIZES_PATH)) ?? {};
  const sizes: Sizes = Object.fromEntries(ids.map((id) => [id, oldSizes[id]]));
  const paths = (await cache.keys()).map(({ url }) => new URL(url).pathname);
  const stored = new Set(paths.filter((path) => path.startsWith(bodyPath(''))));
  for (let batches = 0; ; batches++) {
    const wanted = fittingIds(ids, sizes);
    const wantedPaths = new Set(wanted.map(bodyPath));
    for (const path of stored) if (!wantedPaths.has(path) && stored.delete(path)) await cache.delete(path);
    const missing = wanted.filter((id) => !stored.has(bodyPath(id)) || sizes[id] === undefined);
    if (missing.length === 0 || batches === batchesMax) {
      const bytes = wanted.reduce((sum, id) => sum + (stored.has(bodyPath(id)) ? (sizes[id] ?? 0) : 0), 0);
      return { count: stored.size, bytes, isComplete: missing.length === 0 };
    }
    const batch = missing.slice(0, BODIES_PER_BATCH);
    const bodies = await readBodies(batch);
    for (const id of batch) {
      // One that is damaged is not asked for again.
      const body = bodies.find((message) => message.id === id);
      sizes[id] = body ? await writeJson(cache, bodyPath(id), await withPictures(body)) : 0;
      if (body) stored.add(bodyPath(id));
    }
    await writeJson(cache, SIZES_PATH, sizes);
  }
}

async function readBodies(ids: Id[]): Promise<Message[]> {
  const args = { ...MESSAGE_ARGUMENTS, properties: [...MESSAGE_ARGUMENTS.properties, ...REPLY_PROPERTIES], ids };
  return (await call<GetResponse<Message>>('Email/get', args, { retry: false })).list;
}

/** Remote images are never downloaded, nor are files. */
async function withPictures(message: Message): Promise<Message> {
  const { embedded, sections } = contentsOf(message);
  const pictures = [...embedded.values(), ...sections.flatMap(({ kind, part }) => (kind === 'image' ? [part] : []))];
  let room = PICTURE_BYTES_MAX;
  for (const part of pictures.slice(0, PICTURES_MAX)) {
    if (part.size > room) continue;
    room -= part.size;
    // It is the object that `message` has.
    part.storedUrl = await dataUrlOf(part);
  }
  return message;
}

async function dataUrlOf(part: Part): Promise<string | undefined> {
  const url = downloadUrl(part.blobId, 'file', 'application/octet-stream');
  const read = async (response: Response) => ({ status: response.status, content: await response.blob() });
  const { status, content } = await fetch(url, { signal: AbortSignal.timeout(BACKGROUND_TIMEOUT_MS) })
    .then(read)
    .catch(() => ({ status: 0, content: new Blob() }));
  if ([0, 401, 429, 502, 503, 504].includes(status)) throw new ConnectionError();
  if (status !== 200) return undefined;
  const reader = new FileReader();
  reader.readAsDataURL(new Blob([content], { type: servedType(part) }));
  await new Promise((resolve) => reader.addEventListener('loadend', resolve));
  return typeof reader.result === 'string' ? reader.result : undefined;
}
