// Finds the words with which people announce an attachment. People write in other languages than that of their page. No I/O.
import { fold } from '../text/fold';

/** Regular expressions for whole words, in the form that `fold` gives them: lower case, and without accents. */
const LATIN = {
  en: ['attach(ed|ing|ments?)?', 'enclos(ed|ing)', 'i enclose'],
  de: [
    '(datei|mail)?anhang(e|en|s)?',
    'angehangt(e[mnrs]?)?',
    'anbei',
    'beigefugt(e[mnrs]?)?',
    'beiliegend(e[mnrs]?)?',
    '(als|in der|siehe) anlage',
  ],
  fr: ['pieces? jointes?', 'ci[- ]joint(e?s?)', '(fichier|document)s? joints?', '(je|te|vous) joins', 'en pj'],
  es: ['adjunt(os?|as?|e|ar|amos|ad[oa]s?)'],
  it: ['allegat[aeio]', 'allego', 'alleghiamo'],
  pt: ['anex(os?|as?|ei|ar|amos|ad[oa]s?)'],
  nl: ['bijlage[ns]?', 'bijgevoegde?', 'bijgaande?', 'bijgesloten'],
  pl: [String.raw`zalacz(nik|on|am|eniu|yl)\p{L}*`],
};
/** Conjunctions, prepositions and the article join an Arabic word. */
const ARABIC = '[وف]?(بال|لل|ال|ب|ل)?(مرفق(ة|ات|ا|ه|ين|ان)?|(ا|ن|سا|سن)رفق(ت|نا)?(ه|ها)?)';
/** Japanese and Chinese have no spaces between words. */
const UNSPACED = { ja: ['添付', '同封'], zh: ['附件', '附上', '随附', '隨附', '附档', '附檔', '夾檔'] };

const anyOf = (words: Record<string, string[]>) => Object.values(words).flat().join('|');
const whole = (pattern: string, script: string) =>
  String.raw`(?<![\p{sc=${script}}\d_])(${pattern})(?![\p{sc=${script}}\d_])`;

const MENTION = new RegExp([whole(anyOf(LATIN), 'Latin'), whole(ARABIC, 'Arabic'), anyOf(UNSPACED)].join('|'), 'u');
const LINK = /:\/\/|@|^www\./;

export function mentionsAttachment(written: string): boolean {
  const withoutLinks = written.replace(/[!-~]+/g, (word) => (LINK.test(word) ? ' ' : word));
  return MENTION.test(fold(withoutLinks));
}
