// Lays out somebody else's HTML, with its style sheets, in a frame that nobody sees.
//
// Invariants
// - The frame has a sandbox without `allow-scripts`, and a policy that forbids every request. Besides, the markup is
//   sanitised, and the URLs of its images are replaced.
// - The layout is that of a desktop with the light theme, whatever the user has.
import { ATTRIBUTES, sanitize, SOURCE_ATTRIBUTE, TAGS, takeSource, urlIn, usableSource } from './clean-html';

export const FRAME_WIDTH_PX = 800;
/** Outlook's `mso-hide`, under a name that the browser keeps. */
export const MSO_HIDE = '--mso-hide';

const MORE_TAGS =
  'acronym aside details dfn dialog dir fieldset figcaption hgroup label legend main mark menu nav nobr picture samp ' +
  'summary time var';
const POLICY = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; form-action 'none'; base-uri 'none'";
const EMPTY_DOCUMENT = `<!doctype html><meta http-equiv="Content-Security-Policy" content="${POLICY}">
<meta http-equiv="x-dns-prefetch-control" content="off">`;
const BASE_CSS = `
:where(html) { font: 15px system-ui; color: #000 }
:where(body) { margin: 0 }
:where(summary) { display: block }
:where(*) { ${MSO_HIDE}: initial }
* { color-scheme: only light !important; animation: none !important; transition: none !important }
html, body { display: block !important; height: auto !important; overflow: visible !important }`;
const BLANK_IMAGE = 'data:image/gif;base64,R0lGODlhAQABAAAAACH5BAEKAAEALAAAAAABAAEAAAICTAEAOw==';
const CSS_URL = /url\(\s*(?:"([^"]*)"|'([^']*)'|([^()"'\s]*))\s*\)/gi;

export interface Source {
  /** In a document that loads nothing. */
  content: DocumentFragment;
  sheet: string;
}

export interface Rendering {
  body: HTMLElement;
  view: Window;
  /** Holds all style sheets of the source. */
  sheet: HTMLStyleElement;
  /** The real URL behind a computed `background-image`. */
  backgroundSource: (value: string) => string | undefined;
}

export function parseSource(html: string): Source {
  const parsed = new DOMParser().parseFromString(/<style/i.test(html) ? html : '', 'text/html');
  // An element can hide any property of the document by its name.
  const sheets = [...Document.prototype.querySelectorAll.call(parsed, 'style')].map((sheet) => {
    const [css, media] = [sheet.textContent.replace(/<!--|-->/g, ' '), sheet.getAttribute('media')];
    return media ? `@media ${media}{${css}}` : css;
  });
  const content = sanitize(html, [...TAGS, ...MORE_TAGS.split(' ')], [...ATTRIBUTES, 'class', 'id', 'role', 'yahoo']);
  return { content, sheet: sheets.join('\n') };
}

/** The frame exists only while `use` runs. An image has its real source in `SOURCE_ATTRIBUTE`. */
export function withRendering<T>({ content, sheet }: Source, use: (rendering: Rendering) => T): T {
  const sources: string[] = [];
  const standIn = (url: string) => {
    const source = usableSource(url);
    return source && `data:,${sources.push(source) - 1}`;
  };
  for (const element of content.querySelectorAll('*')) disarm(element, standIn);
  const frame = document.createElement('iframe');
  frame.setAttribute('sandbox', 'allow-same-origin');
  frame.style.cssText = `position:fixed;top:0;visibility:hidden;border:0;width:${FRAME_WIDTH_PX}px;height:600px`;
  document.body.append(frame);
  try {
    const view = frame.contentWindow;
    if (!view) throw new Error('the browser has refused a frame');
    const inner = view.document;
    // eslint-disable-next-line @typescript-eslint/no-deprecated -- `srcdoc` loads later, and keys typed meanwhile would overtake a paste.
    inner.write(EMPTY_DOCUMENT);
    inner.close();
    addSheet(inner, BASE_CSS);
    const own = addSheet(inner, prepareCss(sheet, standIn));
    inner.body.dir = 'auto';
    inner.body.append(inner.importNode(content, true));
    const backgroundSource = (value: string) => sources[parseInt(urlIn(value).slice('data:,'.length))];
    return use({ body: inner.body, view, sheet: own, backgroundSource });
  } finally {
    frame.remove();
  }
}

export function addSheet(inner: Document, css: string): HTMLStyleElement {
  return inner.head.appendChild(Object.assign(inner.createElement('style'), { textContent: css }));
}

function disarm(element: Element, standIn: (url: string) => string | undefined): void {
  const [css, background] = [element.getAttribute('style'), standIn(element.getAttribute('background') ?? '')];
  if (css) element.setAttribute('style', prepareCss(css, standIn));
  if (background) element.setAttribute('background', background);
  else element.removeAttribute('background');
  const source = takeSource(element, SOURCE_ATTRIBUTE, 'src');
  if (element.localName === 'img') {
    element.setAttribute('src', BLANK_IMAGE);
    element.setAttribute(SOURCE_ATTRIBUTE, source ?? '');
  }
  // A reader can open it.
  if (element.localName === 'details') element.setAttribute('open', '');
}

function prepareCss(css: string, standIn: (url: string) => string | undefined): string {
  return css
    .replace(CSS_URL, (_, double?: string, single?: string, bare?: string) => {
      const url = standIn(double ?? single ?? bare ?? '');
      return url ? `url("${url}")` : 'none';
    })
    .replace(/@import/gi, '@unknown')
    .replace(/\bmso-hide\b/gi, MSO_HIDE)
    .replace(/prefers-color-scheme\s*:\s*dark/gi, 'max-width:0')
    .replace(/prefers-color-scheme\s*:\s*light/gi, 'min-width:0')
    .replace(/device-width(?=\s*:)/gi, 'width');
}
