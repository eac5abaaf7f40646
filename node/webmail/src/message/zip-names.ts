// Gives the files of an archive names that every system can extract, and that differ from each other. No I/O.

/** File systems allow 255 bytes, and a number may be added. */
const NAME_BYTES_MAX = 200;
const FORBIDDEN = /[<>:"/\\|?*\p{Cc}\p{Cs}]/gu;
/** Devices of Windows, with any extension. */
const RESERVED = /^(?=(con|prn|aux|nul|com[\d¹²³]|lpt[\d¹²³]) *(\.|$))/i;

export function safeName(name: string): string {
  // A dot at the start hides a file, and Windows drops dots and spaces at the end.
  const clean = name.normalize().replace(FORBIDDEN, '_').replace(/^[. ]/, '_').replace(/[. ]$/, '_');
  const [stem, extension] = split(clean.replace(RESERVED, '_') || '_');
  const { read } = new TextEncoder().encodeInto(stem, new Uint8Array(NAME_BYTES_MAX));
  return read < stem.length ? `${stem.slice(0, read)}…${extension}` : stem + extension;
}

/** Names that differ only in case are the same on many systems. */
export function distinctNames(names: string[]): string[] {
  // For each name that is taken, the next number to try.
  const taken = new Map<string, number>();
  const keyOf = (name: string) => name.toUpperCase().toLowerCase();
  return names.map(safeName).map((name) => {
    const [stem, extension] = split(name);
    let [free, number] = [name, taken.get(keyOf(name)) ?? 2];
    while (taken.has(keyOf(free))) free = `${stem} (${number++})${extension}`;
    taken.set(keyOf(free), 2).set(keyOf(name), number);
    return free;
  });
}

function split(name: string): [stem: string, extension: string] {
  const extension = /(\.tar)?\.[a-z\d]{1,12}$/i.exec(name)?.[0] ?? '';
  return [name.slice(0, name.length - extension.length), extension];
}
