// Makes a copy of somebody else's HTML that looks the same without style sheets, and lacks all that was hidden.
//
// The copy starts without any style, and is compared with the original from the top down. An element gets only the
// declarations in which it differs, so neither the browser's defaults nor inherited values are repeated.
import { ATTRIBUTES, BACKGROUND_ATTRIBUTE, clean, LINK, SOURCE_ATTRIBUTE, TAGS } from './clean-html';
import { withRgbColors } from './colors';
import { withRendering, type Rendering, type Source } from './measuring-frame';
import { findShown, type Shown } from './visibility';

/** What CSS must mention to change some properties. Only those are compared, which saves most of the time. */
const PROPERTY_GROUPS: [mention: RegExp, properties: string][] = [
  [/(?<!-)color/, 'color'],
  [/font/, 'font-family font-size font-style font-weight'],
  [/float|clear/, 'float clear'],
  [/direction/, 'direction'],
  [/line-height|font\s*:/, 'line-height'],
  [/text-align/, 'text-align'],
  [/text-decoration/, 'text-decoration-line'],
  [/text-indent|text-transform|letter-spacing/, 'text-indent text-transform letter-spacing'],
  [/white-space|text-wrap|word-break/, 'white-space word-break'],
  [/list-style/, 'list-style-type'],
  [/background/, 'background-color background-image'],
  [/background(-size|-repeat|-position|\s*:)/, 'background-size background-repeat background-position'],
  [/padding/, 'padding'],
  [/margin/, 'margin'],
  [/vertical-align/, 'vertical-align'],
  [/display|position/, 'display'],
  [/flex/, 'flex-direction flex-wrap flex-grow flex-shrink flex-basis justify-content align-items gap'],
  [/border/, 'border-top border-right border-bottom border-left border-collapse border-spacing border-radius'],
  [/width/, 'width min-width max-width'],
  [/(?<!line-)height/, 'height min-height'],
  [/box-sizing|table-layout/, 'box-sizing table-layout'],
];
const ALL_PROPERTIES = PROPERTY_GROUPS.flatMap(([, names]) => names.split(' '));
/** The box of the body is the reader's window, which the copy does not fill. */
const BODY_PROPERTIES = ALL_PROPERTIES.slice(0, ALL_PROPERTIES.indexOf('margin'));
/** Others of the same element depend on these, so they are set first. */
const BASIC_PROPERTY = /^(color|font-|float|direction)/;
/** The tags that the editor's commands know, for others with the same look. */
const SYNONYMS: Partial<Record<string, string>> = { strong: 'b', em: 'i', ins: 'u', strike: 's', del: 's', dir: 'ul' };
const REPLACED_TAGS = ['big', 'center', 'font', 'tt'];
/** Of the elements that are not kept, these become a `div`, and the others a `span`. */
const REPLACED_BLOCKS = /^(aside|body|center|details|dialog|fieldset|figcaption|hgroup|legend|main|menu|nav|summary)$/;
const DROPPED_ATTRIBUTES = ['background', 'color', 'face', 'hidden', 'src', 'style', BACKGROUND_ATTRIBUTE];
const BLACK = 'rgb(0, 0, 0)';

interface Copy {
  element: HTMLElement;
  /** The values of the original. */
  wanted: [property: string, value: string][];
  children: Copy[];
}

/** Like `clean`. A message becomes one `div`, which stands for its body. What was pasted has no such element. */
export function inlineStyles(source: Source, origin: 'message' | 'clipboard'): DocumentFragment {
  const html = withRendering(source, (rendering) => {
    const { body, sheet, view } = rendering;
    const shown = findShown(rendering, origin === 'clipboard');
    if (!shown) return '';
    // Without boxes, the browser reports `auto` and percentages instead of the pixels that they have become.
    view.document.documentElement.style.setProperty('display', 'none', 'important');
    const copier = new Copier(rendering);
    const root = origin === 'message' ? copier.copy(shown, BODY_PROPERTIES) : copier.copy(shown, [], ALL_PROPERTIES);
    sheet.remove();
    body.removeAttribute('style');
    body.replaceChildren(root.element);
    for (let level = [root]; level.length > 0; level = level.flatMap(({ children }) => children)) {
      setDifferences(level, rendering, (property) => BASIC_PROPERTY.test(property));
      setDifferences(level, rendering, (property) => !BASIC_PROPERTY.test(property));
    }
    tidy(root.element);
    return origin === 'message' ? root.element.outerHTML : root.element.innerHTML;
  });
  return clean(html);
}

class Copier {
  private readonly sharedProperties: string[];
  private readonly propertiesByCss = new Map<string, string[]>();

  constructor({ body, sheet }: Rendering) {
    // A line height is reported in pixels, so a factor has to be repeated wherever the size of the font changes.
    const hasLineHeight = body.querySelector('[style*="line-height" i], [style*="font:" i]') !== null;
    this.sharedProperties = propertiesIn(sheet.textContent + (hasLineHeight ? ' line-height' : ''));
  }

