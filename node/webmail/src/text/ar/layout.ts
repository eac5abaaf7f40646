// The Arabic texts of `en/layout.ts`.
import { isolate } from '../locale';
import { plural } from './plural';

export const layout = {
  title: 'التخطيط',
  density: 'الكثافة',
  densities: { normal: 'عادية', compact: 'مضغوطة' },
  compact: 'صفوف مضغوطة',
  readingPane: 'جزء القراءة',
  readingPanes: { beside: 'بجانب القائمة', below: 'أسفل القائمة', off: 'معطّل' },
  readingPaneHint: 'تعرض الشاشة الضيقة دائمًا إما القائمة وإما الرسالة.',
  readingPaneChoices: {
    beside: 'جزء القراءة بجانب القائمة',
    below: 'جزء القراءة أسفل القائمة',
    off: 'بلا جزء قراءة',
  },
  conversations: 'التجميع في محادثات',
  conversationsHint: 'يعرض الرسالة والردود عليها في صف واحد.',
  swipe: {
    title: 'شاشات اللمس',
    right: 'سحب صف إلى اليمين',
    left: 'سحب صف إلى اليسار',
    actions: {
      archive: 'أرشفة',
      delete: 'حذف',
      read: 'تمييز كمقروءة أو غير مقروءة',
      flag: 'وضع علامة',
      none: 'بلا إجراء',
    },
  },
  sizes: { sidebar: 'عرض الشريط الجانبي', listWidth: 'عرض القائمة', listHeight: 'ارتفاع القائمة' },
  skip: { list: 'التخطي إلى القائمة', reading: 'التخطي إلى جزء القراءة', content: 'التخطي إلى المحتوى' },
  toolbars: { list: 'شريط أدوات القائمة', reading: 'شريط أدوات جزء القراءة' },
  short: { junk: 'مزعج', move: 'نقل', copy: 'نسخ', read: 'مقروءة', unread: 'غير مقروءة', flag: 'علامة' },
  shortcuts: {
    group: 'القراءة',
    scrollDown: 'التمرير لأسفل',
    scrollUp: 'التمرير لأعلى',
    nextMessage: 'الرسالة التالية في المحادثة',
    previousMessage: 'الرسالة السابقة في المحادثة',
    nextPane: 'الجزء التالي',
    previousPane: 'الجزء السابق',
  },
  single: {
    label: 'الرسائل',
    total: (count: number) =>
      plural(count, (n) => ({
        zero: `${n} رسالة`,
        one: 'رسالة واحدة',
        two: 'رسالتان',
        few: `${n} رسائل`,
        many: `${n} رسالة`,
        other: `${n} رسالة`,
      })),
    openThread: 'الرسالة المفتوحة',
    nothingOpen: 'لا توجد رسالة مفتوحة',
    threadGone: 'لم تعد هذه الرسالة هنا',
    next: 'الرسالة التالية',
    previous: 'الرسالة السابقة',
    destroyQuestion: (count: number) =>
      plural(count, (n) => ({
        zero: `هل تريد حذف ${n} رسالة نهائيًا؟`,
        one: 'هل تريد حذف هذه الرسالة نهائيًا؟',
        two: 'هل تريد حذف رسالتين نهائيًا؟',
        few: `هل تريد حذف ${n} رسائل نهائيًا؟`,
        many: `هل تريد حذف ${n} رسالة نهائيًا؟`,
        other: `هل تريد حذف ${n} رسالة نهائيًا؟`,
      })),
    moved: (count: number, folder: string) =>
      plural(count, (n) => ({
        zero: `تم نقل ${n} رسالة إلى ${isolate(folder)}`,
        one: `تم نقل الرسالة إلى ${isolate(folder)}`,
        two: `تم نقل رسالتين إلى ${isolate(folder)}`,
        few: `تم نقل ${n} رسائل إلى ${isolate(folder)}`,
        many: `تم نقل ${n} رسالة إلى ${isolate(folder)}`,
        other: `تم نقل ${n} رسالة إلى ${isolate(folder)}`,
      })),
    copied: (count: number, folder: string) =>
      plural(count, (n) => ({
        zero: `تم نسخ ${n} رسالة إلى ${isolate(folder)}`,
        one: `تم نسخ الرسالة إلى ${isolate(folder)}`,
        two: `تم نسخ رسالتين إلى ${isolate(folder)}`,
        few: `تم نسخ ${n} رسائل إلى ${isolate(folder)}`,
        many: `تم نسخ ${n} رسالة إلى ${isolate(folder)}`,
        other: `تم نسخ ${n} رسالة إلى ${isolate(folder)}`,
      })),
    changed: (count: number) =>
      plural(count, (n) => ({
        zero: `تم تغيير ${n} رسالة`,
        one: 'تم تغيير الرسالة',
        two: 'تم تغيير رسالتين',
        few: `تم تغيير ${n} رسائل`,
        many: `تم تغيير ${n} رسالة`,
        other: `تم تغيير ${n} رسالة`,
      })),
  },
};
