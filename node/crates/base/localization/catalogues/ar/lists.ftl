### Arabic. The comments in ../en/lists.ftl explain the texts.
### U+200E, the left-to-right mark, keeps what people type in its order.

## The page of all lists

lists-index-title = القوائم البريدية
lists-index-heading = القوائم البريدية في { $site }
lists-index-incomplete = يتعذّر عرض بعض القوائم حاليًا.
lists-index-sign-in = إن كان لديك حساب هنا، <a>سجّل الدخول</a> لرؤية قوائمك.
lists-index-own = قوائمك
lists-index-others = قوائم أخرى
lists-index-empty = لا توجد قوائم عامة.
lists-role-member = دورك: عضو.
lists-role-moderator = دورك: مشرف.
lists-role-owner = دورك: مالك.
lists-archive-of = الأرشيف الخاص بالقائمة { $list }

## Around every page of a list

lists-all-lists = القوائم في { $site }
lists-sign-in = تسجيل الدخول
lists-sign-out = تسجيل الخروج
lists-tabs = صفحات هذه القائمة
lists-about = نبذة
lists-archive = الأرشيف
lists-moderation = الإشراف
lists-members = الأعضاء
lists-settings = الإعدادات
lists-latest-posts = أحدث المنشورات
lists-cancel = إلغاء
lists-to-the-list = إلى صفحة القائمة

## The first page of a list

lists-posting = النشر
lists-posting-anyone = يمكن لأي شخص الكتابة إلى <a>{ $list }</a>.
lists-posting-members = يمكن للأعضاء الكتابة إلى <a>{ $list }</a>.
lists-posting-moderators = هذه القائمة للإعلانات. لا يكتب إلى <a>{ $list }</a> إلا مشرفوها.
lists-reading-public = يمكن لأي شخص قراءة المنشورات.
lists-reading-members = يمكن للأعضاء قراءة المنشورات.
lists-reading-owners = لا يقرأ المنشورات القديمة إلا المالكون والمشرفون.
lists-reading-off = لا تُحفظ المنشورات الجديدة.
lists-owners = المالكون
lists-your-membership = عضويتك
lists-state-active = يتلقى <strong>{ $address }</strong> كل منشور.
lists-state-digest = يتلقى <strong>{ $address }</strong> الملخصات.
lists-state-paused = العنوان <strong>{ $address }</strong> متوقف مؤقتًا ولا يتلقى منشورات.
lists-state-disabled = لا يتلقى <strong>{ $address }</strong> منشورات لأن البريد المرسل إليه ارتدّ.
lists-state-from-team = وهو عضو عن طريق فريقه.
lists-membership-saved = تم الحفظ: { $state }
lists-pause = إيقاف مؤقت
lists-resume = استئناف
lists-get-each-post = تلقي كل منشور
lists-get-daily-digest = تلقي ملخص يومي
lists-get-weekly-digest = تلقي ملخص أسبوعي
lists-leave = مغادرة القائمة
lists-already-a-member = هل أنت عضو بالفعل؟
lists-sign-in-to-change = لإيقاف بريدك مؤقتًا أو تلقي الملخصات أو المغادرة، <a>سجّل الدخول بحسابك أو برابط يصلك بالبريد</a>.
lists-sign-in-first = سجّل الدخول بهذا العنوان أولًا.

## Joining and leaving

