### Simplified Chinese. The comments in ../en/lists.ftl explain the texts.

## The page of all lists

lists-index-title = 邮件列表
lists-index-heading = { $site } 的邮件列表
lists-index-incomplete = 目前无法显示部分列表。
lists-index-sign-in = 如果您在本站有账户，请<a>登录</a>以查看您的列表。
lists-index-own = 您的列表
lists-index-others = 其他列表
lists-index-empty = 没有公开的列表。
lists-role-member = 您的角色：成员。
lists-role-moderator = 您的角色：审核员。
lists-role-owner = 您的角色：所有者。
lists-archive-of = { $list } 的归档

## Around every page of a list

lists-all-lists = { $site } 的列表
lists-sign-in = 登录
lists-sign-out = 退出登录
lists-tabs = 此列表的页面
lists-about = 简介
lists-archive = 归档
lists-moderation = 审核
lists-members = 成员
lists-settings = 设置
lists-latest-posts = 最新帖子
lists-cancel = 取消
lists-to-the-list = 前往列表页面

## The first page of a list

lists-posting = 发帖
lists-posting-anyone = 任何人都可以写信至 <a>{ $list }</a>。
lists-posting-members = 成员可以写信至 <a>{ $list }</a>。
lists-posting-moderators = 此列表用于发布公告。只有审核员可以写信至 <a>{ $list }</a>。
lists-reading-public = 任何人都可以阅读帖子。
lists-reading-members = 成员可以阅读帖子。
lists-reading-owners = 只有所有者和审核员可以阅读以往的帖子。
lists-reading-off = 新帖子不会保存。
lists-owners = 所有者
lists-your-membership = 您的成员身份
lists-state-active = <strong>{ $address }</strong> 会收到每个帖子。
lists-state-digest = <strong>{ $address }</strong> 会收到摘要。
lists-state-paused = <strong>{ $address }</strong> 已暂停，不会收到帖子。
lists-state-disabled = <strong>{ $address }</strong> 不会收到帖子，因为发往该地址的邮件被退回。
lists-state-from-team = 该地址通过所在团队成为成员。
lists-membership-saved = 已保存：{ $state }
lists-pause = 暂停
lists-resume = 恢复
lists-get-each-post = 接收每个帖子
lists-get-daily-digest = 接收每日摘要
lists-get-weekly-digest = 接收每周摘要
lists-leave = 退出列表
lists-already-a-member = 已经是成员？
lists-sign-in-to-change = 如需暂停接收、改收摘要或退出列表，请<a>使用账户或邮件中的链接登录</a>。
lists-sign-in-first = 请先使用此地址登录。

## Joining and leaving

lists-join-heading = 加入
lists-join-another = 使用其他地址加入
lists-joining-open = 除非您已使用此地址登录，否则会收到一封带有确认链接的邮件。
lists-joining-confirm = 您会收到一封邮件，其中有用于确认地址的链接。
lists-joining-approve = 您确认地址后，审核员将处理您的申请。
lists-joining-closed = 只有所有者可以向此列表添加成员。请写信联系他们。
lists-your-address = 您的邮箱地址
lists-your-name = 您的姓名（可选）
lists-send-daily-digest = 向我发送每日摘要，而不是每个帖子
lists-send-weekly-digest = 向我发送每周摘要，而不是每个帖子
lists-join = 加入
lists-type-an-address = 请输入邮箱地址，例如 ann@example.org。
lists-joined = 您已成为成员。
lists-confirmation-sent = 请查收邮件。打开我们发给您的链接即可加入。
lists-awaits-approval = 审核员将处理您的申请。您会收到邮件通知。
lists-cannot-join = 此地址无法加入列表。请联系列表所有者。
lists-join-title = 加入列表
lists-join-question = 要以 { $address } 加入 { $list } 吗？
lists-confirmation-expired = 此链接已使用或已过期。如果您还不是成员，请重新申请加入。
lists-leave-title = 退出列表
lists-leave-question = 要停止 { $list } 发往 { $address } 的所有邮件吗？
lists-unsubscribe = 退订
lists-left = 您不会再收到此列表的邮件。
lists-left-already = 您已退出此列表。
lists-not-one-click = 此请求缺少 { $field }。

