// Squire, adapted to mail. Squire alone rebuilds the HTML that it is given, and splits a table to change a line in it.
//
// The members that begin with `_` are Squire's own. Check them after an update: `tests/browser/editor.test.ts` uses each.
import Squire from 'squire-rte';
import { closestIn, isAtEdge, isBlank, isBlock, wrapAllLines, wrapLines } from './lines';

export type TextStyle = 'color' | 'background-color' | 'font-family' | 'font-size';

export const CELLS = 'td, th';
const TABLE_PARTS = 'table, colgroup, col, thead, tbody, tfoot, tr';
/** Each step is a copy of the document, and a quoted message can be large. */
const UNDO = { documentSizeThreshold: 100_000, undoLimit: 100 };

/** Squire finds the elements of a style by their class. */
const classOf = (style: TextStyle) => `editor-${style}`;

export class MailEditor extends Squire {
  /** All HTML enters through `sanitize`. What is pasted or dropped goes through `preparePaste` before that. */
  constructor(
    root: HTMLElement,
    sanitize: (html: string) => DocumentFragment,
    private readonly preparePaste: (html: string) => string,
  ) {
    super(root, {
      blockAttributes: { dir: 'auto' },
      classNames: {
        color: classOf('color'),
        highlight: classOf('background-color'),
        fontFamily: classOf('font-family'),
        fontSize: classOf('font-size'),
      },
      undo: UNDO,
      sanitizeToDOMFragment: sanitize,
      didError: reportError,
    });
    this.addEventListener('willPaste', (event) => {
      const { fragment } = (event as CustomEvent<{ fragment?: DocumentFragment }>).detail;
      let last = fragment?.lastChild;
      while (last?.nodeName === 'DIV') last = last.lastChild;
      // The cursor ends below a table.
      if (last?.nodeName === 'TABLE') fragment?.append(this.createDefaultBlock());
    });
    // The browser lets one type beside a table, and leaves no line after deleting one.
    root.addEventListener('input', () => {
      if (root.firstChild && [...root.childNodes].every(isBlock)) return;
      const range = this.getSelection();
      this.keepingRange(range, () => wrapLines(root));
      for (const line of root.querySelectorAll(':scope > div:empty')) line.append(document.createElement('br'));
      this.setSelection(range);
    });
  }

  override setHTML(html: string): this {
    const fragment = this._config.sanitizeToDOMFragment(html, this);
    wrapAllLines(fragment);
    this._root.replaceChildren(fragment.firstChild ? fragment : this.createDefaultBlock());
    this._ignoreChange = true;
    this._undoStack = [];
    this._undoIndex = -1;
    this._undoStackLength = 0;
    this._isInUndoState = false;
    this.moveCursorToStart().saveUndoState();
    this._updatePath(this.getSelection(), true);
    return this;
  }

  /** For undo. `html` is a copy of this document, which was clean. */
  override _setRawHTML(html: string): this {
    this._root.replaceChildren(document.createRange().createContextualFragment(html));
    this._ignoreChange = true;
    return this;
  }

  override insertHTML(html: string, isPaste?: boolean): this {
    const prepared = this.preparePaste(html);
    if (prepared) this.withinCell(this.getSelection(), () => super.insertHTML(prepared, isPaste));
    // Squire takes each empty part of a table for a line.
    for (const filler of this._root.querySelectorAll(`:is(${TABLE_PARTS}) > br`)) filler.remove();
    return this;
  }

  override modifyBlocks(modify: (blocks: DocumentFragment) => Node, range = this.getSelection()): this {
    this.withinCell(range, () => super.modifyBlocks(modify, range));
    return this;
  }

  override splitBlock(lineBreakOnly: boolean, range = this.getSelection()): this {
    if (lineBreakOnly || !this.leaveTable(range)) this.withinCell(range, () => super.splitBlock(lineBreakOnly, range));
    return this;
  }

