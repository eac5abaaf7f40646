// Carries the cursor from one editor to another with the same text, which may be split into other nodes.

/** A textarea has no blocks. */
export interface Cursor {
  block: number;
  offset: number;
}

export function cursorIn(editor: Element): Cursor | undefined {
  if (editor instanceof HTMLTextAreaElement) return { block: 0, offset: editor.selectionEnd };
  const { focusNode, focusOffset = 0 } = getSelection() ?? {};
  const block = [...editor.children].find((child) => child.contains(focusNode ?? null));
  if (!block || !focusNode) return undefined;
  const before = new Range();
  before.setStart(block, 0);
  before.setEnd(focusNode, focusOffset);
  return { block: [...editor.children].indexOf(block), offset: before.toString().length };
}

export function setCursor(editor: Element, cursor: Cursor): void {
  if (editor instanceof HTMLTextAreaElement) {
    editor.setSelectionRange(cursor.offset, cursor.offset);
    return;
  }
  const block = editor.children[cursor.block];
  if (!block) return;
  const texts = document.createTreeWalker(block, NodeFilter.SHOW_TEXT);
  let { offset } = cursor;
  for (let node = texts.nextNode(); node; node = texts.nextNode()) {
    const length = node.nodeValue?.length ?? 0;
    if (offset <= length) {
      getSelection()?.collapse(node, offset);
      return;
    }
    offset -= length;
  }
  getSelection()?.collapse(block, 0);
}
