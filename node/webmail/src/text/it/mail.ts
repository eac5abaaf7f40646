// Italian for ../en/mail.ts.
import { formatNumber } from '../locale';
import { plural } from './plural';

export const mail = {
  write: 'Scrivi',
  roles: {
    inbox: 'Posta in arrivo',
    snoozed: 'Posticipati',
    drafts: 'Bozze',
    sent: 'Posta inviata',
    archive: 'Archivio',
    junk: 'Spam',
    trash: 'Cestino',
  },
  flagged: 'Contrassegnati',
  scheduled: 'Programmati',
  folders: 'Cartelle',
  labels: 'Etichette',
  knownLabels: {
    $label1: 'Importante',
    $label2: 'Lavoro',
    $label3: 'Personale',
    $label4: 'Da fare',
    $label5: 'Più tardi',
  },
  unread: 'da leggere',
  folder: {
    actions: (name: string) => `Azioni per ${name}`,
    expand: (name: string) => `Sottocartelle di ${name}`,
    create: 'Nuova cartella',
    createChild: 'Nuova sottocartella',
    name: 'Nome',
    rename: 'Rinomina',
    move: 'Sposta cartella',
    moveToTop: 'Sposta al livello principale',
    markRead: 'Segna tutto come letto',
    markedRead: (count: number) =>
      plural(count, (n) => ({ one: `${n} messaggio segnato come letto`, other: `${n} messaggi segnati come letti` })),
    empty: 'Svuota cartella',
    emptyQuestion: (name: string, count: number) =>
      plural(count, (n) => ({
        one: `Eliminare definitivamente ${n} messaggio in «${name}»?`,
        other: `Eliminare definitivamente ${n} messaggi in «${name}»?`,
      })),
    delete: 'Elimina cartella',
    deleteQuestion: (name: string, count: number) =>
      count === 0
        ? `Eliminare la cartella «${name}»?`
        : plural(count, (n) => ({
            one: `Eliminare la cartella «${name}» e il messaggio che contiene?`,
            other: `Eliminare la cartella «${name}» e i suoi ${n} messaggi?`,
          })),
    hasChildren: 'Prima sposta o elimina le sue sottocartelle.',
    goTo: 'Vai a una cartella',
    filter: 'Digita per trovare una cartella',
    noMatch: 'Nessuna cartella corrisponde.',
    missing: 'Questa cartella non esiste più',
  },
  list: {
    label: 'Conversazioni',
    total: (count: number) => plural(count, (n) => ({ one: `${n} conversazione`, other: `${n} conversazioni` })),
    selected: (count: number) => plural(count, (n) => ({ one: `${n} selezionato`, other: `${n} selezionati` })),
    selecting: 'Selezione in corso…',
    selectAll: 'Seleziona tutto',
    clearSelection: 'Annulla la selezione',
    view: 'Ordina e filtra',
    unreadOnly: 'Solo non letti',
    sorts: {
      newest: 'Prima i più recenti',
      oldest: 'Prima i meno recenti',
      from: 'Per mittente',
      subject: 'Per oggetto',
      size: 'Prima i più grandi',
    },
    empty: 'Qui non c’è nulla',
    emptyInbox: 'La tua posta in arrivo è vuota',
    noUnread: 'Qui non c’è posta da leggere',
    noSubject: '(nessun oggetto)',
    noSender: '(nessun mittente)',
    noRecipient: '(nessun destinatario)',
    me: 'io',
    to: (names: string) => `A: ${names}`,
    draft: 'Bozza',
    unread: 'Non letto',
    messages: (count: number) => plural(count, (n) => ({ one: `${n} messaggio`, other: `${n} messaggi` })),
    hasAttachment: 'Con allegato',
    answered: 'Risposto',
    openThread: 'Conversazione aperta',
    nothingOpen: 'Nessuna conversazione aperta',
    shortcutHint: 'Premi ? per le scorciatoie da tastiera.',
    threadGone: 'Questa conversazione non è più qui',
  },
  actions: {
    label: 'Azioni',
    archive: 'Archivia',
    delete: 'Elimina',
    destroy: 'Elimina definitivamente',
    destroyQuestion: (count: number) =>
      plural(count, (n) => ({
        one: 'Eliminare definitivamente questa conversazione?',
        other: `Eliminare definitivamente ${n} conversazioni?`,
      })),
    junk: 'Segnala come spam',
    notJunk: 'Non è spam',
    move: 'Sposta in una cartella',
    copy: 'Copia in una cartella',
    markRead: 'Segna come letto',
    markUnread: 'Segna come non letto',
    flag: 'Contrassegna',
    unflag: 'Rimuovi il contrassegno',
    editLabels: 'Etichette',
    next: 'Conversazione successiva',
    previous: 'Conversazione precedente',
    moved: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Conversazione spostata in «${folder}»`,
        other: `${n} conversazioni spostate in «${folder}»`,
      })),
    copied: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Conversazione copiata in «${folder}»`,
        other: `${n} conversazioni copiate in «${folder}»`,
      })),
    copying: 'Copia in corso…',
    full: (account: string) => `L’account ${account} è pieno.`,
    alreadyThere: (folder: string) => `Già in «${folder}»`,
    changed: (count: number) =>
      plural(count, (n) => ({ one: 'Conversazione modificata', other: `${n} conversazioni modificate` })),
    destroyed: (count: number) =>
      plural(count, (n) => ({ one: `${n} messaggio eliminato`, other: `${n} messaggi eliminati` })),
    progress: (done: number, all: number) =>
      plural(all, (n) => ({
        one: `Elaborazione… ${formatNumber(done)} di ${n} messaggio`,
        other: `Elaborazione… ${formatNumber(done)} di ${n} messaggi`,
      })),
  },
};
