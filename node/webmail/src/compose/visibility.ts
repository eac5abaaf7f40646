// Finds the part of a laid out document that a reader sees. It judges by boxes and colors, whichever CSS has caused them.
import { blend, contrast, leavesColor, looksSame, otherBackground, parseColor, WHITE, type Color } from './colors';
import { addSheet, FRAME_WIDTH_PX, MSO_HIDE, type Rendering } from './measuring-frame';

export interface Shown {
  element: Element;
  /** Computed, and live. */
  style: CSSStyleDeclaration;
  children: (Shown | string)[];
  /** Values that a copy needs instead of the computed ones. */
  overrides: Partial<Record<string, string>>;
}

type Box = Pick<DOMRect, 'left' | 'top' | 'right' | 'bottom'>;

/** What an element hands down to its content. */
interface Context {
  clip: Box;
  /** For an element with `position: absolute`, which escapes from static ancestors. */
  outerClip: Box;
  opacity: number;
  /** `undefined` on an image. */
  background: Color | undefined;
  /** The box of that image, with the color that it has in the editor, which loads no backgrounds. */
  picture?: { color: Color; overrides: Shown['overrides'] };
  /** Only then is something beyond the edge of the page meant to be out of sight. */
  isShifted: boolean;
  /** It may lie on another element than its ancestors. */
  isOverlay: boolean;
}

interface Found {
  hasVisible: boolean;
  hasHidden: boolean;
}

