// French for ../en/settings.ts.
import { formatList, formatNumber } from '../locale';
import { plural } from './plural';

export const settings = {
  sections: 'Sections des paramètres',
  tabs: {
    general: 'Général',
    identities: 'Noms et signatures',
    filters: 'Règles de filtrage',
    vacation: 'Réponse d’absence',
    forwarding: 'Transfert',
    senders: 'Expéditeurs bloqués',
    shared: 'Dossiers partagés',
    sharing: 'Qui a accès',
    deleted: 'Courrier supprimé',
    storage: 'Stockage',
    security: 'Sécurité',
  },

  general: {
    scope: 'Les modifications s’appliquent immédiatement et, sauf mention contraire, sur tous vos appareils.',
    scopeIsLocal:
      'Les modifications s’appliquent immédiatement. Tant que le serveur n’est pas mis à jour, elles ne valent que pour ce navigateur.',
    isLocal: 'Ce navigateur uniquement',
    language: 'Langue',
    languageHint: 'Vaut aussi pour la page de votre compte et pour les messages que le serveur vous envoie.',
    automatic: 'Comme dans le navigateur',
    writing: 'Rédaction',
    keyboard: 'Clavier',
    richText: 'Rédiger les nouveaux messages en texte enrichi',
    richTextHint:
      'Avec du gras, des listes, des liens et des images. Vous pouvez changer de format dans chaque message.',
    shortcuts: 'Utiliser les raccourcis à une seule touche',
    shortcutsHint: 'Appuyez sur\u00a0? pour en voir la liste. Désactivez-les si vous utilisez la saisie vocale.',
    undo: 'Délai pour annuler l’envoi',
    seconds: (count: number) =>
      count === 0
        ? 'Aucun\u00a0: envoyer immédiatement'
        : plural(count, (n) => ({ one: `${n} seconde`, other: `${n} secondes` })),
  },

  storage: {
    unlimited: 'Votre compte n’a pas de limite de taille.',
    advice:
      'Les messages des dossiers Corbeille et Indésirables comptent tant que vous ne videz pas ces dossiers. Les contacts comptent aussi.',
    findLarge: 'Rechercher les messages volumineux',
    folder: 'Dossier',
    messages: 'Messages',
    unread: 'Non lus',
  },

  filters: {
    intro:
      'Les règles trient le nouveau courrier sur le serveur, de la première à la dernière, même quand votre session est fermée.',
    none: 'Vous n’avez pas encore de règles.',
    create: 'Nouvelle règle',
    edit: 'Modifier la règle',
    delete: 'Supprimer la règle',
    deleted: 'Règle supprimée',
    moveUp: 'Monter',
    moveDown: 'Descendre',
    isOn: (rule: string) => `Utiliser ${rule}`,
    menuOf: (name: string) => `Plus d’options pour ${name}`,

    name: 'Nom',
    conditions: 'Si',
    matching: 'Conditions à remplir',
    matches: { all: 'toutes ces conditions sont remplies', any: 'l’une de ces conditions est remplie' },
    everyMessage: 'Tous les messages',
    addCondition: 'Ajouter une condition',
    part: (part: string, number: number) => `${part} de la condition ${formatNumber(number)}`,
    parts: { field: 'Champ', header: 'Nom d’en-tête', operator: 'Comparaison', value: 'Valeur' },
    removeCondition: (number: number) => `Retirer la condition ${formatNumber(number)}`,
    fields: {
      from: 'Expéditeur',
      to: 'À ou Cc',
      subject: 'Objet',
      list: 'ID de liste de diffusion',
      header: 'Autre en-tête',
      body: 'Texte du message',
      size: 'Taille',
    },
    operators: {
      contains: 'contient',
      is: 'est',
      lacks: 'ne contient pas',
      over: 'est supérieure à',
      under: 'est inférieure à',
    },
    kilobytes: 'ko',
    actions: 'Alors',
    moveTo: 'Déplacer vers',
    stay: 'Ne pas déplacer',
    trash: 'Corbeille (supprimer)',
    missingFolder: (path: string) => `${path} (n’existe plus)`,
    markRead: 'Marquer comme lu',
    flag: 'Ajouter un drapeau',
    label: 'Ajouter le libellé',
    forward: 'Transférer une copie à',
    stop: 'Ignorer les règles suivantes',
    stopIsImplied: 'Ignorer les règles suivantes (toujours, après un déplacement)',
    includeJunk: 'Appliquer aussi au spam et aux expéditeurs bloqués',
    noAction: 'Choisissez au moins une action pour la règle.',
    badHeader: (name: string) => `«\u00a0${name}\u00a0» n’est pas un nom d’en-tête, tel que X-Priority.`,
    badSize: (size: string) => `«\u00a0${size}\u00a0» n’est pas une taille. Saisissez un nombre entier de kilooctets.`,
    noValue: 'Saisissez une valeur pour chaque condition, ou retirez-la.',
    badAddress: (address: string) => `«\u00a0${address}\u00a0» n’est pas une adresse e-mail.`,
    ruleChanged:
      'Cette règle a été modifiée ou supprimée ailleurs entre-temps. Enregistrez de nouveau pour conserver votre version.',
    keepsChanging: 'Un autre logiciel ne cesse de modifier vos filtres. Réessayez.',

    summary: {
      condition: (field: string, operator: string, value: string) => `${field} ${operator} «\u00a0${value}\u00a0»`,
      size: (operator: string, size: string) => `Taille ${operator} ${size}`,
      moveTo: (path: string) => `déplacer vers ${path}`,
      trash: 'supprimer',
      markRead: 'marquer comme lu',
      flag: 'ajouter un drapeau',
      label: (label: string) => `ajouter le libellé ${label}`,
      forward: (address: string) => `transférer à ${address}`,
      stop: 'ignorer les règles suivantes',
      whole: (conditions: string, actions: string[]) => `${conditions}\u00a0: ${formatList(actions, 'plain')}`,
    },

    folderIsGone: (path: string) =>
      `Le dossier «\u00a0${path}\u00a0» n’existe plus\u00a0: ce courrier n’est donc pas déplacé.`,
    folderIsRenamed: (from: string, to: string) =>
      `Le dossier «\u00a0${from}\u00a0» s’appelle maintenant «\u00a0${to}\u00a0»\u00a0: ce courrier n’est donc pas déplacé.`,
    follow: 'Utiliser le nouveau nom',
    otherIsActive: (name: string) =>
      `Votre script «\u00a0${name}\u00a0» est actif. Il continuera de s’exécuter, avant vos règles.`,
    runsFirst: (name: string) =>
      `Votre script «\u00a0${name}\u00a0» s’exécute en premier. Lorsqu’il arrête le traitement, ces règles ne s’exécutent pas.`,
    exclude: 'Ne plus l’exécuter',
    excludeQuestion: (name: string) =>
      `Le script «\u00a0${name}\u00a0» ne filtrera plus votre courrier. Il ne sera pas supprimé.`,
    areOff: 'Ces règles sont désactivées.',
    areReplaced: (name: string) =>
      `Ces règles ne s’exécutent pas, car le script «\u00a0${name}\u00a0» est actif. Si vous les activez, il s’exécutera avant elles.`,
    switchOn: 'Activer les règles',
    wasEdited: (name: string) =>
      `Le script «\u00a0${name}\u00a0» a été modifié sous forme de texte\u00a0: l’éditeur de règles n’y touche donc pas.`,
    restore: 'Revenir aux règles',
    restoreQuestion: (copy: string) =>
      `Les règles s’exécuteront comme avant la modification. Le texte modifié est conservé dans le script «\u00a0${copy}\u00a0», qui ne s’exécute pas.`,
    isForeign: (name: string) =>
      `L’éditeur de règles a besoin du nom «\u00a0${name}\u00a0», mais vous avez déjà un script de ce nom.`,
    rename: 'Renommer le script',
    copyName: (name: string, number: number) =>
      number > 1 ? `${name} (modifié ${formatNumber(number)})` : `${name} (modifié)`,
  },

  scripts: {
    title: 'Scripts Sieve',
    intro:
      'Pour les experts\u00a0: le serveur exécute le script actif. Vos règles forment le script «\u00a0webmail\u00a0».',
    create: 'Nouveau script',
    show: 'Afficher le script',
    edit: 'Modifier le script',
    titleOf: (name: string) => `Script «\u00a0${name}\u00a0»`,
    name: 'Nom',
    source: 'Script',
    active: 'actif',
    included: 's’exécute avant les règles',
    activate: 'Activer',
    activateQuestion: (name: string, old: string) =>
      `«\u00a0${name}\u00a0» filtrera votre courrier à la place de «\u00a0${old}\u00a0».`,
    deactivate: 'Désactiver',
    delete: 'Supprimer le script',
    deleteQuestion: (name: string) => `Supprimer définitivement le script «\u00a0${name}\u00a0»\u00a0?`,
    generatedWarning:
      'Ce script est écrit par l’éditeur de règles. Si vous le modifiez ici, vous ne pourrez plus le modifier que sous forme de texte.',
    invalid: (cause: string) => `Le script n’est pas valide\u00a0: ${cause}`,
    notUtf8:
      'Ce script n’est pas en UTF-8. Saisissez de nouveau les caractères affichés comme \ufffd, puis enregistrez.',
    nameIsTaken: 'Vous avez déjà un script de ce nom.',
    changed:
      'Ce script a été modifié ou supprimé ailleurs entre-temps. Enregistrez de nouveau pour conserver votre version.',
  },
};
