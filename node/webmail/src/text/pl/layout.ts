// Polish for ../en/layout.ts.
import { plural } from './plural';

export const layout = {
  title: 'Układ',
  density: 'Gęstość',
  densities: { normal: 'Normalna', compact: 'Kompaktowa' },
  compact: 'Kompaktowe wiersze',
  readingPane: 'Panel czytania',
  readingPanes: { beside: 'Obok listy', below: 'Pod listą', off: 'Wyłączony' },
  readingPaneHint: 'Na wąskim ekranie zawsze widać albo listę, albo wiadomość.',
  readingPaneChoices: {
    beside: 'Panel czytania obok listy',
    below: 'Panel czytania pod listą',
    off: 'Bez panelu czytania',
  },
  conversations: 'Grupuj w wątki',
  conversationsHint: 'Pokazuje wiadomość i odpowiedzi na nią w jednym wierszu.',
  swipe: {
    title: 'Ekrany dotykowe',
    right: 'Przesunięcie wiersza w prawo',
    left: 'Przesunięcie wiersza w lewo',
    actions: {
      archive: 'Archiwizuj',
      delete: 'Usuń',
      read: 'Oznacz jako przeczytane lub nieprzeczytane',
      flag: 'Oflaguj',
      none: 'Nic nie rób',
    },
  },
  sizes: { sidebar: 'Szerokość paska bocznego', listWidth: 'Szerokość listy', listHeight: 'Wysokość listy' },
  skip: { list: 'Przejdź do listy', reading: 'Przejdź do panelu czytania', content: 'Przejdź do treści' },
  toolbars: { list: 'Pasek narzędzi listy', reading: 'Pasek narzędzi panelu czytania' },
  short: {
    junk: 'Spam',
    move: 'Przenieś',
    copy: 'Kopiuj',
    read: 'Przeczytane',
    unread: 'Nieprzeczytane',
    flag: 'Flaga',
  },
  shortcuts: {
    group: 'Czytanie',
    scrollDown: 'Przewiń w dół',
    scrollUp: 'Przewiń w górę',
    nextMessage: 'Następna wiadomość w wątku',
    previousMessage: 'Poprzednia wiadomość w wątku',
    nextPane: 'Następny panel',
    previousPane: 'Poprzedni panel',
  },
  single: {
    label: 'Wiadomości',
    total: (count: number) =>
      plural(count, (n) => ({
        one: `${n} wiadomość`,
        few: `${n} wiadomości`,
        many: `${n} wiadomości`,
        other: `${n} wiadomości`,
      })),
    openThread: 'Otwarta wiadomość',
    nothingOpen: 'Nie otwarto żadnej wiadomości',
    threadGone: 'Tej wiadomości już tu nie ma',
    next: 'Następna wiadomość',
    previous: 'Poprzednia wiadomość',
    destroyQuestion: (count: number) =>
      plural(count, (n) => ({
        one: 'Usunąć trwale tę wiadomość?',
        few: `Usunąć trwale ${n} wiadomości?`,
        many: `Usunąć trwale ${n} wiadomości?`,
        other: `Usunąć trwale ${n} wiadomości?`,
      })),
    moved: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Przeniesiono wiadomość do folderu ${folder}`,
        few: `Przeniesiono ${n} wiadomości do folderu ${folder}`,
        many: `Przeniesiono ${n} wiadomości do folderu ${folder}`,
        other: `Przeniesiono ${n} wiadomości do folderu ${folder}`,
      })),
    copied: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Skopiowano wiadomość do folderu ${folder}`,
        few: `Skopiowano ${n} wiadomości do folderu ${folder}`,
        many: `Skopiowano ${n} wiadomości do folderu ${folder}`,
        other: `Skopiowano ${n} wiadomości do folderu ${folder}`,
      })),
    changed: (count: number) =>
      plural(count, (n) => ({
        one: 'Zmieniono wiadomość',
        few: `Zmieniono ${n} wiadomości`,
        many: `Zmieniono ${n} wiadomości`,
        other: `Zmieniono ${n} wiadomości`,
      })),
  },
};
