// Scales the pictures of a signature. They are stored in the identity as `data:` URLs, and sent with every message.
import { text } from '../text';
import { UserError } from '../text/error';
import { clean, DATA_IMAGE, serialize } from './clean-html';
import { fileOf } from './data-pictures';

export interface Picture {
  url: string;
  /** At which it is shown. */
  width: number;
}

/** A new picture is shown within this square, and has up to twice the pixels for sharp screens. */
const SHOWN_PX_MAX = 300;
const NEW_URL_LENGTH_MAX = 100_000;
const SHRINK_FACTOR = 0.8;
const JPEG_QUALITY = 0.85;
/** Every mail client shows these. */
const PORTABLE_TYPES = /^image\/(png|jpeg|gif)$/;

/** Takes any format that the browser can show. */
export async function scaledPicture(file: File, urlLengthMax = NEW_URL_LENGTH_MAX): Promise<Picture> {
  const image = await decode(file);
  // An SVG file may have no size.
  const [width, height] = [image.naturalWidth || SHOWN_PX_MAX, image.naturalHeight || SHOWN_PX_MAX];
  const shownScale = Math.min(SHOWN_PX_MAX / Math.max(width, height), 1);
  const shownWidth = Math.ceil(width * shownScale);
  if (PORTABLE_TYPES.test(file.type) && shownScale >= 0.5 && file.size < urlLengthMax * 0.7) {
    const binary = Array.from(new Uint8Array(await file.arrayBuffer()), (byte) => String.fromCharCode(byte));
    return { url: `data:${file.type};base64,${btoa(binary.join(''))}`, width: shownWidth };
  }
  for (let scale = Math.min(2 * shownScale, 1); ; scale *= SHRINK_FACTOR) {
    const url = encode(image, Math.ceil(width * scale), Math.ceil(height * scale), urlLengthMax);
    if (url.length <= urlLengthMax || Math.max(width, height) * scale <= 1) return { url, width: shownWidth };
  }
}

async function decode(file: File): Promise<HTMLImageElement> {
  const image = Object.assign(new Image(), { src: URL.createObjectURL(file) });
  try {
    await image.decode();
    return image;
  } catch {
    throw new UserError(text.editor.unreadablePicture(file.name));
  } finally {
    URL.revokeObjectURL(image.src);
  }
}

/** PNG keeps edges sharp. JPEG is smaller, but has no transparency. */
function encode(image: HTMLImageElement, width: number, height: number, urlLengthMax: number): string {
  const canvas = Object.assign(document.createElement('canvas'), { width, height });
  const context = canvas.getContext('2d', { willReadFrequently: true });
  if (!context) throw new Error('the browser has no canvas');
  context.imageSmoothingQuality = 'high';
  context.drawImage(image, 0, 0, width, height);
  const png = canvas.toDataURL('image/png');
  if (png.length <= urlLengthMax) return png;
  const isOpaque = context.getImageData(0, 0, width, height).data.every((byte, index) => index % 4 < 3 || byte === 255);
  return isOpaque ? canvas.toDataURL('image/jpeg', JPEG_QUALITY) : png;
}

/** Shrinks the pictures in a signature until all of it has about `lengthMax` characters. They keep their size on the screen. */
export async function fitSignature(html: string, lengthMax: number): Promise<string> {
  const fragment = clean(html);
  const images = [...fragment.querySelectorAll('img')].filter(({ src }) => DATA_IMAGE.test(src));
  const picturesLength = images.reduce((sum, { src }) => sum + src.length, 0);
  const share = (lengthMax - (html.length - picturesLength)) / picturesLength;
  if (!(share > 0 && share < 1)) return html;
  for (const image of images) {
    const file = fileOf(image.src);
    if (!file) continue;
    const { url, width } = await scaledPicture(file, image.src.length * share);
    image.src = url;
    if (!image.hasAttribute('width') && !image.hasAttribute('height')) image.width = width;
  }
  return serialize(fragment);
}
