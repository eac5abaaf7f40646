// Italian for ../en/editor.ts.

export const editor = {
  fontAndSize: 'Dimensione e carattere',
  sizes: { small: 'Piccolo', normal: 'Normale', large: 'Grande', huge: 'Molto grande' },
  fonts: {
    standard: 'Carattere predefinito',
    sansSerif: 'Senza grazie',
    serif: 'Con grazie',
    fixedWidth: 'Larghezza fissa',
  },
  colorMenu: 'Colori',
  textColor: 'Colore del testo',
  highlight: 'Evidenziazione',
  colors: {
    automatic: 'Automatico',
    none: 'Nessuna evidenziazione',
    gray: 'Grigio',
    red: 'Rosso',
    orange: 'Arancione',
    yellow: 'Giallo',
    green: 'Verde',
    turquoise: 'Turchese',
    blue: 'Blu',
    purple: 'Viola',
  },
  insertPicture: 'Inserisci un’immagine',
  unreadablePicture: (name: string) => `${name} non è un’immagine leggibile da questo browser.`,
  picturesNotPasted: 'Impossibile incollare le immagini insieme al testo. Copiale o inseriscile una alla volta.',
  signatureTooLarge: 'Questa firma è troppo grande. Accorciala o rimuovi un’immagine.',
};
