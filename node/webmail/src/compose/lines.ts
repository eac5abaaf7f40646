// The lines and blocks in the editor's document. Squire edits a document well only if all its text stands in lines:
// blocks that have no other blocks in them.

const BLOCKS =
  'address, article, blockquote, caption, center, col, colgroup, dd, div, dl, dt, figure, footer, h1, h2, h3, h4, h5, ' +
  'h6, header, li, ol, p, pre, section, table, tbody, td, tfoot, th, thead, tr, ul';
/** Squire leaves their children as they are. */
const RIGID_BLOCKS = 'colgroup, p, pre, table, tbody, tfoot, thead, tr';

export function isBlock(node: Node): boolean {
  return node instanceof Element && (node.matches(BLOCKS) || node.querySelector(BLOCKS) !== null);
}

/** Whether it has neither text nor a picture. */
export function isBlank(node: Node): boolean {
  const hasLeaf = node instanceof Element && node.matches('img, hr');
  const hasLeaves = (node instanceof Element || node instanceof DocumentFragment) && node.querySelector('img, hr');
  return !hasLeaf && !hasLeaves && !/[^ \t\r\n\u200b]/.test(node.textContent ?? '');
}

/** The nearest element around `node`, below `root`, that matches. */
export function closestIn(root: Element, node: Node, selector = BLOCKS): HTMLElement | undefined {
  const found = (node instanceof Element ? node : node.parentElement)?.closest<HTMLElement>(selector);
  return found && found !== root && root.contains(found) ? found : undefined;
}

/** Whether `block` has no text and no picture between the cursor and its start or its end. */
export function isAtEdge(block: Element, cursor: Range, edge: 'start' | 'end'): boolean {
  const range = document.createRange();
  range.selectNodeContents(block);
  if (edge === 'start') range.setEnd(cursor.startContainer, cursor.startOffset);
  else range.setStart(cursor.endContainer, cursor.endOffset);
  return isBlank(range.cloneContents());
}

/** Puts each line of the inline children into a `div`, which changes nothing on the screen. */
export function wrapLines(parent: Element | DocumentFragment): void {
  let run: ChildNode[] = [];
  const endRun = () => {
    const isLine = run.some(
      (node) => !isBlank(node) || (node instanceof Element && node.matches('br, input, :has(br, input)')),
    );
    const line = isLine ? parent.insertBefore(document.createElement('div'), run[0] ?? null) : undefined;
    for (const node of run) {
      if (line) line.append(node);
      else node.remove();
    }
    run = [];
  };
  for (const node of [...parent.childNodes]) {
    const isInline = !isBlock(node);
    if (isInline) run.push(node);
    if (!isInline || node.nodeName === 'BR') endRun();
  }
  endRun();
}

/** Gives a whole document lines. Squire's own way of doing so would add empty ones, and drop some styles. */
export function wrapAllLines(fragment: DocumentFragment): void {
  for (const element of fragment.querySelectorAll<HTMLElement>(`:not(${RIGID_BLOCKS}, pre *)`)) {
    const children = [...element.children];
    const hasBreaks = () => children.some((child) => child.nodeName === 'BR' && child.nextSibling);
    const isPlainDiv = element.nodeName === 'DIV' && !element.style.display && !element.style.textIndent;
    if (element.nodeName === 'BLOCKQUOTE' || children.some(isBlock) || (isPlainDiv && hasBreaks())) wrapLines(element);
  }
  wrapLines(fragment);
}
