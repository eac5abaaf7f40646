// Formats the results as a table with their goals.
import type { Memory, Scrolling } from './scroll';
import type { Figure, Sample } from './turn';

const NEXT_MESSAGE_MS_MAX = 50;
const FIRST_LOAD_BYTES_MAX = 160_000;
/** Memory counts as flat if it grows by no more than this factor after the first tenth of the list. */
const GROWTH_MAX = 1.25;

const ms = (value: number) => `${Math.round(value)} ms`;
const kB = (value: number) => `${Math.round(value / 1000)} kB`;
const verdict = (isMet: boolean) => (isMet ? 'met' : 'MISSED');

function median(samples: Sample[], figure: Figure): number {
  const values = samples.flatMap(([name, value]) => (name === figure ? value : [])).sort((a, b) => a - b);
  const middle = (values.length - 1) / 2;
  return ((values[Math.floor(middle)] ?? NaN) + (values[Math.ceil(middle)] ?? NaN)) / 2;
}

export function comparison(holdfast: Sample[], roundcube: Sample[]): string {
  const row = (title: string, figure: Figure, format: (value: number) => string, goal?: number | 'half') => {
    const [ours, theirs] = [median(holdfast, figure), median(roundcube, figure)];
    const cells = [title, format(ours), format(theirs), (ours / theirs).toFixed(2)];
    if (goal === 'half') return [...cells, 'ratio ≤ 0.5', verdict(ours <= theirs / 2)];
    return goal === undefined ? cells : [...cells, `≤ ${format(goal)}`, verdict(ours <= goal)];
  };
  return table([
    ['median', 'Holdfast', 'Roundcube', 'ratio', 'goal'],
    row('inbox, warm cache', 'warm', ms, 'half'),
    row('inbox, empty cache', 'empty', ms, 'half'),
    row('inbox, from "Sign in"', 'signIn', ms, 'half'),
    row('next message, plain', 'nextPlain', ms, NEXT_MESSAGE_MS_MAX),
    row('next message, HTML', 'nextHtml', ms, NEXT_MESSAGE_MS_MAX),
    row('first load, files', 'fileBytes', kB, FIRST_LOAD_BYTES_MAX),
    row('first load, with mail and TLS', 'allBytes', kB),
  ]);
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
