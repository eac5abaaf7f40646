// Sorts the parts of a message into what is shown as its body, and what is offered as a file. No I/O.
import { contentIdOf, REMOTE_PREFIX } from '../jmap/image-urls';
import type { Message, Part } from './message';

/** SVG is missing on purpose: it is a document. */
const RASTER_TYPES = /^image\/(png|gif|jpe?g|pjpeg|webp|avif|bmp)$/;
const CID_URL = /cid:(?:[^\s"&]|&amp;)+/gi;

export type Section =
  | { kind: 'html'; part: Part; html: string }
  | { kind: 'text'; part: Part; text: string }
  | { kind: 'image'; part: Part };

export interface Contents {
  sections: Section[];
  files: Part[];
  /** The parts that `cid:` URLs may name. */
  embedded: Map<string, Part>;
  invitation?: Part;
  hasRemoteImages: boolean;
  isTruncated: boolean;
  /** Whether the node's sanitiser has refused some HTML, and given its text. */
  isSimplified: boolean;
}

export const isRaster = ({ type }: Part) => RASTER_TYPES.test(type);
export const isMessage = ({ type }: Part) => type === 'message/rfc822' || type === 'message/global';
export const isCalendar = ({ type }: Part) => type === 'text/calendar' || type === 'application/ics';

export function contentsOf({
  htmlBody,
  attachments,
  bodyValues,
}: Pick<Message, 'htmlBody' | 'attachments' | 'bodyValues'>): Contents {
  const parts = [...new Map([...htmlBody, ...attachments].map((part) => [part.partId, part])).values()];
  const htmls = Object.values(bodyValues).flatMap(({ isHtml, value }) => (isHtml ? [value] : []));
  const urls = htmls.flatMap((html) => html.match(CID_URL) ?? []);
  const named = new Set(urls.map((url) => contentIdOf(url.replaceAll('&amp;', '&'))));
  const contents: Contents = {
    sections: [],
    files: [],
    embedded: new Map(),
    invitation: parts.find(isCalendar),
    hasRemoteImages: htmls.some((html) => html.includes(`${REMOTE_PREFIX}https:`)),
    isTruncated: Object.values(bodyValues).some(({ isTruncated }) => isTruncated),
    isSimplified: htmlBody.some(({ type, partId }) => type === 'text/html' && bodyValues[partId]?.isHtml === false),
  };
  for (const part of parts) {
    const [body, { cid }] = [bodyValues[part.partId], part];
    // Some programs give images no type of their own.
    const mayBeImage = isRaster(part) || part.type === 'application/octet-stream';
    const isEmbedded = mayBeImage && cid !== null && named.has(cid) && !contents.embedded.has(cid);
    if (isEmbedded) contents.embedded.set(cid, part);
    if (body) {
      if (body.value.trim() === '') continue;
      contents.sections.push(
        body.isHtml ? { kind: 'html', part, html: body.value } : { kind: 'text', part, text: body.value },
      );
    } else if (!isRaster(part) || part.disposition === 'attachment') contents.files.push(part);
    else if (!isEmbedded) contents.sections.push({ kind: 'image', part });
  }
  return contents;
}
