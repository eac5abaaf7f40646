// German for ../en/offline.ts.
import { plural } from './plural';

export const offline = {
  device: 'Dieses Gerät',
  notifications: {
    label: 'Bei neuen E-Mails benachrichtigen',
    hintWithPush:
      'Für E-Mails im Posteingang, auch wenn Webmail geschlossen ist. Eine Benachrichtigung zeigt Absender und Betreff.',
    hintWithoutPush:
      'Für E-Mails im Posteingang, solange Webmail in einem Tab geöffnet ist. Eine Benachrichtigung zeigt Absender und Betreff.',
    pushFailed:
      'Benachrichtigungen kommen nur, solange Webmail geöffnet ist, weil der Push-Dienst nicht eingerichtet werden konnte.',
    blocked: 'Der Browser blockiert Benachrichtigungen. Erlauben Sie sie in seinen Einstellungen für diese Website.',
    unsupported:
      'Dieser Browser kann keine Benachrichtigungen anzeigen. Fügen Sie Webmail auf einem iPhone oder iPad zuerst zum Home-Bildschirm hinzu.',
    general: 'Neue E-Mail',
    count: (count: number) => plural(count, (n) => ({ one: `${n} neue Nachricht`, other: `${n} neue Nachrichten` })),
    tooManyToCount: 'Viele neue Nachrichten',
  },
  ownDevice: {
    label: 'Das ist mein eigenes Gerät',
    hint: 'Es speichert dann Ihre neuesten E-Mails zum Offline-Lesen und Ihre ungesendeten Entwürfe. Wer diesen Browser benutzt, kann sie lesen. Beim Abmelden werden sie entfernt.',
    storing: 'Neueste E-Mails werden gespeichert…',
    stored: (count: number, size: string) =>
      plural(count, (n) => ({
        one: `${n} Nachricht ist offline lesbar (${size}).`,
        other: `${n} Nachrichten sind offline lesbar (${size}).`,
      })),
    failed:
      'Der Browser konnte keine E-Mails zum Offline-Lesen speichern. Sein Speicher ist möglicherweise voll oder ausgeschaltet.',
  },
  install: 'Als App installieren',
  installHint: 'Webmail erhält ein eigenes Fenster und ein Symbol mit der Zahl der ungelesenen Nachrichten.',
  banner: (time: string) =>
    `Keine Verbindung zum Server. Sie sehen die neuesten E-Mails (Stand: ${time}). Ihre Änderungen werden später gesendet.`,
  bannerHint:
    'Um E-Mails beim nächsten Mal offline zu lesen, geben Sie in den Einstellungen an, dass dies Ihr eigenes Gerät ist.',
  onlyRecent: 'Auf diesem Gerät sind nur die neuesten E-Mails gespeichert.',
  notStored: 'Das ist auf diesem Gerät nicht gespeichert',
  notStoredHint: 'Es erscheint, sobald die Verbindung wieder besteht.',
  filesNotStored: 'Anhänge sind auf diesem Gerät nicht gespeichert.',
  changesFailed: (cause: string) =>
    `Eine Änderung, die Sie offline vorgenommen haben, konnte nicht gespeichert werden. ${cause}`,
};
