// Polish for ../en/offline.ts.
import { plural } from './plural';

export const offline = {
  device: 'To urządzenie',
  notifications: {
    label: 'Powiadamiaj mnie o nowej poczcie',
    hintWithPush:
      'O poczcie w folderze Odebrane, także gdy webmail jest zamknięty. Powiadomienie pokazuje nadawcę i temat.',
    hintWithoutPush:
      'O poczcie w folderze Odebrane, gdy webmail jest otwarty w karcie. Powiadomienie pokazuje nadawcę i temat.',
    pushFailed:
      'Powiadomienia przychodzą tylko przy otwartym webmailu, ponieważ nie udało się skonfigurować usługi push.',
    blocked: 'Przeglądarka blokuje powiadomienia. Zezwól na nie w jej ustawieniach dla tej witryny.',
    unsupported:
      'Ta przeglądarka nie może wyświetlać powiadomień. Na iPhonie lub iPadzie najpierw dodaj webmail do ekranu początkowego.',
    general: 'Nowa poczta',
    count: (count: number) =>
      plural(count, (n) => ({
        one: `${n} nowa wiadomość`,
        few: `${n} nowe wiadomości`,
        many: `${n} nowych wiadomości`,
        other: `${n} nowej wiadomości`,
      })),
    tooManyToCount: 'Wiele nowych wiadomości',
  },
  ownDevice: {
    label: 'To moje własne urządzenie',
    hint: 'Będzie wtedy przechowywać najnowszą pocztę do czytania offline oraz niewysłane wersje robocze. Może je przeczytać każdy, kto używa tej przeglądarki. Wylogowanie je usuwa.',
    storing: 'Zapisywanie najnowszej poczty…',
    stored: (count: number, size: string) =>
      plural(count, (n) => ({
        one: `Offline możesz przeczytać ${n} wiadomość (${size}).`,
        few: `Offline możesz przeczytać ${n} wiadomości (${size}).`,
        many: `Offline możesz przeczytać ${n} wiadomości (${size}).`,
        other: `Offline możesz przeczytać ${n} wiadomości (${size}).`,
      })),
    failed: 'Przeglądarka nie zdołała zapisać poczty do czytania offline. Jej pamięć może być pełna lub wyłączona.',
  },
  install: 'Zainstaluj jako aplikację',
  installHint: 'Webmail otrzyma własne okno oraz ikonę z liczbą nieprzeczytanych wiadomości.',
  banner: (time: string) =>
    `Brak połączenia z serwerem. Widzisz najnowszą pocztę według stanu na ${time}. Zmiany zostaną wysłane później.`,
  bannerHint: 'Aby następnym razem czytać pocztę offline, oznacz w ustawieniach to urządzenie jako własne.',
  onlyRecent: 'Na tym urządzeniu jest zapisana tylko najnowsza poczta.',
  notStored: 'Ta zawartość nie jest zapisana na tym urządzeniu',
  notStoredHint: 'Pojawi się, gdy wróci połączenie.',
  filesNotStored: 'Załączniki nie są zapisywane na tym urządzeniu.',
  changesFailed: (cause: string) => `Nie udało się zapisać zmiany wprowadzonej offline. ${cause}`,
};
