// Italian for ../en/settings.ts.
import { formatList, formatNumber } from '../locale';
import { plural } from './plural';

export const settings = {
  sections: 'Sezioni delle impostazioni',
  tabs: {
    general: 'Generali',
    identities: 'Nomi e firme',
    filters: 'Regole di filtro',
    vacation: 'Risposta di assenza',
    forwarding: 'Inoltro',
    senders: 'Mittenti bloccati',
    shared: 'Cartelle condivise',
    sharing: 'Chi ha accesso',
    deleted: 'Posta eliminata',
    storage: 'Spazio',
    security: 'Sicurezza',
  },

  general: {
    scope: 'Le modifiche hanno effetto subito e, se non indicato diversamente, su tutti i tuoi dispositivi.',
    scopeIsLocal:
      'Le modifiche hanno effetto subito. Finché il server non viene aggiornato, valgono solo per questo browser.',
    isLocal: 'Solo questo browser',
    language: 'Lingua',
    languageHint: 'Vale anche per la pagina del tuo account e per i messaggi che ti invia il server.',
    automatic: 'Come nel browser',
    writing: 'Scrittura',
    keyboard: 'Tastiera',
    richText: 'Scrivi i nuovi messaggi in testo formattato',
    richTextHint: 'Con grassetto, elenchi, link e immagini. Puoi cambiare formato in ogni messaggio.',
    shortcuts: 'Usa le scorciatoie a tasto singolo',
    shortcutsHint: 'Premi ? per l’elenco. Disattivale se usi l’input vocale.',
    undo: 'Tempo per annullare l’invio',
    seconds: (count: number) =>
      count === 0 ? 'Nessuno: invia subito' : plural(count, (n) => ({ one: `${n} secondo`, other: `${n} secondi` })),
  },

  storage: {
    unlimited: 'Il tuo account non ha limiti di spazio.',
    advice: 'La posta in Cestino e Spam occupa spazio finché non svuoti queste cartelle. Contano anche i contatti.',
    findLarge: 'Trova i messaggi grandi',
    folder: 'Cartella',
    messages: 'Messaggi',
    unread: 'Non letti',
  },

  filters: {
    intro:
      'Le regole smistano la nuova posta sul server, dalla prima all’ultima, anche quando non hai effettuato l’accesso.',
    none: 'Non hai ancora regole.',
    create: 'Nuova regola',
    edit: 'Modifica regola',
    delete: 'Elimina regola',
    deleted: 'Regola eliminata',
    moveUp: 'Sposta su',
    moveDown: 'Sposta giù',
    isOn: (rule: string) => `Usa ${rule}`,
    menuOf: (name: string) => `Altre opzioni per ${name}`,

    name: 'Nome',
    conditions: 'Se',
    matching: 'Condizioni da soddisfare',
    matches: { all: 'valgono tutte queste condizioni', any: 'vale almeno una di queste condizioni' },
    everyMessage: 'Ogni messaggio',
    addCondition: 'Aggiungi una condizione',
    part: (part: string, number: number) => `${part} della condizione ${formatNumber(number)}`,
    parts: { field: 'Campo', header: 'Nome dell’intestazione', operator: 'Confronto', value: 'Valore' },
    removeCondition: (number: number) => `Rimuovi la condizione ${formatNumber(number)}`,
    fields: {
      from: 'Mittente',
      to: 'A o Cc',
      subject: 'Oggetto',
      list: 'ID della mailing list',
      header: 'Altra intestazione',
      body: 'Testo del messaggio',
      size: 'Dimensione',
    },
    operators: { contains: 'contiene', is: 'è', lacks: 'non contiene', over: 'è superiore a', under: 'è inferiore a' },
    kilobytes: 'kB',
    actions: 'Allora',
    moveTo: 'Sposta in',
    stay: 'Non spostare',
    trash: 'Cestino (elimina)',
    missingFolder: (path: string) => `${path} (non esiste più)`,
    markRead: 'Segna come letto',
    flag: 'Contrassegna',
    label: 'Aggiungi l’etichetta',
    forward: 'Inoltra una copia a',
    stop: 'Salta le regole successive',
    stopIsImplied: 'Salta le regole successive (sempre, dopo uno spostamento)',
    includeJunk: 'Applica anche allo spam e ai mittenti bloccati',
    noAction: 'Scegli almeno un’azione per la regola.',
    badHeader: (name: string) => `«${name}» non è il nome di un’intestazione, come X-Priority.`,
    badSize: (size: string) => `«${size}» non è una dimensione. Inserisci un numero intero di kilobyte.`,
    noValue: 'Inserisci un valore per ogni condizione, oppure rimuovila.',
    badAddress: (address: string) => `«${address}» non è un indirizzo email.`,
    ruleChanged:
      'Nel frattempo questa regola è stata modificata o eliminata altrove. Salva di nuovo per conservare la tua versione.',
    keepsChanging: 'Un altro programma continua a modificare i tuoi filtri. Riprova.',

    summary: {
      condition: (field: string, operator: string, value: string) => `${field} ${operator} «${value}»`,
      size: (operator: string, size: string) => `Dimensione ${operator} ${size}`,
      moveTo: (path: string) => `sposta in ${path}`,
      trash: 'elimina',
      markRead: 'segna come letto',
      flag: 'contrassegna',
      label: (label: string) => `etichetta come ${label}`,
      forward: (address: string) => `inoltra a ${address}`,
      stop: 'salta le regole successive',
      whole: (conditions: string, actions: string[]) => `${conditions}: ${formatList(actions, 'plain')}`,
    },

    folderIsGone: (path: string) => `La cartella «${path}» non esiste più, quindi questa posta non viene spostata.`,
    folderIsRenamed: (from: string, to: string) =>
      `La cartella «${from}» ora si chiama «${to}», quindi questa posta non viene spostata.`,
    follow: 'Usa il nuovo nome',
    otherIsActive: (name: string) =>
      `Il tuo script «${name}» è attivo. Continuerà a essere eseguito, prima delle tue regole.`,
    runsFirst: (name: string) =>
      `Il tuo script «${name}» viene eseguito per primo. Quando interrompe l’elaborazione, queste regole non vengono eseguite.`,
    exclude: 'Non eseguirlo più',
    excludeQuestion: (name: string) => `Lo script «${name}» non filtrerà più la tua posta. Non verrà eliminato.`,
    areOff: 'Queste regole sono disattivate.',
    areReplaced: (name: string) =>
      `Queste regole non vengono eseguite perché è attivo lo script «${name}». Se le attivi, lo script verrà eseguito prima di esse.`,
    switchOn: 'Attiva le regole',
    wasEdited: (name: string) =>
      `Lo script «${name}» è stato modificato come testo, quindi l’editor delle regole non lo cambia.`,
    restore: 'Torna alle regole',
    restoreQuestion: (copy: string) =>
      `Le regole verranno eseguite com’erano prima della modifica. Il testo modificato resta nello script «${copy}», che non viene eseguito.`,
    isForeign: (name: string) =>
      `L’editor delle regole ha bisogno del nome «${name}», ma hai già uno script con questo nome.`,
    rename: 'Rinomina lo script',
    copyName: (name: string, number: number) =>
      number > 1 ? `${name} (modificato ${formatNumber(number)})` : `${name} (modificato)`,
  },

  scripts: {
    title: 'Script Sieve',
    intro: 'Per esperti: il server esegue lo script attivo. Le tue regole sono lo script «webmail».',
    create: 'Nuovo script',
    show: 'Mostra lo script',
    edit: 'Modifica script',
    titleOf: (name: string) => `Script «${name}»`,
    name: 'Nome',
    source: 'Script',
    active: 'attivo',
    included: 'eseguito prima delle regole',
    activate: 'Attiva',
    activateQuestion: (name: string, old: string) => `«${name}» filtrerà la tua posta al posto di «${old}».`,
    deactivate: 'Disattiva',
    delete: 'Elimina script',
    deleteQuestion: (name: string) => `Eliminare definitivamente lo script «${name}»?`,
    generatedWarning:
      'Questo script è scritto dall’editor delle regole. Se lo cambi qui, potrai modificarlo solo come testo.',
    invalid: (cause: string) => `Lo script non è valido: ${cause}`,
    notUtf8: 'Questo script non è in UTF-8. Digita di nuovo i caratteri che appaiono come \ufffd, poi salva.',
    nameIsTaken: 'Hai già uno script con questo nome.',
    changed:
      'Nel frattempo questo script è stato modificato o eliminato altrove. Salva di nuovo per conservare la tua versione.',
  },
};