lists-join-heading = الانضمام
lists-join-another = الانضمام بعنوان آخر
lists-joining-open = ما لم تكن قد سجّلت الدخول بهذا العنوان، ستصلك رسالة فيها رابط لتأكيده.
lists-joining-confirm = ستصلك رسالة فيها رابط لتأكيد عنوانك.
lists-joining-approve = بعد أن تؤكد عنوانك، يبتّ أحد المشرفين في طلبك.
lists-joining-closed = لا يضيف الأعضاء إلى هذه القائمة إلا مالكوها. راسلهم.
lists-your-address = عنوان بريدك الإلكتروني
lists-your-name = اسمك (اختياري)
lists-send-daily-digest = أرسلوا إليّ ملخصًا يوميًا بدلًا من كل منشور
lists-send-weekly-digest = أرسلوا إليّ ملخصًا أسبوعيًا بدلًا من كل منشور
lists-join = انضمام
lists-type-an-address = اكتب عنوان بريد إلكتروني، مثل ann@example.org.
lists-joined = أصبحت عضوًا الآن.
lists-confirmation-sent = تفقّد بريدك. للانضمام، افتح الرابط الذي أرسلناه إليك.
lists-awaits-approval = سيبتّ أحد المشرفين في طلبك. وستصلك رسالة بذلك.
lists-cannot-join = لا يمكن لهذا العنوان الانضمام إلى القائمة. تواصل مع مالكيها.
lists-join-title = الانضمام إلى القائمة
lists-join-question = هل تريد الانضمام إلى { $list } بالعنوان { $address }؟
lists-confirmation-expired = هذا الرابط مستخدم أو منتهي الصلاحية. إن لم تصبح عضوًا بعد فاطلب الانضمام مرة أخرى.
lists-leave-title = مغادرة القائمة
lists-leave-question = هل تريد إيقاف كل البريد من { $list } إلى { $address }؟
lists-unsubscribe = إلغاء الاشتراك
lists-left = لن يصلك بريد من هذه القائمة بعد الآن.
lists-left-already = سبق أن غادرت هذه القائمة.
lists-not-one-click = ينقص هذا الطلبَ { $field }.

## Signing in

lists-sign-in-title = تسجيل الدخول
lists-with-account = بحساب في { $site }
lists-sign-in-with-account = تسجيل الدخول بحسابك
lists-with-other-address = بعنوان خارجي
lists-link-by-mail = يتلقى أعضاء هذه القائمة ومشرفوها ومالكوها رابطًا بالبريد، ولا يحتاجون إلى كلمة مرور.
lists-mail-me-a-link = إرسال رابط تسجيل الدخول إلى بريدي
lists-link-sent-title = تفقّد بريدك
lists-link-sent = إن كان هذا العنوان لعضو في القائمة أو مشرف عليها أو مالك لها، فهناك رسالة في طريقها إليه.
lists-link-expired = هذا الرابط منتهي الصلاحية أو ناقص. اطلب رابطًا جديدًا.
lists-link-needs-account = يصل بريد هذا العنوان إلى حساب هنا. سجّل الدخول بذلك الحساب ثم افتح الرابط مرة أخرى.
lists-sign-in-question = هل تريد تسجيل الدخول إلى هذه القائمة بالعنوان { $address }؟
lists-for-owners = هذه الصفحة لمالكي القائمة.
lists-for-moderators = هذه الصفحة لمشرفي القائمة.
lists-for-members = هذه الصفحة لأعضاء القائمة.
lists-archive-for-members = هذا الأرشيف لأعضاء القائمة.
lists-archive-for-moderators = هذا الأرشيف لمالكي القائمة ومشرفيها.
lists-file-has-addresses = يحتوي هذا الملف على عناوين بريد. وهو للأعضاء ولمن لديهم حساب هنا.

## The archive

