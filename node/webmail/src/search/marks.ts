// Highlights the terms of a search in the text of a message, in the page or in its frame.
//
// Invariant: it only splits text and wraps it in elements of its own, so a message gains no markup.
import { fold } from '../text/fold';
import { findMatches, splitAt, type Match } from './matches';

/** The page and the frames have a style for this class. */
const MARK_CLASS = 'holdfast-hit';
export const MARKS = `mark.${MARK_CLASS}`;

/** A phrase continues across these. */
const INLINE = /^(a|abbr|b|bdi|big|cite|code|em|font|i|mark|s|small|span|strike|strong|sub|sup|tt|u|wbr|o:p)$/;
const NOT_CONTENT = 'style, .holdfast-quote > summary, .message-text summary';

/** Nothing may render the content of `root` again afterwards. */
export function markText(root: HTMLElement, terms: string[]): void {
  if (terms.length === 0) return;
  const { source, nodes } = textOf(root);
  const matches = findMatches(source, terms);
  let next = 0;
  for (const { node, start } of nodes) {
    const end = start + node.length;
    const within: Match[] = [];
    for (let match = matches[next]; match && match[0] < end; match = matches[++next]) {
      if (match[1] > start) within.push([Math.max(match[0] - start, 0), Math.min(match[1], end) - start]);
      if (match[1] > end) break;
    }
    // White space between rows or blocks is not shown, and an element there would be.
    if (within.length > 0 && node.data.trim() !== '') wrap(node, within);
  }
  openQuotes(root);
}

/** The text with a line break between blocks, and where each text node starts in it. */
function textOf(root: HTMLElement): { source: string; nodes: { node: Text; start: number }[] } {
  const walker = root.ownerDocument.createTreeWalker(root, NodeFilter.SHOW_ELEMENT | NodeFilter.SHOW_TEXT);
  const isBlock = (node: Node | null) =>
    node?.nodeType === Node.ELEMENT_NODE && !INLINE.test(node.nodeName.toLowerCase());
  const nodes = [];
  let source = '';
  for (let node = walker.nextNode(); node; node = walker.nextNode()) {
    if (isBlock(node) || isBlock(node.previousSibling)) source += '\n';
    if (node.nodeType !== Node.TEXT_NODE || node.parentElement?.matches(NOT_CONTENT)) continue;
    nodes.push({ node: node as Text, start: source.length });
    source += node.nodeValue ?? '';
  }
  return { source, nodes };
}

function wrap(node: Text, matches: Match[]): void {
  // One element that no style names keeps the parts together, also in a flexbox.
  const whole = node.ownerDocument.createElement('holdfast-text');
  for (const [index, textContent] of splitAt(node.data, matches).entries()) {
    const mark = () => Object.assign(node.ownerDocument.createElement('mark'), { className: MARK_CLASS, textContent });
    whole.append(index % 2 === 0 ? textContent : mark());
  }
  node.replaceWith(whole);
}

/** A quote stays folded if it only repeats what is found outside it. */
function openQuotes(root: HTMLElement): void {
  const marks = Array.from(root.querySelectorAll(MARKS), (mark) => ({
    term: fold(mark.textContent),
    quote: mark.closest('details'),
  }));
  const outside = new Set(marks.filter(({ quote }) => !quote).map(({ term }) => term));
  for (const { term, quote } of marks) {
    if (outside.has(term)) continue;
    for (let folded = quote; folded; folded = folded.parentElement?.closest('details') ?? null) folded.open = true;
  }
}
