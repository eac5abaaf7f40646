// The catalogue of each language. Each is one chunk, and only the one in use is loaded.
import type { Catalogue, Exact } from '.';
import type { Language } from './locale';

type Loader = () => Promise<{ catalogue: Catalogue }>;

/** Makes the type check fail for a catalogue that differs from the English one in its keys or parameters. */
function checked<Texts extends Catalogue>(
  load: () => Promise<{ catalogue: Texts }> & Promise<{ catalogue: NoInfer<Exact<Texts>> }>,
): Loader {
  return load;
}

export const CATALOGUES: Record<Language, Loader> = {
  en: checked(() => import('./en')),
  de: checked(() => import('./de')),
  fr: checked(() => import('./fr')),
  es: checked(() => import('./es')),
  it: checked(() => import('./it')),
  pt: checked(() => import('./pt')),
  nl: checked(() => import('./nl')),
  pl: checked(() => import('./pl')),
  ja: checked(() => import('./ja')),
  zh: checked(() => import('./zh')),
  ar: checked(() => import('./ar')),
};
