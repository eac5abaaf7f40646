// Prepares the HTML that is pasted or dropped into the editor, above all that of office programs.
import { clean, replaceSources, SOURCE_ATTRIBUTE, usableSource } from './clean-html';
import { inlineStyles } from './inline-styles';
import { parseSource } from './measuring-frame';
import { convertWordLists } from './word-lists';

/** Squire marks what was copied from it. */
const OWN_MARK = '<!-- squire -->';
/** Any tag but those that Squire makes of plain text. */
const MARKUP = /<(?!\/?div( dir="auto")?>|br>)/i;
/** In a spreadsheet, only the grid keeps a number apart from the text in the next cell. */
const CELL_PADDING_PX_MIN = 4;

export interface Pasted {
  /** As `clean` gives it. */
  fragment: DocumentFragment;
  /** Whether it had pictures that a page cannot read, such as the temporary files of Word. */
  lacksPictures: boolean;
}

/** `isAttached` says whether the message has the part with this `cid:` URL. */
export function preparePasted(html: string, isAttached: (source: string) => boolean): Pasted {
  const isAvailable = (source?: string) => source !== undefined && (!source.startsWith('cid:') || isAttached(source));
  const source = parseSource(html);
  const lacksPictures = [...source.content.querySelectorAll('img')].some(
    (image) => !isAvailable(usableSource(image.getAttribute(SOURCE_ATTRIBUTE) ?? image.getAttribute('src') ?? '')),
  );
  const isForeign = !html.includes(OWN_MARK) && MARKUP.test(html);
  if (isForeign) convertWordLists(source.content);
  const fragment = isForeign ? inlineStyles(source, 'clipboard') : clean(html);
  if (isForeign) adaptToEditor(fragment);
  replaceSources(fragment, (url) => (isAvailable(url) ? url : undefined));
  return { fragment, lacksPictures };
}

function adaptToEditor(fragment: DocumentFragment): void {
  for (const paragraph of fragment.querySelectorAll<HTMLElement>('li > p:only-child')) {
    const item = paragraph.parentElement;
    if (!item) continue;
    paragraph.style.margin = '';
    item.style.cssText += paragraph.style.cssText;
    // Google Docs forbids items to wrap, and allows it again for their text.
    item.style.whiteSpace = '';
    paragraph.replaceWith(...paragraph.childNodes);
  }
  for (const cell of fragment.querySelectorAll<HTMLElement>(':is(td, th):not(:only-child)')) {
    const inherited = Number(cell.closest('table')?.getAttribute('cellpadding') ?? 1);
    for (const side of ['padding-left', 'padding-right']) {
      const padding = parseFloat(cell.style.getPropertyValue(side) || String(inherited));
      if (padding < CELL_PADDING_PX_MIN) cell.style.setProperty(side, `${CELL_PADDING_PX_MIN}px`);
    }
  }
}
