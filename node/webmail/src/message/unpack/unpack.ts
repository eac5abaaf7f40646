// Replaces `winmail.dat` and uuencoded blocks by the files in them. What cannot be unpacked stays as it is.
import { htmlToText } from '../../compose/on-demand';
import { text } from '../../text';
import { charsetOf } from '../../text/charset';
import type { Part } from '../message';
import { nameFromSubject, readPart } from '../part-url';
import { hasUuencodedFile, isUuencoded, isWinmail, type Contents, type Section } from '../parts';
import { newBudget, type Budget } from './budget';
import { flatHtml } from './flat-html';
import { readTnef, type Tnef, type TnefFile } from './tnef';
import { takeUuencoded } from './uuencode';

/** A larger part stays packed. It is more than most sites accept as a whole message. */
const PACKED_BYTES_MAX = 150_000_000;
/** More would block the browser for a long time. */
const BODY_CHARACTERS_MAX = 2_000_000;

type TextSection = Extract<Section, { kind: 'text' }>;

export async function unpack(packed: Contents, signal?: AbortSignal): Promise<Contents> {
  const contents: Contents = { ...packed, sections: [], files: [] };
  const budget = newBudget();
  const bytesOf = async (part: Part) =>
    new Uint8Array(
      part.size > PACKED_BYTES_MAX ? new ArrayBuffer(0) : await (await readPart(part, { signal })).arrayBuffer(),
    );

  for (const section of packed.sections) {
    if (section.kind !== 'text' || !hasUuencodedFile(section)) contents.sections.push(section);
    else addText(contents, section, budget, section.isTruncated ? await bytesOf(section.part) : undefined);
  }
  const isCut = (section: Section) => section.kind === 'text' && section.isTruncated;
  // The files may be all that made the text too long.
  if (packed.sections.every(({ kind }) => kind !== 'html')) contents.isTruncated = contents.sections.some(isCut);

  // An unpacked file is not unpacked again, except that Outlook uuencodes `winmail.dat`.
  const [fromText, files] = [contents.files.splice(0), [] as Part[]];
  for (const part of packed.files) {
    const [file] = isUuencoded(part) ? takeUuencoded(new TextDecoder().decode(await bytesOf(part)), budget).files : [];
    files.push(
      file ? unpackedPart(part, 0, { name: part.name ?? file.name, type: part.type, bytes: file.bytes }) : part,
    );
  }
  for (const part of [...fromText, ...files]) {
    const tnef = isWinmail(part) ? readTnef(await bytesOf(part), budget) : undefined;
    if (tnef) addWinmail(contents, part, tnef, budget);
    else contents.files.push(part);
  }
  return contents;
}

/** `whole` are the bytes of a section that has only the start of its text. */
function addText(contents: Contents, section: TextSection, budget: Budget, whole?: Uint8Array): void {
  const { part } = section;
  const { text: rest, files } = takeUuencoded(
    whole ? new TextDecoder(charsetOf(whole, part.charset)).decode(whole) : section.text,
    budget,
  );
  const [shown, isTruncated] = [rest.slice(0, section.text.length), rest.length > section.text.length];
  if (files.length === 0) contents.sections.push(section);
  else if (shown !== '') contents.sections.push({ ...section, text: shown, isTruncated });
  contents.files.push(...files.map((file, index) => unpackedPart(part, index, { ...file, type: '' })));
}

function addWinmail(contents: Contents, part: Part, tnef: Tnef, budget: Budget): void {
  const files = filesOf(tnef, budget).map((file, index) => unpackedPart(part, index, file));
  const body = contents.sections.some(({ kind }) => kind !== 'image') ? '' : textOf(tnef, budget);
  if (body) contents.sections.unshift({ kind: 'text', part, text: body });
  const isComplete = tnef.isComplete && budget.textSteps >= 0;
  contents.files.push(...files, ...(isComplete ? [] : [part]));
  if (!isComplete) contents.winmail = 'isIncomplete';
  else if (files.length === 0 && !body) contents.winmail ??= 'hasNoFiles';
}

/** An embedded message becomes a text file, followed by its own files. */
function filesOf({ files, messages }: Tnef, budget: Budget): TnefFile[] {
  const textFileOf = (message: Tnef) => ({
    name: `${nameFromSubject(message.subject) || text.message.attachment.unnamedMessage}.txt`,
    type: 'text/plain',
    bytes: new TextEncoder().encode(textOf(message, budget)),
  });
  return [...files, ...messages.flatMap((message) => [textFileOf(message), ...filesOf(message, budget)])];
}

/** HTML becomes text, since the node's sanitiser has not seen it. */
function textOf(tnef: Tnef, budget: Budget): string {
  const body = tnef.body();
  return ('html' in body ? htmlToText(flatHtml(body.html, budget)) : body.text).slice(0, BODY_CHARACTERS_MAX);
}

function unpackedPart(container: Part, index: number, { name, type, bytes }: TnefFile): Part {
  return {
    accountId: container.accountId,
    partId: `${container.partId}/${index}`,
    blobId: container.blobId,
    size: bytes.length,
    name,
    type: type || 'application/octet-stream',
    charset: null,
    disposition: 'attachment',
    cid: null,
    'header:Content-Type': null,
    content: new Blob([bytes as Uint8Array<ArrayBuffer>]),
  };
}
