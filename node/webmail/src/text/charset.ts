// Finds the character set of a text file. No I/O.

const BYTE_ORDER_MARKS = { 'utf-8': [0xef, 0xbb, 0xbf], 'utf-16le': [0xff, 0xfe], 'utf-16be': [0xfe, 0xff] };

/** `undefined` if the browser does not know the character set. */
export function decoderFor(charset: string): TextDecoder | undefined {
  try {
    return new TextDecoder(charset);
  } catch {
    return undefined;
  }
}

/** The standard name of the likely character set. `bytes` may end within a character. */
export function charsetOf(bytes: Uint8Array, declared: string | null): string {
  const marked = Object.entries(BYTE_ORDER_MARKS).find(([, mark]) => mark.every((byte, at) => bytes[at] === byte));
  if (marked) return marked[0];
  // ASCII is what the server reports for a text that declares nothing.
  const known = declared && !/^(us-)?ascii$/i.test(declared) ? decoderFor(declared) : undefined;
  if (known) return known.encoding;
  try {
    new TextDecoder('utf-8', { fatal: true }).decode(bytes, { stream: true });
    return 'utf-8';
  } catch {
    return 'windows-1252';
  }
}
