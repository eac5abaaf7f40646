// Saves several files as one ZIP archive.
import { downloadZip } from 'client-zip';
import type { Part } from './message';
import { fileName, readPart } from './part-url';
import { distinctNames, safeName } from './zip-names';

/** The browser reads the archive after the click, and may ask where to save it first. */
const URL_LIFETIME_MS = 600_000;

/** `onProgress` gets the number of the file that is being downloaded. */
export async function downloadAll(parts: Part[], name: string, onProgress: (number: number) => void): Promise<void> {
  const names = distinctNames(parts.map(fileName));
  const files = [];
  // All come first, so that a failure gives an error, and never an archive that lacks a file.
  for (const [index, part] of parts.entries()) {
    onProgress(index + 1);
    files.push({ name: names[index], input: await readPart(part) });
  }
  const href = URL.createObjectURL(await downloadZip(files).blob());
  Object.assign(document.createElement('a'), { href, download: safeName(`${name}.zip`) }).click();
  setTimeout(() => URL.revokeObjectURL(href), URL_LIFETIME_MS);
}
