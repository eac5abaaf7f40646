// Turns the name of a label into an IMAP keyword (RFC 8621 4.1.1), and back. No I/O.
//
// Keywords are ASCII, and servers ignore their case. Like Thunderbird, we write other bytes of UTF-8 as `=xx`, so "Büro" is
// `b=c3=bcro`. Older releases of both wrote `_` for a space, and Thunderbird used modified UTF-7 in lower case: `b&apw-ro`.

export const LABEL_NAME_CHARACTERS_MAX = 100;
/** IMAP clients cannot set a longer one. */
const KEYWORD_CHARACTERS_MAX = 128;
/** Keywords that mail clients set for themselves, without the `$` that says so. */
const CLIENT_KEYWORDS = /^(junk|nonjunk|notjunk|junkrecorded|forwarded|redirected|old)$/;
const ESCAPED = /[^!-~]|[=()[\]{}%*"\\<>;&]/gu;
const ACCENTED_LATIN = /^(?:(?=\p{L})[\u00c0-\u017f])+$/u;

export function isLabel(keyword: string): boolean {
  return /^([^$]|\$label[1-5]$)/.test(keyword) && !CLIENT_KEYWORDS.test(keyword);
}

export function isKeyword(value: string): boolean {
  return /^[!-~]{1,255}$/.test(value) && !/[(){\]%*"\\]/.test(value);
}

/** What the user has typed, as a name. */
export function normalName(typed: string): string {
  return typed
    .normalize()
    .replace(/[\s\p{Control}]+/gu, ' ')
    .trim();
}

function escape(character: string): string {
  return Array.from(new TextEncoder().encode(character), (byte) => `=${byte.toString(16).padStart(2, '0')}`).join('');
}

/** A name that is too long keeps its start, and gets a digest. */
export function encodeLabel(name: string): string {
  const parts = Array.from(name, (character) => character.replace(ESCAPED, escape).toLowerCase());
  if (!isLabel(parts.join('')) || name.startsWith('$')) parts[0] = escape(parts[0] ?? '');
  const whole = parts.join('');
  if (whole.length <= KEYWORD_CHARACTERS_MAX) return whole;
  const digest = Array.from(whole).reduce((hash, character) => (hash * 131 + character.charCodeAt(0)) % 2 ** 40, 0);
  const end = escape('…') + digest.toString(36);
  while (parts.join('').length + end.length > KEYWORD_CHARACTERS_MAX) parts.pop();
  return parts.join('') + end;
}

/** The name, with A to Z in lower case. */
export function decodeLabel(keyword: string): string {
  try {
    const name = decodeURIComponent(keyword.replaceAll('%', '%25').replace(/=(?=[\da-f]{2})/g, '%'));
    if (name !== keyword && !/[\p{Control}\u202a-\u202e\u2066-\u2069]/u.test(name)) return name;
  } catch {
    // It only looks encoded.
  }
  return keyword.replaceAll('_', ' ').replace(/&([a-z\d+,]{0,6})-/g, (run, digits: string) => guessRun(digits) ?? run);
}

/** The keyword that older releases gave to this name. */
export function formerKeyword(name: string): string {
  const encodeRun = (run: string) => {
    const bytes = run.replace(/./gs, (unit) => String.fromCharCode(unit.charCodeAt(0) >> 8, unit.charCodeAt(0) & 0xff));
    return `&${btoa(bytes).replaceAll('=', '').replaceAll('/', ',')}-`;
  };
  return name
    .replace(/[ ()/{%*<>\\"]/g, '_')
    .replaceAll('&', '&-')
    .replace(/[^ -~]+/g, encodeRun)
    .toLowerCase();
}

/** Base64 in lower case is ambiguous. For one or two characters, this finds the reading in Latin letters, if there is just one. */
function guessRun(digits: string): string | undefined {
  if (digits === '') return '&';
  if (digits.length % 3 !== 0) return undefined;
  const readings = new Set<string>();
  for (let mask = 0; mask < 2 ** digits.length; mask++) {
    const cased = digits.replace(/./g, (digit, index: number) => ((mask >> index) & 1 ? digit.toUpperCase() : digit));
    const bytes = atob(cased.replaceAll(',', '/'));
    const run = bytes.replace(/../gs, (pair) => String.fromCharCode((pair.charCodeAt(0) << 8) | pair.charCodeAt(1)));
    // `atob` ignores the bits that are left over, which have to be 0.
    if (ACCENTED_LATIN.test(run) && btoa(bytes).startsWith(cased.replaceAll(',', '/'))) readings.add(run);
  }
  return readings.size === 1 ? [...readings][0] : undefined;
}
