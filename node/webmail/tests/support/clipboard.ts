// Pastes and drops as the browser does.
import type { Locator } from 'playwright-core';

/** A PNG file, in Base64. */
export const PIXEL = 'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNkqPhfDwAEbwH4j6XQYQAAAABJRU5ErkJggg==';

/** Pastes or drops texts by their types, and a PNG file if it has a name. */
export function transfer(target: Locator, kind: 'paste' | 'drop', texts: Record<string, string>, fileName?: string) {
  return target.evaluate(
    (element, given) => {
      const data = new DataTransfer();
      for (const [type, value] of Object.entries(given.texts)) data.setData(type, value);
      const bytes = Uint8Array.from(atob(given.PIXEL), (character) => character.charCodeAt(0));
      if (given.fileName) data.items.add(new File([bytes], given.fileName, { type: 'image/png' }));
      const options = { bubbles: true, cancelable: true, clipboardData: data, dataTransfer: data };
      element.dispatchEvent(
        given.kind === 'paste' ? new ClipboardEvent('paste', options) : new DragEvent('drop', options),
      );
    },
    { kind, texts, fileName, PIXEL },
  );
}