  /** Without a value, the selected text gets that of its line. */
  setStyle(style: TextStyle, value?: string): void {
    const [range, attributes] = [this.getSelection(), { class: classOf(style) }];
    this.saveUndoState(range);
    // Classes are lost when a draft is saved, and text from elsewhere has none.
    const spans = [...this._root.querySelectorAll<HTMLElement>('span[style]')].filter(
      (span) => span.style.getPropertyValue(style) && range.intersectsNode(span) && !isBlock(span),
    );
    this.keepingRange(range, () => {
      for (const span of spans) (span.style.length > 1 ? splitOff(span, style) : span).className = attributes.class;
    });
    const added = value ? { tag: 'SPAN', attributes: { ...attributes, style: `${style}:${value}` } } : null;
    this.changeFormat(added, { tag: 'SPAN', attributes }, range);
  }

  /** Puts the cursor at the end of `block`. */
  moveCursorInto(block: Element): void {
    let last: Node = block;
    while (last.lastChild) last = last.lastChild;
    const range = document.createRange();
    if (/^(BR|HR|IMG)$/.test(last.nodeName)) range.selectNode(last);
    else range.selectNodeContents(last);
    range.collapse(last.nodeName === 'BR');
    this.focus().setSelection(range);
    block.scrollIntoView({ block: 'nearest', inline: 'nearest' });
  }

  /** Enter in an empty last line of a table, as in a list or a quotation. Returns whether it was one. */
  private leaveTable(range: Range): boolean {
    const [cell, line] = [CELLS, undefined].map((selector) => closestIn(this._root, range.endContainer, selector));
    const table = cell?.closest('table');
    if (!table || !cell || !line || !range.collapsed || !isBlank(line) || closestIn(cell, line, 'li')) return false;
    if (cell.nextElementSibling || cell.parentElement !== table.rows.item(table.rows.length - 1)) return false;
    if (!isAtEdge(cell, range, 'end')) return false;
    this.saveUndoState(range);
    if (line !== cell && line.previousElementSibling) line.remove();
    const next = table.nextElementSibling;
    const below = next?.matches('div:has(> br)') && isBlank(next) ? next : this.createDefaultBlock();
    table.after(below);
    this.moveCursorInto(below);
    return true;
  }

  /** Runs a command of Squire as if the cell around the cursor were the whole document. */
  private withinCell(range: Range, command: () => void): void {
    const root = this._root;
    const [cell, endCell] = [range.startContainer, range.endContainer].map((node) => closestIn(root, node, CELLS));
    if (!cell || cell.closest('table') !== endCell?.closest('table')) {
      command();
      return;
    }
    if (cell !== endCell) range.collapse(true);
    // The command then records no step, which would hold only the cell.
    this.saveUndoState(range);
    this.keepingRange(range, () => wrapLines(cell));
    for (const line of cell.querySelectorAll(':scope > div:empty')) line.append(document.createElement('br'));
    this.setSelection(range);
    this._root = cell;
    try {
      command();
    } finally {
      this._root = root;
    }
    // Squire has filled the cell while it was empty.
    if (cell.children.length > 1) cell.querySelector(':scope > br')?.remove();
    this.focus()._updatePath(this.getSelection(), true);
  }

  /** Moving a node would move `range` out of it. */
  private keepingRange(range: Range, change: () => void): void {
    this._saveRangeToBookmark(range);
    change();
    // Squire remembers which elements are lines until it hears of a change.
    this._ignoreAllChanges = true;
    this._docWasChanged();
    this._ignoreAllChanges = false;
    this._getRangeAndRemoveBookmark(range);
  }
}

/** Moves one declaration into a new element within `span`. */
function splitOff(span: HTMLElement, style: TextStyle): HTMLElement {
  const inner = document.createElement('span');
  inner.style.setProperty(style, span.style.removeProperty(style));
  inner.append(...span.childNodes);
  return span.appendChild(inner);
}
