// The CSS declarations that may stand in the editor, and their shortest form. No I/O.
//
// Invariant: no declaration moves an element out of the flow, hides it, loads something, or makes it large enough to cover other text.

const PROPERTIES = new RegExp(
  '^(color|background-(color|image|size|repeat.*|position.*)|font-(family|size|style|weight)|' +
    'text-(align|decoration.*|indent|transform|wrap-mode)|white-space.*|word-break|letter-spacing|line-height|' +
    'vertical-align|list-style-type|direction|display|float|clear|box-sizing|table-layout|(m(in|ax)-)?width|' +
    '(min-)?height|(margin|padding|(-webkit-)?border(?!-image))-.*|flex-.*|justify-content|align-items|(row|column)-gap)$',
);
const DISPLAYS = /^(block|inline|inline-block|(inline-)?(table|flex)|table-(row|cell|\w+-group)|list-item)$/;
/** A negative length, or any function but a color or a gradient. */
const UNSAFE_VALUE = /(^|\s)-[\d.]|(?<!rgba?|hsla?|-gradient)\(/;
const LENGTH = /(\d*\.?\d+(?:e[+-]?\d+)?)([a-z%]*)/g;
/** A number without a unit is a line height. */
const PIXELS_PER_UNIT: Partial<Record<string, number>> = {
  px: 1,
  pt: 4 / 3,
  pc: 16,
  in: 96,
  cm: 38,
  mm: 3.8,
  em: 16,
  rem: 16,
  ex: 8,
  ch: 8,
  '': 16,
};

export const SIZE_PX_MAX = 3000;
const SPACE_PX_MAX = 300;
/** The padding and the border of an inline element are drawn over the lines around it. */
const INLINE_SPACE_PX_MAX = 40;

/** `name` is a longhand, and `value` is as the browser writes it. */
export function isSafeDeclaration(name: string, value: string, isInline = false): boolean {
  if (!PROPERTIES.test(name) || value === '' || UNSAFE_VALUE.test(value)) return false;
  if (name === 'display') return DISPLAYS.test(value);
  if (name.startsWith('background-')) return value !== 'initial';
  if (/^(font-size|line-height)$/.test(name)) return fits(value, SPACE_PX_MAX, 16);
  if (/^((m(in|ax)-)?(width|height)|flex-basis)$/.test(name)) return fits(value, SIZE_PX_MAX, 800);
  if (/^padding|^border.*width/.test(name)) return fits(value, isInline ? INLINE_SPACE_PX_MAX : SPACE_PX_MAX, 800);
  if (/^margin|(spacing|gap|indent|thickness|vertical-align)$/.test(name)) return fits(value, SPACE_PX_MAX, 800);
  return true;
}

/** `wholePx` is what 100% stands for. */
function fits(value: string, pxMax: number, wholePx: number): boolean {
  return [...value.matchAll(LENGTH)].every(([, amount, unit = '']) => {
    const factor = unit === '%' ? wholePx / 100 : (PIXELS_PER_UNIT[unit] ?? Infinity);
    return Number(amount) * factor <= pxMax;
  });
}

/** Shortens CSS as the browser writes it. All mail clients know hexadecimal colors. */
export function compactCss(css: string): string {
  const hex = (channels: string[]) => channels.map((it) => Number(it).toString(16).padStart(2, '0')).join('');
  return css
    .replace(/rgb\((\d+), (\d+), (\d+)\)/g, (_, ...channels: string[]) => `#${hex(channels.slice(0, 3))}`)
    .replace(/\b\d+\.\d+(e-\d+)?(?=px)/g, (amount) => String(Math.round(Number(amount) * 100) / 100))
    .replace(/(?<![\w.])0px/g, '0')
    .replace(/ !important|(?<=[:;,]) |;$/g, '');
}
