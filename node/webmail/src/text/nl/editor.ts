// Dutch for ../en/editor.ts.

export const editor = {
  fontAndSize: 'Grootte en lettertype',
  sizes: { small: 'Klein', normal: 'Normaal', large: 'Groot', huge: 'Zeer groot' },
  fonts: {
    standard: 'Standaardlettertype',
    sansSerif: 'Schreefloos',
    serif: 'Met schreef',
    fixedWidth: 'Vaste breedte',
  },
  colorMenu: 'Kleuren',
  textColor: 'Tekstkleur',
  highlight: 'Markeerkleur',
  colors: {
    automatic: 'Automatisch',
    none: 'Geen markeerkleur',
    gray: 'Grijs',
    red: 'Rood',
    orange: 'Oranje',
    yellow: 'Geel',
    green: 'Groen',
    turquoise: 'Turkoois',
    blue: 'Blauw',
    purple: 'Paars',
  },
  insertPicture: 'Afbeelding invoegen',
  unreadablePicture: (name: string) => `${name} is geen afbeelding die deze browser kan lezen.`,
  picturesNotPasted: 'Afbeeldingen konden niet met de tekst worden geplakt. Kopieer ze of voeg ze een voor een in.',
  signatureTooLarge: 'Deze handtekening is te groot. Kort haar in of verwijder een afbeelding.',
};