lists-archive-empty = لم يُنشر شيء بعد.
lists-by-month = حسب الشهر
lists-feed = خلاصة Atom
lists-latest-threads = أحدث النقاشات
lists-replies = { $count ->
    [zero] { $count } رد، <a>الأخير من <bdi>{ $author }</bdi></a>
    [one] رد واحد، <a>الأخير من <bdi>{ $author }</bdi></a>
    [two] ردّان، <a>الأخير من <bdi>{ $author }</bdi></a>
    [few] { $count } ردود، <a>الأخير من <bdi>{ $author }</bdi></a>
    [many] { $count } ردًا، <a>الأخير من <bdi>{ $author }</bdi></a>
   *[other] { $count } رد، <a>الأخير من <bdi>{ $author }</bdi></a>
}
lists-older-threads = نقاشات أقدم
lists-all-months = كل الأشهر
lists-download-mbox = تنزيل بصيغة mbox
lists-month-empty = لم يُنشر شيء في هذا الشهر.
lists-older-posts = منشورات أقدم
lists-later-posts = منشورات أحدث
lists-thread-start = إلى بداية النقاش
lists-in-reply-to = ردًا على <bdi>{ $author }</bdi>
lists-quoted-lines = { $count ->
    [zero] { $count } سطر مقتبس
    [one] سطر مقتبس واحد
    [two] سطران مقتبسان
    [few] { $count } أسطر مقتبسة
    [many] { $count } سطرًا مقتبسًا
   *[other] { $count } سطر مقتبس
}
lists-post-unreadable = تتعذّر قراءة نص هذا المنشور.
lists-post-cut-in-archive = البقية أطول من أن تُعرض في صفحة. يجدها الأعضاء في ملف mbox الخاص بشهرها.
lists-whole-post = قراءة المنشور كاملًا
lists-attachments = المرفقات
lists-unnamed-attachment = مرفق
lists-unnamed-message = رسالة
lists-no-subject = (بلا موضوع)
lists-somebody = شخص ما
lists-address-hidden = العنوان مخفي
lists-remove-link = إزالة…
lists-remove-title = إزالة منشور
lists-remove-question = هل تريد إزالة «{ $subject }» الذي كتبه { $author } بتاريخ { $time } من الأرشيف؟ سيحتفظ الأعضاء بنسخهم، وقد تقتبس منه الردود.
lists-remove-post = إزالة المنشور
lists-post-removed = أُزيل المنشور.

## Searching

lists-search-title = البحث
lists-search-label = البحث في الأرشيف
lists-search = بحث
lists-search-help = { $count ->
    [zero] يعثر على أحدث { $count } منشور مما ترد كل الكلمات في موضوعه أو نصه. ضع العبارة بين علامتي اقتباس.
    [one] يعثر على أحدث منشور مما ترد كل الكلمات في موضوعه أو نصه. ضع العبارة بين علامتي اقتباس.
    [two] يعثر على أحدث منشورين مما ترد كل الكلمات في موضوعه أو نصه. ضع العبارة بين علامتي اقتباس.
    [few] يعثر على أحدث { $count } منشورات مما ترد كل الكلمات في موضوعه أو نصه. ضع العبارة بين علامتي اقتباس.
    [many] يعثر على أحدث { $count } منشورًا مما ترد كل الكلمات في موضوعه أو نصه. ضع العبارة بين علامتي اقتباس.
   *[other] يعثر على أحدث { $count } منشور مما ترد كل الكلمات في موضوعه أو نصه. ضع العبارة بين علامتي اقتباس.
}
lists-search-empty = لا يوجد منشور يحتوي على هذه الكلمات.
lists-search-timeout = استغرق البحث وقتًا طويلًا. حاول مرة أخرى بعد دقيقة، أو بكلمات أقل شيوعًا.
lists-search-too-long = { $count ->
    [zero] نص البحث طويل جدًا. استخدم ما لا يزيد على { $count } كلمة.
    [one] نص البحث طويل جدًا. استخدم ما لا يزيد على كلمة واحدة.
    [two] نص البحث طويل جدًا. استخدم ما لا يزيد على كلمتين.
    [few] نص البحث طويل جدًا. استخدم ما لا يزيد على { $count } كلمات.
    [many] نص البحث طويل جدًا. استخدم ما لا يزيد على { $count } كلمة.
   *[other] نص البحث طويل جدًا. استخدم ما لا يزيد على { $count } كلمة.
}
lists-search-needs-sign-in = سجّل الدخول للبحث عن العناوين.

## Moderation

