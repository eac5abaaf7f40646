// Polish for ../en/contacts.ts.
import { formatNumber } from '../locale';
import { plural } from './plural';

export const contacts = {
  search: 'Szukaj w kontaktach',
  clearSearch: 'Wyczyść wyszukiwanie',
  book: 'Książka adresowa',
  allBooks: 'Wszystkie moje kontakty',
  list: 'Lista kontaktów',
  detail: 'Kontakt',
  unnamed: '(bez nazwy)',
  group: 'Grupa',
  total: (count: number) =>
    plural(count, (n) => ({
      one: `${n} kontakt`,
      few: `${n} kontakty`,
      many: `${n} kontaktów`,
      other: `${n} kontaktu`,
    })),
  range: (first: number, last: number, all: number) =>
    `${formatNumber(first)}–${formatNumber(last)} z ${formatNumber(all)}`,
  previousPage: 'Poprzednia strona',
  nextPage: 'Następna strona',
  empty: 'Nie ma jeszcze kontaktów',
  emptyAdvice: 'Dodaj kontakt lub zaimportuj książkę adresową z innego programu.',
  noMatch: 'Brak pasujących kontaktów',
  searchIn: (book: string) => `Szukaj w: ${book}`,
  noneOpen: 'Nie otwarto żadnego kontaktu',
  gone: 'Ten kontakt już nie istnieje',
  unavailable: 'Kontakty są wyłączone na Twoim koncie',

  create: 'Nowy kontakt',
  edit: 'Edytuj',
  editTitle: 'Edytuj kontakt',
  delete: 'Usuń kontakt',
  deleteQuestion: (name: string) => `Usunąć kontakt „${name}” ze wszystkich Twoich urządzeń?`,
  deleteSharedQuestion: (name: string) =>
    `Usunąć kontakt „${name}” u wszystkich, którzy korzystają z tej książki adresowej?`,
  deleted: 'Usunięto kontakt',
  saved: 'Zapisano kontakt',
  copy: 'Dodaj do moich kontaktów',
  copied: 'Dodano do Twoich kontaktów',
  alreadyCopied: 'Ta osoba jest już w Twoich kontaktach',
  write: 'Napisz',
  writeToAll: 'Napisz do wszystkich',
  mailFrom: (address: string) => `Znajdź pocztę od ${address}`,
  members: 'Członkowie',
  origin: (source: string, file: string, date: string) => `Zaimportowano z ${source} (${file}), ${date}`,

  more: 'Grupy i eksport',

  groups: {
    title: 'Grupy',
    create: 'Nowa grupa',
    edit: 'Edytuj grupę',
    only: 'Pokaż tylko grupy',
    none: 'Nie ma jeszcze grup',
    total: (count: number) =>
      plural(count, (n) => ({ one: `${n} grupa`, few: `${n} grupy`, many: `${n} grup`, other: `${n} grupy` })),
    name: 'Nazwa grupy',
    noName: 'Wpisz nazwę grupy.',
    members: (count: number) =>
      plural(count, (n) => ({
        one: `${n} członek`,
        few: `${n} członków`,
        many: `${n} członków`,
        other: `${n} członka`,
      })),
    empty: 'Ta grupa nie ma jeszcze członków.',
    addMember: 'Dodaj członka',
    noOtherMatch: 'Brak innych pasujących kontaktów.',
    choose: 'Grupy tego kontaktu',
    added: (group: string) => `Dodano do grupy „${group}”`,
    removed: (group: string) => `Usunięto z grupy „${group}”`,
    delete: 'Usuń grupę',
    deleteQuestion: (name: string) => `Usunąć grupę „${name}”? Jej członkowie pozostaną w Twoich kontaktach.`,
    deleteSharedQuestion: (name: string) =>
      `Usunąć grupę „${name}” u wszystkich, którzy korzystają z tej książki adresowej? Jej członkowie pozostaną w książce.`,
    deleted: 'Usunięto grupę',
    leftOut: (count: number, names: string) =>
      plural(count, (n) => ({
        one: `Pominięto ${n} członka bez adresu e-mail: ${names}`,
        few: `Pominięto ${n} członków bez adresu e-mail: ${names}`,
        many: `Pominięto ${n} członków bez adresu e-mail: ${names}`,
        other: `Pominięto ${n} członka bez adresu e-mail: ${names}`,
      })),
  },
  suggestions: {
    group: (count: number) =>
      plural(count, (n) => ({
        one: `Grupa, ${n} członek`,
        few: `Grupa, ${n} członków`,
        many: `Grupa, ${n} członków`,
        other: `Grupa, ${n} członka`,
      })),
    hide: 'Nie podpowiadaj więcej tego adresu',
    hideByKey: (key: string) => `${key} usuwa tę podpowiedź.`,
    hidden: (address: string) => `Adres ${address} nie będzie podpowiadany, dopóki znów na niego nie napiszesz`,
  },
  export: {
    all: 'Eksportuj wszystkie kontakty (.vcf)',
    book: 'Eksportuj tę książkę adresową (.vcf)',
    group: 'Eksportuj grupę wraz z członkami (.vcf)',
    card: 'Eksportuj ten kontakt (.vcf)',
    nothing: 'Nie ma kontaktów do wyeksportowania.',
  },

  fields: {
    given: 'Imię',
    surname: 'Nazwisko',
    full: 'Nazwa wyświetlana',
    nickname: 'Pseudonim',
    organization: 'Organizacja',
    title: 'Stanowisko',
    emails: 'E-mail',
    phones: 'Telefon',
    addresses: 'Adres pocztowy',
    birthday: 'Urodziny',
    note: 'Notatka',
    links: 'Strona WWW',
    keywords: 'Kategorie',
    name: 'Ulica',
    postcode: 'Kod pocztowy',
    locality: 'Miejscowość',
    region: 'Województwo lub region',
    country: 'Kraj',
    day: 'Dzień',
    month: 'Miesiąc',
    year: 'Rok',
  },
  kinds: { '': 'Inny', work: 'Służbowy', private: 'Prywatny', mobile: 'Komórkowy' },
  add: { emails: 'Dodaj adres e-mail', phones: 'Dodaj numer telefonu', addresses: 'Dodaj adres pocztowy' },
  numbered: (field: string, number: number) => `${field} ${formatNumber(number)}`,
  kindOf: (entry: string) => `Rodzaj: ${entry}`,
  remove: (entry: string) => `Usuń: ${entry}`,
  isEmpty: 'Wpisz nazwę, adres e-mail lub numer telefonu.',
  badAddress: (address: string) => `„${address}” nie jest adresem e-mail.`,
  badBirthday: 'Data urodzin jest nieprawidłowa. Podaj dzień i miesiąc albo rok.',

  import: {
    title: 'Importuj kontakty',
    advice:
      'Wybierz plik vCard, CSV lub LDIF. Wpis z adresem e-mail, który już masz, zostanie scalony z tym kontaktem.',
    file: 'Plik',
    dateOrder: 'Data urodzin taka jak 03/04/1970',
    dateOrders: { '': 'trafia do notatki', dmy: 'to 3 kwietnia', mdy: 'to 4 marca' },
    includeDeleted: 'Przywróć usunięte kontakty',
    chooseCharset: 'Plik nie podaje swojego kodowania znaków. Która z tych wersji wygląda poprawnie?',
    start: 'Importuj',
    running: 'Importowanie…',
    created: (count: number) =>
      plural(count, (n) => ({
        one: `Dodano ${n} kontakt`,
        few: `Dodano ${n} kontakty`,
        many: `Dodano ${n} kontaktów`,
        other: `Dodano ${n} kontaktu`,
      })),
    merged: (count: number) =>
      plural(count, (n) => ({
        one: `Scalono ${n} wpis z istniejącymi kontaktami`,
        few: `Scalono ${n} wpisy z istniejącymi kontaktami`,
        many: `Scalono ${n} wpisów z istniejącymi kontaktami`,
        other: `Scalono ${n} wpisu z istniejącymi kontaktami`,
      })),
    skipped: (count: number) =>
      plural(count, (n) => ({
        one: `Pominięto ${n} wpis bez nowych danych`,
        few: `Pominięto ${n} wpisy bez nowych danych`,
        many: `Pominięto ${n} wpisów bez nowych danych`,
        other: `Pominięto ${n} wpisu bez nowych danych`,
      })),
    deleted: (count: number) =>
      plural(count, (n) => ({
        one: `Pominięto ${n} wcześniej usunięty wpis. Aby to zmienić, zaimportuj plik ponownie z opcją „Przywróć usunięte kontakty”.`,
        few: `Pominięto ${n} wcześniej usunięte wpisy. Aby to zmienić, zaimportuj plik ponownie z opcją „Przywróć usunięte kontakty”.`,
        many: `Pominięto ${n} wcześniej usuniętych wpisów. Aby to zmienić, zaimportuj plik ponownie z opcją „Przywróć usunięte kontakty”.`,
        other: `Pominięto ${n} wcześniej usuniętego wpisu. Aby to zmienić, zaimportuj plik ponownie z opcją „Przywróć usunięte kontakty”.`,
      })),
    problems: (count: number) =>
      plural(count, (n) => ({
        one: `${n} problem`,
        few: `${n} problemy`,
        many: `${n} problemów`,
        other: `${n} problemu`,
      })),
    line: (number: number) => `Wiersz ${formatNumber(number)}: `,
    moreProblems: (count: number) => `i jeszcze ${formatNumber(count)}`,
    done: 'Gotowe',
  },
};
