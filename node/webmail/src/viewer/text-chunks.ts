// Cuts a long text into pieces, so that the browser lays out only those in view. No I/O.

export const CHUNK_CHARACTERS_MAX = 20_000;

/** Together they are `text`. Each ends with a line, unless that line is too long. */
export function chunksOf(text: string): string[] {
  const chunks = [];
  for (let start = 0; start < text.length;) {
    const most = text.slice(start, start + CHUNK_CHARACTERS_MAX);
    const isLast = start + most.length === text.length;
    const chunk = isLast ? most : most.slice(0, most.lastIndexOf('\n') + 1) || most.replace(/[\ud800-\udbff]$/, '');
    chunks.push(chunk);
    start += chunk.length;
  }
  return chunks;
}