lists-requests = طلبات الانضمام ({ $count })
lists-for-checked-requests = للطلبات المحددة
lists-admit = قبول
lists-decline = رفض
lists-held-posts = المنشورات المحتجزة ({ $count })
lists-nothing-held = لا يوجد منشور بانتظار مشرف.
lists-all-held-posts = كل المنشورات المحتجزة
lists-no-valid-address = لا يوجد عنوان صالح
lists-may-be-forged = قد يكون مزوّرًا
lists-held-because = محتجز. السبب: { $reason }.
lists-held-for-owners = وهو موجّه إلى المالكين ولن يصل إلى الأعضاء.
lists-post-text = نص المنشور
lists-post-cut = البقية أطول من أن تُعرض في صفحة.
lists-attached = مرفق: <bdi>{ $name }</bdi>، { $size }
lists-for-checked-posts = لكل المنشورات المحددة
lists-approve = موافقة
lists-approve-author = موافقة مع السماح للكاتب
lists-discard = تجاهل
lists-reject-or-ban = رفض أو حظر
lists-reject-reason = السبب، للكاتب الذي ثبتت صحة عنوانه
lists-reject = رفض
lists-ban = تجاهل مع حظر الكاتب
lists-approved = تمت الموافقة: { $count }.
lists-approved-author = تمت الموافقة، مع منشورات الكاتب اللاحقة: { $count }.
lists-rejected = تم الرفض: { $count }.
lists-discarded = تم التجاهل: { $count }.
lists-banned = تم التجاهل مع حظر الكاتب: { $count }.
lists-admitted = تم القبول: { $count }.
lists-declined = تم الرفض: { $count }.
lists-decided-before = سبق البتّ فيها: { $count }.
lists-check-a-box = حدّد مربعًا واحدًا على الأقل أولًا.

## Why a post is held or rejected

lists-reason-loop = سبق أن مرّ المنشور بهذه القائمة
lists-reason-automatic-reply = المنشور رسالة مرتدة أو رد تلقائي
lists-reason-banned = الكاتب محظور
lists-reason-only-moderators = النشر في هذه القائمة مقصور على المشرفين
lists-reason-only-members = النشر في هذه القائمة مقصور على الأعضاء
lists-reason-too-large = حجم المنشور { $size } كيلوبايت، وحد هذه القائمة { $limit } كيلوبايت
lists-reason-spam = يبدو المنشور بريدًا مزعجًا
lists-reason-no-author = لا يحدد حقل From كاتبًا واحدًا
lists-reason-unproven = لا شيء يثبت أن الكاتب هو من أرسله إلى هذه القائمة
lists-reason-all-moderated = كل المنشورات خاضعة للإشراف حاليًا
lists-reason-generated = المنشور من إنشاء برنامج
lists-reason-member-moderated = منشورات هذا العضو خاضعة للإشراف
lists-reason-administrivia = يبدو المنشور طلبًا موجّهًا إلى القائمة، كطلب مغادرتها
lists-reason-relay-limit = أرسل مضيفه منشورات كثيرة جدًا لهذا الكاتب خلال ساعة
lists-reason-repeated = سبق إرسال منشور يحمل Message-ID نفسه
lists-reason-unsendable = يتعذّر إرسال المنشور: { $error }
lists-reason-moderator = رفضه أحد المشرفين

## Members

lists-member-count = { $count ->
    [zero] لا يوجد أعضاء في هذه القائمة.
    [one] في هذه القائمة عضو واحد.
    [two] في هذه القائمة عضوان.
    [few] في هذه القائمة { $count } أعضاء.
    [many] في هذه القائمة { $count } عضوًا.
   *[other] في هذه القائمة { $count } عضو.
}
lists-member-search = عنوان أو اسم أو كلمة مثل «{ lists-member-paused }» أو «{ lists-member-disabled }» أو «{ lists-member-moderated }»
lists-member-paused = متوقف مؤقتًا
lists-member-disabled = معطّل
lists-member-digest = ملخص
lists-member-moderated = خاضع للإشراف
lists-member-from-team = من الفريق
lists-member-bounces = ارتداد: { $reason }
lists-member-suspended = ربما انتقل العنوان إلى شخص آخر منذ انضمامه
lists-for-checked-members = للأعضاء المحددين
lists-moderate = إخضاع للإشراف
lists-unmoderate = إيقاف الإشراف
lists-remove = إزالة
lists-no-match-yet = لم يُعثر على عضو مطابق حتى الآن.
lists-no-match = لا يوجد عضو مطابق.
lists-more-members = المزيد من الأعضاء
lists-check-members = حدّد الأعضاء أولًا.
lists-members-changed = تم التغيير: { $count }.
lists-members-removed = تمت الإزالة: { $count }.
lists-team-members-stay = يبقى الأعضاء القادمون من الفريق، ويُوقف بريدهم مؤقتًا.
lists-add-members = إضافة أعضاء
lists-add-warning = لن تُطلب موافقتهم. لا تضف إلا من يريد هذا البريد.
lists-add-addresses = العناوين، كل عنوان وحده أو بالصيغة: الاسم {"<"}العنوان{">"}
lists-add-welcome = إرسال رسالة الترحيب إليهم
lists-add = إضافة
lists-members-added = تمت الإضافة: { $count }.
lists-add-how-many = { $count ->
    [zero] اكتب من 1 إلى { $count } عنوان.
    [one] اكتب عنوانًا واحدًا.
    [two] اكتب عنوانًا أو عنوانين.
    [few] اكتب من 1 إلى { $count } عناوين.
    [many] اكتب من 1 إلى { $count } عنوانًا.
   *[other] اكتب من 1 إلى { $count } عنوان.
}
lists-add-invalid = لم يُضف أحد. هذه ليست عناوين: { $addresses }
lists-add-existing = أعضاء بالفعل: { $addresses }
lists-add-banned = لم تُضف لأنها محظورة: { $addresses }
lists-add-own = لم تُضف لأنها من عناوين القائمة نفسها: { $addresses }
lists-and-more = { $addresses }، و{ $count } غيرها

