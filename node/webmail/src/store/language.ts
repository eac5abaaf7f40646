// The language that the account has chosen. The cookie is this browser's copy of it, which the next page starts with.
import { effect } from '@preact/signals';
import { language, languageOf, type Language } from '../text/locale';
import { pickedLanguage, pickLanguage } from '../text/page-language';
import { accountPreference, arePreferencesOnServer, isString, preferencesLoaded } from './account-preferences';

const chosenTag = accountPreference('language', '', isString, { isCached: true });
/** The server writes mail in it, unless a language is chosen. */
const browserTag = accountPreference('browser-language', '', isString);

/** `undefined` if the browser decides. */
export function chosenLanguage(): Language | undefined {
  return languageOf(chosenTag.value) ?? pickedLanguage();
}

/** Loads the page again, since modules read their texts once. */
export async function chooseLanguage(chosen: Language | undefined): Promise<void> {
  await chosenTag.set(chosen ?? '');
  pickLanguage(chosen);
  location.reload();
}

/** Call it before the first response. A later change on another device waits for the next page, since the user may be busy. */
export async function followLanguage(): Promise<void> {
  let known = languageOf(chosenTag.value);
  const picked = pickedLanguage();
  await preferencesLoaded();
  effect(() => {
    const chosen = languageOf(chosenTag.value);
    if (chosen ?? known) pickLanguage(chosen);
    known = chosen;
  });
  // The next page starts with the new cookie, so it does not reload again.
  const now = pickedLanguage();
  if (now !== picked && now !== language) location.reload();
  else await recordBrowserLanguage();
}

/** Only at the start, or two browsers would keep overwriting each other's. */
async function recordBrowserLanguage(): Promise<void> {
  const tag = navigator.languages.find(languageOf) ?? navigator.language;
  // A failure is nothing that the user could act on, and the next start tries again.
  if (arePreferencesOnServer.value && browserTag.value !== tag) await browserTag.set(tag).catch(() => undefined);
}
