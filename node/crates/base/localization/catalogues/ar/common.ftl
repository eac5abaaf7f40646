### Arabic. The comments in ../en/common.ftl explain the texts.

## Dates

common-date = { $day } { $month } { $year }
common-date-short = { $day } { $month } { $year }
common-month-of-year = { $month } { $year }
common-date-time = { $date }، { $time }
common-date-time-zone = { $date }، { $time } { $zone }
common-month-in-date = { $month ->
    [1] يناير
    [2] فبراير
    [3] مارس
    [4] أبريل
    [5] مايو
    [6] يونيو
    [7] يوليو
    [8] أغسطس
    [9] سبتمبر
    [10] أكتوبر
    [11] نوفمبر
   *[12] ديسمبر
}
common-month-alone = { $month ->
    [1] يناير
    [2] فبراير
    [3] مارس
    [4] أبريل
    [5] مايو
    [6] يونيو
    [7] يوليو
    [8] أغسطس
    [9] سبتمبر
    [10] أكتوبر
    [11] نوفمبر
   *[12] ديسمبر
}
common-month-short = { $month ->
    [1] يناير
    [2] فبراير
    [3] مارس
    [4] أبريل
    [5] مايو
    [6] يونيو
    [7] يوليو
    [8] أغسطس
    [9] سبتمبر
    [10] أكتوبر
    [11] نوفمبر
   *[12] ديسمبر
}

## Sizes, in binary units

common-size-bytes = { $amount } بايت
common-size-kibibytes = { $amount } كيبيبايت
common-size-mebibytes = { $amount } ميبيبايت
common-size-gibibytes = { $amount } غيبيبايت
common-size-tebibytes = { $amount } تيبيبايت

## All pages

common-help = المساعدة:
common-back-to-service-page = العودة إلى صفحة الخدمة

## Error pages

common-error-back = العودة إلى الصفحة الرئيسية
common-error-not-found = هذه الصفحة غير موجودة.
common-error-internal = حدث خطأ في هذا الخادم.
common-error-other-site = ورد هذا النموذج من موقع آخر. لم يتغير شيء.
common-error-unreadable-form = تتعذّر قراءة هذا النموذج.
common-error-timeout = استغرق ذلك وقتًا طويلًا. حاول مرة أخرى.
common-error-too-many-requests = { $sender ->
    [network] أرسلت شبكتك طلبات كثيرة جدًا. حاول مرة أخرى بعد بضع ثوانٍ.
   *[account] أرسل حسابك طلبات كثيرة جدًا. حاول مرة أخرى بعد بضع ثوانٍ.
}
common-status-bad-request = طلب غير صالح
common-status-forbidden = الوصول ممنوع
common-status-not-found = غير موجود
common-status-too-large = الطلب كبير جدًا
common-status-too-many-requests = طلبات كثيرة جدًا
common-status-internal = خطأ داخلي في الخادم
common-status-unavailable = الخدمة غير متاحة
common-status-other = خطأ

common-calendar-busy = مشغول
