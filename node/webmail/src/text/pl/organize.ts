// Polish for ../en/organize.ts.
import { formatList, formatNumber } from '../locale';
import { plural } from './plural';

export const organize = {
  undo: {
    done: (step: string) => `Cofnięto: ${step}`,
    expired: (step: string) => `Za późno, aby to cofnąć: ${step}`,
    impossible: (step: string) => `Nie można tego cofnąć: ${step}`,
    more: 'Cofnij więcej',
    nothing: 'Nie ma nic do cofnięcia',
    changedMeanwhile: 'W międzyczasie tę pocztę przeniesiono lub usunięto, więc niczego nie cofnięto.',
    steps: {
      read: 'Oznaczono jako przeczytane',
      unread: 'Oznaczono jako nieprzeczytane',
      flagged: 'Dodano flagę',
      unflagged: 'Usunięto flagę',
    },
  },
  snooze: {
    title: 'Odłóż',
    changeTime: 'Zmień termin',
    end: 'Anuluj odłożenie',
    presets: {
      today: 'Dziś później',
      tomorrow: 'Jutro',
      weekend: 'W ten weekend',
      nextWeekend: 'W następny weekend',
      nextWeek: 'W przyszłym tygodniu',
    },
    time: 'Data i godzina',
    past: 'Wybierz termin w przyszłości.',
    notHere: 'Tej poczty nie można tutaj odłożyć.',
    done: (count: number, time: string) =>
      plural(count, (n) => ({
        one: `Odłożono do ${time}`,
        few: `Odłożono ${n} wątki do ${time}`,
        many: `Odłożono ${n} wątków do ${time}`,
        other: `Odłożono ${n} wątku do ${time}`,
      })),
    doneMessages: (count: number, time: string) =>
      plural(count, (n) => ({
        one: `Odłożono do ${time}`,
        few: `Odłożono ${n} wiadomości do ${time}`,
        many: `Odłożono ${n} wiadomości do ${time}`,
        other: `Odłożono ${n} wiadomości do ${time}`,
      })),
    ended: (count: number) =>
      plural(count, (n) => ({
        one: 'Anulowano odłożenie wątku',
        few: `Anulowano odłożenie ${n} wątków`,
        many: `Anulowano odłożenie ${n} wątków`,
        other: `Anulowano odłożenie ${n} wątku`,
      })),
    endedMessages: (count: number) =>
      plural(count, (n) => ({
        one: 'Anulowano odłożenie wiadomości',
        few: `Anulowano odłożenie ${n} wiadomości`,
        many: `Anulowano odłożenie ${n} wiadomości`,
        other: `Anulowano odłożenie ${n} wiadomości`,
      })),
    until: (time: string) => `Odłożono do ${time}`,
    returnsTo: (folder: string) =>
      `Wróci do folderu ${folder} w tym terminie lub wcześniej, jeśli nadejdzie odpowiedź.`,
    noTime: 'Bez terminu',
    hasWoken: 'Po odłożeniu',
  },
  mute: {
    title: 'Wycisz',
    end: 'Wyłącz wyciszenie',
    toggle: 'Wycisz lub wyłącz wyciszenie',
    isMuted: 'Wyciszony',
    done: (count: number) =>
      plural(count, (n) => ({
        one: 'Wyciszono wątek: odpowiedzi ominą folder Odebrane',
        few: `Wyciszono ${n} wątki: odpowiedzi ominą folder Odebrane`,
        many: `Wyciszono ${n} wątków: odpowiedzi ominą folder Odebrane`,
        other: `Wyciszono ${n} wątku: odpowiedzi ominą folder Odebrane`,
      })),
    ended: (count: number) =>
      plural(count, (n) => ({
        one: 'Wyłączono wyciszenie wątku',
        few: `Wyłączono wyciszenie ${n} wątków`,
        many: `Wyłączono wyciszenie ${n} wątków`,
        other: `Wyłączono wyciszenie ${n} wątku`,
      })),
  },
  labels: {
    create: 'Nowa etykieta',
    findOrCreate: 'Znajdź lub utwórz etykietę',
    createNamed: (name: string) => `Utwórz etykietę „${name}”`,
    edit: 'Edytuj etykietę',
    name: 'Nazwa',
    color: 'Kolor',
    colors: {
      red: 'Czerwony',
      orange: 'Pomarańczowy',
      yellow: 'Żółty',
      green: 'Zielony',
      teal: 'Morski',
      blue: 'Niebieski',
      purple: 'Fioletowy',
      pink: 'Różowy',
    },
    noName: 'Wpisz nazwę.',
    nameIsTaken: 'Masz już etykietę o tej nazwie.',
    mayNotSet: 'Nie możesz dodawać etykiet do tej poczty.',
    added: (name: string) => `Dodano etykietę „${name}”`,
    removed: (name: string) => `Zdjęto etykietę „${name}”`,
    delete: 'Usuń etykietę',
    deleteQuestion: (name: string, count: number) =>
      plural(count, (n) => ({
        one: `Usunąć etykietę „${name}” i zdjąć ją z ${n} wiadomości? Wiadomość pozostanie.`,
        few: `Usunąć etykietę „${name}” i zdjąć ją z ${n} wiadomości? Wiadomości pozostaną.`,
        many: `Usunąć etykietę „${name}” i zdjąć ją z ${n} wiadomości? Wiadomości pozostaną.`,
        other: `Usunąć etykietę „${name}” i zdjąć ją z ${n} wiadomości? Wiadomości pozostaną.`,
      })),
    isInRules: (name: string, rules: string[]) =>
      `Etykietę „${name}” dodają reguły filtrowania: ${formatList(rules)}. Najpierw je zmień.`,
    deleted: (name: string) => `Usunięto etykietę „${name}”`,
  },
  rules: {
    fromMessage: 'Filtruj podobne wiadomości',
    saved: 'Zapisano regułę',
    savedButOff: 'Reguła została zapisana, ale Twoje reguły są wyłączone. Włącz je w ustawieniach.',
    areNotEditable: 'Twoje reguły były edytowane jako tekst. Zobacz „Reguły filtrowania” w ustawieniach.',
    alsoApply: 'Zastosuj też do istniejącej poczty',
    apply: 'Zastosuj do istniejącej poczty',
    place: 'Gdzie szukać',
    everywhere: 'Wszystkie foldery z odebraną pocztą',
    nothingToApply: 'Ta reguła nie przenosi ani nie oznacza poczty, więc nie wpływa na istniejące wiadomości.',
    folderIsGone: (path: string) => `Folder „${path}” już nie istnieje. Najpierw edytuj regułę.`,
    noForwarding: 'Istniejąca poczta nigdy nie jest przekazywana.',
    searching: 'Szukanie pasujących wiadomości…',
    checking: (done: number, all: number) =>
      plural(all, (n) => ({
        one: `Sprawdzono ${formatNumber(done)} z ${n} wiadomości`,
        few: `Sprawdzono ${formatNumber(done)} z ${n} wiadomości`,
        many: `Sprawdzono ${formatNumber(done)} z ${n} wiadomości`,
        other: `Sprawdzono ${formatNumber(done)} z ${n} wiadomości`,
      })),
    noMatch: 'Żadna wiadomość nie pasuje.',
    matches: (count: number) =>
      plural(count, (n) => ({
        one: `Pasuje ${n} wiadomość.`,
        few: `Pasują ${n} wiadomości.`,
        many: `Pasuje ${n} wiadomości.`,
        other: `Pasuje ${n} wiadomości.`,
      })),
    unchecked: (count: number) =>
      plural(count, (n) => ({
        one: `Nie udało się sprawdzić ${n} wiadomości. Pozostanie bez zmian.`,
        few: `Nie udało się sprawdzić ${n} wiadomości. Pozostaną bez zmian.`,
        many: `Nie udało się sprawdzić ${n} wiadomości. Pozostaną bez zmian.`,
        other: `Nie udało się sprawdzić ${n} wiadomości. Pozostaną bez zmian.`,
      })),
    start: 'Zastosuj',
    applied: (count: number, rule: string) =>
      plural(count, (n) => ({
        one: `Zastosowano regułę „${rule}” do ${n} wiadomości`,
        few: `Zastosowano regułę „${rule}” do ${n} wiadomości`,
        many: `Zastosowano regułę „${rule}” do ${n} wiadomości`,
        other: `Zastosowano regułę „${rule}” do ${n} wiadomości`,
      })),
    unchanged: 'Żadna wiadomość nie wymagała zmiany',
  },
};