## Signing in

lists-sign-in-title = 登录
lists-with-account = 使用 { $site } 的账户
lists-sign-in-with-account = 使用您的账户登录
lists-with-other-address = 使用外部地址
lists-link-by-mail = 此列表的成员、审核员和所有者会通过邮件收到链接，无需密码。
lists-mail-me-a-link = 向我发送登录链接
lists-link-sent-title = 请查收邮件
lists-link-sent = 如果此地址属于列表的成员、审核员或所有者，邮件正发往该地址。
lists-link-expired = 此链接已过期或不完整。请重新申请。
lists-link-needs-account = 发往此地址的邮件会送达本站的一个账户。请先登录该账户，然后再次打开链接。
lists-sign-in-question = 要以 { $address } 登录此列表吗？
lists-for-owners = 此页面仅供列表所有者使用。
lists-for-moderators = 此页面仅供列表审核员使用。
lists-for-members = 此页面仅供列表成员使用。
lists-archive-for-members = 此归档仅供列表成员查看。
lists-archive-for-moderators = 此归档仅供列表所有者和审核员查看。
lists-file-has-addresses = 此文件含有邮箱地址，仅供成员和在本站有账户的人使用。

## The archive

lists-archive-empty = 还没有任何帖子。
lists-by-month = 按月份
lists-feed = Atom 订阅源
lists-latest-threads = 最新话题
lists-replies = { $count } 条回复，<a>最后回复：<bdi>{ $author }</bdi></a>
lists-older-threads = 更早的话题
lists-all-months = 所有月份
lists-download-mbox = 下载为 mbox
lists-month-empty = 该月没有帖子。
lists-older-posts = 更早的帖子
lists-later-posts = 之后的帖子
lists-thread-start = 前往话题开头
lists-in-reply-to = 回复 <bdi>{ $author }</bdi>
lists-quoted-lines = { $count } 行引用
lists-post-unreadable = 无法读取此帖子的正文。
lists-post-cut-in-archive = 其余内容过长，无法在页面中显示。成员可在当月的 mbox 文件中查看。
lists-whole-post = 阅读全文
lists-attachments = 附件
lists-unnamed-attachment = 附件
lists-unnamed-message = 邮件
lists-no-subject = （无主题）
lists-somebody = 某人
lists-address-hidden = 地址已隐藏
lists-remove-link = 移除…
lists-remove-title = 移除帖子
lists-remove-question = 要从归档中移除 { $author } 于 { $time } 发表的“{ $subject }”吗？成员仍会保留各自的副本，回复中也可能引用它。
lists-remove-post = 移除此帖子
lists-post-removed = 帖子已移除。

## Searching

lists-search-title = 搜索
lists-search-label = 搜索归档
lists-search = 搜索
lists-search-help = 查找主题或正文包含所有关键词的最新 { $count } 个帖子。短语请加引号。
lists-search-empty = 没有包含这些关键词的帖子。
lists-search-timeout = 搜索超时。请一分钟后重试，或改用不太常见的关键词。
lists-search-too-long = 搜索内容过长。最多可使用 { $count } 个关键词。
lists-search-needs-sign-in = 请登录后再搜索地址。

## Moderation

