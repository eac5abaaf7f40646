// Spanish for ../en/editor.ts.

export const editor = {
  fontAndSize: 'Tamaño y fuente',
  sizes: { small: 'Pequeño', normal: 'Normal', large: 'Grande', huge: 'Muy grande' },
  fonts: { standard: 'Fuente predeterminada', sansSerif: 'Sin serifa', serif: 'Con serifa', fixedWidth: 'Ancho fijo' },
  colorMenu: 'Colores',
  textColor: 'Color del texto',
  highlight: 'Resaltado',
  colors: {
    automatic: 'Automático',
    none: 'Sin resaltado',
    gray: 'Gris',
    red: 'Rojo',
    orange: 'Naranja',
    yellow: 'Amarillo',
    green: 'Verde',
    turquoise: 'Turquesa',
    blue: 'Azul',
    purple: 'Morado',
  },
  insertPicture: 'Insertar una imagen',
  unreadablePicture: (name: string) => `${name} no es una imagen que este navegador pueda leer.`,
  picturesNotPasted: 'No se pudieron pegar las imágenes con el texto. Cópialas o insértalas una por una.',
  signatureTooLarge: 'Esta firma es demasiado grande. Acórtala o quita una imagen.',
};
