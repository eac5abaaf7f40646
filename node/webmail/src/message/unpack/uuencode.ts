// Takes uuencoded files out of a text, in linear time. No I/O.
import { newBudget } from './budget';

const BEGIN = /^begin [0-7]{3,4} (\S.*)$/;
/** The number of bytes, and 6 bits in each further character. Mail may lose the spaces at the end of a line. */
const DATA = /^[ -`]{0,88}$/;
const LINE_BYTES_MAX = 63;

export interface UuencodedFile {
  name: string;
  bytes: Uint8Array;
}

/** A block that is damaged, lacks its end, or exceeds the budget stays in the text. */
export function takeUuencoded(source: string, budget = newBudget()): { text: string; files: UuencodedFile[] } {
  const [lines, kept, files] = [source.split(/\r?\n/), [] as string[], [] as UuencodedFile[]];
  for (let index = 0; index < lines.length; index++) {
    const line = lines[index] ?? '';
    const name = budget.files > 0 ? BEGIN.exec(line)?.[1] : undefined;
    let end = index + 1;
    // `begin` is no data, so no line is searched twice.
    if (name) while (DATA.test(lines[end] ?? 'end')) end++;
    const data = name && lines[end]?.trimEnd() === 'end' ? lines.slice(index + 1, end) : undefined;
    const size = data?.reduce((sum, one) => sum + bitsAt(one, 0), 0) ?? 0;
    if (name && data && size <= budget.decodedBytes) {
      files.push({ name: name.trim(), bytes: decode(data, size) });
      budget.files--;
      budget.decodedBytes -= size;
      index = end;
    } else kept.push(line);
  }
  return { text: kept.join('\n').trimEnd(), files };
}

function bitsAt(line: string, at: number): number {
  return at < line.length ? (line.charCodeAt(at) - 32) & LINE_BYTES_MAX : 0;
}

function decode(lines: string[], size: number): Uint8Array {
  const bytes = new Uint8Array(size);
  let start = 0;
  for (const line of lines) {
    const count = bitsAt(line, 0);
    // The bytes of lost spaces are zero already.
    for (let index = 0; index < Math.min(count, line.length); index++) {
      // Three bytes take four characters.
      const at = 1 + index + Math.floor(index / 3);
      const shift = 2 * (index % 3);
      bytes[start + index] = (bitsAt(line, at) << (2 + shift)) | (bitsAt(line, at + 1) >> (4 - shift));
    }
    start += count;
  }
  return bytes;
}
