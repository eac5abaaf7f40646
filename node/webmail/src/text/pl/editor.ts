// Polish for ../en/editor.ts.

export const editor = {
  fontAndSize: 'Rozmiar i czcionka',
  sizes: { small: 'Mały', normal: 'Normalny', large: 'Duży', huge: 'Bardzo duży' },
  fonts: {
    standard: 'Czcionka domyślna',
    sansSerif: 'Bezszeryfowa',
    serif: 'Szeryfowa',
    fixedWidth: 'O stałej szerokości',
  },
  colorMenu: 'Kolory',
  textColor: 'Kolor tekstu',
  highlight: 'Wyróżnienie',
  colors: {
    automatic: 'Automatyczny',
    none: 'Bez wyróżnienia',
    gray: 'Szary',
    red: 'Czerwony',
    orange: 'Pomarańczowy',
    yellow: 'Żółty',
    green: 'Zielony',
    turquoise: 'Turkusowy',
    blue: 'Niebieski',
    purple: 'Fioletowy',
  },
  insertPicture: 'Wstaw obraz',
  unreadablePicture: (name: string) => `${name} nie jest obrazem, który ta przeglądarka potrafi odczytać.`,
  picturesNotPasted: 'Nie udało się wkleić obrazów razem z tekstem. Skopiuj lub wstaw je pojedynczo.',
  signatureTooLarge: 'Ten podpis jest za duży. Skróć go lub usuń obraz.',
};
