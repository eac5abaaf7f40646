// Italian for ../en/layout.ts.
import { plural } from './plural';

export const layout = {
  title: 'Aspetto',
  density: 'Densità',
  densities: { normal: 'Normale', compact: 'Compatta' },
  compact: 'Righe compatte',
  readingPane: 'Riquadro di lettura',
  readingPanes: { beside: 'Accanto all’elenco', below: 'Sotto l’elenco', off: 'Disattivato' },
  readingPaneHint: 'Uno schermo stretto mostra sempre o l’elenco o il messaggio.',
  readingPaneChoices: {
    beside: 'Riquadro di lettura accanto all’elenco',
    below: 'Riquadro di lettura sotto l’elenco',
    off: 'Nessun riquadro di lettura',
  },
  conversations: 'Raggruppa in conversazioni',
  conversationsHint: 'Mostra un messaggio e le sue risposte in un’unica riga.',
  swipe: {
    title: 'Schermi touch',
    right: 'Scorrimento di una riga verso destra',
    left: 'Scorrimento di una riga verso sinistra',
    actions: {
      archive: 'Archivia',
      delete: 'Elimina',
      read: 'Segna come letto o non letto',
      flag: 'Contrassegna',
      none: 'Nessuna azione',
    },
  },
  sizes: {
    sidebar: 'Larghezza della barra laterale',
    listWidth: 'Larghezza dell’elenco',
    listHeight: 'Altezza dell’elenco',
  },
  skip: { list: 'Vai all’elenco', reading: 'Vai al riquadro di lettura', content: 'Vai al contenuto' },
  toolbars: { list: 'Barra degli strumenti dell’elenco', reading: 'Barra degli strumenti del riquadro di lettura' },
  short: { junk: 'Spam', move: 'Sposta', copy: 'Copia', read: 'Letto', unread: 'Non letto', flag: 'Contrassegna' },
  shortcuts: {
    group: 'Lettura',
    scrollDown: 'Scorri in basso',
    scrollUp: 'Scorri in alto',
    nextMessage: 'Messaggio successivo della conversazione',
    previousMessage: 'Messaggio precedente della conversazione',
    nextPane: 'Riquadro successivo',
    previousPane: 'Riquadro precedente',
  },
  single: {
    label: 'Messaggi',
    total: (count: number) => plural(count, (n) => ({ one: `${n} messaggio`, other: `${n} messaggi` })),
    openThread: 'Messaggio aperto',
    nothingOpen: 'Nessun messaggio aperto',
    threadGone: 'Questo messaggio non è più qui',
    next: 'Messaggio successivo',
    previous: 'Messaggio precedente',
    destroyQuestion: (count: number) =>
      plural(count, (n) => ({
        one: 'Eliminare definitivamente questo messaggio?',
        other: `Eliminare definitivamente ${n} messaggi?`,
      })),
    moved: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Messaggio spostato in «${folder}»`,
        other: `${n} messaggi spostati in «${folder}»`,
      })),
    copied: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Messaggio copiato in «${folder}»`,
        other: `${n} messaggi copiati in «${folder}»`,
      })),
    changed: (count: number) =>
      plural(count, (n) => ({ one: 'Messaggio modificato', other: `${n} messaggi modificati` })),
  },
};
