// The file name of a part of a message, and its URL.
import { downloadUrl } from '../jmap/blobs';
import { text } from '../text';
import { withoutBidiControls } from '../text/format';
import type { Part } from './message';
import { isCalendar, isMessage, isRaster } from './parts';

/** A URL has to fit into the server's limit for headers. */
const NAME_CHARACTERS_MAX = 200;

export function fileName(part: Part): string {
  const name = withoutBidiControls(part.name ?? '').replace(/[\s/\\]+/g, ' ');
  // The end of a name says what kind of file it is.
  return name.trim().slice(-NAME_CHARACTERS_MAX) || inventedName(part);
}

function inventedName(part: Part): string {
  const { unnamed, unnamedMessage } = text.message.attachment;
  if (isMessage(part)) return `${unnamedMessage}.eml`;
  if (isCalendar(part)) return `${text.message.invitation.kinds.invitation}.ics`;
  if (isRaster(part) || /\/(pdf|html|zip)$/.test(part.type)) return `${unnamed}.${part.type.replace(/.*\//, '')}`;
  return /^(text|message)\//.test(part.type) ? `${unnamed}.txt` : unnamed;
}

/** The node serves it as a download. Only a raster image keeps its type, so that nothing else can be rendered. */
export function partUrl(part: Part): string {
  return downloadUrl(
    part.blobId,
    fileName(part),
    isRaster(part) ? part.type : 'application/octet-stream',
    part.accountId,
  );
}
