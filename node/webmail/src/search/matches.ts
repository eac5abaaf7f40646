// Finds the terms of a search in a text, as the server does: without letter case and accents. No I/O.
import { fold } from '../text/fold';

export type Match = [start: number, end: number];

/** Each becomes an element. */
export const MATCHES_MAX = 500;

/** A run of ASCII, white space, or one character with what combines with it. */
const PIECES = /([!-~]+)(?!\p{M})|\s+|[^](?:[\p{M}\u0640]|[\u1160-\u11ff])*/gu;

/** In order, and merged where they overlap. */
export function findMatches(source: string, terms: string[]): Match[] {
  if (terms.length === 0) return [];
  const { folded, starts, ends } = foldWithOffsets(source);
  const found: Match[] = [];
  for (const term of new Set(terms.map((other) => fold(other).trim()).filter(Boolean))) {
    let at = folded.indexOf(term);
    for (let count = 0; at >= 0 && count < MATCHES_MAX; count++, at = folded.indexOf(term, at + term.length))
      found.push([starts[at] ?? 0, ends[at + term.length - 1] ?? 0]);
  }
  const merged: Match[] = [];
  for (const match of found.sort(([a], [b]) => a - b)) {
    const last = merged.at(-1);
    if (last && match[0] <= last[1]) last[1] = Math.max(last[1], match[1]);
    else merged.push(match);
  }
  return merged.slice(0, MATCHES_MAX);
}

/** For each code unit of the folded text, where the character that it comes from starts and ends. */
function foldWithOffsets(source: string): { folded: string; starts: number[]; ends: number[] } {
  const [pieces, starts, ends] = [[] as string[], [] as number[], [] as number[]];
  const known = new Map<string, string>();
  for (const { 0: piece, 1: ascii, index } of source.matchAll(PIECES)) {
    const folded = ascii?.toLowerCase() ?? known.get(piece) ?? fold(piece);
    if (!ascii) known.set(piece, folded);
    // An invisible character may stand between two spaces.
    if (folded === '' || (folded === ' ' && pieces.at(-1) === ' ')) continue;
    pieces.push(folded);
    for (let unit = 0; unit < folded.length; unit++) {
      starts.push(ascii ? index + unit : index);
      ends.push(ascii ? index + unit + 1 : index + piece.length);
    }
  }
  return { folded: pieces.join(''), starts, ends };
}

/** The parts of `source` that do not match and those that do, in turns. The first one does not, and may be empty. */
export function splitAt(source: string, matches: Match[]): string[] {
  const borders = [0, ...matches.flat(), source.length];
  return borders.slice(1).map((end, index) => source.slice(borders[index], end));
}