lists-requests = 加入申请（{ $count }）
lists-for-checked-requests = 对选中的申请
lists-admit = 同意
lists-decline = 拒绝
lists-held-posts = 待审帖子（{ $count }）
lists-nothing-held = 没有等待审核的帖子。
lists-all-held-posts = 所有待审帖子
lists-no-valid-address = 无有效地址
lists-may-be-forged = 可能是伪造的
lists-held-because = 待审。原因：{ $reason }。
lists-held-for-owners = 它是发给所有者的，不会发给成员。
lists-post-text = 帖子正文
lists-post-cut = 其余内容过长，无法在页面中显示。
lists-attached = 附件：<bdi>{ $name }</bdi>，{ $size }
lists-for-checked-posts = 对所有选中的帖子
lists-approve = 批准
lists-approve-author = 批准并放行该作者
lists-discard = 丢弃
lists-reject-or-ban = 拒绝或封禁
lists-reject-reason = 原因（告知地址已验证的作者）
lists-reject = 拒绝
lists-ban = 丢弃并封禁该作者
lists-approved = 已批准：{ $count }。
lists-approved-author = 已批准，并放行作者今后的帖子：{ $count }。
lists-rejected = 已拒绝：{ $count }。
lists-discarded = 已丢弃：{ $count }。
lists-banned = 已丢弃并封禁作者：{ $count }。
lists-admitted = 已同意：{ $count }。
lists-declined = 已拒绝：{ $count }。
lists-decided-before = 此前已处理：{ $count }。
lists-check-a-box = 请先至少选中一项。

## Why a post is held or rejected

lists-reason-loop = 它已经过此列表
lists-reason-automatic-reply = 它是退信或自动回复
lists-reason-banned = 作者已被封禁
lists-reason-only-moderators = 只有审核员可以在此列表发帖
lists-reason-only-members = 只有成员可以在此列表发帖
lists-reason-too-large = 它的大小为 { $size } kB，而此列表的上限为 { $limit } kB
lists-reason-spam = 它疑似垃圾邮件
lists-reason-no-author = 其 From 字段未指明唯一的作者
lists-reason-unproven = 无法证明它是作者本人发往此列表的
lists-reason-all-moderated = 目前所有帖子都需要审核
lists-reason-generated = 它是由程序生成的
lists-reason-member-moderated = 此成员的帖子需要审核
lists-reason-administrivia = 它像是发给列表的请求，例如要求退出
lists-reason-relay-limit = 其主机在一小时内发送了过多该作者的帖子
lists-reason-repeated = 此前已发送过 Message-ID 相同的帖子
lists-reason-unsendable = 它无法发送：{ $error }
lists-reason-moderator = 审核员拒绝了它

## Members

lists-member-count = 此列表有 { $count } 名成员。
lists-member-search = 地址、姓名，或“{ lists-member-paused }”“{ lists-member-disabled }”“{ lists-member-moderated }”等词语
lists-member-paused = 已暂停
lists-member-disabled = 已停用
lists-member-digest = 摘要
lists-member-moderated = 需审核
lists-member-from-team = 来自团队
lists-member-bounces = 退信：{ $reason }
lists-member-suspended = 该地址加入后可能已更换主人
lists-for-checked-members = 对选中的成员
lists-moderate = 设为需审核
lists-unmoderate = 取消审核
lists-remove = 移除
lists-no-match-yet = 目前还没有匹配的成员。
lists-no-match = 没有匹配的成员。
lists-more-members = 更多成员
lists-check-members = 请先选中成员。
lists-members-changed = 已更改：{ $count }。
lists-members-removed = 已移除：{ $count }。
lists-team-members-stay = 来自团队的成员会保留，并被暂停。
lists-add-members = 添加成员
lists-add-warning = 系统不会征求他们的同意。请只添加愿意接收这些邮件的人。
lists-add-addresses = 地址（仅地址，或“姓名 {"<"}地址{">"}”的形式）
lists-add-welcome = 向他们发送欢迎邮件
lists-add = 添加
lists-members-added = 已添加：{ $count }。
lists-add-how-many = 请输入 1 至 { $count } 个地址。
lists-add-invalid = 未添加任何人。以下内容不是地址：{ $addresses }
lists-add-existing = 已是成员：{ $addresses }
lists-add-banned = 因已被封禁而未添加：{ $addresses }
lists-add-own = 因属于列表本身而未添加：{ $addresses }
lists-and-more = { $addresses } 及另外 { $count } 个

## The page of settings

