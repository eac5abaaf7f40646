// Reads and writes lists of addresses as people type and paste them. No I/O.
import type { Address } from '../jmap/types';

const ATOM = String.raw`[^\s\p{C}()<>[\]:;@\\,."]+`;
const LABEL = String.raw`[\p{L}\p{N}](?:[\p{L}\p{M}\p{N}-]*[\p{L}\p{M}\p{N}])?`;
const EMAIL = new RegExp(String.raw`^(?:${ATOM}(?:\.${ATOM})*|"[^"\\\p{C}]+")@${LABEL}(?:\.${LABEL})+$`, 'u');
/** RFC 5321 4.5.3.1.3. */
const EMAIL_LENGTH_MAX = 254;

/** An address in angle brackets, a comment, a separator, or a word with its quoted strings. */
const TOKEN = /<[^<>\n]*>|\([^()\n]*\)|[,;\n]|(?:"(?:[^"\\\n]|\\.)*"|[^\s,;<(])+|\S/g;

/** A name and an address, copied from a spreadsheet. */
const TABLE_ROW = /^([^@\n]+)\t([^\s<>@]+@[^\s<>,;]+)/gm;

export function isValidEmail(email: string): boolean {
  return email.length <= EMAIL_LENGTH_MAX && EMAIL.test(email);
}

export function isSameEmail(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase();
}

/** Keeps the first of equal addresses, and none of `excluded`. */
export function distinct(addresses: Address[], excluded: { email: string }[] = []): Address[] {
  const seen = new Set(excluded.map(({ email }) => email.toLowerCase()));
  return addresses.filter(({ email }) => !seen.has(email.toLowerCase()) && seen.add(email.toLowerCase()));
}

/** `parseAddresses` reads it back. */
export function formatAddress({ name, email }: Address): string {
  if (!name) return email;
  return `${/[,;<>()"@\\]/.test(name) ? `"${name.replace(/["\\]/g, '\\$&')}"` : name} <${email}>`;
}

/** Text that is no address becomes an entry with an invalid `email`, so that the user can correct it. */
export function parseAddresses(list: string): Address[] {
  const addresses: Address[] = [];
  /** The capitalised words before a comma, which may be the first half of `Doe, Jane <jane@example.org>`. */
  let surname: string | undefined;
  let words: string[] = [];
  const withBrackets = list.replace(TABLE_ROW, '$1 <$2>');
  for (const token of [...(withBrackets.replace(/[^\P{Cc}\n]/gu, ' ').match(TOKEN) ?? []), '\n']) {
    if (/^<.*>$/.test(token)) {
      const name = surname && words.length > 0 ? `${addresses.pop()?.email ?? ''}, ${nameOf(words)}` : nameOf(words);
      // Addresses without a separator may stand before the name, unless the name only repeats the address.
      const email = bare(token.slice(1, -1));
      const before = words.findLastIndex((word) => isValidEmail(word) && !isSameEmail(word, email)) + 1;
      addresses.push(...withoutBrackets(words.slice(0, before)));
      const ownName = before > 0 ? nameOf(words.slice(before)) : name;
      if (email || ownName) addresses.push(email ? { name: ownName || null, email } : { name: null, email: ownName });
      [surname, words] = [undefined, []];
    } else if (/^[,;\n]$/.test(token)) {
      addresses.push(...withoutBrackets(words));
      surname = token === ',' ? /^\p{Lu}[^@]*$/u.exec(words.join(' '))?.[0] : undefined;
      words = [];
    } else {
      words.push(token);
    }
  }
  return addresses;
}

/** Reads `a@example.org b@example.org` and `a@example.org (Ann)`. In `ann lee@example.org` the space may be a slip. */
function withoutBrackets(words: string[]): Address[] {
  const emails = words.map(bare).filter(isValidEmail);
  const others = words.filter((word) => !isValidEmail(bare(word)));
  const isNamed = emails.length === 1 && others.every((word) => /^(".*"|\(.*\))$/.test(word));
  if (others.length > 0 && !isNamed) return [{ name: null, email: words.join(' ') }];
  return emails.map((email) => ({ name: nameOf(others) || null, email }));
}

function bare(word: string): string {
  return word
    .trim()
    .replace(/^(["'])([^"]*)\1$/, '$2')
    .replace(/^mailto:/i, '');
}

function nameOf(words: string[]): string {
  const name = words.join(' ');
  const quoted = /^"((?:[^"\\]|\\.)*)"$/.exec(name)?.[1];
  return quoted?.replace(/\\(.)/g, '$1') ?? name.replace(/^\((.*)\)$|^'(.*)'$/, '$1$2');
}
