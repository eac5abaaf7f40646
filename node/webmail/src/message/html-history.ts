// Finds Outlook's history in the HTML of a reply.
import { HEADER_LINES_MAX, isHeader, lineBeforeHeader, mayStartHeader } from './history';

/** What newer versions mark in any language. The node's sanitiser gives ids their prefix. */
const MARKS = '#mail-divRplyFwdMsg, #mail-OLK_SRC_BODY_SECTION, #mail-editor-reference-message-container';
/** These bound the search in a hostile message. */
const CANDIDATES_MAX = 20;
const HEADER_NODES_MAX = 500;
const LINE_BREAKS = /^(br|p|div|tr)$/;
/** A fold cannot stand between the rows or cells of a table, or the items of a list. */
const OUTERMOST_PARENTS = /^(body|td|th|li)$/;

/** The siblings that make up the history, in their order. Empty if there is none, or no text before it. */
export function historyIn(body: HTMLElement): ChildNode[] {
  const header = firstHeader(body);
  // The history within a marked quote is folded with that.
  if (!header || header.parentElement?.closest('blockquote')) return [];
  let first = header;
  for (;;) {
    const before = first.previousSibling;
    if (before) {
      const kind = kindOf(before);
      if (kind === 'forward') return [];
      if (kind === 'text') break;
      first = before;
    } else if (!first.parentElement || OUTERMOST_PARENTS.test(first.parentElement.localName)) return [];
    else first = first.parentElement;
  }
  const nodes = [];
  for (let node: ChildNode | null = first; node; node = node.nextSibling) nodes.push(node);
  return nodes;
}

function kindOf(node: ChildNode): ReturnType<typeof lineBeforeHeader> {
  if (node.nodeName === 'STYLE') return 'separator';
  const hasImage = node instanceof Element && (node.localName === 'img' || node.querySelector('img') !== null);
  return hasImage ? 'text' : lineBeforeHeader(node.textContent ?? '');
}

function firstHeader(body: HTMLElement): ChildNode | undefined {
  const mark = body.querySelector(MARKS);
  const walker = body.ownerDocument.createTreeWalker(body);
  for (let candidates = 0, node; candidates < CANDIDATES_MAX && (node = walker.nextNode());) {
    if (node === mark) break;
    if (!(node instanceof Text) || !mayStartHeader(node.data)) continue;
    if (isHeader(linesFrom(node, body))) return node;
    candidates++;
  }
  return mark ?? undefined;
}

function linesFrom(start: Text, body: HTMLElement): string[] {
  const walker = body.ownerDocument.createTreeWalker(body);
  walker.currentNode = start;
  let text = '';
  for (let count = 0, node: Node | null = start; node && count < HEADER_NODES_MAX; count++, node = walker.nextNode()) {
    if (node instanceof Text) text += node.data.replace(/\s+/g, ' ');
    else if (node instanceof Element && LINE_BREAKS.test(node.localName)) text += '\n';
  }
  return text.split('\n', HEADER_LINES_MAX);
}