lists-settings-step-down = 即使我将不再是所有者也保存
lists-settings-save = 保存设置
lists-settings-saved = 设置已保存。
lists-settings-saved-no-owner = 设置已保存。您已不再是所有者。
lists-settings-team-is-fixed = 只有管理员可以设置团队。
lists-settings-conflict = 未保存：其他人在此期间更改了“{ $setting }”。再次保存将覆盖对方的值。
lists-settings-need-owner = 未保存：列表必须有所有者。
lists-settings-would-step-down = 未保存：您将不再是所有者。如果确实要这样做，请选中按钮上方的复选框。
lists-setting-refused = 设置“{ $setting }”被拒绝：{ $reason }。

## The label of each setting, and what it does

lists-setting-description = 描述
lists-setting-description-help = 一行文字，显示在列表名称旁。
lists-setting-info = 列表简介
lists-setting-info-help = 显示在列表页面上。
lists-setting-language = 语言
lists-setting-language-help = 用于摘要，以及发给语言未知者的邮件。默认为本站的语言。
lists-setting-owners = 所有者
lists-setting-owners-help = 可更改设置和成员，并进行审核。
lists-setting-moderators = 审核员
lists-setting-moderators-help = 负责处理待审帖子和加入申请。
lists-setting-listed = 在所有列表的页面上显示
lists-setting-listed-help = 未显示的列表仍可通过其地址访问。
lists-setting-archive = 归档
lists-setting-archive-help = 谁可以阅读以往的帖子。选择“关闭”则不保存新帖子。
lists-setting-join = 加入
lists-setting-join-help = 开放：已验证的地址可立即加入。需确认：通过邮件中的链接加入。需批准：由审核员决定。封闭：只有所有者可以添加成员。
lists-setting-team = 团队
lists-setting-team-help = 此团队的成员即为列表成员。只有管理员可以设置。
lists-setting-welcome = 欢迎词
lists-setting-welcome-help = 附加在发给新成员的邮件中。
lists-setting-banned = 封禁的发件人
lists-setting-banned-help = 他们既不能加入也不能发帖。每行一个地址、@域名或 ^表达式。
lists-setting-who-may-post = 谁可以发帖
lists-setting-who-may-post-help = 选择“审核员”时，列表用于发布公告。
lists-setting-accept-from = 也接受以下来源的帖子
lists-setting-accept-from-help = 每行一个地址、@域名或 ^表达式。也适用于在集群 relay_from 所列主机上生成的 cron 邮件和告警。
lists-setting-other-posts = 其他人的帖子
lists-setting-other-posts-help = 如何处理无权发帖者的帖子。
lists-setting-administrivia = 以帖子形式发送的请求
lists-setting-administrivia-help = 如何处理只是要求退出或加入的帖子，例如主题为 unsubscribe 的帖子。
lists-setting-moderate-new-members = 审核新成员的帖子
lists-setting-moderate-new-members-help = 他们的帖子将等待审核，直到所有者为该成员更改此设置。
lists-setting-moderate-all = 审核所有帖子
lists-setting-moderate-all-help = 适用于讨论过于激烈时。所有者和审核员仍可发帖。
lists-setting-paused = 暂停
lists-setting-paused-help = 帖子会被接受，并在暂停结束后发出。
lists-setting-size-limit = 大小上限
lists-setting-size-limit-help = 帖子的大小，以字节计，或带上 MB 等单位。0 表示不限。
lists-setting-large-posts = 超大帖子
lists-setting-large-posts-help = 如何处理超过大小上限的帖子。
lists-setting-subject-prefix = 主题前缀
lists-setting-subject-prefix-help = 例如 [news]。它会使作者的数字签名失效，因此可能需要改写 From。
lists-setting-footer = 页脚
lists-setting-footer-help = 附加在每个帖子下方。它同样会使作者的数字签名失效。
lists-setting-reply-to = 回复发往
lists-setting-reply-to-help = author（作者）、list（列表）或一个地址。后两者会使作者的数字签名失效。
lists-setting-rewrite-from = 改写 From
lists-setting-rewrite-from-help = 必要时：仅当副本无法通过 DMARC 时。未对齐时：作者的域名没有 DMARC 记录且该域名的签名均已失效时也改写。
lists-setting-digest = 摘要
lists-setting-digest-help = 选择摘要的成员多久收到一次。
lists-setting-bounce-days = 退信天数
lists-setting-bounce-days-help = 达到此天数后，成员会收到一封测试邮件；如果它也被退回，该成员将被停用。0 表示忽略退信。