## The page of settings

lists-settings-step-down = الحفظ حتى لو لم أعد مالكًا بعده
lists-settings-save = حفظ الإعدادات
lists-settings-saved = حُفظت الإعدادات.
lists-settings-saved-no-owner = حُفظت الإعدادات. لم تعد مالكًا.
lists-settings-team-is-fixed = لا يعيّن الفريق إلا مسؤول.
lists-settings-conflict = لم يُحفظ شيء: غيّر شخص آخر «{ $setting }» في هذه الأثناء. احفظ مرة أخرى لاستبدال قيمته.
lists-settings-need-owner = لم يُحفظ شيء: لا بد للقائمة من مالك.
lists-settings-would-step-down = لم يُحفظ شيء: لن تبقى مالكًا بعد هذا التغيير. إن أردت ذلك فحدّد المربع الذي فوق الزر.
lists-setting-refused = رُفض الإعداد «{ $setting }»: { $reason }.

## The label of each setting, and what it does

lists-setting-description = الوصف
lists-setting-description-help = سطر واحد يظهر بجانب اسم القائمة.
lists-setting-info = نبذة عن القائمة
lists-setting-info-help = تظهر في صفحة القائمة.
lists-setting-language = اللغة
lists-setting-language-help = للملخصات وللبريد المرسل إلى من لا تُعرف لغتهم. وهي افتراضيًا لغة الخدمة.
lists-setting-owners = المالكون
lists-setting-owners-help = يغيّرون الإعدادات والأعضاء، ويتولون الإشراف.
lists-setting-moderators = المشرفون
lists-setting-moderators-help = يبتّون في المنشورات المحتجزة وطلبات الانضمام.
lists-setting-listed = العرض في صفحة كل القوائم
lists-setting-listed-help = يظل الوصول إلى القائمة غير المعروضة ممكنًا بعنوانها.
lists-setting-archive = الأرشيف
lists-setting-archive-help = من يمكنه قراءة المنشورات القديمة. عند اختيار «متوقف» لا تُحفظ المنشورات الجديدة.
lists-setting-join = الانضمام
lists-setting-join-help = مفتوح: فورًا للعنوان الذي ثبتت صحته. بالتأكيد عبر البريد: برابط في رسالة. بالموافقة: يقرر أحد المشرفين. مغلق: لا يضيف الأعضاء إلا المالكون.
lists-setting-team = الفريق
lists-setting-team-help = أعضاء هذا الفريق أعضاء في القائمة. ولا يعيّنه إلا مسؤول.
lists-setting-welcome = نص الترحيب
lists-setting-welcome-help = يُضاف إلى الرسالة التي يتلقاها الأعضاء الجدد.
lists-setting-banned = المرسِلون المحظورون
lists-setting-banned-help = لا يمكنهم الانضمام ولا النشر. في كل سطر عنوان أو {"\u200E"}@domain أو {"\u200E"}^expression.
lists-setting-who-may-post = من يمكنه النشر
lists-setting-who-may-post-help = عند اختيار «المشرفون» تصبح القائمة للإعلانات.
lists-setting-accept-from = قبول المنشورات أيضًا من
lists-setting-accept-from-help = في كل سطر عنوان أو {"\u200E"}@domain أو {"\u200E"}^expression. ويشمل ذلك بريد cron والتنبيهات المنشأة على مضيف مذكور في relay_from الخاص بالعنقود.
lists-setting-other-posts = منشورات الآخرين
lists-setting-other-posts-help = ما يحدث لمنشور لا يحق لكاتبه النشر.
lists-setting-administrivia = الطلبات المرسلة كمنشورات
lists-setting-administrivia-help = ما يحدث لمنشور لا يطلب إلا المغادرة أو الانضمام، كمنشور موضوعه unsubscribe.
lists-setting-moderate-new-members = إخضاع الأعضاء الجدد للإشراف
lists-setting-moderate-new-members-help = تُحتجز منشوراتهم إلى أن يغيّر أحد المالكين ذلك للعضو.
lists-setting-moderate-all = إخضاع كل المنشورات للإشراف
lists-setting-moderate-all-help = للنقاشات المحتدمة. يظل بإمكان المالكين والمشرفين النشر.
lists-setting-paused = متوقفة مؤقتًا
lists-setting-paused-help = تُقبل المنشورات وتُرسل عند انتهاء التوقف.
lists-setting-size-limit = الحد الأقصى للحجم
lists-setting-size-limit-help = حجم المنشور بالبايت، أو بوحدة مثل MB. القيمة 0 تعني بلا حد.
lists-setting-large-posts = المنشورات الأكبر
lists-setting-large-posts-help = ما يحدث لمنشور يتجاوز الحد الأقصى للحجم.
lists-setting-subject-prefix = بادئة الموضوع
lists-setting-subject-prefix-help = مثل [أخبار]. وهي تُبطل توقيع الكاتب، لذا قد تلزم إعادة كتابة From.
lists-setting-footer = التذييل
lists-setting-footer-help = يُضاف أسفل كل منشور. وهو أيضًا يُبطل توقيع الكاتب.
lists-setting-reply-to = وجهة الردود
lists-setting-reply-to-help = اكتب author (الكاتب) أو list (القائمة) أو عنوانًا. الخياران الأخيران يُبطلان توقيع الكاتب.
lists-setting-rewrite-from = إعادة كتابة From
lists-setting-rewrite-from-help = عند الحاجة: فقط إذا كانت النسخة ستفشل في فحص DMARC. عند عدم التطابق: وأيضًا إذا لم يكن لنطاق الكاتب سجل DMARC ولم يبقَ له توقيع صالح.
lists-setting-digest = الملخصات
lists-setting-digest-help = عدد مرات إرسال الملخص إلى الأعضاء الذين يطلبونه.
lists-setting-bounce-days = أيام الارتداد
lists-setting-bounce-days-help = بعد هذا العدد من الأيام يتلقى العضو رسالة اختبار، ويُعطَّل إن ارتدّت هي أيضًا. القيمة 0 تتجاهل الارتداد.

