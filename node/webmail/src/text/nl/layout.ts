// Dutch for ../en/layout.ts.
import { plural } from './plural';

export const layout = {
  title: 'Indeling',
  density: 'Dichtheid',
  densities: { normal: 'Normaal', compact: 'Compact' },
  compact: 'Compacte rijen',
  readingPane: 'Leesvenster',
  readingPanes: { beside: 'Naast de lijst', below: 'Onder de lijst', off: 'Uit' },
  readingPaneHint: 'Een smal scherm toont altijd de lijst of het bericht.',
  readingPaneChoices: {
    beside: 'Leesvenster naast de lijst',
    below: 'Leesvenster onder de lijst',
    off: 'Geen leesvenster',
  },
  conversations: 'Groeperen in gesprekken',
  conversationsHint: 'Toont een bericht en de antwoorden erop als één rij.',
  swipe: {
    title: 'Aanraakschermen',
    right: 'Een rij naar rechts vegen',
    left: 'Een rij naar links vegen',
    actions: {
      archive: 'Archiveren',
      delete: 'Verwijderen',
      read: 'Markeren als gelezen of ongelezen',
      flag: 'Vlag toevoegen',
      none: 'Niets doen',
    },
  },
  sizes: { sidebar: 'Breedte van de zijbalk', listWidth: 'Breedte van de lijst', listHeight: 'Hoogte van de lijst' },
  skip: { list: 'Naar de lijst', reading: 'Naar het leesvenster', content: 'Naar de inhoud' },
  toolbars: { list: 'Werkbalk van de lijst', reading: 'Werkbalk van het leesvenster' },
  short: { junk: 'Spam', move: 'Verplaatsen', copy: 'Kopiëren', read: 'Gelezen', unread: 'Ongelezen', flag: 'Vlag' },
  shortcuts: {
    group: 'Lezen',
    scrollDown: 'Omlaag scrollen',
    scrollUp: 'Omhoog scrollen',
    nextMessage: 'Volgend bericht in het gesprek',
    previousMessage: 'Vorig bericht in het gesprek',
    nextPane: 'Volgend deelvenster',
    previousPane: 'Vorig deelvenster',
  },
  single: {
    label: 'Berichten',
    total: (count: number) => plural(count, (n) => ({ one: `${n} bericht`, other: `${n} berichten` })),
    openThread: 'Geopend bericht',
    nothingOpen: 'Er is geen bericht geopend',
    threadGone: 'Dit bericht staat hier niet meer',
    next: 'Volgend bericht',
    previous: 'Vorig bericht',
    destroyQuestion: (count: number) =>
      plural(count, (n) => ({
        one: 'Dit bericht definitief verwijderen?',
        other: `${n} berichten definitief verwijderen?`,
      })),
    moved: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Bericht verplaatst naar ${folder}`,
        other: `${n} berichten verplaatst naar ${folder}`,
      })),
    copied: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Bericht gekopieerd naar ${folder}`,
        other: `${n} berichten gekopieerd naar ${folder}`,
      })),
    changed: (count: number) => plural(count, (n) => ({ one: 'Bericht gewijzigd', other: `${n} berichten gewijzigd` })),
  },
};
