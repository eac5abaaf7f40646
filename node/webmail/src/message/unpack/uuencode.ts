// Takes uuencoded files out of a text, in linear time. No I/O.

export const UUENCODED_FILES_MAX = 1_000;

const BEGIN = /^begin [0-7]{3,4} (\S.*)$/;
/** The number of bytes, and 6 bits in each further character. Mail may lose the spaces at the end of a line. */
const DATA = /^[ -`]{0,88}$/;
const LINE_BYTES_MAX = 63;

export interface UuencodedFile {
  name: string;
  bytes: Uint8Array;
}

/** A block that is damaged, or lacks its end, stays in the text. */
export function takeUuencoded(source: string): { text: string; files: UuencodedFile[] } {
  const [lines, kept, files] = [source.split(/\r?\n/), [] as string[], [] as UuencodedFile[]];
  for (let index = 0; index < lines.length; index++) {
    const line = lines[index] ?? '';
    const name = files.length < UUENCODED_FILES_MAX ? BEGIN.exec(line)?.[1] : undefined;
    let end = index + 1;
    // `begin` is no data, so no line is searched twice.
    if (name) while (DATA.test(lines[end] ?? 'end')) end++;
    if (name && lines[end]?.trimEnd() === 'end') {
      files.push({ name: name.trim(), bytes: decode(lines.slice(index + 1, end)) });
      index = end;
    } else kept.push(line);
  }
  return { text: kept.join('\n').trimEnd(), files };
}

function decode(lines: string[]): Uint8Array {
  const bitsAt = (line: string, at: number) => ((line.charCodeAt(at) || 32) - 32) & LINE_BYTES_MAX;
  const bytes = new Uint8Array(lines.reduce((sum, line) => sum + bitsAt(line, 0), 0));
  let length = 0;
  for (const line of lines) {
    for (let index = 0, count = bitsAt(line, 0); index < count; index++) {
      // Three bytes take four characters.
      const [at, shift] = [1 + index + Math.floor(index / 3), 2 * (index % 3)];
      bytes[length++] = (bitsAt(line, at) << (2 + shift)) | (bitsAt(line, at + 1) >> (4 - shift));
    }
  }
  return bytes;
}
