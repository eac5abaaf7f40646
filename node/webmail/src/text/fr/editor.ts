// French for ../en/editor.ts.

export const editor = {
  fontAndSize: 'Taille et police',
  sizes: { small: 'Petite', normal: 'Normale', large: 'Grande', huge: 'Très grande' },
  fonts: {
    standard: 'Police par défaut',
    sansSerif: 'Sans empattement',
    serif: 'Avec empattement',
    fixedWidth: 'Largeur fixe',
  },
  colorMenu: 'Couleurs',
  textColor: 'Couleur du texte',
  highlight: 'Surlignage',
  colors: {
    automatic: 'Automatique',
    none: 'Aucun surlignage',
    gray: 'Gris',
    red: 'Rouge',
    orange: 'Orange',
    yellow: 'Jaune',
    green: 'Vert',
    turquoise: 'Turquoise',
    blue: 'Bleu',
    purple: 'Violet',
  },
  insertPicture: 'Insérer une image',
  unreadablePicture: (name: string) => `${name} n’est pas une image que ce navigateur peut lire.`,
  picturesNotPasted: 'Des images n’ont pas pu être collées avec le texte. Copiez-les ou insérez-les une par une.',
  signatureTooLarge: 'Cette signature est trop volumineuse. Raccourcissez-la ou retirez une image.',
};
