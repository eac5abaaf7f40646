// French for ../en/mail.ts.
import { formatNumber } from '../locale';
import { plural } from './plural';

export const mail = {
  write: 'Écrire',
  roles: {
    inbox: 'Boîte de réception',
    snoozed: 'Reportés',
    drafts: 'Brouillons',
    sent: 'Envoyés',
    archive: 'Archives',
    junk: 'Indésirables',
    trash: 'Corbeille',
  },
  flagged: 'Avec drapeau',
  scheduled: 'Programmés',
  folders: 'Dossiers',
  labels: 'Libellés',
  knownLabels: {
    $label1: 'Important',
    $label2: 'Travail',
    $label3: 'Personnel',
    $label4: 'À faire',
    $label5: 'Plus tard',
  },
  unread: 'non lus',
  folder: {
    actions: (name: string) => `Actions pour ${name}`,
    expand: (name: string) => `Sous-dossiers de ${name}`,
    create: 'Nouveau dossier',
    createChild: 'Nouveau sous-dossier',
    name: 'Nom',
    rename: 'Renommer',
    move: 'Déplacer le dossier',
    moveToTop: 'Déplacer au premier niveau',
    markRead: 'Tout marquer comme lu',
    markedRead: (count: number) =>
      plural(count, (n) => ({ one: `${n} message marqué comme lu`, other: `${n} messages marqués comme lus` })),
    empty: 'Vider le dossier',
    emptyQuestion: (name: string, count: number) =>
      plural(count, (n) => ({
        one: `Supprimer définitivement ${n} message du dossier «\u00a0${name}\u00a0»\u00a0?`,
        other: `Supprimer définitivement ${n} messages du dossier «\u00a0${name}\u00a0»\u00a0?`,
      })),
    delete: 'Supprimer le dossier',
    deleteQuestion: (name: string, count: number) =>
      count === 0
        ? `Supprimer le dossier «\u00a0${name}\u00a0»\u00a0?`
        : plural(count, (n) => ({
            one: `Supprimer le dossier «\u00a0${name}\u00a0» et le message qu’il contient\u00a0?`,
            other: `Supprimer le dossier «\u00a0${name}\u00a0» et ses ${n} messages\u00a0?`,
          })),
    hasChildren: 'Déplacez ou supprimez d’abord ses sous-dossiers.',
    goTo: 'Aller à un dossier',
    filter: 'Saisissez un nom de dossier',
    noMatch: 'Aucun dossier ne correspond.',
    missing: 'Ce dossier n’existe plus',
  },
  list: {
    label: 'Conversations',
    total: (count: number) => plural(count, (n) => ({ one: `${n} conversation`, other: `${n} conversations` })),
    selected: (count: number) => `Sélection\u00a0: ${formatNumber(count)}`,
    selecting: 'Sélection…',
    selectAll: 'Tout sélectionner',
    clearSelection: 'Tout désélectionner',
    view: 'Trier et filtrer',
    unreadOnly: 'Non lus uniquement',
    sorts: {
      newest: 'Plus récents d’abord',
      oldest: 'Plus anciens d’abord',
      from: 'Par expéditeur',
      subject: 'Par objet',
      size: 'Plus volumineux d’abord',
    },
    empty: 'Il n’y a rien ici',
    emptyInbox: 'Votre boîte de réception est vide',
    noUnread: 'Aucun message non lu ici',
    noSubject: '(sans objet)',
    noSender: '(sans expéditeur)',
    noRecipient: '(sans destinataire)',
    me: 'moi',
    to: (names: string) => `À\u00a0: ${names}`,
    draft: 'Brouillon',
    unread: 'Non lu',
    messages: (count: number) => plural(count, (n) => ({ one: `${n} message`, other: `${n} messages` })),
    hasAttachment: 'Avec pièce jointe',
    answered: 'Répondu',
    openThread: 'Conversation ouverte',
    nothingOpen: 'Aucune conversation n’est ouverte',
    shortcutHint: 'Appuyez sur\u00a0? pour voir les raccourcis clavier.',
    threadGone: 'Cette conversation n’est plus ici',
  },
  actions: {
    label: 'Actions',
    archive: 'Archiver',
    delete: 'Supprimer',
    destroy: 'Supprimer définitivement',
    destroyQuestion: (count: number) =>
      plural(count, (n) => ({
        one: 'Supprimer définitivement cette conversation\u00a0?',
        other: `Supprimer définitivement ${n} conversations\u00a0?`,
      })),
    junk: 'Signaler comme indésirable',
    notJunk: 'Pas indésirable',
    move: 'Déplacer vers un dossier',
    copy: 'Copier dans un dossier',
    markRead: 'Marquer comme lu',
    markUnread: 'Marquer comme non lu',
    flag: 'Ajouter un drapeau',
    unflag: 'Retirer le drapeau',
    editLabels: 'Libellés',
    next: 'Conversation suivante',
    previous: 'Conversation précédente',
    moved: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Conversation déplacée vers «\u00a0${folder}\u00a0»`,
        other: `${n} conversations déplacées vers «\u00a0${folder}\u00a0»`,
      })),
    copied: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Conversation copiée dans «\u00a0${folder}\u00a0»`,
        other: `${n} conversations copiées dans «\u00a0${folder}\u00a0»`,
      })),
    copying: 'Copie…',
    full: (account: string) => `Le compte ${account} est plein.`,
    alreadyThere: (folder: string) => `Déjà dans «\u00a0${folder}\u00a0»`,
    changed: (count: number) =>
      plural(count, (n) => ({ one: 'Conversation modifiée', other: `${n} conversations modifiées` })),
    destroyed: (count: number) =>
      plural(count, (n) => ({ one: `${n} message supprimé`, other: `${n} messages supprimés` })),
    progress: (done: number, all: number) =>
      plural(all, (n) => ({
        one: `Traitement… ${formatNumber(done)} sur ${n} message`,
        other: `Traitement… ${formatNumber(done)} sur ${n} messages`,
      })),
  },
};