## The values to choose from

lists-choice-yes = 是
lists-choice-no = 否
lists-choice-public = 公开
lists-choice-members = 成员
lists-choice-owners = 所有者
lists-choice-off = 关闭
lists-choice-open = 开放
lists-choice-confirm = 需确认
lists-choice-approve = 需批准
lists-choice-closed = 封闭
lists-choice-anyone = 任何人
lists-choice-moderators = 审核员
lists-choice-hold = 等待审核
lists-choice-reject = 拒绝
lists-choice-discard = 丢弃
lists-choice-accept = 接受
lists-choice-needed = 必要时
lists-choice-unaligned = 未对齐时
lists-choice-always = 始终
lists-choice-daily = 每天
lists-choice-weekly = 每周
lists-choice-site-language = 本站的语言

## What is wrong with the value of a setting

lists-value-too-long = 该值超过 { $count } 字节
lists-value-control-character = 该值含有换行符或控制字符
lists-value-no-number = { $value } 不是数字
lists-value-no-size = { $value } 不是 10 MB 这样的大小
lists-value-no-choice = { $value } 不是 { $choices } 中的任何一个
lists-value-no-address = { $value } 不是地址（{ $cause }）
lists-value-no-reply-target = { $value } 不是地址（{ $cause }），也不是 author 或 list
lists-value-no-pattern = { $value } 不是地址、@域名或 ^表达式
lists-value-no-expression = { $value } 不是有效的正则表达式，或者过大
lists-value-too-many-addresses = 地址超过 { $count } 个
lists-value-too-many-expressions = 正则表达式超过 { $count } 个

## Failures

lists-no-such-list = 此邮件列表不存在。
lists-no-such-member = 此成员不存在。
lists-no-such-request = 此加入申请不存在。
lists-no-such-link = 此链接不存在。
lists-no-such-held-post = 此待审帖子不存在。
lists-no-such-post = 此帖子不存在。
lists-no-such-thread = 此话题不存在。
lists-no-such-month = 此月份不存在。
lists-no-such-attachment = 此附件不存在。
lists-busy = 目前无法执行此操作。请一分钟后重试。
lists-too-many-mails = 您所在网络请求的邮件过多。请几分钟后重试。
lists-form-too-large = 此表单过大或无法读取。
lists-try-again = 请重试
lists-form-outdated = 此表单已过期，未做任何更改。请重新打开其页面。
lists-refused = 操作被拒绝：{ $reason }。
lists-refusal-too-many-requests = 等待此列表审核员处理的申请过多
lists-refusal-too-many-members = 一个邮件列表最多有 { $count } 名成员
lists-refusal-may-be-forged = 此帖子可能是伪造的，因此不会据此封禁 { $address }，请将其丢弃
lists-refusal-no-pattern = { $address } 无法写成匹配模式
lists-refusal-needs-upgrade = { $setting } 需要先完成升级：请运行 { $command }

## Mail that a list writes