/** Nothing smaller can be read. */
const READABLE_PX_MIN = 3;
const OPACITY_MIN = 0.05;
/** Text that seems to have the color of its background is compared with so many other boxes. */
const PAINTED_BOXES_MAX = 500;
/** Stands for the height of an image that is not loaded. */
const IMAGE_HEIGHT_PX = 600;
const EVERYWHERE: Box = { left: -Infinity, top: -Infinity, right: Infinity, bottom: Infinity };
const NOT_BLANK = /[^\s\p{Default_Ignorable_Code_Point}]/u;
const EMPTY_CLIP_PATH = /^(inset\(([5-9]\d|100)%|(circle|ellipse)\(0(px|%)?[ )])/;

/**
 * The body without what is hidden. Text in the color of its background is removed, or with `revealsText` gets a color
 * in which it can be read.
 */
export function findShown(rendering: Rendering, revealsText: boolean): Shown | undefined {
  const { body, view } = rendering;
  const pageColor = view.getComputedStyle(view.document.documentElement).backgroundColor;
  if (parseColor(view.getComputedStyle(body).backgroundColor)[3] === 0) body.style.backgroundColor = pageColor;
  // An image that is not loaded would leave the box around it empty.
  const sheet = addSheet(view.document, ':where(img) { min-width: 20px; min-height: 20px }');
  const page = { clip: EVERYWHERE, outerClip: EVERYWHERE, opacity: 1, background: WHITE };
  const found = { hasVisible: false, hasHidden: false };
  const shown = new Survey(rendering, revealsText).visit(body, { ...page, isShifted: false, isOverlay: false }, found);
  sheet.remove();
  return typeof shown === 'string' ? undefined : shown;
}

class Survey {
  private readonly range: Range;
  private readonly hasGeneratedText: boolean;
  private painted?: { element: Element; box: Box }[];

  constructor(
    private readonly rendering: Rendering,
    private readonly revealsText: boolean,
  ) {
    this.range = rendering.view.document.createRange();
    this.hasGeneratedText = /:(before|after)/i.test(rendering.sheet.textContent);
  }

  /** Adds to `inParent` what it finds. A hidden element gives the text that takes its place. */
  visit(element: Element, outer: Context, inParent: Found): Shown | string {
    const style = this.rendering.view.getComputedStyle(element);
    if (style.display === 'none' || isHiddenByOutlook(element, style)) return '';
    const box = element.getBoundingClientRect();
    const context = contextOf(style, box, outer);
    const clip = style.position === 'absolute' ? outer.outerClip : outer.clip;
    const isHidden = isFaded(style, context) || isThin(clip) || (context.isShifted && isOffPage(box));
    const shown: Shown = { element, style, children: [], overrides: {} };
    if (style.backgroundImage.includes('url(')) {
      const color = blend(parseColor(style.backgroundColor), outer.background ?? outer.picture?.color ?? WHITE, 1);
      context.picture = { color, overrides: shown.overrides };
    }
    const isImage = element.localName === 'img';
    const found = { hasVisible: isImage && !isHidden && overlaps(box, clip), hasHidden: isImage };
    for (const node of element.childNodes) {
      const child =
        node.nodeType === Node.ELEMENT_NODE
          ? this.visit(node as Element, context, found)
          : node.nodeType === Node.TEXT_NODE && this.textOf(node as Text, shown, context, found);
      if (child) shown.children.push(child);
    }
    if (this.hasGeneratedText && !isHidden && !isImage) {
      shown.children.unshift(...this.generated(element, '::before', context, found));
      shown.children.push(...this.generated(element, '::after', context, found));
    }
    inParent.hasVisible ||= found.hasVisible;
    inParent.hasHidden ||= found.hasHidden;
    // Without its `overflow`, the content would run over what follows.
    if (found.hasVisible && !isImage && style.overflowY !== 'visible') shown.overrides.height = 'auto';
    // A cell keeps the columns in place.
    if (found.hasVisible || style.display === 'table-cell' || !(isHidden || found.hasHidden)) return shown;
    return style.display === 'inline' && shown.children.length > 0 ? ' ' : '';
  }

  private textOf(node: Text, parent: Shown, context: Context, found: Found): string {
    const { style } = parent;
    const spaced = (value: string) => (/pre|break/.test(style.whiteSpace) ? value : value.replace(/[ \t\r\n]+/g, ' '));
    if (!NOT_BLANK.test(node.data)) return isThin(context.clip) ? '' : spaced(node.data);
    this.range.selectNodeContents(node);
    const lines = [...this.range.getClientRects()].filter((line) => isInSight(line, context));
    const takesRoom = lines.length > 0 && parseFloat(style.fontSize) >= READABLE_PX_MIN;
    if (!takesRoom || isFaded(style, context) || !this.canBeRead(parent, lines, context)) {
      found.hasHidden = true;
      return takesRoom ? ' ' : '';
    }
    found.hasVisible = true;
    return spaced(node.data.slice(0, this.visibleLength(node, context.clip)));
  }

  /** Text that is read only thanks to another box gets a new color, because the copy has no positioning. */
  private canBeRead({ element, style, overrides }: Shown, lines: Box[], context: Context): boolean {
    const { background, isOverlay, picture } = context;
    if (!isCamouflaged(style, context)) {
      // The recipient may see it on the image, so the user must see it without.
      if (!background && picture && isCamouflaged(style, { ...context, background: picture.color }))
        picture.overrides['background-color'] = otherBackground(picture.color);
      return true;
    }
    const isOnOtherBox = () =>
      this.paintedBoxes().some((it) => !it.element.contains(element) && lines.some((line) => overlaps(line, it.box)));
    if (!this.revealsText && style.backgroundClip !== 'text' && !(isOverlay && isOnOtherBox())) return false;
    overrides.color = contrast(background ?? WHITE, WHITE) < 4.5 ? 'rgb(0, 0, 0)' : 'rgb(255, 255, 255)';
    return true;
  }

  private paintedBoxes(): { element: Element; box: Box }[] {
    const { body, view } = this.rendering;
    const isPainted = (element: Element) => {
      const { backgroundColor, backgroundImage } = view.getComputedStyle(element);
      return element.localName === 'img' || backgroundImage !== 'none' || parseColor(backgroundColor)[3] > 0;
    };
    return (this.painted ??= [...body.querySelectorAll('*')]
      .filter(isPainted)
      .slice(0, PAINTED_BOXES_MAX)
      .map((element) => {
        const { left, top, right, bottom } = element.getBoundingClientRect();
        const isUnsized = element.matches('img:not([height])');
        return { element, box: { left, top, right, bottom: isUnsized ? top + IMAGE_HEIGHT_PX : bottom } };
      }));
  }

  /** How much of the text that `range` holds is above the lower edge of `clip`. */
  private visibleLength(node: Text, clip: Box): number {
    const isCut = () => [...this.range.getClientRects()].some(({ top }) => top > clip.bottom - READABLE_PX_MIN);
    if (clip.bottom === Infinity || !isCut()) return node.length;
    let [visible, cut] = [0, node.length];
    while (cut - visible > 1) {
      const middle = Math.floor((visible + cut) / 2);
      this.range.setEnd(node, middle);
      if (isCut()) cut = middle;
      else visible = middle;
    }
    return visible;
  }

  /** The text that a style sheet adds to an element. */
  private generated(parent: Element, pseudo: string, outer: Context, found: Found): Shown[] {
    const style = this.rendering.view.getComputedStyle(parent, pseudo);
    const value = /^"([^"\\]*)"$/.exec(style.content)?.[1] ?? '';
    if (!NOT_BLANK.test(value) || style.display === 'none' || style.position !== 'static') return [];
    const context = contextOf(style, EVERYWHERE, outer);
    const isSmall = parseFloat(style.fontSize) < READABLE_PX_MIN || isThin(context.clip);
    if (isSmall || style.overflowY !== 'visible' || isFaded(style, context) || isCamouflaged(style, context)) return [];
    found.hasVisible = true;
    return [{ element: parent.ownerDocument.createElement('generated'), style, children: [value], overrides: {} }];
  }
}

