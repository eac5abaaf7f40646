// German for ../en/settings.ts.
import { formatList, formatNumber } from '../locale';
import { plural } from './plural';

export const settings = {
  sections: 'Abschnitte der Einstellungen',
  tabs: {
    general: 'Allgemein',
    identities: 'Namen und Signaturen',
    filters: 'Filterregeln',
    vacation: 'Abwesenheitsnotiz',
    forwarding: 'Weiterleitung',
    senders: 'Blockierte Absender',
    shared: 'Freigegebene Ordner',
    sharing: 'Wer Zugriff hat',
    deleted: 'Gelöschte E-Mails',
    storage: 'Speicherplatz',
    security: 'Sicherheit',
  },

  general: {
    scope: 'Änderungen gelten sofort und, wenn nicht anders angegeben, auf allen Ihren Geräten.',
    scopeIsLocal: 'Änderungen gelten sofort. Bis der Server aktualisiert ist, gelten sie nur in diesem Browser.',
    isLocal: 'Nur dieser Browser',
    language: 'Sprache',
    languageHint: 'Gilt auch für Ihre Kontoseite und für E-Mails, die der Server Ihnen schreibt.',
    automatic: 'Wie im Browser',
    writing: 'Schreiben',
    keyboard: 'Tastatur',
    richText: 'Neue Nachrichten als formatierten Text schreiben',
    richTextHint: 'Mit Fettschrift, Listen, Links und Bildern. Sie können in jeder Nachricht umschalten.',
    shortcuts: 'Einzelne Tasten als Tastenkürzel verwenden',
    shortcutsHint: 'Drücken Sie ? für eine Liste. Schalten Sie die Kürzel aus, wenn Sie Spracheingabe verwenden.',
    undo: 'Zeit, um das Senden rückgängig zu machen',
    seconds: (count: number) =>
      count === 0 ? 'Keine: sofort senden' : plural(count, (n) => ({ one: `${n} Sekunde`, other: `${n} Sekunden` })),
  },

  storage: {
    unlimited: 'Ihr Konto hat keine Größenbeschränkung.',
    advice: 'E-Mails in Papierkorb und Spam zählen mit, bis Sie diese Ordner leeren. Auch Kontakte zählen mit.',
    findLarge: 'Große Nachrichten suchen',
    folder: 'Ordner',
    messages: 'Nachrichten',
    unread: 'Ungelesen',
  },

  filters: {
    intro:
      'Regeln sortieren neue E-Mails auf dem Server, von der ersten bis zur letzten Regel, auch wenn Sie abgemeldet sind.',
    none: 'Sie haben noch keine Regeln.',
    create: 'Neue Regel',
    edit: 'Regel bearbeiten',
    delete: 'Regel löschen',
    deleted: 'Regel gelöscht',
    moveUp: 'Nach oben',
    moveDown: 'Nach unten',
    isOn: (rule: string) => `${rule} verwenden`,
    menuOf: (name: string) => `Mehr zu ${name}`,

    name: 'Name',
    conditions: 'Wenn',
    matching: 'Bedingungen, die zutreffen müssen',
    matches: { all: 'alle Bedingungen zutreffen', any: 'mindestens eine Bedingung zutrifft' },
    everyMessage: 'Jede Nachricht',
    addCondition: 'Bedingung hinzufügen',
    part: (part: string, number: number) => `${part} der Bedingung ${formatNumber(number)}`,
    parts: { field: 'Feld', header: 'Kopfzeilenname', operator: 'Vergleich', value: 'Wert' },
    removeCondition: (number: number) => `Bedingung ${formatNumber(number)} entfernen`,
    fields: {
      from: 'Absender',
      to: 'An oder Cc',
      subject: 'Betreff',
      list: 'ID der Mailingliste',
      header: 'Andere Kopfzeile',
      body: 'Nachrichtentext',
      size: 'Größe',
    },
    operators: { contains: 'enthält', is: 'ist', lacks: 'enthält nicht', over: 'liegt über', under: 'liegt unter' },
    kilobytes: 'kB',
    actions: 'Dann',
    moveTo: 'Verschieben nach',
    stay: 'Nicht verschieben',
    trash: 'Papierkorb (löschen)',
    missingFolder: (path: string) => `${path} (gibt es nicht mehr)`,
    markRead: 'Als gelesen markieren',
    flag: 'Markieren',
    label: 'Label vergeben',
    forward: 'Kopie weiterleiten an',
    stop: 'Folgende Regeln überspringen',
    stopIsImplied: 'Folgende Regeln überspringen (nach dem Verschieben immer)',
    includeJunk: 'Auch auf Spam und blockierte Absender anwenden',
    noAction: 'Wählen Sie mindestens eine Aktion für die Regel.',
    badHeader: (name: string) => `„${name}“ ist kein Name einer Kopfzeile wie etwa X-Priority.`,
    badSize: (size: string) => `„${size}“ ist keine Größe. Geben Sie eine ganze Zahl in Kilobyte ein.`,
    noValue: 'Geben Sie für jede Bedingung einen Wert ein oder entfernen Sie sie.',
    badAddress: (address: string) => `„${address}“ ist keine E-Mail-Adresse.`,
    ruleChanged:
      'Diese Regel wurde inzwischen an anderer Stelle geändert oder gelöscht. Speichern Sie erneut, um Ihre Fassung zu übernehmen.',
    keepsChanging: 'Ein anderes Programm ändert ständig Ihre Filter. Versuchen Sie es erneut.',

    summary: {
      condition: (field: string, operator: string, value: string) => `${field} ${operator} „${value}“`,
      size: (operator: string, size: string) => `Größe ${operator} ${size}`,
      moveTo: (path: string) => `nach ${path} verschieben`,
      trash: 'löschen',
      markRead: 'als gelesen markieren',
      flag: 'markieren',
      label: (label: string) => `Label ${label} vergeben`,
      forward: (address: string) => `an ${address} weiterleiten`,
      stop: 'folgende Regeln überspringen',
      whole: (conditions: string, actions: string[]) => `${conditions}: ${formatList(actions, 'plain')}`,
    },

    folderIsGone: (path: string) =>
      `Den Ordner „${path}“ gibt es nicht mehr, daher werden diese E-Mails nicht verschoben.`,
    folderIsRenamed: (from: string, to: string) =>
      `Der Ordner „${from}“ heißt jetzt „${to}“, daher werden diese E-Mails nicht verschoben.`,
    follow: 'Neuen Namen verwenden',
    otherIsActive: (name: string) =>
      `Ihr Skript „${name}“ ist aktiv. Es wird weiterhin ausgeführt, und zwar vor Ihren Regeln.`,
    runsFirst: (name: string) =>
      `Ihr Skript „${name}“ wird zuerst ausgeführt. Wo es die Verarbeitung beendet, werden diese Regeln nicht ausgeführt.`,
    exclude: 'Nicht mehr ausführen',
    excludeQuestion: (name: string) =>
      `Das Skript „${name}“ filtert Ihre E-Mails dann nicht mehr. Es wird nicht gelöscht.`,
    areOff: 'Diese Regeln sind ausgeschaltet.',
    areReplaced: (name: string) =>
      `Diese Regeln werden nicht ausgeführt, weil das Skript „${name}“ aktiv ist. Wenn Sie sie einschalten, wird es vor ihnen ausgeführt.`,
    switchOn: 'Regeln einschalten',
    wasEdited: (name: string) =>
      `Das Skript „${name}“ wurde als Text bearbeitet, daher ändert der Regeleditor es nicht.`,
    restore: 'Zu den Regeln zurückkehren',
    restoreQuestion: (copy: string) =>
      `Die Regeln gelten dann wieder wie vor der Bearbeitung. Der bearbeitete Text bleibt als Skript „${copy}“ erhalten, das nicht ausgeführt wird.`,
    isForeign: (name: string) =>
      `Der Regeleditor braucht den Namen „${name}“, aber Sie haben bereits ein Skript mit diesem Namen.`,
    rename: 'Skript umbenennen',
    copyName: (name: string, number: number) =>
      number > 1 ? `${name} (bearbeitet ${formatNumber(number)})` : `${name} (bearbeitet)`,
  },

  scripts: {
    title: 'Sieve-Skripte',
    intro: 'Für Fortgeschrittene: Der Server führt das aktive Skript aus. Ihre Regeln sind das Skript „webmail“.',
    create: 'Neues Skript',
    show: 'Skript anzeigen',
    edit: 'Skript bearbeiten',
    titleOf: (name: string) => `Skript „${name}“`,
    name: 'Name',
    source: 'Skript',
    active: 'aktiv',
    included: 'wird vor den Regeln ausgeführt',
    activate: 'Aktivieren',
    activateQuestion: (name: string, old: string) => `„${name}“ filtert Ihre E-Mails dann anstelle von „${old}“.`,
    deactivate: 'Deaktivieren',
    delete: 'Skript löschen',
    deleteQuestion: (name: string) => `Das Skript „${name}“ endgültig löschen?`,
    generatedWarning:
      'Dieses Skript wird vom Regeleditor geschrieben. Wenn Sie es hier ändern, können Sie es nur noch als Text bearbeiten.',
    invalid: (cause: string) => `Das Skript ist ungültig: ${cause}`,
    notUtf8:
      'Dieses Skript ist nicht in UTF-8 kodiert. Geben Sie die als \ufffd angezeigten Zeichen neu ein und speichern Sie dann.',
    nameIsTaken: 'Sie haben bereits ein Skript mit diesem Namen.',
    changed:
      'Dieses Skript wurde inzwischen an anderer Stelle geändert oder gelöscht. Speichern Sie erneut, um Ihre Fassung zu übernehmen.',
  },
};
