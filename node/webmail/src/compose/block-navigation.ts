// The keys and clicks that move through a table, and out of a table or a quotation at either end of the document.
import { closestIn, isAtEdge, isBlank } from './lines';
import { CELLS, type MailEditor } from './mail-editor';

type Edge = 'start' | 'end';

/** What is typed at the edge of these stays within them. */
const ENCLOSURES = 'table, blockquote, pre, div[style]:has(div, p)';

/** The handlers are for the editor's element. `onKeyDown` must run before that of Squire. */
export function blockNavigation(editor: MailEditor) {
  const root = editor.getRoot();
  let beforeArrow: Range | undefined;
  const hasModifier = (event: KeyboardEvent) => event.altKey || event.ctrlKey || event.metaKey;
  return {
    onKeyDown: (event: KeyboardEvent) => {
      const { key, shiftKey } = event;
      if (event.isComposing) return;
      beforeArrow = key.startsWith('Arrow') && !shiftKey && !hasModifier(event) ? editor.getSelection() : undefined;
      const goesToEnd = (key === 'End' && event.ctrlKey) || (key === 'ArrowDown' && event.metaKey);
      if (goesToEnd && !shiftKey && openEdge(editor, 'end')) event.preventDefault();
      else if (key === 'Tab' && !hasModifier(event)) moveToCell(editor, event);
      else if (key === 'Backspace' || key === 'Delete' || (key.length === 1 && !hasModifier(event))) {
        keepCells(editor, event);
      }
    },
    // Only the browser knows where its lines are. If the cursor has not moved, it is at an edge.
    onKeyUp: ({ key }: KeyboardEvent) => {
      const [before, range] = [beforeArrow, editor.getSelection()];
      beforeArrow = undefined;
      if (!before?.collapsed || !key.startsWith('Arrow')) return;
      const { startContainer: node, startOffset: offset } = range;
      if (node === root) {
        // Beside a table.
        if (offset === 0 || offset === root.childNodes.length) openEdge(editor, offset === 0 ? 'start' : 'end');
      } else if (node === before.startContainer && offset === before.startOffset) {
        const edge = key === 'ArrowUp' || (key !== 'ArrowDown' && isAtEdge(root, range, 'start')) ? 'start' : 'end';
        if (blockAt(root, edge)?.contains(node)) openEdge(editor, edge);
      }
    },
    onMouseDown: (event: MouseEvent) => {
      const isOnScrollbar = event.offsetX < 0 || event.offsetX > root.clientWidth || event.offsetY > root.clientHeight;
      if (event.target !== root || event.button !== 0 || event.shiftKey || isOnScrollbar) return;
      const isAbove = event.clientY < (blockAt(root, 'start')?.getBoundingClientRect().top ?? -Infinity);
      const isBelow = event.clientY > (blockAt(root, 'end')?.getBoundingClientRect().bottom ?? Infinity);
      if ((isAbove || isBelow) && openEdge(editor, isAbove ? 'start' : 'end')) event.preventDefault();
    },
  };
}

function blockAt(root: Element, edge: Edge): Element | undefined {
  return [...root.children]
    .filter((child) => !child.matches('.squire-image-resize-container'))
    .at(edge === 'start' ? 0 : -1);
}

/** Adds a line, with the cursor in it, unless the document has an ordinary one there. Returns whether it has done so. */
function openEdge(editor: MailEditor, edge: Edge): boolean {
  const block = blockAt(editor.getRoot(), edge);
  if (!block || !(block.matches(ENCLOSURES) || block.querySelector(ENCLOSURES))) return false;
  const line = editor.saveUndoState().createDefaultBlock();
  if (edge === 'start') block.before(line);
  else block.after(line);
  editor.moveCursorInto(line);
  return true;
}

/** After the last cell, and before the first, Tab leaves the editor as everywhere else. */
function moveToCell(editor: MailEditor, event: KeyboardEvent): void {
  const cell = closestIn(editor.getRoot(), editor.getSelection().startContainer, `li, ${CELLS}`);
  if (!(cell instanceof HTMLTableCellElement)) return;
  const cells = [...(cell.closest('table')?.rows ?? [])].flatMap((row) => [...row.cells]);
  const next = cells[cells.indexOf(cell) + (event.shiftKey ? -1 : 1)];
  if (!next) return;
  event.preventDefault();
  editor.moveCursorInto(next);
}

/** Squire would join cells as it joins lines. The browser keeps them, so it gets each deletion across the edge of one. */
function keepCells(editor: MailEditor, event: KeyboardEvent): void {
  const [root, range] = [editor.getRoot(), editor.getSelection()];
  const [cell, endCell] = [range.startContainer, range.endContainer].map((node) => closestIn(root, node, CELLS));
  if (range.collapsed && event.key.length === 1) return;
  const edge = event.key === 'Backspace' ? 'start' : 'end';
  if (range.collapsed ? !touchesCell(root, range, edge) : cell === endCell) return;
  event.stopImmediatePropagation();
  editor.saveUndoState();
  const table = cell?.closest('table');
  if (!range.collapsed || !table || !isBlank(table)) return;
  event.preventDefault();
  const line = editor.createDefaultBlock();
  table.replaceWith(line);
  editor.moveCursorInto(line);
}

/** Whether the cursor is at that edge of its line, and the next line in that direction is across the edge of a cell. */
function touchesCell(root: Element, cursor: Range, edge: Edge): boolean {
  let node: Element | null | undefined = closestIn(root, cursor.startContainer);
  if (!node || !isAtEdge(node, cursor, edge)) return false;
  const beside = (element: Element) => (edge === 'start' ? element.previousElementSibling : element.nextElementSibling);
  while (node && node !== root && !node.matches(CELLS) && !beside(node)) node = node.parentElement;
  if (!node || node === root) return false;
  if (node.matches(CELLS)) return true;
  node = beside(node);
  while (node && node.localName !== 'table') node = edge === 'start' ? node.lastElementChild : node.firstElementChild;
  return node !== null;
}