## The values to choose from

lists-choice-yes = نعم
lists-choice-no = لا
lists-choice-public = عام
lists-choice-members = الأعضاء
lists-choice-owners = المالكون
lists-choice-off = متوقف
lists-choice-open = مفتوح
lists-choice-confirm = بالتأكيد عبر البريد
lists-choice-approve = بالموافقة
lists-choice-closed = مغلق
lists-choice-anyone = أي شخص
lists-choice-moderators = المشرفون
lists-choice-hold = احتجاز
lists-choice-reject = رفض
lists-choice-discard = تجاهل
lists-choice-accept = قبول
lists-choice-needed = عند الحاجة
lists-choice-unaligned = عند عدم التطابق
lists-choice-always = دائمًا
lists-choice-daily = يوميًا
lists-choice-weekly = أسبوعيًا
lists-choice-site-language = لغة الخدمة

## What is wrong with the value of a setting

lists-value-too-long = القيمة أطول من { $count } بايت
lists-value-control-character = تحتوي القيمة على فاصل أسطر أو حرف تحكم
lists-value-no-number = القيمة { $value } ليست رقمًا
lists-value-no-size = القيمة { $value } ليست حجمًا مثل {"\u200E"}10 MB
lists-value-no-choice = القيمة { $value } ليست من بين { $choices }
lists-value-no-address = القيمة { $value } ليست عنوانًا ({ $cause })
lists-value-no-reply-target = القيمة { $value } ليست عنوانًا ({ $cause })، وليست author ولا list
lists-value-no-pattern = القيمة { $value } ليست عنوانًا ولا {"\u200E"}@domain ولا {"\u200E"}^expression
lists-value-no-expression = القيمة { $value } ليست تعبيرًا نمطيًا صالحًا، أو أنها كبيرة جدًا
lists-value-too-many-addresses = عدد العناوين يزيد على { $count }
lists-value-too-many-expressions = عدد التعبيرات النمطية يزيد على { $count }

