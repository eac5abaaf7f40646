// Finds the language of the page, and loads its catalogue. `store/language.ts` keeps the cookie equal to the account's choice.
import { setCatalogue } from '.';
import { CATALOGUES } from './catalogues';
import { languageOf, setLocale, type Language } from './locale';

/** The node's pages and their language picker use it too. */
const COOKIE = '__Host-language';
const COOKIE_SECONDS = 365 * 24 * 60 * 60;

export function pickedLanguage(): Language | undefined {
  return languageOf(new RegExp(`(?:^|; )${COOKIE}=([^;]*)`).exec(document.cookie)?.[1]);
}

export function pickLanguage(picked: Language | undefined): void {
  document.cookie = `${COOKIE}=${picked ?? ''}; Max-Age=${picked ? COOKIE_SECONDS : 0}; Path=/; Secure; SameSite=Lax`;
}

export async function loadPageLanguage(): Promise<void> {
  // The node has looked at the cookie, the browser and the site. A stored page may be older than the cookie.
  const negotiated = document.querySelector<HTMLMetaElement>('meta[name=language]')?.content;
  const candidates = [pickedLanguage(), ...[negotiated, ...navigator.languages].map(languageOf)];
  const language = candidates.find(Boolean) ?? 'en';
  setLocale(language, navigator.languages);
  Object.assign(document.documentElement, { lang: language, dir: language === 'ar' ? 'rtl' : 'ltr' });
  setCatalogue((await CATALOGUES[language]()).catalogue);
}
