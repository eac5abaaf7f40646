// The words that a translation may share with English. A text that consists only of these counts as translated.
import type { Language } from '../../src/text/locale';

/** In lower case. */
export const SAME_IN_ALL = ['bcc', 'cc', 'ctrl', 'del', 'enter', 'esc', 'kb', 'shift', 'sieve'];

export const SAME_WORDS: Record<Exclude<Language, 'en'>, string[]> = {
  de: [],
  fr: [],
  es: [],
  it: [],
  pt: [],
  nl: [],
  pl: [],
  ja: [],
  zh: [],
  ar: [],
};