  /** By default it compares the properties in which an element may differ. */
  copy({ element: original, style, children, overrides }: Shown, properties?: string[], ofChildren?: string[]): Copy {
    const element = bareCopy(original, style);
    const copy: Copy = { element, wanted: [], children: [] };
    for (const property of new Set([
      ...(properties ?? this.propertiesOf(original, element)),
      ...Object.keys(overrides),
    ])) {
      copy.wanted.push([property, overrides[property] ?? valueOf(style, property)]);
    }
    for (const child of children) {
      if (typeof child === 'string') {
        element.append(child);
        continue;
      }
      // A new color is not meant for the children.
      const part = this.copy(child, overrides.color ? ALL_PROPERTIES : ofChildren);
      element.append(part.element);
      copy.children.push(part);
    }
    return copy;
  }

  private propertiesOf(original: Element, copy: Element): string[] {
    const name = original.localName;
    if (name === 'br') return [];
    if (copy.localName !== (SYNONYMS[name] ?? name) && name !== 'font') return ALL_PROPERTIES;
    // The copy lacks what has given the original these.
    const implied = [
      name === 'font' && 'font color',
      name === 'a' && 'color text-decoration',
      name === 'hr' && 'color border background',
      original.hasAttribute('background') && 'background',
    ];
    const css = [original.getAttribute('style'), ...implied].filter(Boolean).join(' ');
    const properties = this.propertiesByCss.get(css) ?? [...new Set([...this.sharedProperties, ...propertiesIn(css)])];
    this.propertiesByCss.set(css, properties);
    return properties;
  }
}

function propertiesIn(css: string): string[] {
  const lowerCase = css.toLowerCase();
  return PROPERTY_GROUPS.flatMap(([mention, names]) => (mention.test(lowerCase) ? names.split(' ') : []));
}

/** Without styles and children. */
function bareCopy(original: Element, style: CSSStyleDeclaration): HTMLElement {
  const name = SYNONYMS[original.localName] ?? original.localName;
  // Google Docs puts all that is copied into a `b` that is not bold.
  const isKept =
    TAGS.includes(name) && !REPLACED_TAGS.includes(name) && (name !== 'b' || Number(style.fontWeight) > 500);
  const copy = original.ownerDocument.createElement(isKept ? name : REPLACED_BLOCKS.test(name) ? 'div' : 'span');
  for (const { name: key, value } of original.attributes) {
    const isUseless = (key === 'size' && name === 'font') || (key === 'href' && !LINK.test(value));
    if (ATTRIBUTES.includes(key) && !DROPPED_ATTRIBUTES.includes(key) && !isUseless) copy.setAttribute(key, value);
  }
  if (name === 'center') copy.setAttribute('align', 'center');
  // It must be laid out as an image, as the original is.
  if (original.hasAttribute(SOURCE_ATTRIBUTE)) copy.setAttribute('src', original.getAttribute('src') ?? '');
  return copy;
}

function valueOf(style: CSSStyleDeclaration, property: string): string {
  const value = style.getPropertyValue(property);
  return /^border-(top|right|bottom|left)$/.test(property) && /^0px| none /.test(value) ? 'none' : value;
}

/** It reads all values before it writes one, so that the browser computes the styles once. */
function setDifferences(level: Copy[], rendering: Rendering, isDue: (property: string) => boolean): void {
  const differences = level.flatMap(({ element, wanted }) => {
    const style = rendering.view.getComputedStyle(element);
    const differing = wanted.filter(([property, value]) => isDue(property) && valueOf(style, property) !== value);
    const hasBackground = differing.some(([property]) => property === 'background-color');
    // A client with a dark theme has another default.
    if (hasBackground && style.color === BLACK) differing.push(['color', BLACK]);
    return differing.map(([property, value]) => ({ element, property, value }));
  });
  for (const { element, property, value } of differences) {
    const source = property === 'background-image' && rendering.backgroundSource(value);
    const portable = withRgbColors(value).replace(/^-(webkit|moz)-(?=left|right|center)/, '');
    if (source) element.setAttribute(BACKGROUND_ATTRIBUTE, source);
    else element.style.setProperty(property === 'text-decoration-line' ? 'text-decoration' : property, portable);
  }
}

function tidy(root: HTMLElement): void {
  for (const span of root.querySelectorAll('span')) {
    if (span.hasAttributes()) continue;
    while (span.firstChild) span.before(span.firstChild);
    span.remove();
  }
  // It only indents. Without a style, it would be sent as a quotation.
  for (const block of root.querySelectorAll<HTMLElement>('blockquote:not([type=cite], [style])')) {
    block.style.margin = '1em 40px';
  }
}
