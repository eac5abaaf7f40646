// Turns plain text into blocks of text, quotes and a signature, in linear time. No I/O.
import { flowedLines, SIGNATURE_SEPARATOR, type Line } from '../text/flowed';
import { historyStart } from './history';
import { linkSpans, type Span } from './links';

export type Block =
  | { kind: 'text' | 'signature'; spans: Span[] }
  /** `isTrailing` marks a long quote that only a signature follows. */
  | { kind: 'quote'; blocks: Block[]; isTrailing?: boolean };

/** Deeper quotes keep their marks as text. */
export const QUOTE_DEPTH_MAX = 8;
/** These bound the elements of a page. Beyond them, text stays as it is. */
export const RUNS_MAX = 2_000;
export const LINKS_MAX = 5_000;
const SIGNATURE_LINES_MAX = 15;
const FOLDED_QUOTE_LINES_MIN = 5;
const FOLDED_QUOTE_CHARACTERS_MIN = 400;

/** `contentType` is the part's header field, which says whether the text is flowed. `quotesHistory` makes Outlook's a quote. */
export function plainBlocks(text: string, contentType: string | null, quotesHistory = false): Block[] {
  const trimmed = text.trimEnd();
  const lines = flowedLines(trimmed, contentType)?.map(withLimitedDepth) ?? trimmed.split(/\r\n?|\n/).map(unquote);
  if (quotesHistory) quoteHistory(lines);
  const signature = takeSignature(lines);
  const runs = runsOf(lines);

  const blocks: Block[] = [];
  let linksLeft = LINKS_MAX;
  const spansOf = (value: string) => {
    const spans = linkSpans(value, linksLeft);
    linksLeft -= spans.filter((span) => typeof span !== 'string').length;
    return spans;
  };
  for (const run of runs) blocksAt(blocks, run.depth).push({ kind: 'text', spans: spansOf(run.text) });
  const last = blocks.at(-1);
  if (last?.kind === 'quote' && blocks.length > 1) {
    const quoted = runs.slice(runs.findLastIndex(({ depth }) => depth === 0) + 1).map((run) => run.text);
    const whole = quoted.join('\n');
    last.isTrailing = whole.length >= FOLDED_QUOTE_CHARACTERS_MIN || whole.split('\n').length >= FOLDED_QUOTE_LINES_MIN;
  }
  return signature ? [...blocks, { kind: 'signature', spans: spansOf(signature) }] : blocks;
}

function unquote(line: string): Line {
  let [depth, start] = [0, 0];
  for (; depth < QUOTE_DEPTH_MAX && line[start] === '>'; depth++) start += line[start + 1] === ' ' ? 2 : 1;
  return { depth, text: line.slice(start) };
}

function withLimitedDepth(line: Line): Line {
  return line.depth > QUOTE_DEPTH_MAX
    ? { depth: QUOTE_DEPTH_MAX, text: `${'>'.repeat(line.depth - QUOTE_DEPTH_MAX)} ${line.text}` }
    : line;
}

function quoteHistory(lines: Line[]): void {
  const start = historyStart(lines.map(({ depth, text }) => (depth > 0 ? '>' : text)));
  for (const line of start === undefined ? [] : lines.slice(start))
    Object.assign(line, withLimitedDepth({ ...line, depth: line.depth + 1 }));
}

function takeSignature(lines: Line[]): string | undefined {
  const start = lines.findLastIndex(({ depth, text }) => depth > 0 || text === SIGNATURE_SEPARATOR);
  if (lines[start]?.depth !== 0 || lines.length - start > SIGNATURE_LINES_MAX) return undefined;
  return joined(lines.splice(start));
}

/** Merges lines of the same depth, and drops the empty lines between runs. */
function runsOf(lines: Line[]): Line[] {
  const runs: Line[][] = [];
  for (const line of lines) {
    const run = runs.at(-1);
    if (run && runs.length > RUNS_MAX) run.push({ ...line, text: '> '.repeat(line.depth) + line.text });
    else if (run?.[0]?.depth === line.depth) run.push(line);
    else if (line.text.trim() !== '') runs.push([line]);
  }
  return runs.map((run) => ({ depth: run[0]?.depth ?? 0, text: joined(run) }));
}

function joined(lines: Line[]): string {
  return lines
    .map(({ text }) => text)
    .join('\n')
    .trimEnd();
}

/** The list that takes the next block of this depth. */
function blocksAt(blocks: Block[], depth: number): Block[] {
  if (depth === 0) return blocks;
  let last = blocks.at(-1);
  if (last?.kind !== 'quote') blocks.push((last = { kind: 'quote', blocks: [] }));
  return blocksAt(last.blocks, depth - 1);
}