lists-mail-confirm-subject = 请确认您要加入 { $list }
lists-mail-confirm = 有人申请将您的地址加入邮件列表 { $list }。
lists-mail-confirm-by-link = 如需加入，请回复此邮件或打开以下链接：
lists-mail-confirm-by-reply = 如需加入，请回复此邮件。
lists-mail-confirm-ignore = 如果不是您本人申请的，请忽略此邮件。该申请将在三天后失效。
lists-mail-welcome-subject = 欢迎加入 { $list }
lists-mail-welcome = 您已成为邮件列表 { $list } 的成员。
lists-mail-usage-post = 发帖：
lists-mail-usage-join = 加入：
lists-mail-usage-leave = 退出：
lists-mail-usage-owners = 所有者：
lists-mail-usage-web = 网页：
lists-mail-sign-in-subject = 登录 { $list }
lists-mail-sign-in = 请在一小时内打开以下链接，登录 { $list } 的页面：
lists-mail-sign-in-ignore = 如果不是您本人申请的，请忽略此邮件。请勿将链接转给他人。
lists-mail-held-subject = 您发往 { $list } 的帖子正在等待审核
lists-mail-held = 您的帖子“{ $subject }”正在等待 { $list } 的审核员处理。原因：{ $reason }。
lists-mail-held-advice = 请勿重复发送。
lists-mail-held-request = 您的帖子“{ $subject }”像是发给列表本身的请求，因此没有发给 { $list } 的成员，也未做任何更改。它正在等待审核。
lists-mail-held-request-advice = 如需退出或加入，请向下面的地址发送任意邮件。
lists-mail-rejected-subject = 您发往 { $list } 的帖子被拒绝
lists-mail-rejected = 您的帖子“{ $subject }”未发送到 { $list }。
lists-mail-reason = 原因：{ $reason }
lists-mail-moderation-subject = { $list } 需要审核员处理
lists-mail-moderation-posts = 待审帖子：{ $count }
lists-mail-moderation-requests = 加入申请：{ $count }
lists-mail-moderation-link = 请在此处理：
lists-mail-moderation-command = 管理员可用以下命令查看：
lists-mail-probe-subject = 来自 { $list } 的地址测试
lists-mail-probe = 邮件列表 { $list } 的部分帖子未能送达给您。此邮件用于测试您的地址。
lists-mail-probe-advice = 您能读到此邮件，说明您的地址正常，无需任何操作。
lists-mail-disabled-subject = { $address } 已在 { $list } 中停用
lists-mail-disabled = { $address } 将不再收到 { $list } 的邮件：该地址持续拒收。
lists-mail-last-reason = 最近一次的原因：{ $reason }
lists-mail-disabled-advice = 该地址仍是成员。您或该成员可以恢复接收邮件。
lists-mail-unreachable-subject = { $list } 的一位所有者收不到邮件
lists-mail-unreachable = { $address } 是邮件列表 { $list } 的所有者或审核员，而发往该地址的邮件投递失败。
lists-mail-unreachable-command = 以下命令可列出所有这些人：
lists-mail-roles-subject = { $list } 中的部分角色已终止
lists-mail-roles = 邮件列表 { $list } 中的以下角色已终止。其账户已被移除，或其地址可能已转给他人：
lists-mail-roles-owners = 所有者：
lists-mail-roles-moderators = 审核员：
lists-mail-roles-accepted = 也接受以下来源的帖子：
lists-mail-roles-members = 成员：
lists-mail-roles-advice = 如果该地址属于正确的人，请重新添加。
lists-mail-roles-no-owner = 此列表没有所有者。可用以下命令添加：

## Answers to requests

lists-mail-answer-subject = 邮件列表 { $list }
lists-answer-help = 以下是此列表的各个地址。
lists-answer-left = 您已退出列表，不会再收到它的邮件。
lists-answer-no-member = 您不是此列表的成员。
lists-answer-member-already = 您已经是成员。
lists-answer-asked-for-member = 有人申请将您的地址加入此列表。您已经是成员。
lists-answer-awaits-approval = 您的加入申请正在等待审核员处理。
lists-answer-cannot-join = 您无法自行加入此列表。请联系列表所有者。
lists-answer-declined = 审核员拒绝了您的加入申请。
lists-answer-use-account = 如需打开此列表的页面，请使用您的邮箱账户登录。

## Digests, and the From field of a copy

lists-digest-subject = { $name } 摘要：{ $count } 个帖子
lists-digest-contents = 发往 { $list } 的帖子：
lists-from-via = { $author }（通过 { $name }）
lists-from-unknown = 未知
