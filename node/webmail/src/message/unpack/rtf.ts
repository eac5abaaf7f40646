// Takes the text out of Outlook's compressed RTF ([MS-OXRTFCP]), in linear time. No I/O.
import { decompressRTF } from '@kenjiuno/decompressrtf';
import { newBudget, type Budget } from './budget';
import { decodeCodePage, DEFAULT_CODE_PAGE } from './code-pages';

/** Decompression can multiply it by 8. What follows is not read. */
const COMPRESSED_BYTES_MAX = 2_000_000;
const HEADER_BYTES = 16;
const COMPRESSED_BYTES_PER_STEP = 2;
/** Each run of bytes needs a decoder, and the browser is slow to refuse an unknown one. */
const STEPS_PER_RUN = 40;

/** A control word with its number, an escaped byte, a control symbol, or any other character. */
const TOKEN = /\\([a-z]{1,32})(-?\d{1,10})? ?|\\'([\da-f]{2})|\\([^])|([^])/iy;
/** Above all the data of a picture. */
const HIDDEN_TEXT = /[^\\{}]*/y;
/** The groups without visible text, apart from those that begin with `\*`. */
const HIDDEN_GROUP = /^(\*|fonttbl|colortbl|stylesheet|info|pict|object|header[lrf]?|footer[lrf]?|fldinst)$/;
const CHARACTERS = new Map(
  Object.entries({
    par: '\n',
    line: '\n',
    row: '\n',
    sect: '\n',
    page: '\n',
    '\n': '\n',
    '\r': '\n',
    tab: '\t',
    cell: '\t',
    emdash: '—',
    endash: '–',
    bullet: '•',
    lquote: '‘',
    rquote: '’',
    ldblquote: '“',
    rdblquote: '”',
    emspace: ' ',
    enspace: ' ',
    '~': '\u00a0',
    _: '-',
  }),
);
/** By the number of `\fcharset`. */
const FONT_CODE_PAGES: Partial<Record<number, number>> = {
  0: 1252,
  128: 932,
  129: 949,
  134: 936,
  136: 950,
  161: 1253,
  162: 1254,
  163: 1258,
  177: 1255,
  178: 1256,
  186: 1257,
  204: 1251,
  222: 874,
  238: 1250,
};

/** What holds until the end of a group. */
interface Group {
  isHidden: boolean;
  /** Text with `\v`. */
  isInvisible: boolean;
  font: number;
  /** The characters after each `\u`, which stand in for it in old readers. */
  fallbacks: number;
}

/** Empty if the stream is damaged. It ends where the budget does. */
export function textOfCompressedRtf(compressed: Uint8Array, budget = newBudget()): string {
  if (compressed.length < HEADER_BYTES || budget.textSteps < 0) return '';
  const bytes = Uint8Array.from(compressed.subarray(0, COMPRESSED_BYTES_MAX));
  budget.textSteps -= bytes.length / COMPRESSED_BYTES_PER_STEP;
  // The library reads as far as this field says, even beyond the end.
  const view = new DataView(bytes.buffer);
  view.setUint32(0, Math.min(view.getUint32(0, true), bytes.length - 4), true);
  try {
    return textOfRtf(Uint8Array.from(decompressRTF([...bytes])), budget);
  } catch {
    return '';
  }
}

export function textOfRtf(rtf: Uint8Array, budget = newBudget()): string {
  // One character for each byte. Bytes above 127 are taken from `rtf` itself.
  const source = new TextDecoder('windows-1252').decode(rtf);
  const [output, outer] = [new Output(budget), [] as Group[]];
  let group: Group = { isHidden: false, isInvisible: false, font: 0, fallbacks: 1 };
  for (let at = 0; at < source.length && budget.textSteps-- >= 0;) {
    TOKEN.lastIndex = at;
    const [token = ' ', word, digits, hex, symbol, character] = TOKEN.exec(source) ?? [];
    at += token.length;
    const control = word ?? symbol;
    if (character === '{') outer.push(group);
    else if (character === '}') group = outer.pop() ?? group;
    else if (control === 'bin') at += Math.max(Number(digits ?? 0), 0);
    else if (control && !'\\{}'.includes(control)) group = applyControl(control, Number(digits ?? 1), group, output);
    else if (group.isHidden) at = endOfHiddenText(source, at);
    else if (character !== '\r' && character !== '\n')
      output.addByte(hex ? parseInt(hex, 16) : (rtf[at - 1] ?? 0), group);
  }
  return output.text().replaceAll('\0', '').trim();
}

function endOfHiddenText(source: string, at: number): number {
  HIDDEN_TEXT.lastIndex = at;
  return at + (HIDDEN_TEXT.exec(source)?.[0].length ?? 0);
}

function applyControl(control: string, number: number, group: Group, output: Output): Group {
  if (HIDDEN_GROUP.test(control)) return { ...group, isHidden: true };
  if (control === 'v') return { ...group, isInvisible: number !== 0 };
  if (control === 'plain') return { ...group, isInvisible: false };
  if (control === 'f') return { ...group, font: number };
  if (control === 'uc') return { ...group, fallbacks: number };
  if (control === 'ansicpg') output.codePage = number;
  else if (control === 'fcharset') output.fontCodePages.set(group.font, FONT_CODE_PAGES[number]);
  else if (control === 'u') output.addText(String.fromCharCode(number), group, group.fallbacks);
  else if (CHARACTERS.has(control)) output.addText(CHARACTERS.get(control) ?? '', group, 0);
  return group;
}

/** Decodes bytes in runs, since a character may take several. */
class Output {
  codePage = DEFAULT_CODE_PAGE;
  readonly fontCodePages = new Map<number, number | undefined>();
  private decoded = '';
  private run = { codePage: DEFAULT_CODE_PAGE, bytes: [] as number[] };
  private bytesToSkip = 0;

  constructor(private readonly budget: Budget) {}

  addByte(byte: number, { isHidden, isInvisible, font }: Group): void {
    if (isHidden || isInvisible || this.bytesToSkip-- > 0) return;
    const codePage = this.fontCodePages.get(font) ?? this.codePage;
    if (codePage !== this.run.codePage) this.endRun();
    this.run.codePage = codePage;
    this.run.bytes.push(byte);
  }

  addText(text: string, { isHidden, isInvisible }: Group, bytesToSkip: number): void {
    if (isHidden || isInvisible) return;
    this.endRun();
    this.decoded += text;
    this.bytesToSkip = bytesToSkip;
  }

  text(): string {
    this.endRun();
    return this.decoded;
  }

  private endRun(): void {
    const { bytes, codePage } = this.run;
    if (bytes.length === 0) return;
    this.budget.textSteps -= STEPS_PER_RUN;
    this.decoded += decodeCodePage(Uint8Array.from(bytes.splice(0)), codePage);
  }
}