## Failures

lists-no-such-list = هذه القائمة البريدية غير موجودة.
lists-no-such-member = هذا العضو غير موجود.
lists-no-such-request = طلب الانضمام هذا غير موجود.
lists-no-such-link = هذا الرابط غير موجود.
lists-no-such-held-post = هذا المنشور المحتجز غير موجود.
lists-no-such-post = هذا المنشور غير موجود.
lists-no-such-thread = هذا النقاش غير موجود.
lists-no-such-month = هذا الشهر غير موجود.
lists-no-such-attachment = هذا المرفق غير موجود.
lists-busy = يتعذّر تنفيذ ذلك حاليًا. حاول مرة أخرى بعد دقيقة.
lists-too-many-mails = طلبت شبكتك رسائل كثيرة جدًا. حاول مرة أخرى بعد بضع دقائق.
lists-form-too-large = هذا النموذج كبير جدًا أو تتعذّر قراءته.
lists-try-again = حاول مرة أخرى
lists-form-outdated = هذا النموذج قديم ولم يغيّر شيئًا. افتح صفحته مرة أخرى.
lists-refused = رُفض ذلك: { $reason }.
lists-refusal-too-many-requests = هناك طلبات كثيرة جدًا بانتظار مشرفي هذه القائمة
lists-refusal-too-many-members = الحد الأقصى لعدد أعضاء القائمة البريدية هو { $count }
lists-refusal-may-be-forged = قد يكون المنشور مزوّرًا، لذا لن يُحظر { $address } بسببه: تجاهله
lists-refusal-no-pattern = لا يمكن كتابة { $address } كنمط
lists-refusal-needs-upgrade = يتطلب { $setting } اكتمال الترقية: شغّل { $command }

## Mail that a list writes

