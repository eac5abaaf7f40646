// Italian for ../en/organize.ts.
import { formatList, formatNumber } from '../locale';
import { plural } from './plural';

export const organize = {
  undo: {
    done: (step: string) => `Azione annullata: ${step}`,
    expired: (step: string) => `È troppo tardi per annullare questa azione: ${step}`,
    impossible: (step: string) => `Questa azione non si può annullare: ${step}`,
    more: 'Annulla ancora',
    nothing: 'Non c’è nulla da annullare',
    changedMeanwhile: 'Nel frattempo questa posta è stata spostata o eliminata, quindi non è stato annullato nulla.',
    steps: {
      read: 'Segnato come letto',
      unread: 'Segnato come non letto',
      flagged: 'Contrassegno aggiunto',
      unflagged: 'Contrassegno rimosso',
    },
  },
  snooze: {
    title: 'Posticipa',
    changeTime: 'Cambia data e ora',
    end: 'Annulla posticipo',
    presets: {
      today: 'Più tardi oggi',
      tomorrow: 'Domani',
      weekend: 'Questo fine settimana',
      nextWeekend: 'Il prossimo fine settimana',
      nextWeek: 'La prossima settimana',
    },
    time: 'Data e ora',
    past: 'Scegli una data e un’ora future.',
    notHere: 'Questa posta non può essere posticipata qui.',
    done: (count: number, time: string) =>
      plural(count, (n) => ({
        one: `Conversazione posticipata a ${time}`,
        other: `${n} conversazioni posticipate a ${time}`,
      })),
    doneMessages: (count: number, time: string) =>
      plural(count, (n) => ({ one: `Messaggio posticipato a ${time}`, other: `${n} messaggi posticipati a ${time}` })),
    ended: (count: number) =>
      plural(count, (n) => ({
        one: 'Conversazione non più posticipata',
        other: `${n} conversazioni non più posticipate`,
      })),
    endedMessages: (count: number) =>
      plural(count, (n) => ({ one: 'Messaggio non più posticipato', other: `${n} messaggi non più posticipati` })),
    until: (time: string) => `Posticipato a ${time}`,
    returnsTo: (folder: string) => `Tornerà in «${folder}» in quel momento, o prima se arriva una risposta.`,
    noTime: 'Senza data',
    hasWoken: 'Di ritorno',
  },
  mute: {
    title: 'Silenzia',
    end: 'Non silenziare più',
    toggle: 'Silenzia o non silenziare più',
    isMuted: 'Silenziata',
    done: (count: number) =>
      plural(count, (n) => ({
        one: 'Conversazione silenziata: le risposte non andranno nella posta in arrivo',
        other: `${n} conversazioni silenziate: le risposte non andranno nella posta in arrivo`,
      })),
    ended: (count: number) =>
      plural(count, (n) => ({
        one: 'Conversazione non più silenziata',
        other: `${n} conversazioni non più silenziate`,
      })),
  },
  labels: {
    create: 'Nuova etichetta',
    findOrCreate: 'Cerca o crea un’etichetta',
    createNamed: (name: string) => `Crea l’etichetta «${name}»`,
    edit: 'Modifica etichetta',
    name: 'Nome',
    color: 'Colore',
    colors: {
      red: 'Rosso',
      orange: 'Arancione',
      yellow: 'Giallo',
      green: 'Verde',
      teal: 'Verde acqua',
      blue: 'Blu',
      purple: 'Viola',
      pink: 'Rosa',
    },
    noName: 'Inserisci un nome.',
    nameIsTaken: 'Hai già un’etichetta con questo nome.',
    mayNotSet: 'Non hai il permesso di etichettare questa posta.',
    added: (name: string) => `Etichetta «${name}» aggiunta`,
    removed: (name: string) => `Etichetta «${name}» rimossa`,
    delete: 'Elimina etichetta',
    deleteQuestion: (name: string, count: number) =>
      plural(count, (n) => ({
        one: `Eliminare l’etichetta «${name}» e rimuoverla da ${n} messaggio? Il messaggio resta.`,
        other: `Eliminare l’etichetta «${name}» e rimuoverla da ${n} messaggi? I messaggi restano.`,
      })),
    isInRules: (name: string, rules: string[]) =>
      `Alcune regole di filtro aggiungono l’etichetta «${name}»: ${formatList(rules)}. Prima modificale.`,
    deleted: (name: string) => `Etichetta «${name}» eliminata`,
  },
  rules: {
    fromMessage: 'Filtra i messaggi come questo',
    saved: 'Regola salvata',
    savedButOff: 'La regola è salvata, ma le tue regole sono disattivate. Attivale nelle impostazioni.',
    areNotEditable: 'Le tue regole sono state modificate come testo. Vedi «Regole di filtro» nelle impostazioni.',
    alsoApply: 'Applica anche alla posta esistente',
    apply: 'Applica alla posta esistente',
    place: 'Cerca in',
    everywhere: 'Tutte le cartelle con posta ricevuta',
    nothingToApply: 'Questa regola non sposta né contrassegna la posta, quindi non ha effetto su quella esistente.',
    folderIsGone: (path: string) => `La cartella «${path}» non esiste più. Prima modifica la regola.`,
    noForwarding: 'La posta esistente non viene mai inoltrata.',
    searching: 'Ricerca dei messaggi corrispondenti…',
    checking: (done: number, all: number) =>
      plural(all, (n) => ({
        one: `Controllo: ${formatNumber(done)} di ${n} messaggio`,
        other: `Controllo: ${formatNumber(done)} di ${n} messaggi`,
      })),
    noMatch: 'Nessun messaggio corrisponde.',
    matches: (count: number) =>
      plural(count, (n) => ({ one: `${n} messaggio corrisponde.`, other: `${n} messaggi corrispondono.` })),
    unchecked: (count: number) =>
      plural(count, (n) => ({
        one: `Non è stato possibile controllare ${n} messaggio, che resta invariato.`,
        other: `Non è stato possibile controllare ${n} messaggi, che restano invariati.`,
      })),
    start: 'Applica',
    applied: (count: number, rule: string) =>
      plural(count, (n) => ({
        one: `Regola «${rule}» applicata a ${n} messaggio`,
        other: `Regola «${rule}» applicata a ${n} messaggi`,
      })),
    unchanged: 'Nessun messaggio andava modificato',
  },
};
