// German for ../en/organize.ts.
import { formatList, formatNumber } from '../locale';
import { plural } from './plural';

export const organize = {
  undo: {
    done: (step: string) => `Rückgängig gemacht: ${step}`,
    expired: (step: string) => `Es ist zu spät, um das rückgängig zu machen: ${step}`,
    impossible: (step: string) => `Das lässt sich nicht rückgängig machen: ${step}`,
    more: 'Mehr rückgängig machen',
    nothing: 'Es gibt nichts rückgängig zu machen',
    changedMeanwhile:
      'Diese E-Mails wurden inzwischen verschoben oder gelöscht, daher wurde nichts rückgängig gemacht.',
    steps: {
      read: 'Als gelesen markiert',
      unread: 'Als ungelesen markiert',
      flagged: 'Markierung gesetzt',
      unflagged: 'Markierung entfernt',
    },
  },
  snooze: {
    title: 'Zurückstellen',
    changeTime: 'Zeitpunkt ändern',
    end: 'Nicht mehr zurückstellen',
    presets: {
      today: 'Heute später',
      tomorrow: 'Morgen',
      weekend: 'Dieses Wochenende',
      nextWeekend: 'Nächstes Wochenende',
      nextWeek: 'Nächste Woche',
    },
    time: 'Datum und Uhrzeit',
    past: 'Wählen Sie einen Zeitpunkt in der Zukunft.',
    notHere: 'Diese E-Mails können hier nicht zurückgestellt werden.',
    done: (count: number, time: string) =>
      plural(count, (n) => ({
        one: `Zurückgestellt bis ${time}`,
        other: `${n} Konversationen zurückgestellt bis ${time}`,
      })),
    doneMessages: (count: number, time: string) =>
      plural(count, (n) => ({
        one: `Zurückgestellt bis ${time}`,
        other: `${n} Nachrichten zurückgestellt bis ${time}`,
      })),
    ended: (count: number) =>
      plural(count, (n) => ({
        one: 'Konversation nicht mehr zurückgestellt',
        other: `${n} Konversationen nicht mehr zurückgestellt`,
      })),
    endedMessages: (count: number) =>
      plural(count, (n) => ({
        one: 'Nachricht nicht mehr zurückgestellt',
        other: `${n} Nachrichten nicht mehr zurückgestellt`,
      })),
    until: (time: string) => `Zurückgestellt bis ${time}`,
    returnsTo: (folder: string) =>
      `Die E-Mail kehrt dann nach „${folder}“ zurück, oder schon früher, wenn eine Antwort eintrifft.`,
    noTime: 'Kein Zeitpunkt',
    hasWoken: 'Wieder da',
  },
  mute: {
    title: 'Stummschalten',
    end: 'Stummschaltung aufheben',
    toggle: 'Stummschaltung ein- oder ausschalten',
    isMuted: 'Stummgeschaltet',
    done: (count: number) =>
      plural(count, (n) => ({
        one: 'Konversation stummgeschaltet: Antworten kommen nicht in den Posteingang',
        other: `${n} Konversationen stummgeschaltet: Antworten kommen nicht in den Posteingang`,
      })),
    ended: (count: number) =>
      plural(count, (n) => ({
        one: 'Konversation nicht mehr stummgeschaltet',
        other: `${n} Konversationen nicht mehr stummgeschaltet`,
      })),
  },
  labels: {
    create: 'Neues Label',
    findOrCreate: 'Label suchen oder erstellen',
    createNamed: (name: string) => `Label „${name}“ erstellen`,
    edit: 'Label bearbeiten',
    name: 'Name',
    color: 'Farbe',
    colors: {
      red: 'Rot',
      orange: 'Orange',
      yellow: 'Gelb',
      green: 'Grün',
      teal: 'Blaugrün',
      blue: 'Blau',
      purple: 'Lila',
      pink: 'Rosa',
    },
    noName: 'Geben Sie einen Namen ein.',
    nameIsTaken: 'Sie haben bereits ein Label mit diesem Namen.',
    mayNotSet: 'Sie dürfen für diese E-Mails keine Labels vergeben.',
    added: (name: string) => `Label „${name}“ hinzugefügt`,
    removed: (name: string) => `Label „${name}“ entfernt`,
    delete: 'Label löschen',
    deleteQuestion: (name: string, count: number) =>
      plural(count, (n) => ({
        one: `Das Label „${name}“ löschen und von ${n} Nachricht entfernen? Die Nachricht bleibt erhalten.`,
        other: `Das Label „${name}“ löschen und von ${n} Nachrichten entfernen? Die Nachrichten bleiben erhalten.`,
      })),
    isInRules: (name: string, rules: string[]) =>
      `Filterregeln vergeben das Label „${name}“: ${formatList(rules)}. Ändern Sie zuerst diese Regeln.`,
    deleted: (name: string) => `Label „${name}“ gelöscht`,
  },
  rules: {
    fromMessage: 'Ähnliche Nachrichten filtern',
    saved: 'Regel gespeichert',
    savedButOff:
      'Die Regel ist gespeichert, aber Ihre Regeln sind ausgeschaltet. Schalten Sie sie in den Einstellungen ein.',
    areNotEditable: 'Ihre Regeln wurden als Text bearbeitet. Sehen Sie in den Einstellungen unter „Filterregeln“ nach.',
    alsoApply: 'Auch auf vorhandene E-Mails anwenden',
    apply: 'Auf vorhandene E-Mails anwenden',
    place: 'Suchen in',
    everywhere: 'Alle Ordner mit empfangenen E-Mails',
    nothingToApply:
      'Diese Regel verschiebt und markiert keine E-Mails, daher bewirkt sie bei vorhandenen E-Mails nichts.',
    folderIsGone: (path: string) => `Den Ordner „${path}“ gibt es nicht mehr. Bearbeiten Sie zuerst die Regel.`,
    noForwarding: 'Vorhandene E-Mails werden nie weitergeleitet.',
    searching: 'Passende Nachrichten werden gesucht…',
    checking: (done: number, all: number) =>
      plural(all, (n) => ({
        one: `${formatNumber(done)} von ${n} Nachricht geprüft`,
        other: `${formatNumber(done)} von ${n} Nachrichten geprüft`,
      })),
    noMatch: 'Keine Nachricht passt.',
    matches: (count: number) =>
      plural(count, (n) => ({ one: `${n} Nachricht passt.`, other: `${n} Nachrichten passen.` })),
    unchecked: (count: number) =>
      plural(count, (n) => ({
        one: `${n} Nachricht konnte nicht geprüft werden und bleibt unverändert.`,
        other: `${n} Nachrichten konnten nicht geprüft werden und bleiben unverändert.`,
      })),
    start: 'Anwenden',
    applied: (count: number, rule: string) =>
      plural(count, (n) => ({
        one: `Regel „${rule}“ auf ${n} Nachricht angewendet`,
        other: `Regel „${rule}“ auf ${n} Nachrichten angewendet`,
      })),
    unchanged: 'Keine Nachricht musste geändert werden',
  },
};
