// Colors as the browser computes them, and how well one can be read on another.

/** Red, green and blue from 0 to 255, and the opacity from 0 to 1. */
export type Color = readonly [number, number, number, number];

export const WHITE: Color = [255, 255, 255, 1];

const OTHER_COLOR_SPACE = /\b((ok)?l(ab|ch)|color)\([^()]*\)/g;

/** Writes the colors in a computed value with `rgb()`. Few mail clients know other color spaces. */
export function withRgbColors(value: string): string {
  return value.replace(OTHER_COLOR_SPACE, (color) => {
    const canvas = new OffscreenCanvas(1, 1).getContext('2d', { willReadFrequently: true });
    if (!canvas) return color;
    canvas.fillStyle = color;
    canvas.fillRect(0, 0, 1, 1);
    const [red = 0, green = 0, blue = 0, alpha = 0] = canvas.getImageData(0, 0, 1, 1).data;
    return `rgba(${red}, ${green}, ${blue}, ${(alpha / 255).toFixed(2)})`;
  });
}

export function parseColor(computed: string): Color {
  const numbers = withRgbColors(computed).match(/[\d.]+/g) ?? [];
  const [red = 0, green = 0, blue = 0, alpha = 1] = numbers.map(Number);
  return [red, green, blue, alpha];
}

/** What shows where `top` is drawn on the opaque `bottom`. */
export function blend(top: Color, bottom: Color, opacity: number): Color {
  const mix = (channel: 0 | 1 | 2) => bottom[channel] + (top[channel] - bottom[channel]) * top[3] * opacity;
  return [mix(0), mix(1), mix(2), 1];
}

/** The ratio that WCAG 2 defines: from 1 for equal brightness to 21 for black and white. */
export function contrast(first: Color, second: Color): number {
  const ratio = (luminance(first) + 0.05) / (luminance(second) + 0.05);
  return Math.max(ratio, 1 / ratio);
}

/** Whether they can hardly be told apart. Red on green of the same brightness can. */
export function looksSame(first: Color, second: Color): boolean {
  return contrast(first, second) < 1.1 && ([0, 1, 2] as const).every((it) => Math.abs(first[it] - second[it]) < 32);
}

/** Whether a computed `background-image` cannot be told from the color below it, as a gradient from white to white. */
export function leavesColor(image: string, below: Color): boolean {
  if (image === 'none') return true;
  const stops = image.includes('url(') ? null : withRgbColors(image).match(/rgba?\([^)]*\)/g);
  return stops?.every((stop) => looksSame(blend(parseColor(stop), below, 1), below)) ?? false;
}

/** A background on which text in `color` can be read. Black and white text both can on this gray. */
export function otherBackground(color: Color): string {
  return contrast(color, [118, 118, 118, 1]) < 2 ? 'rgb(255, 255, 255)' : 'rgb(118, 118, 118)';
}

function luminance([red, green, blue]: Color): number {
  const linear = (value: number) => (value <= 10 ? value / 3295 : ((value / 255 + 0.055) / 1.055) ** 2.4);
  return 0.2126 * linear(red) + 0.7152 * linear(green) + 0.0722 * linear(blue);
}
