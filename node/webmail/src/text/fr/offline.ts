// French for ../en/offline.ts.
import { plural } from './plural';

export const offline = {
  device: 'Cet appareil',
  notifications: {
    label: 'Me notifier les nouveaux messages',
    hintWithPush:
      'Pour les messages de la boîte de réception, même si le webmail est fermé. Une notification indique l’expéditeur et l’objet.',
    hintWithoutPush:
      'Pour les messages de la boîte de réception, tant que le webmail est ouvert dans un onglet. Une notification indique l’expéditeur et l’objet.',
    pushFailed:
      'Les notifications n’arrivent que si le webmail est ouvert, car le service push n’a pas pu être configuré.',
    blocked: 'Le navigateur bloque les notifications. Autorisez-les dans ses paramètres pour ce site.',
    unsupported:
      'Ce navigateur ne peut pas afficher de notifications. Sur un iPhone ou un iPad, ajoutez d’abord le webmail à l’écran d’accueil.',
    general: 'Nouveau courrier',
    count: (count: number) => plural(count, (n) => ({ one: `${n} nouveau message`, other: `${n} nouveaux messages` })),
    tooManyToCount: 'Beaucoup de nouveaux messages',
  },
  ownDevice: {
    label: 'Cet appareil m’appartient',
    hint: 'Il conserve alors votre courrier récent pour la lecture hors ligne, ainsi que vos brouillons non envoyés. Toute personne qui utilise ce navigateur peut les lire. Ils sont effacés quand vous vous déconnectez.',
    storing: 'Enregistrement du courrier récent…',
    stored: (count: number, size: string) =>
      plural(count, (n) => ({
        one: `${n} message peut être lu hors ligne (${size}).`,
        other: `${n} messages peuvent être lus hors ligne (${size}).`,
      })),
    failed:
      'Le navigateur n’a pas pu enregistrer le courrier pour la lecture hors ligne. Son stockage est peut-être plein ou désactivé.',
  },
  install: 'Installer comme application',
  installHint: 'Le webmail aura sa propre fenêtre et une icône indiquant le nombre de messages non lus.',
  banner: (time: string) =>
    `Pas de connexion au serveur. Vous voyez le courrier récent en date du ${time}. Vos modifications seront envoyées plus tard.`,
  bannerHint:
    'Pour lire votre courrier hors ligne la prochaine fois, indiquez dans les paramètres que cet appareil vous appartient.',
  onlyRecent: 'Seul le courrier récent est enregistré sur cet appareil.',
  notStored: 'Ce contenu n’est pas enregistré sur cet appareil',
  notStoredHint: 'Il s’affichera au retour de la connexion.',
  filesNotStored: 'Les pièces jointes ne sont pas enregistrées sur cet appareil.',
  changesFailed: (cause: string) => `Une modification faite hors ligne n’a pas pu être enregistrée. ${cause}`,
};
