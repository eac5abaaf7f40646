// The language in use, and the numbers, plurals, lists and order of texts in it. No I/O.

/** Each language under its own name. The node's pages have the same ones. */
export const LANGUAGE_NAMES = {
  en: 'English',
  de: 'Deutsch',
  fr: 'Français',
  es: 'Español',
  it: 'Italiano',
  pt: 'Português',
  nl: 'Nederlands',
  pl: 'Polski',
  ja: '日本語',
  zh: '中文',
  ar: 'العربية',
};

export type Language = keyof typeof LANGUAGE_NAMES;

export let language: Language = 'en';
/** The language with the browser's region, such as `de-AT`. Every use of `Intl` gets it. */
export let locale = 'en';

let collator: Intl.Collator | undefined;

/** `browserTags` are those of `navigator.languages`. */
export function setLocale(chosen: Language, browserTags: readonly string[]): void {
  const regionOf = (tag: string) => /^[a-z]{2,3}(?:-[a-z]{4})?-([a-z]{2}|\d{3})(?:-|$)/i.exec(tag)?.[1];
  // `Intl` ignores a region in which it does not know the language.
  const tags = [...browserTags.filter((tag) => languageOf(tag) === chosen), ...browserTags.slice(0, 1)];
  const region = tags.map(regionOf).find(Boolean);
  // The Chinese catalogue has simplified characters, which are not the default of every region.
  const base = chosen === 'zh' ? 'zh-Hans' : chosen;
  [language, locale, collator] = [chosen, region ? `${base}-${region}` : base, undefined];
}

/** The language of a tag such as `pt-BR`, if it is one of ours. */
export function languageOf(tag: string | undefined): Language | undefined {
  const primary = tag?.toLowerCase().split('-')[0];
  return (Object.keys(LANGUAGE_NAMES) as Language[]).find((known) => known === primary);
}

export function formatNumber(value: number): string {
  return value.toLocaleString(locale);
}

/** A `plain` list has separators, and no word before its last item. */
export function formatList(items: readonly string[], kind: 'and' | 'or' | 'plain' = 'and'): string {
  if (kind !== 'plain')
    return new Intl.ListFormat(locale, { type: kind === 'or' ? 'disjunction' : 'conjunction' }).format(items);
  // In most languages, even the narrow lists of `Intl` have such a word.
  return items.join(language === 'ja' || language === 'zh' ? '、' : language === 'ar' ? '، ' : ', ');
}

/** For sorting what people read. Digits count as numbers. */
export function compareText(a: string, b: string): number {
  return (collator ??= new Intl.Collator(locale, { numeric: true })).compare(a, b);
}

/** Keeps a name or an address in its own direction within a sentence, as `<bdi>` does. */
export function isolate(value: string): string {
  return `\u2068${value}\u2069`;
}

/**
 * The `plural` function of one catalogue. `Category` names the forms that its language has besides `other`. The forms get the
 * formatted count.
 */
export function pluralFor<Category extends Intl.LDMLPluralRule = never>(catalogueLanguage: Language) {
  let rules: Intl.PluralRules | undefined;
  return (count: number, formsOf: (n: string) => Record<Category | 'other', string>): string => {
    const forms = formsOf(formatNumber(count));
    const category = (rules ??= new Intl.PluralRules(catalogueLanguage)).select(count);
    return (forms as Partial<Record<string, string>>)[category] ?? forms.other;
  };
}
