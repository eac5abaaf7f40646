// German for ../en/layout.ts.
import { plural } from './plural';

export const layout = {
  title: 'Darstellung',
  density: 'Dichte',
  densities: { normal: 'Normal', compact: 'Kompakt' },
  compact: 'Kompakte Zeilen',
  readingPane: 'Lesebereich',
  readingPanes: { beside: 'Neben der Liste', below: 'Unter der Liste', off: 'Aus' },
  readingPaneHint: 'Ein schmaler Bildschirm zeigt immer entweder die Liste oder die Nachricht.',
  readingPaneChoices: {
    beside: 'Lesebereich neben der Liste',
    below: 'Lesebereich unter der Liste',
    off: 'Kein Lesebereich',
  },
  conversations: 'Nach Konversationen gruppieren',
  conversationsHint: 'Zeigt eine Nachricht und die Antworten darauf in einer Zeile.',
  swipe: {
    title: 'Touchscreens',
    right: 'Zeile nach rechts wischen',
    left: 'Zeile nach links wischen',
    actions: {
      archive: 'Archivieren',
      delete: 'Löschen',
      read: 'Als gelesen oder ungelesen markieren',
      flag: 'Markieren',
      none: 'Nichts tun',
    },
  },
  sizes: { sidebar: 'Breite der Seitenleiste', listWidth: 'Breite der Liste', listHeight: 'Höhe der Liste' },
  skip: { list: 'Zur Liste springen', reading: 'Zum Lesebereich springen', content: 'Zum Inhalt springen' },
  toolbars: { list: 'Symbolleiste der Liste', reading: 'Symbolleiste des Lesebereichs' },
  short: {
    junk: 'Spam',
    move: 'Verschieben',
    copy: 'Kopieren',
    read: 'Gelesen',
    unread: 'Ungelesen',
    flag: 'Markieren',
  },
  shortcuts: {
    group: 'Lesen',
    scrollDown: 'Nach unten scrollen',
    scrollUp: 'Nach oben scrollen',
    nextMessage: 'Nächste Nachricht der Konversation',
    previousMessage: 'Vorherige Nachricht der Konversation',
    nextPane: 'Nächster Bereich',
    previousPane: 'Vorheriger Bereich',
  },
  single: {
    label: 'Nachrichten',
    total: (count: number) => plural(count, (n) => ({ one: `${n} Nachricht`, other: `${n} Nachrichten` })),
    openThread: 'Geöffnete Nachricht',
    nothingOpen: 'Keine Nachricht geöffnet',
    threadGone: 'Diese Nachricht ist nicht mehr hier',
    next: 'Nächste Nachricht',
    previous: 'Vorherige Nachricht',
    destroyQuestion: (count: number) =>
      plural(count, (n) => ({
        one: 'Diese Nachricht endgültig löschen?',
        other: `${n} Nachrichten endgültig löschen?`,
      })),
    moved: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Nachricht nach „${folder}“ verschoben`,
        other: `${n} Nachrichten nach „${folder}“ verschoben`,
      })),
    copied: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Nachricht nach „${folder}“ kopiert`,
        other: `${n} Nachrichten nach „${folder}“ kopiert`,
      })),
    changed: (count: number) =>
      plural(count, (n) => ({ one: 'Nachricht geändert', other: `${n} Nachrichten geändert` })),
  },
};
