// Opens a PDF file with PDF.js.
//
// Invariants
// - Only a worker parses the file. Its policy keeps it from JMAP and from other sites. PDF.js would fall back to the page.
// - The library's scripting and its layer of forms are not loaded, so no action of a file runs.
import {
  getDocument,
  PasswordResponses,
  PDFWorker,
  version,
  VerbosityLevel,
  type PDFDocumentProxy,
} from 'pdfjs-dist/legacy/build/pdf.mjs';
import { ConnectionError } from '../jmap/errors';
import { fetchAsset } from '../lazy-module';

/** `scripts/pdf-assets.js` writes them. */
const WORKER = `pdf-worker-${version.replaceAll('.', '-')}.js`;
const DATA = `/assets/pdf-${version}/`;
/** The time that the library gets to remove its fonts from the page, for which it needs an answer of the worker. */
const CLEAN_UP_MS = 2_000;

export type Opened = { document: PDFDocumentProxy } | { problem: 'needsPassword' | 'wrongPassword' | 'isDamaged' };

/** `signal` ends the worker, whatever it is doing, and releases the document. */
export async function openPdf(file: Blob, password: string | undefined, signal: AbortSignal): Promise<Opened> {
  const [port, data] = await Promise.all([startWorker(signal), file.arrayBuffer()]);
  signal.throwIfAborted();
  const worker = PDFWorker.create({ port, verbosity: VerbosityLevel.ERRORS });
  const url = (path: string) => new URL(DATA + path, location.href).href;
  const task = getDocument({
    data,
    password,
    worker,
    verbosity: VerbosityLevel.ERRORS,
    isEvalSupported: false,
    enableXfa: false,
    useSystemFonts: true,
    cMapUrl: url('cmaps/'),
    iccUrl: url('iccs/'),
    standardFontDataUrl: url('standard_fonts/'),
    wasmUrl: url('wasm/'),
  });
  signal.addEventListener('abort', () => void task.destroy().catch(() => undefined));
  try {
    return { document: await task.promise };
  } catch (error) {
    const { name, code } = error as { name?: string; code?: number };
    if (name !== 'PasswordException') return { problem: 'isDamaged' };
    return { problem: code === PasswordResponses.INCORRECT_PASSWORD ? 'wrongPassword' : 'needsPassword' };
  }
}

async function startWorker(signal: AbortSignal): Promise<Worker> {
  // Unlike the worker's own request, this one is repeated in a failover, and notices an upgrade.
  await fetchAsset(WORKER);
  signal.throwIfAborted();
  const worker = new Worker(`/assets/${WORKER}`, { type: 'module' });
  signal.addEventListener('abort', () => setTimeout(() => worker.terminate(), CLEAN_UP_MS));
  return new Promise((resolve, reject) => {
    worker.addEventListener('message', () => resolve(worker), { once: true });
    worker.addEventListener('error', () => reject(new ConnectionError()), { once: true });
  });
}
