// Polish for ../en/mail.ts.
import { formatNumber } from '../locale';
import { plural } from './plural';

export const mail = {
  write: 'Napisz',
  roles: {
    inbox: 'Odebrane',
    snoozed: 'Odłożone',
    drafts: 'Wersje robocze',
    sent: 'Wysłane',
    archive: 'Archiwum',
    junk: 'Spam',
    trash: 'Kosz',
  },
  flagged: 'Oflagowane',
  scheduled: 'Zaplanowane',
  folders: 'Foldery',
  labels: 'Etykiety',
  knownLabels: {
    $label1: 'Ważne',
    $label2: 'Praca',
    $label3: 'Osobiste',
    $label4: 'Do zrobienia',
    $label5: 'Na później',
  },
  unread: 'do przeczytania',
  folder: {
    actions: (name: string) => `Działania: ${name}`,
    expand: (name: string) => `Podfoldery folderu ${name}`,
    create: 'Nowy folder',
    createChild: 'Nowy podfolder',
    name: 'Nazwa',
    rename: 'Zmień nazwę',
    move: 'Przenieś folder',
    moveToTop: 'Przenieś na najwyższy poziom',
    markRead: 'Oznacz wszystkie jako przeczytane',
    markedRead: (count: number) =>
      plural(count, (n) => ({
        one: `Oznaczono ${n} wiadomość jako przeczytaną`,
        few: `Oznaczono ${n} wiadomości jako przeczytane`,
        many: `Oznaczono ${n} wiadomości jako przeczytane`,
        other: `Oznaczono ${n} wiadomości jako przeczytane`,
      })),
    empty: 'Opróżnij folder',
    emptyQuestion: (name: string, count: number) =>
      plural(count, (n) => ({
        one: `Usunąć trwale ${n} wiadomość z folderu ${name}?`,
        few: `Usunąć trwale ${n} wiadomości z folderu ${name}?`,
        many: `Usunąć trwale ${n} wiadomości z folderu ${name}?`,
        other: `Usunąć trwale ${n} wiadomości z folderu ${name}?`,
      })),
    delete: 'Usuń folder',
    deleteQuestion: (name: string, count: number) =>
      count === 0
        ? `Usunąć folder ${name}?`
        : plural(count, (n) => ({
            one: `Usunąć folder ${name} i ${n} wiadomość w nim?`,
            few: `Usunąć folder ${name} i ${n} wiadomości w nim?`,
            many: `Usunąć folder ${name} i ${n} wiadomości w nim?`,
            other: `Usunąć folder ${name} i ${n} wiadomości w nim?`,
          })),
    hasChildren: 'Najpierw przenieś lub usuń jego podfoldery.',
    goTo: 'Przejdź do folderu',
    filter: 'Wpisz, aby znaleźć folder',
    noMatch: 'Brak pasujących folderów.',
    missing: 'Ten folder już nie istnieje',
  },
  list: {
    label: 'Wątki',
    total: (count: number) =>
      plural(count, (n) => ({ one: `${n} wątek`, few: `${n} wątki`, many: `${n} wątków`, other: `${n} wątku` })),
    selected: (count: number) => `Zaznaczono: ${formatNumber(count)}`,
    selecting: 'Zaznaczanie…',
    selectAll: 'Zaznacz wszystko',
    clearSelection: 'Wyczyść zaznaczenie',
    view: 'Sortuj i filtruj',
    unreadOnly: 'Tylko nieprzeczytane',
    sorts: {
      newest: 'Od najnowszych',
      oldest: 'Od najstarszych',
      from: 'Według nadawcy',
      subject: 'Według tematu',
      size: 'Od największych',
    },
    empty: 'Nic tu nie ma',
    emptyInbox: 'Folder Odebrane jest pusty',
    noUnread: 'Nie ma tu nieprzeczytanej poczty',
    noSubject: '(bez tematu)',
    noSender: '(brak nadawcy)',
    noRecipient: '(brak odbiorcy)',
    me: 'ja',
    to: (names: string) => `Do: ${names}`,
    draft: 'Wersja robocza',
    unread: 'Nieprzeczytane',
    messages: (count: number) =>
      plural(count, (n) => ({
        one: `${n} wiadomość`,
        few: `${n} wiadomości`,
        many: `${n} wiadomości`,
        other: `${n} wiadomości`,
      })),
    hasAttachment: 'Z załącznikiem',
    answered: 'Odpowiedziano',
    openThread: 'Otwarty wątek',
    nothingOpen: 'Nie otwarto żadnego wątku',
    shortcutHint: 'Naciśnij ?, aby zobaczyć skróty klawiszowe.',
    threadGone: 'Tego wątku już tu nie ma',
  },
  actions: {
    label: 'Działania',
    archive: 'Archiwizuj',
    delete: 'Usuń',
    destroy: 'Usuń trwale',
    destroyQuestion: (count: number) =>
      plural(count, (n) => ({
        one: 'Usunąć trwale ten wątek?',
        few: `Usunąć trwale ${n} wątki?`,
        many: `Usunąć trwale ${n} wątków?`,
        other: `Usunąć trwale ${n} wątku?`,
      })),
    junk: 'Zgłoś jako spam',
    notJunk: 'To nie spam',
    move: 'Przenieś do folderu',
    copy: 'Kopiuj do folderu',
    markRead: 'Oznacz jako przeczytane',
    markUnread: 'Oznacz jako nieprzeczytane',
    flag: 'Oflaguj',
    unflag: 'Usuń flagę',
    editLabels: 'Etykiety',
    next: 'Następny wątek',
    previous: 'Poprzedni wątek',
    moved: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Przeniesiono wątek do folderu ${folder}`,
        few: `Przeniesiono ${n} wątki do folderu ${folder}`,
        many: `Przeniesiono ${n} wątków do folderu ${folder}`,
        other: `Przeniesiono ${n} wątku do folderu ${folder}`,
      })),
    copied: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Skopiowano wątek do folderu ${folder}`,
        few: `Skopiowano ${n} wątki do folderu ${folder}`,
        many: `Skopiowano ${n} wątków do folderu ${folder}`,
        other: `Skopiowano ${n} wątku do folderu ${folder}`,
      })),
    copying: 'Kopiowanie…',
    full: (account: string) => `Konto ${account} jest pełne.`,
    alreadyThere: (folder: string) => `Już jest w folderze ${folder}`,
    changed: (count: number) =>
      plural(count, (n) => ({
        one: 'Zmieniono wątek',
        few: `Zmieniono ${n} wątki`,
        many: `Zmieniono ${n} wątków`,
        other: `Zmieniono ${n} wątku`,
      })),
    destroyed: (count: number) =>
      plural(count, (n) => ({
        one: `Usunięto ${n} wiadomość`,
        few: `Usunięto ${n} wiadomości`,
        many: `Usunięto ${n} wiadomości`,
        other: `Usunięto ${n} wiadomości`,
      })),
    progress: (done: number, all: number) =>
      plural(all, (n) => ({
        one: `Przetwarzanie… ${formatNumber(done)} z ${n} wiadomości`,
        few: `Przetwarzanie… ${formatNumber(done)} z ${n} wiadomości`,
        many: `Przetwarzanie… ${formatNumber(done)} z ${n} wiadomości`,
        other: `Przetwarzanie… ${formatNumber(done)} z ${n} wiadomości`,
      })),
  },
};