/** A button often has `mso-hide` because Outlook gets a drawing in its place. All other clients show it. */
function isHiddenByOutlook(element: Element, style: CSSStyleDeclaration): boolean {
  return /all/i.test(style.getPropertyValue(MSO_HIDE)) && !element.closest('a') && !element.querySelector('a, img');
}

function contextOf(style: CSSStyleDeclaration, box: Box, outer: Context): Context {
  const { position, filter } = style;
  const isAbsolute = position === 'absolute' || position === 'fixed';
  const isPositioned = position !== 'static' || style.transform !== 'none';
  const isPulled = /(^| )-/.test(`${style.margin} ${style.textIndent}`);
  const isFarAway = (isPositioned || parseFloat(style.marginLeft) > FRAME_WIDTH_PX) && box.left > 2 * FRAME_WIDTH_PX;
  const isErased = isFarAway || EMPTY_CLIP_PATH.test(style.clipPath) || (isAbsolute && hasEmptyClip(style));
  const opacity = isErased
    ? 0
    : outer.opacity * Number(style.opacity) * Number(/opacity\((.*?)\)/.exec(filter)?.[1] ?? 1);
  const clip = clipOf(style, box, isAbsolute ? outer.outerClip : outer.clip);
  // What floats out of an empty box is not on its background.
  const color = parseColor(isThin(box) ? 'rgba(0, 0, 0, 0)' : style.backgroundColor);
  const below = color[3] === 1 ? (outer.background ?? WHITE) : outer.background;
  const fill = below && blend(color, below, opacity);
  return {
    clip,
    outerClip: isPositioned ? clip : outer.outerClip,
    opacity,
    background: fill && leavesColor(style.backgroundImage, fill) ? fill : undefined,
    picture: /^none$|url\(/.test(style.backgroundImage) ? outer.picture : undefined,
    isShifted: outer.isShifted || isPositioned || isPulled,
    isOverlay: outer.isOverlay || isAbsolute || isPulled,
  };
}

function hasEmptyClip(style: CSSStyleDeclaration): boolean {
  const edges = /^rect\((.*)\)$/.exec(style.getPropertyValue('clip'))?.[1]?.split(',') ?? [];
  const [top = NaN, right = NaN, bottom = NaN, left = NaN] = edges.map((edge) => parseFloat(edge));
  return isThin({ left, top, right, bottom });
}

function clipOf({ display, overflowX, overflowY }: CSSStyleDeclaration, box: Box, outer: Box): Box {
  if (display === 'inline' || display === 'contents' || overflowX + overflowY === 'visiblevisible') return outer;
  const inner = intersection(box, outer);
  // The reader can scroll to all that is in a box of some size.
  const along = (overflow: string) =>
    overflow === 'visible' ? outer : /auto|scroll/.test(overflow) && !isThin(inner) ? EVERYWHERE : inner;
  const [{ left, right }, { top, bottom }] = [along(overflowX), along(overflowY)];
  return { left, top, right, bottom };
}

function isFaded({ visibility }: CSSStyleDeclaration, { opacity }: Context): boolean {
  return visibility !== 'visible' || opacity < OPACITY_MIN;
}

function isCamouflaged(style: CSSStyleDeclaration, { background, opacity }: Context): boolean {
  const color = parseColor(style.getPropertyValue('-webkit-text-fill-color') || style.color);
  return background ? looksSame(blend(color, background, opacity), background) : color[3] < OPACITY_MIN;
}

function isInSight(line: DOMRect, { clip, isShifted }: Context): boolean {
  const { left, top, right, bottom } = intersection(line, clip);
  return bottom - top >= READABLE_PX_MIN && right - left > 0.5 && !(isShifted && isOffPage(line));
}

function isOffPage({ right, bottom }: Box): boolean {
  return right < 0 || bottom < 0;
}

function isThin({ left, top, right, bottom }: Box): boolean {
  return right - left < READABLE_PX_MIN || bottom - top < READABLE_PX_MIN;
}

function overlaps(first: Box, second: Box): boolean {
  const { left, top, right, bottom } = intersection(first, second);
  return left < right && top < bottom;
}

function intersection(first: Box, second: Box): Box {
  return {
    left: Math.max(first.left, second.left),
    top: Math.max(first.top, second.top),
    right: Math.min(first.right, second.right),
    bottom: Math.min(first.bottom, second.bottom),
  };
}
