// Dutch for ../en/mail.ts.
import { formatNumber } from '../locale';
import { plural } from './plural';

export const mail = {
  write: 'Schrijven',
  roles: {
    inbox: 'Inbox',
    snoozed: 'Uitgesteld',
    drafts: 'Concepten',
    sent: 'Verzonden',
    archive: 'Archief',
    junk: 'Spam',
    trash: 'Prullenbak',
  },
  flagged: 'Met vlag',
  scheduled: 'Gepland',
  folders: 'Mappen',
  labels: 'Labels',
  knownLabels: { $label1: 'Belangrijk', $label2: 'Werk', $label3: 'Persoonlijk', $label4: 'Te doen', $label5: 'Later' },
  unread: 'ongelezen',
  folder: {
    actions: (name: string) => `Acties voor ${name}`,
    expand: (name: string) => `Submappen van ${name}`,
    create: 'Nieuwe map',
    createChild: 'Nieuwe submap',
    name: 'Naam',
    rename: 'Naam wijzigen',
    move: 'Map verplaatsen',
    moveToTop: 'Naar het hoogste niveau verplaatsen',
    markRead: 'Alles markeren als gelezen',
    markedRead: (count: number) =>
      plural(count, (n) => ({
        one: `${n} bericht gemarkeerd als gelezen`,
        other: `${n} berichten gemarkeerd als gelezen`,
      })),
    empty: 'Map legen',
    emptyQuestion: (name: string, count: number) =>
      plural(count, (n) => ({
        one: `${n} bericht in ${name} definitief verwijderen?`,
        other: `${n} berichten in ${name} definitief verwijderen?`,
      })),
    delete: 'Map verwijderen',
    deleteQuestion: (name: string, count: number) =>
      count === 0
        ? `De map ${name} verwijderen?`
        : plural(count, (n) => ({
            one: `De map ${name} en het bericht erin verwijderen?`,
            other: `De map ${name} en de ${n} berichten erin verwijderen?`,
          })),
    hasChildren: 'Verplaats of verwijder eerst de submappen.',
    goTo: 'Naar een map gaan',
    filter: 'Typ om een map te zoeken',
    noMatch: 'Geen map gevonden.',
    missing: 'Deze map bestaat niet meer',
  },
  list: {
    label: 'Gesprekken',
    total: (count: number) => plural(count, (n) => ({ one: `${n} gesprek`, other: `${n} gesprekken` })),
    selected: (count: number) => `${formatNumber(count)} geselecteerd`,
    selecting: 'Selecteren…',
    selectAll: 'Alles selecteren',
    clearSelection: 'Selectie opheffen',
    view: 'Sorteren en filteren',
    unreadOnly: 'Alleen ongelezen',
    sorts: {
      newest: 'Nieuwste eerst',
      oldest: 'Oudste eerst',
      from: 'Op afzender',
      subject: 'Op onderwerp',
      size: 'Grootste eerst',
    },
    empty: 'Hier staat niets',
    emptyInbox: 'Je inbox is leeg',
    noUnread: 'Hier staat geen ongelezen e-mail',
    noSubject: '(geen onderwerp)',
    noSender: '(geen afzender)',
    noRecipient: '(geen ontvanger)',
    me: 'ik',
    to: (names: string) => `Aan: ${names}`,
    draft: 'Concept',
    unread: 'Ongelezen',
    messages: (count: number) => plural(count, (n) => ({ one: `${n} bericht`, other: `${n} berichten` })),
    hasAttachment: 'Met bijlage',
    answered: 'Beantwoord',
    openThread: 'Geopend gesprek',
    nothingOpen: 'Er is geen gesprek geopend',
    shortcutHint: 'Druk op ? voor de sneltoetsen.',
    threadGone: 'Dit gesprek staat hier niet meer',
  },
  actions: {
    label: 'Acties',
    archive: 'Archiveren',
    delete: 'Verwijderen',
    destroy: 'Definitief verwijderen',
    destroyQuestion: (count: number) =>
      plural(count, (n) => ({
        one: 'Dit gesprek definitief verwijderen?',
        other: `${n} gesprekken definitief verwijderen?`,
      })),
    junk: 'Melden als spam',
    notJunk: 'Geen spam',
    move: 'Verplaatsen naar een map',
    copy: 'Kopiëren naar een map',
    markRead: 'Markeren als gelezen',
    markUnread: 'Markeren als ongelezen',
    flag: 'Vlag toevoegen',
    unflag: 'Vlag verwijderen',
    editLabels: 'Labels',
    next: 'Volgend gesprek',
    previous: 'Vorig gesprek',
    moved: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Gesprek verplaatst naar ${folder}`,
        other: `${n} gesprekken verplaatst naar ${folder}`,
      })),
    copied: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Gesprek gekopieerd naar ${folder}`,
        other: `${n} gesprekken gekopieerd naar ${folder}`,
      })),
    copying: 'Kopiëren…',
    full: (account: string) => `${account} is vol.`,
    alreadyThere: (folder: string) => `Staat al in ${folder}`,
    changed: (count: number) =>
      plural(count, (n) => ({ one: 'Gesprek gewijzigd', other: `${n} gesprekken gewijzigd` })),
    destroyed: (count: number) =>
      plural(count, (n) => ({ one: `${n} bericht verwijderd`, other: `${n} berichten verwijderd` })),
    progress: (done: number, all: number) =>
      plural(all, (n) => ({
        one: `Bezig… ${formatNumber(done)} van ${n} bericht`,
        other: `Bezig… ${formatNumber(done)} van ${n} berichten`,
      })),
  },
};
