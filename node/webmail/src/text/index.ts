// The catalogue of all texts, in the language in use.
//
// Invariant: `main.ts` sets it before any module that reads it is evaluated, and it stays until the page is loaded again.
import type { catalogue } from './en';

export type Catalogue = typeof catalogue;

/** `Texts` with `never` for each surplus text, and for each function that has other parameters than the one in `Model`. */
export type Exact<Texts, Model = Catalogue> = {
  [Key in keyof Texts]: Key extends keyof Model
    ? Model[Key] extends string
      ? Texts[Key]
      : Model[Key] extends (...values: never[]) => string
        ? Model[Key] extends Texts[Key]
          ? Texts[Key]
          : never
        : Exact<Texts[Key], Model[Key]>
    : never;
};

export let text: Catalogue;

export function setCatalogue(loaded: Catalogue): void {
  text = loaded;
}
