// French for ../en/organize.ts.
import { formatList, formatNumber } from '../locale';
import { plural } from './plural';

export const organize = {
  undo: {
    done: (step: string) => `Action annulée\u00a0: ${step}`,
    expired: (step: string) => `Il est trop tard pour annuler cette action\u00a0: ${step}`,
    impossible: (step: string) => `Cette action ne peut pas être annulée\u00a0: ${step}`,
    more: 'Annuler encore',
    nothing: 'Il n’y a rien à annuler',
    changedMeanwhile: 'Ce courrier a été déplacé ou supprimé entre-temps\u00a0: rien n’a donc été annulé.',
    steps: {
      read: 'Marqué comme lu',
      unread: 'Marqué comme non lu',
      flagged: 'Drapeau ajouté',
      unflagged: 'Drapeau retiré',
    },
  },
  snooze: {
    title: 'Reporter',
    changeTime: 'Modifier l’échéance',
    end: 'Annuler le report',
    presets: {
      today: 'Plus tard aujourd’hui',
      tomorrow: 'Demain',
      weekend: 'Ce week-end',
      nextWeekend: 'Le week-end prochain',
      nextWeek: 'La semaine prochaine',
    },
    time: 'Date et heure',
    past: 'Choisissez une date et une heure à venir.',
    notHere: 'Ce courrier ne peut pas être reporté ici.',
    done: (count: number, time: string) =>
      plural(count, (n) => ({
        one: `Conversation reportée au ${time}`,
        other: `${n} conversations reportées au ${time}`,
      })),
    doneMessages: (count: number, time: string) =>
      plural(count, (n) => ({ one: `Message reporté au ${time}`, other: `${n} messages reportés au ${time}` })),
    ended: (count: number) =>
      plural(count, (n) => ({ one: 'Report de la conversation annulé', other: `Report de ${n} conversations annulé` })),
    endedMessages: (count: number) =>
      plural(count, (n) => ({ one: 'Report du message annulé', other: `Report de ${n} messages annulé` })),
    until: (time: string) => `Reporté au ${time}`,
    returnsTo: (folder: string) =>
      `Le message reviendra dans «\u00a0${folder}\u00a0» à ce moment-là, ou plus tôt si une réponse arrive.`,
    noTime: 'Sans échéance',
    hasWoken: 'De retour',
  },
  mute: {
    title: 'Mettre en sourdine',
    end: 'Retirer la sourdine',
    toggle: 'Activer ou retirer la sourdine',
    isMuted: 'En sourdine',
    done: (count: number) =>
      plural(count, (n) => ({
        one: 'Conversation mise en sourdine\u00a0: les réponses n’iront pas dans la boîte de réception',
        other: `${n} conversations mises en sourdine\u00a0: les réponses n’iront pas dans la boîte de réception`,
      })),
    ended: (count: number) =>
      plural(count, (n) => ({
        one: 'La conversation n’est plus en sourdine',
        other: `${n} conversations ne sont plus en sourdine`,
      })),
  },
  labels: {
    create: 'Nouveau libellé',
    findOrCreate: 'Rechercher ou créer un libellé',
    createNamed: (name: string) => `Créer le libellé «\u00a0${name}\u00a0»`,
    edit: 'Modifier le libellé',
    name: 'Nom',
    color: 'Couleur',
    colors: {
      red: 'Rouge',
      orange: 'Orange',
      yellow: 'Jaune',
      green: 'Vert',
      teal: 'Bleu-vert',
      blue: 'Bleu',
      purple: 'Violet',
      pink: 'Rose',
    },
    noName: 'Saisissez un nom.',
    nameIsTaken: 'Vous avez déjà un libellé de ce nom.',
    mayNotSet: 'Vous n’avez pas le droit d’ajouter un libellé à ce courrier.',
    added: (name: string) => `Libellé «\u00a0${name}\u00a0» ajouté`,
    removed: (name: string) => `Libellé «\u00a0${name}\u00a0» retiré`,
    delete: 'Supprimer le libellé',
    deleteQuestion: (name: string, count: number) =>
      count === 0
        ? `Supprimer le libellé «\u00a0${name}\u00a0»\u00a0?`
        : plural(count, (n) => ({
            one: `Supprimer le libellé «\u00a0${name}\u00a0» et le retirer de ${n} message\u00a0? Le message est conservé.`,
            other: `Supprimer le libellé «\u00a0${name}\u00a0» et le retirer de ${n} messages\u00a0? Les messages sont conservés.`,
          })),
    isInRules: (name: string, rules: string[]) =>
      `Des règles de filtrage ajoutent le libellé «\u00a0${name}\u00a0»\u00a0: ${formatList(rules)}. Modifiez-les d’abord.`,
    deleted: (name: string) => `Libellé «\u00a0${name}\u00a0» supprimé`,
  },
  rules: {
    fromMessage: 'Filtrer les messages similaires',
    saved: 'Règle enregistrée',
    savedButOff: 'La règle est enregistrée, mais vos règles sont désactivées. Activez-les dans les paramètres.',
    areNotEditable:
      'Vos règles ont été modifiées sous forme de texte. Consultez «\u00a0Règles de filtrage\u00a0» dans les paramètres.',
    alsoApply: 'Appliquer aussi au courrier existant',
    apply: 'Appliquer au courrier existant',
    place: 'Rechercher dans',
    everywhere: 'Tous les dossiers de courrier reçu',
    nothingToApply:
      'Cette règle ne déplace ni ne marque aucun message\u00a0: elle est donc sans effet sur le courrier existant.',
    folderIsGone: (path: string) => `Le dossier «\u00a0${path}\u00a0» n’existe plus. Modifiez d’abord la règle.`,
    noForwarding: 'Le courrier existant n’est jamais transféré.',
    searching: 'Recherche des messages correspondants…',
    checking: (done: number, all: number) =>
      plural(all, (n) => ({
        one: `Vérification\u00a0: ${formatNumber(done)} sur ${n} message`,
        other: `Vérification\u00a0: ${formatNumber(done)} sur ${n} messages`,
      })),
    noMatch: 'Aucun message ne correspond.',
    matches: (count: number) =>
      plural(count, (n) => ({ one: `${n} message correspond.`, other: `${n} messages correspondent.` })),
    unchecked: (count: number) =>
      plural(count, (n) => ({
        one: `${n} message n’a pas pu être vérifié et reste inchangé.`,
        other: `${n} messages n’ont pas pu être vérifiés et restent inchangés.`,
      })),
    start: 'Appliquer',
    applied: (count: number, rule: string) =>
      plural(count, (n) => ({
        one: `Règle «\u00a0${rule}\u00a0» appliquée à ${n} message`,
        other: `Règle «\u00a0${rule}\u00a0» appliquée à ${n} messages`,
      })),
    unchanged: 'Aucun message n’a eu besoin d’être modifié',
  },
};
