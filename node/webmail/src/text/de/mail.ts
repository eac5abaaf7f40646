// German for ../en/mail.ts.
import { formatNumber } from '../locale';
import { plural } from './plural';

export const mail = {
  write: 'Schreiben',
  roles: {
    inbox: 'Posteingang',
    snoozed: 'Zurückgestellt',
    drafts: 'Entwürfe',
    sent: 'Gesendet',
    archive: 'Archiv',
    junk: 'Spam',
    trash: 'Papierkorb',
  },
  flagged: 'Markiert',
  scheduled: 'Geplant',
  folders: 'Ordner',
  labels: 'Labels',
  knownLabels: {
    $label1: 'Wichtig',
    $label2: 'Arbeit',
    $label3: 'Persönlich',
    $label4: 'Zu erledigen',
    $label5: 'Später',
  },
  unread: 'ungelesen',
  folder: {
    actions: (name: string) => `Aktionen für ${name}`,
    expand: (name: string) => `Unterordner von ${name}`,
    create: 'Neuer Ordner',
    createChild: 'Neuer Unterordner',
    name: 'Name',
    rename: 'Umbenennen',
    move: 'Ordner verschieben',
    moveToTop: 'Auf die oberste Ebene verschieben',
    markRead: 'Alle als gelesen markieren',
    markedRead: (count: number) =>
      plural(count, (n) => ({
        one: `${n} Nachricht als gelesen markiert`,
        other: `${n} Nachrichten als gelesen markiert`,
      })),
    empty: 'Ordner leeren',
    emptyQuestion: (name: string, count: number) =>
      plural(count, (n) => ({
        one: `${n} Nachricht in „${name}“ endgültig löschen?`,
        other: `${n} Nachrichten in „${name}“ endgültig löschen?`,
      })),
    delete: 'Ordner löschen',
    deleteQuestion: (name: string, count: number) =>
      count === 0
        ? `Den Ordner „${name}“ löschen?`
        : plural(count, (n) => ({
            one: `Den Ordner „${name}“ mit ${n} Nachricht löschen?`,
            other: `Den Ordner „${name}“ mit ${n} Nachrichten löschen?`,
          })),
    hasChildren: 'Verschieben oder löschen Sie zuerst die Unterordner.',
    goTo: 'Zu einem Ordner wechseln',
    filter: 'Tippen, um einen Ordner zu finden',
    noMatch: 'Kein passender Ordner.',
    missing: 'Diesen Ordner gibt es nicht mehr',
  },
  list: {
    label: 'Konversationen',
    total: (count: number) => plural(count, (n) => ({ one: `${n} Konversation`, other: `${n} Konversationen` })),
    selected: (count: number) => `${formatNumber(count)} ausgewählt`,
    selecting: 'Wird ausgewählt…',
    selectAll: 'Alle auswählen',
    clearSelection: 'Auswahl aufheben',
    view: 'Sortieren und filtern',
    unreadOnly: 'Nur ungelesene',
    sorts: {
      newest: 'Neueste zuerst',
      oldest: 'Älteste zuerst',
      from: 'Nach Absender',
      subject: 'Nach Betreff',
      size: 'Größte zuerst',
    },
    empty: 'Hier ist nichts',
    emptyInbox: 'Ihr Posteingang ist leer',
    noUnread: 'Hier gibt es keine ungelesenen E-Mails',
    noSubject: '(kein Betreff)',
    noSender: '(kein Absender)',
    noRecipient: '(kein Empfänger)',
    me: 'ich',
    to: (names: string) => `An: ${names}`,
    draft: 'Entwurf',
    unread: 'Ungelesen',
    messages: (count: number) => plural(count, (n) => ({ one: `${n} Nachricht`, other: `${n} Nachrichten` })),
    hasAttachment: 'Mit Anhang',
    answered: 'Beantwortet',
    openThread: 'Geöffnete Konversation',
    nothingOpen: 'Keine Konversation geöffnet',
    shortcutHint: 'Drücken Sie ?, um die Tastenkürzel zu sehen.',
    threadGone: 'Diese Konversation ist nicht mehr hier',
  },
  actions: {
    label: 'Aktionen',
    archive: 'Archivieren',
    delete: 'Löschen',
    destroy: 'Endgültig löschen',
    destroyQuestion: (count: number) =>
      plural(count, (n) => ({
        one: 'Diese Konversation endgültig löschen?',
        other: `${n} Konversationen endgültig löschen?`,
      })),
    junk: 'Als Spam melden',
    notJunk: 'Kein Spam',
    move: 'In einen Ordner verschieben',
    copy: 'In einen Ordner kopieren',
    markRead: 'Als gelesen markieren',
    markUnread: 'Als ungelesen markieren',
    flag: 'Markieren',
    unflag: 'Markierung entfernen',
    editLabels: 'Labels',
    next: 'Nächste Konversation',
    previous: 'Vorherige Konversation',
    moved: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Konversation nach „${folder}“ verschoben`,
        other: `${n} Konversationen nach „${folder}“ verschoben`,
      })),
    copied: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Konversation nach „${folder}“ kopiert`,
        other: `${n} Konversationen nach „${folder}“ kopiert`,
      })),
    copying: 'Wird kopiert…',
    full: (account: string) => `Das Konto ${account} ist voll.`,
    alreadyThere: (folder: string) => `Bereits in „${folder}“`,
    changed: (count: number) =>
      plural(count, (n) => ({ one: 'Konversation geändert', other: `${n} Konversationen geändert` })),
    destroyed: (count: number) =>
      plural(count, (n) => ({ one: `${n} Nachricht gelöscht`, other: `${n} Nachrichten gelöscht` })),
    progress: (done: number, all: number) =>
      plural(all, (n) => ({
        one: `Wird bearbeitet… ${formatNumber(done)} von ${n} Nachricht`,
        other: `Wird bearbeitet… ${formatNumber(done)} von ${n} Nachrichten`,
      })),
  },
};
