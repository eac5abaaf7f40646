// Turns the paragraphs that Word writes for a list into a list. Word puts the marker of each item into its text.

export interface ListKind {
  tag: 'ul' | 'ol';
  type?: string;
  start?: number;
}

const ROMAN_NUMBERS = 'i ii iii iv v vi vii viii ix x'.split(' ');
/** Word has nine. */
const LEVELS_MAX = 9;

/** The list whose first item has this marker. */
export function listKindOf(marker: string): ListKind {
  const number = /(\d+)\D*$/.exec(marker)?.[1];
  if (number) return { tag: 'ol', start: Number(number) };
  // A letter without a full stop or a bracket is a bullet in a font of symbols.
  const letters = /^\(?([a-z]+)[.)]$/i.exec(marker.trim())?.[1];
  if (!letters) return { tag: 'ul' };
  const lowerCase = letters.toLowerCase();
  const roman = lowerCase === 'v' || lowerCase === 'x' ? 0 : ROMAN_NUMBERS.indexOf(lowerCase) + 1;
  const type = roman ? 'i' : 'a';
  const start = roman || lowerCase.charCodeAt(0) - 'a'.charCodeAt(0) + 1;
  return { tag: 'ol', type: letters === lowerCase ? type : type.toUpperCase(), start };
}

/** Each paragraph stays within its item, so that its rules still apply. A nested list stands beside the items, as the editor needs it. */
export function convertWordLists(content: DocumentFragment): void {
  let open: { list: Element; id: string }[] = [];
  for (const paragraph of content.querySelectorAll<HTMLElement>('p[style*="mso-list" i]')) {
    const [, id, depth] = /mso-list:\s*(l\d+)\s+level(\d+)/i.exec(paragraph.getAttribute('style') ?? '') ?? [];
    const marker = [...paragraph.querySelectorAll('span')].find(isMarker);
    if (!id || !marker) continue;
    const level = Math.min(Math.max(Number(depth), 1), LEVELS_MAX);
    open = paragraph.previousElementSibling === open[0]?.list ? open.slice(0, level) : [];
    if (open.length === level && open.at(-1)?.id !== id) open.pop();
    while (open.length < level) {
      const list = newList(content.ownerDocument, listKindOf(marker.textContent.slice(0, 40)));
      const outer = open.at(-1)?.list;
      if (outer) outer.append(list);
      else paragraph.before(list);
      open.push({ list, id });
    }
    marker.remove();
    paragraph.setAttribute('style', `${paragraph.getAttribute('style') ?? ''};margin:0;text-indent:0`);
    open.at(-1)?.list.appendChild(content.ownerDocument.createElement('li')).append(paragraph);
  }
}

function isMarker(span: Element): boolean {
  return /mso-list:\s*ignore/i.test(span.getAttribute('style') ?? '');
}

function newList(inner: Document, { tag, type, start = 1 }: ListKind): Element {
  const list = inner.createElement(tag);
  if (type) list.setAttribute('type', type);
  if (start !== 1) list.setAttribute('start', String(start));
  return list;
}
