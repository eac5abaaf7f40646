// German for ../en/editor.ts.

export const editor = {
  fontAndSize: 'Größe und Schriftart',
  sizes: { small: 'Klein', normal: 'Normal', large: 'Groß', huge: 'Sehr groß' },
  fonts: { standard: 'Standardschrift', sansSerif: 'Ohne Serifen', serif: 'Mit Serifen', fixedWidth: 'Feste Breite' },
  colorMenu: 'Farben',
  textColor: 'Textfarbe',
  highlight: 'Hervorhebung',
  colors: {
    automatic: 'Automatisch',
    none: 'Keine Hervorhebung',
    gray: 'Grau',
    red: 'Rot',
    orange: 'Orange',
    yellow: 'Gelb',
    green: 'Grün',
    turquoise: 'Türkis',
    blue: 'Blau',
    purple: 'Lila',
  },
  insertPicture: 'Bild einfügen',
  unreadablePicture: (name: string) => `${name} ist kein Bild, das dieser Browser lesen kann.`,
  picturesNotPasted:
    'Bilder konnten nicht zusammen mit dem Text eingefügt werden. Kopieren Sie sie einzeln oder fügen Sie sie als Datei ein.',
  signatureTooLarge: 'Diese Signatur ist zu groß. Kürzen Sie sie oder entfernen Sie ein Bild.',
};
