// Texts of the editor and its tools.

export const editor = {
  fontAndSize: 'Size and font',
  sizes: { small: 'Small', normal: 'Normal', large: 'Large', huge: 'Very large' },
  fonts: { standard: 'Default font', sansSerif: 'Sans serif', serif: 'Serif', fixedWidth: 'Fixed width' },
  colorMenu: 'Colours',
  textColor: 'Text colour',
  highlight: 'Highlight',
  colors: {
    automatic: 'Automatic',
    none: 'No highlight',
    gray: 'Grey',
    red: 'Red',
    orange: 'Orange',
    yellow: 'Yellow',
    green: 'Green',
    turquoise: 'Turquoise',
    blue: 'Blue',
    purple: 'Purple',
  },
  insertPicture: 'Insert a picture',
  unreadablePicture: (name: string) => `${name} is not a picture that this browser can read.`,
  picturesNotPasted: 'Pictures could not be pasted with the text. Copy or insert them one by one.',
  signatureTooLarge: 'This signature is too large. Shorten it, or remove a picture.',
};
