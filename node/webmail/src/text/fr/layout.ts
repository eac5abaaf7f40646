// French for ../en/layout.ts.
import { plural } from './plural';

export const layout = {
  title: 'Disposition',
  density: 'Densité',
  densities: { normal: 'Normale', compact: 'Compacte' },
  compact: 'Lignes compactes',
  readingPane: 'Volet de lecture',
  readingPanes: { beside: 'À côté de la liste', below: 'Sous la liste', off: 'Désactivé' },
  readingPaneHint: 'Un écran étroit affiche toujours soit la liste, soit le message.',
  readingPaneChoices: {
    beside: 'Volet de lecture à côté de la liste',
    below: 'Volet de lecture sous la liste',
    off: 'Pas de volet de lecture',
  },
  conversations: 'Regrouper par conversation',
  conversationsHint: 'Affiche un message et ses réponses sur une seule ligne.',
  swipe: {
    title: 'Écrans tactiles',
    right: 'Balayer une ligne vers la droite',
    left: 'Balayer une ligne vers la gauche',
    actions: {
      archive: 'Archiver',
      delete: 'Supprimer',
      read: 'Marquer comme lu ou non lu',
      flag: 'Ajouter un drapeau',
      none: 'Ne rien faire',
    },
  },
  sizes: {
    sidebar: 'Largeur de la barre latérale',
    listWidth: 'Largeur de la liste',
    listHeight: 'Hauteur de la liste',
  },
  skip: { list: 'Aller à la liste', reading: 'Aller au volet de lecture', content: 'Aller au contenu' },
  toolbars: { list: 'Barre d’outils de la liste', reading: 'Barre d’outils du volet de lecture' },
  short: { junk: 'Indésirable', move: 'Déplacer', copy: 'Copier', read: 'Lu', unread: 'Non lu', flag: 'Drapeau' },
  shortcuts: {
    group: 'Lire',
    scrollDown: 'Faire défiler vers le bas',
    scrollUp: 'Faire défiler vers le haut',
    nextMessage: 'Message suivant de la conversation',
    previousMessage: 'Message précédent de la conversation',
    nextPane: 'Volet suivant',
    previousPane: 'Volet précédent',
  },
  single: {
    label: 'Messages',
    total: (count: number) => plural(count, (n) => ({ one: `${n} message`, other: `${n} messages` })),
    openThread: 'Message ouvert',
    nothingOpen: 'Aucun message n’est ouvert',
    threadGone: 'Ce message n’est plus ici',
    next: 'Message suivant',
    previous: 'Message précédent',
    destroyQuestion: (count: number) =>
      plural(count, (n) => ({
        one: 'Supprimer définitivement ce message\u00a0?',
        other: `Supprimer définitivement ${n} messages\u00a0?`,
      })),
    moved: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Message déplacé vers «\u00a0${folder}\u00a0»`,
        other: `${n} messages déplacés vers «\u00a0${folder}\u00a0»`,
      })),
    copied: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Message copié dans «\u00a0${folder}\u00a0»`,
        other: `${n} messages copiés dans «\u00a0${folder}\u00a0»`,
      })),
    changed: (count: number) => plural(count, (n) => ({ one: 'Message modifié', other: `${n} messages modifiés` })),
  },
};
