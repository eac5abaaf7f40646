// The file name of a part of a message, its URL, and its bytes.
import { downloadBlob, downloadUrl } from '../jmap/blobs';
import { text } from '../text';
import { withoutBidiControls } from '../text/format';
import { likelyType } from './file-types';
import { PART_SUBJECT, type Part } from './message';
import { isCalendar, isMessage, isRaster } from './parts';

/** A URL has to fit into the server's limit for headers. */
const NAME_CHARACTERS_MAX = 200;
const SUBJECT_CHARACTERS_MAX = 80;

/** The URL of an unpacked file ends when nothing refers to its part any more. */
const localUrls = new WeakMap<Part, string>();
const revoker = new FinalizationRegistry((url: string) => URL.revokeObjectURL(url));

export function fileName(part: Part): string {
  const name = withoutBidiControls(part.name ?? '').replace(/[\s/\\]+/g, ' ');
  // The end of a name says what kind of file it is.
  return name.trim().slice(-NAME_CHARACTERS_MAX) || inventedName(part);
}

/** A subject as the name of a file, without an extension. It may be empty. */
export function nameFromSubject(subject: string | null | undefined): string {
  const name = withoutBidiControls(subject ?? '').replace(/[\s/\\]+/g, ' ');
  return name
    .trim()
    .slice(0, SUBJECT_CHARACTERS_MAX)
    .replace(/\p{Surrogate}/gu, '');
}

function inventedName(part: Part): string {
  const { unnamed, unnamedMessage } = text.message.attachment;
  if (isMessage(part)) return `${nameFromSubject(part[PART_SUBJECT]) || unnamedMessage}.eml`;
  if (isCalendar(part)) return `${text.message.invitation.kinds.invitation}.ics`;
  if (isRaster(part) || /\/(pdf|html|zip)$/.test(part.type)) return `${unnamed}.${part.type.replace(/.*\//, '')}`;
  return /^(text|message)\//.test(part.type) ? `${unnamed}.txt` : unnamed;
}

/** Only a raster image keeps its type, so that nothing else can be rendered. */
export function servedType(part: Part): string {
  const likely = { type: likelyType(part) };
  return isRaster(likely) ? likely.type : 'application/octet-stream';
}

/** It is a download. */
export function partUrl(part: Part): string {
  const type = servedType(part);
  if (!part.content) return part.storedUrl ?? downloadUrl(part.blobId, fileName(part), type, part.accountId);
  let url = localUrls.get(part);
  if (!url) {
    url = URL.createObjectURL(new Blob([part.content], { type }));
    localUrls.set(part, url);
    revoker.register(part, url);
  }
  return url;
}

export async function readPart(part: Part, options: Parameters<typeof downloadBlob>[1] = {}): Promise<Blob> {
  return part.content?.slice(0, Math.min(options.bytesMax ?? Infinity, part.size)) ?? downloadBlob(part, options);
}
