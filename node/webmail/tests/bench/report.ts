// Formats the results as a table with their goals.
import type { Memory, Scrolling } from './scroll';
import type { Figure, Sample } from './turn';

const INBOX_RATIO_MAX = 0.6;
const NEXT_PLAIN_MS_MAX = 50;
const NEXT_HTML_MS_MAX = 100;
const FIRST_LOAD_BYTES_MAX = 160_000;
/** Memory counts as flat if it grows by no more than this factor after the first tenth of the list. */
const GROWTH_MAX = 1.25;

const LEGEND = `inbox: from the navigation, or the click, until the first rows are painted. The device is not marked as the user's own.
  Warm and empty cache are a new tab with a valid cookie, and include TCP and TLS. Signing in uses the open connection.
next message: from the key until its whole body is painted, after a second on the message before it.
first load: the page and the files that arrive before the first rows, as compressed for the transfer.
prefetched: the files that arrive in the second after that. Holdfast's are the composer, search and organizing.
all bytes: all that the server has sent by then, with mail, headers and TLS.`;

const ms = (value: number) => `${Math.round(value)} ms`;
const kB = (value: number) => `${Math.round(value / 1000)} kB`;
const verdict = (isMet: boolean) => (isMet ? 'met' : 'MISSED');

function median(samples: Sample[], figure: Figure): number {
  const values = samples.flatMap(([name, value]) => (name === figure ? value : [])).sort((a, b) => a - b);
  const middle = (values.length - 1) / 2;
  return ((values[Math.floor(middle)] ?? NaN) + (values[Math.ceil(middle)] ?? NaN)) / 2;
}

export function comparison(holdfast: Sample[], roundcube: Sample[]): string {
  const row = (title: string, figure: Figure, format: (value: number) => string, goal?: number | 'ratio') => {
    const [ours, theirs] = [median(holdfast, figure), median(roundcube, figure)];
    const cells = [title, format(ours), format(theirs), (ours / theirs).toFixed(2)];
    if (goal === 'ratio') return [...cells, `ratio ≤ ${INBOX_RATIO_MAX}`, verdict(ours <= theirs * INBOX_RATIO_MAX)];
    return goal === undefined ? cells : [...cells, `≤ ${format(goal)}`, verdict(ours <= goal)];
  };
  const figures = table([
    ['median', 'Holdfast', 'Roundcube', 'ratio', 'goal'],
    row('inbox, warm cache', 'warm', ms, 'ratio'),
    row('inbox, empty cache', 'empty', ms, 'ratio'),
    row('inbox, from "Sign in"', 'signIn', ms, 'ratio'),
    row('next message, plain', 'nextPlain', ms, NEXT_PLAIN_MS_MAX),
    row('next message, HTML', 'nextHtml', ms, NEXT_HTML_MS_MAX),
    row('first load', 'firstBytes', kB, FIRST_LOAD_BYTES_MAX),
    row('prefetched after the inbox', 'laterBytes', kB),
    row('all bytes', 'allBytes', kB),
  ]);
  return `${figures}\n\n${LEGEND}`;
}

export function memoryUse({ rows, steps, pagesPerStep, memory }: Scrolling): string {
  const row = (title: string, property: keyof Memory, format: (value: number) => string) => {
    const values = memory.map((sample) => sample[property]);
    const [first = NaN, last = NaN, most] = [values[0], values.at(-1), Math.max(...values)];
    return [title, ...[first, last, most].map(format), `≤ ${GROWTH_MAX} × first`, verdict(most <= first * GROWTH_MAX)];
  };
  const manner = pagesPerStep === 1 ? 'page by page' : `in strides of ${pagesPerStep} pages`;
  return `Scrolling through ${rows} rows ${manner}, in ${steps} steps, without the added round trip:\n${table([
    ['', 'first tenth', 'end', 'most', 'goal'],
    row('JS heap after GC', 'heapBytes', kB),
    row('DOM nodes', 'domNodes', String),
  ])}`;
}

function table(rows: string[][]): string {
  const width = (column: number) => Math.max(...rows.map((cells) => cells[column]?.length ?? 0));
  const pad = (cell: string, column: number) => (column === 0 ? cell.padEnd(width(0)) : cell.padStart(width(column)));
  return rows.map((cells) => cells.map(pad).join('  ')).join('\n');
}
