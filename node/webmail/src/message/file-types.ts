// Decides what kind of file a part is, and how the viewer shows it. No I/O.
import type { Part } from './message';
import { isMessage, isRaster } from './parts';

export type ViewKind = 'pdf' | 'image' | 'drawing' | 'text';

type File = Pick<Part, 'type' | 'name'>;

const TYPES_BY_EXTENSION: [RegExp, string][] = [
  [/\.pdf$/i, 'application/pdf'],
  [/\.(jpe?g|jfif)$/i, 'image/jpeg'],
  [/\.(png|gif|webp|avif|bmp)$/i, 'image/$1'],
  [/\.svg$/i, 'image/svg+xml'],
  [/\.eml$/i, 'message/rfc822'],
  [/\.x?html?$/i, 'text/html'],
  [
    /\.(txt|log|md|csv|tsv|diff|patch|json|xml|ya?ml|toml|ini|conf|cfg|tex|bib|sql|sh|py|rs|c|h|cpp|java)$/i,
    'text/plain',
  ],
];
const TEXT_TYPES =
  /^(text|message)\/|^application\/(json|xml|xhtml\+xml|(x-)?(sh|patch|diff|tex|yaml)|pgp-(keys|signature))$/;
/** People want to open these in another program. */
const DOWNLOADED_TYPES = /^text\/(calendar|(x-)?vcard|directory|rtf)$/;

/** Many clients send every file as `application/octet-stream`, or with a type of their own. */
export function likelyType(file: File): string {
  if (isRaster(file) || isMessage(file) || file.type === 'application/pdf') return file.type;
  for (const [pattern, type] of TYPES_BY_EXTENSION) {
    const match = pattern.exec(file.name ?? '');
    if (match) return type.replace('$1', match[1]?.toLowerCase() ?? '');
  }
  return file.type;
}

/** The node can parse only what it has a blob of. */
export function opensAsMessage(part: File & Pick<Part, 'content'>): boolean {
  return !part.content && isMessage({ type: likelyType(part) });
}

/** `undefined` if the viewer does not show it. */
export function viewKindOf(part: File & Pick<Part, 'content'>): ViewKind | undefined {
  const type = likelyType(part);
  if (isRaster({ type })) return 'image';
  if (type === 'image/svg+xml') return 'drawing';
  if (type === 'application/pdf') return 'pdf';
  return TEXT_TYPES.test(type) && !DOWNLOADED_TYPES.test(type) && !opensAsMessage(part) ? 'text' : undefined;
}
