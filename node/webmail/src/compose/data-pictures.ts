// Turns the pictures that HTML holds as `data:` URLs into parts of the message. Many mail clients do not show such URLs.
import { DATA_IMAGE, replaceSources } from './clean-html';

/** Makes a file an inline part, and returns its `cid:` URL unless it is refused. */
export type AddPicture = (file: File) => string | undefined;

/** `fragment` is from `clean`. It loses the pictures that are damaged or refused. Returns false if one was refused. */
export function replaceDataPictures(fragment: DocumentFragment, add: AddPicture): boolean {
  const replaced = new Map<string, string | undefined>();
  let isComplete = true;
  replaceSources(fragment, (source) => {
    if (!DATA_IMAGE.test(source)) return source;
    if (!replaced.has(source)) {
      const file = fileOf(source);
      replaced.set(source, file && add(file));
      if (file && !replaced.get(source)) isComplete = false;
    }
    return replaced.get(source);
  });
  return isComplete;
}

export function fileOf(dataUrl: string): File | undefined {
  const [prefix = '', name = ''] = DATA_IMAGE.exec(dataUrl) ?? [];
  const format = name.toLowerCase().replace('jpg', 'jpeg');
  try {
    const binary = atob(decodeURIComponent(dataUrl.slice(prefix.length)));
    const bytes = Uint8Array.from(binary, (character) => character.charCodeAt(0));
    return new File([bytes], `image.${format}`, { type: `image/${format}` });
  } catch {
    return undefined;
  }
}
