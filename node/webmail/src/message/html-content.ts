// Prepares the HTML of a message for its frame. All of this happens in a document that loads and runs nothing.
import { text } from '../text';
import { contentIdOf, REMOTE_PREFIX, replaceCss, replaceImageUrls } from '../jmap/image-urls';
import { historyIn } from './html-history';
import type { Part } from './message';
import { partUrl } from './part-url';

export interface HtmlOptions {
  /** By Content-ID. */
  embedded: ReadonlyMap<string, Part>;
  isRemote: boolean;
  foldsQuotes: boolean;
  /** Outlook's, which is not marked as a quote. */
  foldsHistory?: boolean;
}

/** What connects or navigates whatever the policy says, and what can replace the properties of a document by its name. */
const UNGOVERNED_ELEMENTS = 'link, meta, base, iframe, frame, fencedframe, object, embed, form, svg, math, area';
const UNGOVERNED_ATTRIBUTES = ['ping', 'attributionsrc'];

const COLOR_DECLARATION = /(?<![\w-])(color|background(-color|-image)?)\s*:/i;
const VIEWPORT_HEIGHT = /(?<![\w.])([\d.]{1,8})[sld]?v(?:h|b|min|max)\b/gi;
const PIXELS_PER_VH = 6;
const FOLDED_QUOTE_CHARACTERS_MIN = 200;

/** The body, which `importNode` copies into a frame. */
export function prepareHtml(html: string, options: HtmlOptions): HTMLElement {
  const body = parseBody(html);
  secureLinks(body);
  const resolve = (url: string) => {
    if (url.startsWith(REMOTE_PREFIX)) return options.isRemote ? url.slice(REMOTE_PREFIX.length) : undefined;
    const cid = contentIdOf(url);
    if (cid === undefined) return url;
    const part = options.embedded.get(cid);
    return part && partUrl(part);
  };
  replaceImageUrls(body, resolve);
  for (const image of body.querySelectorAll<HTMLImageElement>('img:not([src])')) image.src = placeholder(image);
  // The frame is as high as its content, so content that depends on that height would grow without end.
  replaceCss(body, {
    other: (css) => css.replace(VIEWPORT_HEIGHT, (_, amount: string) => `${Number(amount) * PIXELS_PER_VH}px`),
  });
  const history = options.foldsHistory ? historyIn(body) : [];
  if (history.length > 0) fold(body, history);
  else if (options.foldsQuotes) foldTrailingQuote(body);
  body.dir = 'auto';
  return body;
}

function parseBody(html: string): HTMLElement {
  const parsed = new DOMParser().parseFromString(`<!doctype html><body>${html}`, 'text/html');
  // Until this is done, `<img name="body">` or a form's fields may hide any property of the document or of the form.
  const select = (selector: string) => Document.prototype.querySelectorAll.call(parsed, selector);
  for (const element of select(UNGOVERNED_ELEMENTS)) Element.prototype.remove.call(element);
  for (const image of select('img[name]')) image.removeAttribute('name');
  for (const name of UNGOVERNED_ATTRIBUTES) for (const element of select(`[${name}]`)) element.removeAttribute(name);
  return parsed.body;
}

/** No link may replace the frame's document, or reach the page through the tab that it opens. */
function secureLinks(body: HTMLElement): void {
  for (const link of body.querySelectorAll('a')) {
    if (!/^(https?:\/\/|mailto:|tel:|#)/i.test(link.getAttribute('href') ?? '')) link.removeAttribute('href');
    Object.assign(link, { target: '_blank', rel: 'noopener noreferrer' });
  }
}

/** An image of the same size with the alternative text. Browsers show a missing image with an icon, or collapse it. */
function placeholder(image: HTMLImageElement): string {
  const label = image.alt.trim().slice(0, 200);
  const length = (name: 'width' | 'height') =>
    Number(/^(\d+)(px)?$/.exec(image.getAttribute(name) ?? image.style[name])?.[1] ?? 0);
  const width = length('width') || (label ? label.length * 7 + 12 : 1);
  const height = length('height') || (label ? 24 : 1);
  const escaped = label.replace(/[<&]/g, (sign) => `&#${sign.charCodeAt(0)};`).replace(/\p{C}/gu, ' ');
  const content = `<rect width="100%" height="100%" fill="#8882"/><text x="6" y="16" fill="#777" font-family="sans-serif" font-size="12">${escaped}</text>`;
  // Spacers and tracking pixels stay invisible.
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}">${Math.min(width, height) > 8 ? content : ''}</svg>`;
  return `data:image/svg+xml,${encodeURIComponent(svg)}`;
}

/** A quote with an answer below it stays open. */
function foldTrailingQuote(body: HTMLElement): void {
  const quotes = 'blockquote:is([type=cite], .gmail_quote)';
  const quote = [...body.querySelectorAll(`${quotes}:not(${quotes} *)`)].at(-1);
  if (!quote || quote.textContent.length < FOLDED_QUOTE_CHARACTERS_MIN) return;
  const [before, after] = [body.ownerDocument.createRange(), body.ownerDocument.createRange()];
  before.selectNodeContents(body);
  if (body.firstElementChild?.localName === 'style') before.setStartAfter(body.firstElementChild);
  before.setEndBefore(quote);
  after.selectNodeContents(body);
  after.setStartAfter(quote);
  if (before.toString().trim() === '' || !/^(--\s|$)/.test(after.toString().trim())) return;
  fold(body, [quote]);
}

function fold({ ownerDocument }: HTMLElement, siblings: ChildNode[]): void {
  const details = Object.assign(ownerDocument.createElement('details'), { className: 'holdfast-quote' });
  details.append(Object.assign(ownerDocument.createElement('summary'), { textContent: text.message.body.quoted }));
  siblings[0]?.before(details);
  for (const node of siblings) details.append(node);
}

/** A message that sets any color expects a white page. */
export function hasOwnColors(body: HTMLElement): boolean {
  return (
    body.querySelector('[bgcolor], [color], [background]') !== null ||
    [...body.querySelectorAll('style, [style]')].some((element) =>
      COLOR_DECLARATION.test(
        element.localName === 'style' ? element.textContent : (element.getAttribute('style') ?? ''),
      ),
    )
  );
}

/** The defaults of a message. Its own rules override them. */
export const CONTENT_CSS = `
:where(body) { margin: 0; font: 15px/1.5 system-ui, sans-serif; overflow-wrap: break-word }
:where(body > :first-child, body > style + *) { margin-top: 0 }
:where(body > :last-child) { margin-bottom: 0 }
:where(a[href]) { color: var(--link, #0a54b8) }
:where(pre) { white-space: pre-wrap }
:where(img:is([width], :not([height])):not(table *)) { max-width: 100%; height: auto }
:where(blockquote[type=cite]) { margin: .5em 0; padding-inline-start: .75em; border-inline-start: 2px solid #8886 }
.holdfast-quote > summary { width: fit-content; margin-top: .4em; color: var(--faint, #555e69); font: 13px/24px system-ui, sans-serif; cursor: pointer }`;
