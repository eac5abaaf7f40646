// Cleans all HTML that enters the editor or leaves it. The editor is part of the page, outside any sandbox.
//
// Invariants
// - The result has no script, form, style sheet, class, id or positioning, so it cannot restyle or cover the page.
// - It loads nothing remote. In the editor, the real source of an image stands in `SOURCE_ATTRIBUTE`, and that of a
//   background in `BACKGROUND_ATTRIBUTE`.
//
// HTML whose appearance may depend on a style sheet goes through `inline-styles.ts` first.
import DOMPurify from 'dompurify';
import { treeToText } from './plain-text';
import { compactCss, isSafeDeclaration, SIZE_PX_MAX } from './safe-style';

export const SOURCE_ATTRIBUTE = 'data-mail-src';
export const BACKGROUND_ATTRIBUTE = 'data-mail-background';

export const TAGS = (
  'a abbr address article b bdi bdo big blockquote br caption center cite code col colgroup dd del div dl dt em figure ' +
  'font footer h1 h2 h3 h4 h5 h6 header hr i img ins kbd li ol p pre q rp rt ruby s section small span strike strong ' +
  'sub sup table tbody td tfoot th thead tr tt u ul wbr'
).split(' ');
const SIZE_ATTRIBUTES = 'border cellpadding cellspacing height hspace size vspace width'.split(' ');
export const ATTRIBUTES = [
  ...SIZE_ATTRIBUTES,
  ...'align alt background bgcolor bordercolor clear color colspan dir face frame hidden href lang noshade'.split(' '),
  ...'nowrap reversed rowspan rules span src start style title type valign value'.split(' '),
  SOURCE_ATTRIBUTE,
  BACKGROUND_ATTRIBUTE,
];
const BOX_TAGS = /^(BLOCKQUOTE|CENTER|D[DLT]|DIV|H[1-6R]|IMG|LI|[OU]L|P|PRE|TABLE|T[DH])$/;
export const LINK = /^(https?|mailto|tel):/i;
export const DATA_IMAGE = /^data:image\/(png|jpe?g|gif|webp);base64,/i;
/** Other mail clients draw no line beside a quotation by themselves. */
const QUOTE_STYLE = 'margin:0 0 0 0.8ex;border-left:2px solid #ccc;padding-left:1ex';

/** The nodes belong to a document without a window, so they load nothing. Their styles and URLs are not checked. */
export function sanitize(html: string, tags: string[], attributes: string[]): DocumentFragment {
  const sanitized = DOMPurify.sanitize(html, {
    ALLOWED_TAGS: tags,
    ALLOWED_ATTR: attributes,
    ALLOW_ARIA_ATTR: false,
    ALLOW_DATA_ATTR: false,
    ADD_URI_SAFE_ATTR: ['background', SOURCE_ATTRIBUTE, BACKGROUND_ATTRIBUTE],
    // For `remote:`.
    ALLOW_UNKNOWN_PROTOCOLS: true,
    RETURN_DOM_FRAGMENT: true,
  });
  return sanitized ?? document.createElement('template').content;
}

/** The nodes load nothing. Images have their real sources. */
export function clean(html: string): DocumentFragment {
  const fragment = sanitize(html, TAGS, ATTRIBUTES);
  for (const element of fragment.querySelectorAll<HTMLElement>('*')) {
    if (!element.hasAttributes() && element.nodeName !== 'IMG') continue;
    const { display, visibility, backgroundImage } = element.style;
    if (element.hasAttribute('hidden') || display === 'none' || visibility === 'hidden') element.remove();
    const source = takeSource(element, SOURCE_ATTRIBUTE, 'src');
    const background = takeSource(element, BACKGROUND_ATTRIBUTE, 'background') ?? usableSource(urlIn(backgroundImage));
    if (element.nodeName === 'IMG') setSource(element, source);
    if (background) element.setAttribute(BACKGROUND_ATTRIBUTE, background);
    if (!LINK.test(element.getAttribute('href') ?? '')) element.removeAttribute('href');
    for (const name of SIZE_ATTRIBUTES) {
      if (parseFloat(element.getAttribute(name) ?? '') > SIZE_PX_MAX) element.removeAttribute(name);
    }
    if (element.hasAttribute('style')) cleanStyle(element);
  }
  return fragment;
}

/** The first URL in a value as the browser writes it. */
export function urlIn(value: string): string {
  return /url\("([^"]*)"\)/.exec(value)?.[1] ?? '';
}

/** The URL of an image as a recipient needs it. One of webmail, or of a file, is useless there. */
export function usableSource(url: string): string | undefined {
  const source = url.replace(/^remote:/, '');
  const isRemote = /^https?:\/\//i.test(source) && !source.startsWith(`${location.origin}/`);
  return isRemote || source.startsWith('cid:') || DATA_IMAGE.test(source) ? source : undefined;
}

/** Removes both attributes, and returns the URL in the first that is there. */
export function takeSource(element: Element, first: string, second: string): string | undefined {
  const url = element.getAttribute(first) ?? element.getAttribute(second);
  element.removeAttribute(first);
  element.removeAttribute(second);
  return url === null ? undefined : usableSource(url);
}

function setSource(image: Element, source: string | undefined): void {
  if (source) image.setAttribute('src', source);
  else image.remove();
}

/** Changes the images and backgrounds in the result of `clean`. Where `replace` gives `undefined`, they are removed. */
export function replaceSources(fragment: DocumentFragment, replace: (source: string) => string | undefined): void {
  for (const image of fragment.querySelectorAll('img')) setSource(image, replace(image.getAttribute('src') ?? ''));
  for (const element of fragment.querySelectorAll(`[${BACKGROUND_ATTRIBUTE}]`)) {
    const source = replace(element.getAttribute(BACKGROUND_ATTRIBUTE) ?? '');
    if (source) element.setAttribute(BACKGROUND_ATTRIBUTE, source);
    else element.removeAttribute(BACKGROUND_ATTRIBUTE);
  }
}

function cleanStyle(element: HTMLElement): void {
  const { style } = element;
  const isInline = style.display ? style.display === 'inline' : !BOX_TAGS.test(element.nodeName);
  for (const name of [...style]) {
    if (!isSafeDeclaration(name, style.getPropertyValue(name), isInline)) style.removeProperty(name);
  }
  // The attribute may hold more than this browser has understood.
  if (style.length > 0) element.setAttribute('style', compactCss(style.cssText));
  else element.removeAttribute('style');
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
  for (const quote of fragment.querySelectorAll('blockquote:not([style])')) {
    quote.setAttribute('type', 'cite');
    quote.setAttribute('style', QUOTE_STYLE);
  }
  for (const element of fragment.querySelectorAll(`[${BACKGROUND_ATTRIBUTE}]`)) {
    const url = (element.getAttribute(BACKGROUND_ATTRIBUTE) ?? '').replace(/["\\\s]/g, encodeURIComponent);
    element.removeAttribute(BACKGROUND_ATTRIBUTE);
    const declarations = [element.getAttribute('style'), `background-image:url("${url}")`];
    element.setAttribute('style', declarations.filter(Boolean).join(';'));
  }
  // Outlook takes the size of an image only from its attributes.
  for (const image of fragment.querySelectorAll('img')) {
    if (!image.style.width.endsWith('px') || image.style.height !== 'auto') continue;
    image.width = Math.round(parseFloat(image.style.width));
    image.removeAttribute('height');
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