lists-mail-confirm-subject = أكّد رغبتك في الانضمام إلى { $list }
lists-mail-confirm = طلب أحدهم إضافة عنوانك إلى القائمة البريدية { $list }.
lists-mail-confirm-by-link = للانضمام، ردّ على هذه الرسالة أو افتح هذا الرابط:
lists-mail-confirm-by-reply = للانضمام، ردّ على هذه الرسالة.
lists-mail-confirm-ignore = إن لم تكن أنت فتجاهل هذه الرسالة. تنتهي صلاحية الطلب بعد ثلاثة أيام.
lists-mail-welcome-subject = مرحبًا بك في { $list }
lists-mail-welcome = أصبحت الآن عضوًا في القائمة البريدية { $list }.
lists-mail-usage-post = النشر:
lists-mail-usage-join = الانضمام:
lists-mail-usage-leave = المغادرة:
lists-mail-usage-owners = المالكون:
lists-mail-usage-web = على الويب:
lists-mail-sign-in-subject = تسجيل الدخول إلى { $list }
lists-mail-sign-in = افتح هذا الرابط خلال ساعة لتسجيل الدخول إلى صفحات { $list }:
lists-mail-sign-in-ignore = إن لم تطلبه فتجاهل هذه الرسالة. لا تعطِ الرابط لأحد.
lists-mail-held-subject = منشورك إلى { $list } بانتظار مشرف
lists-mail-held = منشورك «{ $subject }» بانتظار أحد مشرفي { $list }. السبب: { $reason }.
lists-mail-held-advice = لا ترسله مرة أخرى.
lists-mail-held-request = يبدو منشورك «{ $subject }» طلبًا موجّهًا إلى القائمة نفسها، لذا لم يُرسل إلى أعضاء { $list } ولم يغيّر شيئًا. وهو بانتظار مشرف.
lists-mail-held-request-advice = للمغادرة أو الانضمام، أرسل أي رسالة إلى العنوان أدناه.
lists-mail-rejected-subject = رُفض منشورك إلى { $list }
lists-mail-rejected = لم يُرسل منشورك «{ $subject }» إلى { $list }.
lists-mail-reason = السبب: { $reason }
lists-mail-moderation-subject = القائمة { $list } بحاجة إلى مشرف
lists-mail-moderation-posts = المنشورات المنتظرة: { $count }
lists-mail-moderation-requests = طلبات الانضمام: { $count }
lists-mail-moderation-link = يمكنك البتّ فيها هنا:
lists-mail-moderation-command = يمكن للمسؤول عرضها بالأمر:
lists-mail-probe-subject = اختبار لعنوانك من { $list }
lists-mail-probe = تعذّر تسليم بعض منشورات القائمة البريدية { $list } إليك. هذه الرسالة لاختبار عنوانك.
lists-mail-probe-advice = ما دمت تقرؤها فعنوانك يعمل، ولا يلزمك فعل شيء.
lists-mail-disabled-subject = تم تعطيل { $address } في { $list }
lists-mail-disabled = لن يتلقى { $address } بريدًا من { $list } بعد الآن: فالعنوان يرفضه باستمرار.
lists-mail-last-reason = آخر سبب: { $reason }
lists-mail-disabled-advice = ما زال العنوان عضوًا. يمكنك أنت أو العضو استئناف بريده.
lists-mail-unreachable-subject = أحد مالكي { $list } لا يتلقى البريد
lists-mail-unreachable = العنوان { $address } لمالك أو مشرف في القائمة البريدية { $list }، وقد فشل إرسال البريد إليه.
lists-mail-unreachable-command = يعرضهم هذا الأمر جميعًا:
lists-mail-roles-subject = توقفت أدوار في { $list }
lists-mail-roles = توقفت هذه الأدوار في القائمة البريدية { $list }. فقد أُزيل حسابها، أو ربما انتقل عنوانها إلى شخص آخر:
lists-mail-roles-owners = المالكون:
lists-mail-roles-moderators = المشرفون:
lists-mail-roles-accepted = قبول المنشورات أيضًا من:
lists-mail-roles-members = الأعضاء:
lists-mail-roles-advice = إن كان العنوان للشخص الصحيح فأضفه مرة أخرى.
lists-mail-roles-no-owner = ليس للقائمة مالك. يضيف هذا الأمر مالكًا:

## Answers to requests

lists-mail-answer-subject = القائمة البريدية { $list }
lists-answer-help = هذه عناوين القائمة.
lists-answer-left = لقد غادرت القائمة، ولن يصلك منها بريد بعد الآن.
lists-answer-no-member = لست عضوًا في القائمة.
lists-answer-member-already = أنت عضو بالفعل.
lists-answer-asked-for-member = طلب أحدهم إضافة عنوانك إلى هذه القائمة. أنت عضو بالفعل.
lists-answer-awaits-approval = طلب انضمامك بانتظار مشرف.
lists-answer-cannot-join = لا يمكنك الانضمام إلى هذه القائمة بنفسك. تواصل مع مالكيها.
lists-answer-declined = رفض أحد المشرفين طلب انضمامك.
lists-answer-use-account = لفتح صفحات هذه القائمة، سجّل الدخول بحساب بريدك.

## Digests, and the From field of a copy

lists-digest-subject = { $count ->
    [zero] ملخص { $name }: { $count } منشور
    [one] ملخص { $name }: منشور واحد
    [two] ملخص { $name }: منشوران
    [few] ملخص { $name }: { $count } منشورات
    [many] ملخص { $name }: { $count } منشورًا
   *[other] ملخص { $name }: { $count } منشور
}
lists-digest-contents = المنشورات المرسلة إلى { $list }:
lists-from-via = { $author } عبر { $name }
lists-from-unknown = غير معروف
