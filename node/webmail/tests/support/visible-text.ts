// Finds the words of some HTML that a reader sees, without looking at any style: a word is visible if the picture of
// the page changes when the word is not painted.
import type { Page } from 'playwright-core';

export interface Words {
  visible: string[];
  hidden: string[];
}

interface Word {
  text: string;
  range: Range;
  boxes: DOMRect[];
  /** Words that overlap are in different layers, and are taken away in different pictures. */
  layer: number;
  isVisible: boolean;
}

type Probe = Window & typeof globalThis & { words: Word[]; firstPicture?: ImageData };

const HEAD = `<!doctype html>
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; img-src data:">
<style>::highlight(away) { color: transparent }
:where(html) { font: 15px sans-serif; overflow-wrap: break-word } :where(pre) { white-space: pre-wrap }</style><body>`;

/** Runs in the page. Returns the number of layers. */
function findWords(selector: string): number {
  const [words, rows] = [[] as Word[], new Map<number, Word[]>()];
  const walker = document.createTreeWalker(document.querySelector(selector) ?? document.body, NodeFilter.SHOW_TEXT);
  const overlap = (a: DOMRect, b: DOMRect) =>
    a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  while (walker.nextNode()) {
    const node = walker.currentNode as Text;
    if (node.parentElement?.localName === 'style') continue;
    for (const { 0: text, index } of node.data.matchAll(/[\p{L}\p{N}]+/gu)) {
      const range = document.createRange();
      range.setStart(node, index);
      range.setEnd(node, index + text.length);
      // The edges may have pixels of the next word.
      const boxes = [...range.getClientRects()]
        .filter(({ width, height }) => width > 2 && height > 4)
        .map(({ x, y, width, height }) => new DOMRect(x + 0.5, y + 2, width - 1, height - 4));
      const keys = boxes.map(({ top }) => Math.floor(top / 100));
      const near = keys.flatMap((key) => [key - 1, key, key + 1].flatMap((it) => rows.get(it) ?? []));
      const taken = near.filter((other) => other.boxes.some((a) => boxes.some((b) => overlap(a, b))));
      const word = { text, range, boxes, layer: 0, isVisible: false };
      while (taken.some(({ layer }) => layer === word.layer)) word.layer++;
      for (const key of keys) rows.set(key, [...(rows.get(key) ?? []), word]);
      words.push(word);
    }
  }
  Object.assign(window, { words, firstPicture: undefined });
  CSS.highlights.clear();
  return words.reduce((count, { layer }) => Math.max(count, layer + 1), 0);
}

/** Runs in the page. Judges the words of `layer` by a picture without them, and takes away those of the next one. */
async function compare({ picture, layer }: { picture: string; layer: number }): Promise<void> {
  const probe = window as Probe;
  const binary = atob(picture);
  const bytes = new Uint8Array(binary.length).map((_, index) => binary.charCodeAt(index));
  const bitmap = await createImageBitmap(new Blob([bytes]));
  const canvas = new OffscreenCanvas(bitmap.width, bitmap.height).getContext('2d', { willReadFrequently: true });
  if (!canvas) throw new Error('no canvas');
  canvas.drawImage(bitmap, 0, 0);
  const { data, width, height } = canvas.getImageData(0, 0, bitmap.width, bitmap.height);
  const first = (probe.firstPicture ??= new ImageData(data, width)).data;
  const hasChanged = ({ left, top, right, bottom }: DOMRect) => {
    for (let y = Math.max(Math.ceil(top), 0); y < Math.min(bottom, height); y++) {
      const end = 4 * (y * width + Math.min(Math.floor(right), width));
      for (let at = 4 * (y * width + Math.max(Math.ceil(left), 0)); at < end; at++) {
        if (Math.abs((data[at] ?? 0) - (first[at] ?? 0)) > 12) return true;
      }
    }
    return false;
  };
  const away = new Highlight();
  for (const word of probe.words) {
    if (word.layer === layer) word.isVisible = word.boxes.some(hasChanged);
    if (word.layer === layer + 1) away.add(word.range);
  }
  CSS.highlights.set('away', away);
}

/** The words within the element that `selector` names, in their order. The page loads nothing, and runs no script. */
export async function wordsIn(page: Page, html: string, selector = 'body'): Promise<Words> {
  await page.setContent(HEAD + html);
  const layers = await page.evaluate(findWords, selector);
  // Playwright's own pictures take several times as long.
  const devtools = await page.context().newCDPSession(page);
  const { cssContentSize } = await devtools.send('Page.getLayoutMetrics');
  const options = { clip: { ...cssContentSize, scale: 1 }, captureBeyondViewport: true, optimizeForSpeed: true };
  for (let layer = -1; layer < layers; layer++) {
    const { data: picture } = await devtools.send('Page.captureScreenshot', options);
    await page.evaluate(compare, { picture, layer });
  }
  await devtools.detach();
  return page.evaluate(() => {
    const texts = (wanted: boolean) =>
      (window as Probe).words.flatMap((it) => (it.isVisible === wanted ? it.text : []));
    return { visible: texts(true), hidden: texts(false) };
  });
}
