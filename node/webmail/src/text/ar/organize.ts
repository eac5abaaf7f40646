// The Arabic texts of `en/organize.ts`.
import { formatList, formatNumber, isolate } from '../locale';
import { plural } from './plural';

export const organize = {
  undo: {
    done: (step: string) => `تم التراجع عن هذه الخطوة: ${step}`,
    expired: (step: string) => `فات أوان التراجع عن هذه الخطوة: ${step}`,
    impossible: (step: string) => `لا يمكن التراجع عن هذه الخطوة: ${step}`,
    more: 'متابعة التراجع',
    nothing: 'لا يوجد ما يمكن التراجع عنه',
    changedMeanwhile: 'نُقل هذا البريد أو حُذف في هذه الأثناء، لذا لم يتم التراجع عن شيء.',
    steps: {
      read: 'تم التمييز كمقروءة',
      unread: 'تم التمييز كغير مقروءة',
      flagged: 'تم وضع العلامة',
      unflagged: 'تمت إزالة العلامة',
    },
  },
  snooze: {
    title: 'تأجيل',
    changeTime: 'تغيير الوقت',
    end: 'إلغاء التأجيل',
    presets: {
      today: 'لاحقًا اليوم',
      tomorrow: 'غدًا',
      weekend: 'نهاية هذا الأسبوع',
      nextWeekend: 'نهاية الأسبوع القادم',
      nextWeek: 'الأسبوع القادم',
    },
    time: 'التاريخ والوقت',
    past: 'اختر وقتًا في المستقبل.',
    notHere: 'لا يمكن تأجيل هذا البريد هنا.',
    done: (count: number, time: string) =>
      plural(count, (n) => ({
        zero: `تم تأجيل ${n} محادثة حتى ${time}`,
        one: `تم تأجيل المحادثة حتى ${time}`,
        two: `تم تأجيل محادثتين حتى ${time}`,
        few: `تم تأجيل ${n} محادثات حتى ${time}`,
        many: `تم تأجيل ${n} محادثة حتى ${time}`,
        other: `تم تأجيل ${n} محادثة حتى ${time}`,
      })),
    doneMessages: (count: number, time: string) =>
      plural(count, (n) => ({
        zero: `تم تأجيل ${n} رسالة حتى ${time}`,
        one: `تم تأجيل الرسالة حتى ${time}`,
        two: `تم تأجيل رسالتين حتى ${time}`,
        few: `تم تأجيل ${n} رسائل حتى ${time}`,
        many: `تم تأجيل ${n} رسالة حتى ${time}`,
        other: `تم تأجيل ${n} رسالة حتى ${time}`,
      })),
    ended: (count: number) =>
      plural(count, (n) => ({
        zero: `تم إلغاء تأجيل ${n} محادثة`,
        one: 'تم إلغاء تأجيل المحادثة',
        two: 'تم إلغاء تأجيل محادثتين',
        few: `تم إلغاء تأجيل ${n} محادثات`,
        many: `تم إلغاء تأجيل ${n} محادثة`,
        other: `تم إلغاء تأجيل ${n} محادثة`,
      })),
    endedMessages: (count: number) =>
      plural(count, (n) => ({
        zero: `تم إلغاء تأجيل ${n} رسالة`,
        one: 'تم إلغاء تأجيل الرسالة',
        two: 'تم إلغاء تأجيل رسالتين',
        few: `تم إلغاء تأجيل ${n} رسائل`,
        many: `تم إلغاء تأجيل ${n} رسالة`,
        other: `تم إلغاء تأجيل ${n} رسالة`,
      })),
    until: (time: string) => `مؤجلة حتى ${time}`,
    returnsTo: (folder: string) => `ستعود إلى ${isolate(folder)} في ذلك الوقت، أو قبله إذا وصل رد.`,
    noTime: 'بلا وقت محدد',
    hasWoken: 'عادت من التأجيل',
  },
  mute: {
    title: 'كتم',
    end: 'إلغاء الكتم',
    toggle: 'الكتم أو إلغاؤه',
    isMuted: 'مكتومة',
    done: (count: number) =>
      plural(count, (n) => ({
        zero: `تم كتم ${n} محادثة: لن تظهر الردود في البريد الوارد`,
        one: 'تم كتم المحادثة: لن تظهر الردود في البريد الوارد',
        two: 'تم كتم محادثتين: لن تظهر الردود في البريد الوارد',
        few: `تم كتم ${n} محادثات: لن تظهر الردود في البريد الوارد`,
        many: `تم كتم ${n} محادثة: لن تظهر الردود في البريد الوارد`,
        other: `تم كتم ${n} محادثة: لن تظهر الردود في البريد الوارد`,
      })),
    ended: (count: number) =>
      plural(count, (n) => ({
        zero: `تم إلغاء كتم ${n} محادثة`,
        one: 'تم إلغاء كتم المحادثة',
        two: 'تم إلغاء كتم محادثتين',
        few: `تم إلغاء كتم ${n} محادثات`,
        many: `تم إلغاء كتم ${n} محادثة`,
        other: `تم إلغاء كتم ${n} محادثة`,
      })),
  },
  labels: {
    create: 'تصنيف جديد',
    findOrCreate: 'ابحث عن تصنيف أو أنشئه',
    createNamed: (name: string) => `إنشاء التصنيف «${isolate(name)}»`,
    edit: 'تعديل التصنيف',
    name: 'الاسم',
    color: 'اللون',
    colors: {
      red: 'أحمر',
      orange: 'برتقالي',
      yellow: 'أصفر',
      green: 'أخضر',
      teal: 'أزرق مخضر',
      blue: 'أزرق',
      purple: 'بنفسجي',
      pink: 'وردي',
    },
    noName: 'أدخل اسمًا.',
    nameIsTaken: 'لديك تصنيف بهذا الاسم بالفعل.',
    mayNotSet: 'لا يُسمح لك بتصنيف هذا البريد.',
    added: (name: string) => `تمت إضافة التصنيف «${isolate(name)}»`,
    removed: (name: string) => `تمت إزالة التصنيف «${isolate(name)}»`,
    delete: 'حذف التصنيف',
    deleteQuestion: (name: string, count: number) =>
      plural(count, (n) => ({
        zero: `هل تريد حذف التصنيف «${isolate(name)}» وإزالته من ${n} رسالة؟ لن تُحذف الرسائل.`,
        one: `هل تريد حذف التصنيف «${isolate(name)}» وإزالته من رسالة واحدة؟ لن تُحذف الرسالة.`,
        two: `هل تريد حذف التصنيف «${isolate(name)}» وإزالته من رسالتين؟ لن تُحذف الرسالتان.`,
        few: `هل تريد حذف التصنيف «${isolate(name)}» وإزالته من ${n} رسائل؟ لن تُحذف الرسائل.`,
        many: `هل تريد حذف التصنيف «${isolate(name)}» وإزالته من ${n} رسالة؟ لن تُحذف الرسائل.`,
        other: `هل تريد حذف التصنيف «${isolate(name)}» وإزالته من ${n} رسالة؟ لن تُحذف الرسائل.`,
      })),
    isInRules: (name: string, rules: string[]) =>
      `هناك قواعد تصفية تضيف التصنيف «${isolate(name)}»: ${formatList(rules.map(isolate))}. عدّلها أولًا.`,
    deleted: (name: string) => `تم حذف التصنيف «${isolate(name)}»`,
  },
  rules: {
    fromMessage: 'تصفية الرسائل المشابهة',
    saved: 'تم حفظ القاعدة',
    savedButOff: 'تم حفظ القاعدة، لكن قواعدك معطّلة. فعّلها من الإعدادات.',
    areNotEditable: 'عُدّلت قواعدك كنص. راجع «قواعد التصفية» في الإعدادات.',
    alsoApply: 'التطبيق على البريد الموجود أيضًا',
    apply: 'التطبيق على البريد الموجود',
    place: 'البحث في',
    everywhere: 'كل مجلدات البريد المستلَم',
    nothingToApply: 'هذه القاعدة لا تنقل الرسائل ولا تميّزها، لذا لا أثر لها في البريد الموجود.',
    folderIsGone: (path: string) => `لم يعد المجلد «${isolate(path)}» موجودًا. عدّل القاعدة أولًا.`,
    noForwarding: 'لا يُعاد توجيه البريد الموجود أبدًا.',
    searching: 'جارٍ البحث عن الرسائل المطابقة…',
    checking: (done: number, all: number) =>
      plural(all, (n) => ({
        zero: `تم فحص ${formatNumber(done)} من ${n} رسالة`,
        one: `تم فحص ${formatNumber(done)} من رسالة واحدة`,
        two: `تم فحص ${formatNumber(done)} من رسالتين`,
        few: `تم فحص ${formatNumber(done)} من ${n} رسائل`,
        many: `تم فحص ${formatNumber(done)} من ${n} رسالة`,
        other: `تم فحص ${formatNumber(done)} من ${n} رسالة`,
      })),
    noMatch: 'لا توجد رسائل مطابقة.',
    matches: (count: number) =>
      plural(count, (n) => ({
        zero: `توجد ${n} رسالة مطابقة.`,
        one: 'توجد رسالة واحدة مطابقة.',
        two: 'توجد رسالتان مطابقتان.',
        few: `توجد ${n} رسائل مطابقة.`,
        many: `توجد ${n} رسالة مطابقة.`,
        other: `توجد ${n} رسالة مطابقة.`,
      })),
    unchecked: (count: number) =>
      plural(count, (n) => ({
        zero: `تعذّر فحص ${n} رسالة، وستبقى كما هي.`,
        one: 'تعذّر فحص رسالة واحدة، وستبقى كما هي.',
        two: 'تعذّر فحص رسالتين، وستبقيان كما هما.',
        few: `تعذّر فحص ${n} رسائل، وستبقى كما هي.`,
        many: `تعذّر فحص ${n} رسالة، وستبقى كما هي.`,
        other: `تعذّر فحص ${n} رسالة، وستبقى كما هي.`,
      })),
    start: 'تطبيق',
    applied: (count: number, rule: string) =>
      plural(count, (n) => ({
        zero: `تم تطبيق القاعدة «${isolate(rule)}» على ${n} رسالة`,
        one: `تم تطبيق القاعدة «${isolate(rule)}» على رسالة واحدة`,
        two: `تم تطبيق القاعدة «${isolate(rule)}» على رسالتين`,
        few: `تم تطبيق القاعدة «${isolate(rule)}» على ${n} رسائل`,
        many: `تم تطبيق القاعدة «${isolate(rule)}» على ${n} رسالة`,
        other: `تم تطبيق القاعدة «${isolate(rule)}» على ${n} رسالة`,
      })),
    unchanged: 'لم تحتج أي رسالة إلى تغيير',
  },
};
