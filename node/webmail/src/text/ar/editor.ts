// The Arabic texts of `en/editor.ts`.
import { isolate } from '../locale';

export const editor = {
  fontAndSize: 'الحجم والخط',
  sizes: { small: 'صغير', normal: 'عادي', large: 'كبير', huge: 'كبير جدًا' },
  fonts: { standard: 'الخط الافتراضي', sansSerif: 'غير مذيّل', serif: 'مذيّل', fixedWidth: 'ثابت العرض' },
  colorMenu: 'الألوان',
  textColor: 'لون النص',
  highlight: 'التظليل',
  colors: {
    automatic: 'تلقائي',
    none: 'بلا تظليل',
    gray: 'رمادي',
    red: 'أحمر',
    orange: 'برتقالي',
    yellow: 'أصفر',
    green: 'أخضر',
    turquoise: 'فيروزي',
    blue: 'أزرق',
    purple: 'بنفسجي',
  },
  insertPicture: 'إدراج صورة',
  unreadablePicture: (name: string) => `الملف ${isolate(name)} ليس صورة يستطيع هذا المتصفح قراءتها.`,
  picturesNotPasted: 'تعذّر لصق الصور مع النص. انسخها أو أدرجها واحدة تلو الأخرى.',
  signatureTooLarge: 'هذا التوقيع كبير جدًا. اختصره أو أزل منه صورة.',
};
