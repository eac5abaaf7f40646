// Cleans all HTML that enters the editor or leaves it. The editor is part of the page, outside any sandbox.
//
// Invariants
// - The result has no script, form, style sheet, class, id or positioning, so it cannot restyle or cover the page.
// - It loads nothing remote. In the editor, the real source of an image stands in `SOURCE_ATTRIBUTE`.
import DOMPurify from 'dompurify';
import { treeToText } from './plain-text';

export const SOURCE_ATTRIBUTE = 'data-mail-src';

const TAGS =
  'a abbr address article b bdi big blockquote br caption center cite code col colgroup dd del div dl dt em figure font ' +
  'footer h1 h2 h3 h4 h5 h6 header hr i img ins kbd li ol p pre q s section small span strike strong sub sup table ' +
  'tbody td tfoot th thead tr tt u ul';
const ATTRIBUTES =
  'align alt bgcolor border cellpadding cellspacing color colspan dir face height href lang rowspan size src start ' +
  `style title valign width ${SOURCE_ATTRIBUTE}`;
const STYLES =
  /^(color|background-color|font-(family|size|style|weight)|text-(align|decoration.*|wrap-mode)|white-space.*|line-height|vertical-align|list-style-type|direction|(max-)?width|height|(margin|padding|border(?!-image))-.*)$/;
/** A negative length, or any function but a color. */
const UNSAFE_VALUE = /(^|\s)-[\d.]|(?<!rgba?|hsla?)\(/;
const DATA_IMAGE = /^data:image\/(png|jpeg|gif|webp);base64,/i;
/** Other mail clients draw no line beside a quotation by themselves. */
const QUOTE_STYLE = 'margin: 0 0 0 0.8ex; border-left: 2px solid #ccc; padding-left: 1ex';

/** The nodes belong to a document without a window, so they load nothing. Images have their real sources. */
export function clean(html: string): DocumentFragment {
  const sanitized = DOMPurify.sanitize(html, {
    ALLOWED_TAGS: TAGS.split(' '),
    ALLOWED_ATTR: ATTRIBUTES.split(' '),
    ALLOW_ARIA_ATTR: false,
    ALLOW_DATA_ATTR: false,
    // For `remote:`. The URLs are checked below.
    ALLOW_UNKNOWN_PROTOCOLS: true,
    RETURN_DOM_FRAGMENT: true,
  });
  const fragment = sanitized ?? document.createElement('template').content;
  for (const element of fragment.querySelectorAll<HTMLElement>('*')) {
    const source = element.getAttribute(SOURCE_ATTRIBUTE) ?? element.getAttribute('src') ?? '';
    element.removeAttribute(SOURCE_ATTRIBUTE);
    element.removeAttribute('src');
    if (element.nodeName === 'IMG') setSource(element, source.replace(/^remote:/, ''));
    if (!/^(https?|mailto|tel):/i.test(element.getAttribute('href') ?? '')) element.removeAttribute('href');
    if (element.hasAttribute('style')) cleanStyle(element);
  }
  return fragment;
}

function setSource(image: Element, source: string): void {
  // An address of webmail is useless to a recipient.
  const isRemote = /^https?:\/\//i.test(source) && !source.startsWith(`${location.origin}/`);
  if (isRemote || source.startsWith('cid:') || DATA_IMAGE.test(source)) image.setAttribute('src', source);
  else image.remove();
}

function cleanStyle(element: HTMLElement): void {
  const { style } = element;
  const kept = [...style]
    .map((name) => [name, style.getPropertyValue(name)] as const)
    .filter(([name, value]) => STYLES.test(name) && !UNSAFE_VALUE.test(value));
  // The attribute may hold more than this browser has understood.
  element.setAttribute('style', '');
  for (const [name, value] of kept) style.setProperty(name, value);
  if (element.getAttribute('style') === '') element.removeAttribute('style');
}

/** `imageUrl` says where the browser finds the image with a `cid:` URL. */
export function forEditor(html: string, imageUrl: (source: string) => string | undefined): DocumentFragment {
  const fragment = clean(html);
  for (const image of fragment.querySelectorAll('img')) {
    const source = image.getAttribute('src') ?? '';
    image.setAttribute('alt', image.alt);
    if (DATA_IMAGE.test(source)) continue;
    const url = imageUrl(source);
    image.setAttribute(SOURCE_ATTRIBUTE, source);
    if (url) image.setAttribute('src', url);
    else image.removeAttribute('src');
  }
  return document.importNode(fragment, true);
}

export function forMessage(html: string): string {
  const fragment = clean(html);
  for (const quote of fragment.querySelectorAll('blockquote')) {
    quote.setAttribute('type', 'cite');
    if (!quote.hasAttribute('style')) quote.setAttribute('style', QUOTE_STYLE);
  }
  // The editor holds the cursor in empty elements with these.
  return serialize(fragment).replaceAll('\u200b', '');
}

export function serialize(fragment: DocumentFragment): string {
  const holder = fragment.ownerDocument.createElement('div');
  holder.append(fragment);
  return holder.innerHTML;
}

export function htmlToText(html: string): string {
  return treeToText(clean(html));
}
