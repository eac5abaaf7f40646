### Japanese. The comments in ../en/lists.ftl explain the texts.

## The page of all lists

lists-index-title = メーリングリスト
lists-index-heading = { $site }のメーリングリスト
lists-index-incomplete = 現在、一部のリストを表示できません。
lists-index-sign-in = アカウントをお持ちの場合は、<a>ログイン</a>すると参加中のリストが表示されます。
lists-index-own = 参加中のリスト
lists-index-others = その他のリスト
lists-index-empty = 公開されているリストはありません。
lists-role-member = あなたの役割：メンバー。
lists-role-moderator = あなたの役割：モデレーター。
lists-role-owner = あなたの役割：オーナー。
lists-archive-of = { $list }のアーカイブ

## Around every page of a list

lists-all-lists = { $site }のリスト
lists-sign-in = ログイン
lists-sign-out = ログアウト
lists-tabs = このリストのページ
lists-about = 概要
lists-archive = アーカイブ
lists-moderation = モデレーション
lists-members = メンバー
lists-settings = 設定
lists-latest-posts = 最新の投稿
lists-cancel = キャンセル
lists-to-the-list = リストのページへ

## The first page of a list

lists-posting = 投稿
lists-posting-anyone = 誰でも<a>{ $list }</a>に投稿できます。
lists-posting-members = メンバーは<a>{ $list }</a>に投稿できます。
lists-posting-moderators = お知らせ用のリストです。<a>{ $list }</a>に投稿できるのはモデレーターだけです。
lists-reading-public = 誰でも投稿を閲覧できます。
lists-reading-members = メンバーは投稿を閲覧できます。
lists-reading-owners = 過去の投稿を閲覧できるのはオーナーとモデレーターだけです。
lists-reading-off = 新しい投稿は保存されません。
lists-owners = オーナー
lists-your-membership = 参加状況
lists-state-active = <strong>{ $address }</strong>には投稿が1通ずつ届きます。
lists-state-digest = <strong>{ $address }</strong>にはダイジェストが届きます。
lists-state-paused = <strong>{ $address }</strong>は一時停止中のため、投稿は届きません。
lists-state-disabled = <strong>{ $address }</strong>へのメールが配信エラーになったため、投稿は届きません。
lists-state-from-team = このアドレスはチームを通じて参加しています。
lists-membership-saved = 保存しました：{ $state }
lists-pause = 一時停止
lists-resume = 再開
lists-get-each-post = 1通ずつ受け取る
lists-get-daily-digest = ダイジェストを毎日受け取る
lists-get-weekly-digest = ダイジェストを毎週受け取る
lists-leave = リストから退会
lists-already-a-member = すでにメンバーですか？
lists-sign-in-to-change = 配信の一時停止、ダイジェストへの切り替え、退会をするには、<a>アカウントまたはメールで届くリンクでログイン</a>してください。
lists-sign-in-first = 先にこのアドレスでログインしてください。

## Joining and leaving

lists-join-heading = 参加
lists-join-another = 別のアドレスで参加
lists-joining-open = このアドレスでログインしていない場合は、確認用のリンクがメールで届きます。
lists-joining-confirm = アドレスを確認するためのリンクがメールで届きます。
lists-joining-approve = アドレスの確認後、モデレーターが申請を審査します。
lists-joining-closed = このリストにメンバーを追加できるのはオーナーだけです。オーナーにご連絡ください。
lists-your-address = メールアドレス
lists-your-name = お名前（任意）
lists-send-daily-digest = 1通ずつではなく、ダイジェストを毎日受け取る
lists-send-weekly-digest = 1通ずつではなく、ダイジェストを毎週受け取る
lists-join = 参加する
lists-type-an-address = ann@example.orgのようなメールアドレスを入力してください。
lists-joined = メンバーになりました。
lists-confirmation-sent = メールをご確認ください。参加するには、お送りしたリンクを開いてください。
lists-awaits-approval = モデレーターが申請を審査します。結果はメールでお知らせします。
lists-cannot-join = このアドレスではリストに参加できません。オーナーにお問い合わせください。
lists-join-title = リストに参加
lists-join-question = { $address }で{ $list }に参加しますか？
lists-confirmation-expired = このリンクは使用済みか、期限切れです。まだメンバーでない場合は、もう一度参加を申請してください。
lists-leave-title = リストから退会
lists-leave-question = { $list }から{ $address }へのメールをすべて停止しますか？
lists-unsubscribe = 配信停止
lists-left = このリストからのメールは今後届きません。
lists-left-already = このリストからはすでに退会しています。
lists-not-one-click = このリクエストには{ $field }がありません。

## Signing in

lists-sign-in-title = ログイン
lists-with-account = { $site }のアカウントをお持ちの場合
lists-sign-in-with-account = アカウントでログイン
lists-with-other-address = 外部のアドレスをお使いの場合
lists-link-by-mail = このリストのメンバー、モデレーター、オーナーには、リンクがメールで届きます。パスワードは不要です。
lists-mail-me-a-link = ログイン用リンクをメールで受け取る
lists-link-sent-title = メールをご確認ください
lists-link-sent = このアドレスがリストのメンバー、モデレーター、オーナーのものであれば、メールが届きます。
lists-link-expired = このリンクは期限切れか、不完全です。新しいリンクをリクエストしてください。
lists-link-needs-account = このアドレス宛てのメールは、このサービスのアカウントに届きます。そのアカウントでログインしてから、もう一度リンクを開いてください。
lists-sign-in-question = { $address }でこのリストにログインしますか？
lists-for-owners = このページはリストのオーナー専用です。
lists-for-moderators = このページはリストのモデレーター専用です。
lists-for-members = このページはリストのメンバー専用です。
lists-archive-for-members = このアーカイブはリストのメンバー専用です。
lists-archive-for-moderators = このアーカイブはリストのオーナーとモデレーター専用です。
lists-file-has-addresses = このファイルにはメールアドレスが含まれています。メンバーと、このサービスのアカウントをお持ちの方専用です。

## The archive

lists-archive-empty = まだ投稿はありません。
lists-by-month = 月別
lists-feed = Atomフィード
lists-latest-threads = 最新のスレッド
lists-replies = 返信{ $count }件、<a>最新は<bdi>{ $author }</bdi></a>
lists-older-threads = 以前のスレッド
lists-all-months = すべての月
lists-download-mbox = mbox形式でダウンロード
lists-month-empty = この月の投稿はありません。
lists-older-posts = 以前の投稿
lists-later-posts = 以降の投稿
lists-thread-start = スレッドの先頭へ
lists-in-reply-to = <bdi>{ $author }</bdi>への返信
lists-quoted-lines = 引用{ $count }行
lists-post-unreadable = この投稿の本文を読み取れません。
lists-post-cut-in-archive = 続きは長すぎるため表示できません。メンバーはその月のmboxファイルで読めます。
lists-whole-post = 投稿の全文を読む
lists-attachments = 添付ファイル
lists-unnamed-attachment = 添付ファイル
lists-unnamed-message = メール
lists-no-subject = （件名なし）
lists-somebody = 匿名
lists-address-hidden = アドレス非表示
lists-remove-link = 削除…
lists-remove-title = 投稿の削除
lists-remove-question = { $author }の投稿「{ $subject }」（{ $time }）をアーカイブから削除しますか？メンバーの手元のコピーは残り、返信に引用されている場合もあります。
lists-remove-post = 投稿を削除
lists-post-removed = 投稿を削除しました。

## Searching

lists-search-title = 検索
lists-search-label = アーカイブを検索
lists-search = 検索
lists-search-help = 件名または本文にすべての語を含む投稿を、新しい順に{ $count }件まで検索します。フレーズは「」で囲んでください。
lists-search-empty = これらの語を含む投稿はありません。
lists-search-timeout = 検索に時間がかかりすぎました。1分後にもう一度試すか、より珍しい語でお試しください。
lists-search-too-long = 検索語が長すぎます。{ $count }語以内にしてください。
lists-search-needs-sign-in = アドレスを検索するにはログインしてください。

## Moderation

lists-requests = 参加申請（{ $count }）
lists-for-checked-requests = 選択した申請の操作
lists-admit = 参加を承認
lists-decline = 却下
lists-held-posts = 保留中の投稿（{ $count }）
lists-nothing-held = モデレーターの確認を待っている投稿はありません。
lists-all-held-posts = 保留中のすべての投稿
lists-no-valid-address = 有効なアドレスなし
lists-may-be-forged = なりすましの可能性あり
lists-held-because = 保留中です。理由：{ $reason }。
lists-held-for-owners = オーナー宛てのため、メンバーには配信されません。
lists-post-text = 投稿の本文
lists-post-cut = 続きは長すぎるため表示できません。
lists-attached = 添付：<bdi>{ $name }</bdi>、{ $size }
lists-for-checked-posts = 選択したすべての投稿の操作
lists-approve = 承認
lists-approve-author = 承認して投稿者を許可
lists-discard = 破棄
lists-reject-or-ban = 拒否またはブロック
lists-reject-reason = 理由（アドレスが検証済みの投稿者に通知）
lists-reject = 拒否
lists-ban = 破棄して投稿者をブロック
lists-approved = 承認：{ $count }件。
lists-approved-author = 承認（投稿者の今後の投稿も許可）：{ $count }件。
lists-rejected = 拒否：{ $count }件。
lists-discarded = 破棄：{ $count }件。
lists-banned = 破棄して投稿者をブロック：{ $count }件。
lists-admitted = 参加を承認：{ $count }件。
lists-declined = 却下：{ $count }件。
lists-decided-before = すでに処理済み：{ $count }件。
lists-check-a-box = 先に1つ以上選択してください。

## Why a post is held or rejected

lists-reason-loop = このリストをすでに経由しています
lists-reason-automatic-reply = 配信エラーの通知または自動返信です
lists-reason-banned = 投稿者がブロックされています
lists-reason-only-moderators = このリストに投稿できるのはモデレーターだけです
lists-reason-only-members = このリストに投稿できるのはメンバーだけです
lists-reason-too-large = サイズが{ $size } kBで、このリストの上限{ $limit } kBを超えています
lists-reason-spam = 迷惑メールの疑いがあります
lists-reason-no-author = Fromフィールドの投稿者が1人に定まりません
lists-reason-unproven = 投稿者本人がこのリストに送信したことを検証できません
lists-reason-all-moderated = 現在、すべての投稿が承認制になっています
lists-reason-generated = プログラムによって作成されています
lists-reason-member-moderated = このメンバーの投稿は承認制です
lists-reason-administrivia = 退会希望など、リストへの依頼のようです
lists-reason-relay-limit = 送信元ホストから、この投稿者の投稿が1時間に多く送信されすぎています
lists-reason-repeated = 同じMessage-IDの投稿がすでに送信されています
lists-reason-unsendable = 送信できません：{ $error }
lists-reason-moderator = モデレーターが拒否しました

## Members

lists-member-count = このリストのメンバーは{ $count }人です。
lists-member-search = アドレス、名前、または「{ lists-member-paused }」「{ lists-member-disabled }」「{ lists-member-moderated }」などの語
lists-member-paused = 一時停止中
lists-member-disabled = 無効
lists-member-digest = ダイジェスト
lists-member-moderated = 承認制
lists-member-from-team = チームから参加
lists-member-bounces = 配信エラー：{ $reason }
lists-member-suspended = 参加後にアドレスの持ち主が変わった可能性あり
lists-for-checked-members = 選択したメンバーの操作
lists-moderate = 承認制にする
lists-unmoderate = 承認制を解除
lists-remove = 削除
lists-no-match-yet = ここまでに一致するメンバーはいません。
lists-no-match = 一致するメンバーはいません。
lists-more-members = さらにメンバーを表示
lists-check-members = 先にメンバーを選択してください。
lists-members-changed = 変更：{ $count }人。
lists-members-removed = 削除：{ $count }人。
lists-team-members-stay = チームから参加しているメンバーは残り、一時停止になります。
lists-add-members = メンバーを追加
lists-add-warning = 本人への確認は行われません。このメールを希望する人だけを追加してください。
lists-add-addresses = アドレス（アドレスのみ、または「名前 {"<"}アドレス{">"}」の形式）
lists-add-welcome = ウェルカムメールを送信する
lists-add = 追加
lists-members-added = 追加：{ $count }人。
lists-add-how-many = アドレスを1～{ $count }件入力してください。
lists-add-invalid = 誰も追加されていません。次はアドレスの形式ではありません：{ $addresses }
lists-add-existing = すでにメンバーです：{ $addresses }
lists-add-banned = ブロックされているため追加されていません：{ $addresses }
lists-add-own = リスト自体のアドレスのため追加されていません：{ $addresses }
lists-and-more = { $addresses }ほか{ $count }件

## The page of settings

lists-settings-step-down = 自分がオーナーでなくなる場合も保存する
lists-settings-save = 設定を保存
lists-settings-saved = 設定を保存しました。
lists-settings-saved-no-owner = 設定を保存しました。あなたはオーナーではなくなりました。
lists-settings-team-is-fixed = チームを設定できるのは管理者だけです。
lists-settings-conflict = 保存されていません。編集中にほかの人が「{ $setting }」を変更しました。その値を上書きするには、もう一度保存してください。
lists-settings-need-owner = 保存されていません。リストにはオーナーが必要です。
lists-settings-would-step-down = 保存されていません。この変更であなたはオーナーではなくなります。それでよければ、ボタンの上のチェックボックスをオンにしてください。
lists-setting-refused = 設定「{ $setting }」は受け付けられませんでした：{ $reason }。

## The label of each setting, and what it does

lists-setting-description = 説明
lists-setting-description-help = リスト名の横に表示される1行の説明です。
lists-setting-info = リストの概要
lists-setting-info-help = リストのページに表示されます。
lists-setting-language = 言語
lists-setting-language-help = ダイジェストと、使用言語が不明な人へのメールに使われます。既定ではサービスの言語です。
lists-setting-owners = オーナー
lists-setting-owners-help = 設定とメンバーの変更、およびモデレーションを行います。
lists-setting-moderators = モデレーター
lists-setting-moderators-help = 保留中の投稿と参加申請を審査します。
lists-setting-listed = リストの一覧ページに表示
lists-setting-listed-help = 一覧に表示しないリストにも、アドレスからアクセスできます。
lists-setting-archive = アーカイブ
lists-setting-archive-help = 過去の投稿を閲覧できる人です。「オフ」にすると、新しい投稿は保存されません。
lists-setting-join = 参加
lists-setting-join-help = 自由参加：検証済みのアドレスならすぐに参加できます。メール確認：メールのリンクで確認します。要承認：モデレーターが審査します。受付なし：オーナーだけがメンバーを追加します。
lists-setting-team = チーム
lists-setting-team-help = このチームのメンバーはリストのメンバーになります。設定できるのは管理者だけです。
lists-setting-welcome = ウェルカムメッセージ
lists-setting-welcome-help = 新しいメンバーに届くメールに追加されます。
lists-setting-banned = ブロックする差出人
lists-setting-banned-help = 参加も投稿もできません。1行に1つ、アドレス、@ドメイン、^正規表現のいずれかを入力します。
lists-setting-who-may-post = 投稿できる人
lists-setting-who-may-post-help = 「モデレーター」にすると、お知らせ用のリストになります。
lists-setting-accept-from = 追加で投稿を受け付ける差出人
lists-setting-accept-from-help = 1行に1つ、アドレス、@ドメイン、^正規表現のいずれかを入力します。クラスターのrelay_fromのホストで作成されるcronメールやアラートも対象です。
lists-setting-other-posts = その他の人からの投稿
lists-setting-other-posts-help = 投稿権限のない人からの投稿の扱いです。
lists-setting-administrivia = 投稿として送られた依頼
lists-setting-administrivia-help = 件名がunsubscribeのものなど、退会や参加を求めるだけの投稿の扱いです。
lists-setting-moderate-new-members = 新しいメンバーを承認制にする
lists-setting-moderate-new-members-help = オーナーがメンバーごとに解除するまで、投稿は保留されます。
lists-setting-moderate-all = すべての投稿を承認制にする
lists-setting-moderate-all-help = 議論が過熱したときに使います。オーナーとモデレーターは引き続き投稿できます。
lists-setting-paused = 一時停止
lists-setting-paused-help = 投稿は受け付けられ、再開後に配信されます。
lists-setting-size-limit = サイズの上限
lists-setting-size-limit-help = 投稿のサイズを、バイト数またはMBなどの単位付きで指定します。0は上限なしです。
lists-setting-large-posts = 上限を超える投稿
lists-setting-large-posts-help = サイズの上限を超える投稿の扱いです。
lists-setting-subject-prefix = 件名の接頭辞
lists-setting-subject-prefix-help = [news]などです。投稿者の電子署名が無効になるため、Fromの書き換えが必要になる場合があります。
lists-setting-footer = フッター
lists-setting-footer-help = 各投稿の末尾に追加されます。これも投稿者の電子署名を無効にします。
lists-setting-reply-to = 返信先
lists-setting-reply-to-help = author（投稿者）、list（リスト）、またはアドレスを指定します。後の2つは投稿者の電子署名を無効にします。
lists-setting-rewrite-from = Fromの書き換え
lists-setting-rewrite-from-help = 必要時のみ：配信するメールがDMARCに失敗する場合だけ書き換えます。不一致時：投稿者のドメインにDMARCレコードがなく、そのドメインの有効な署名も残らない場合にも書き換えます。
lists-setting-digest = ダイジェスト
lists-setting-digest-help = 希望するメンバーにダイジェストを送る頻度です。
lists-setting-bounce-days = 配信エラーの日数
lists-setting-bounce-days-help = この日数に達したメンバーにはテストメールが送られ、それもエラーになると無効になります。0は配信エラーを無視します。

## The values to choose from

lists-choice-yes = はい
lists-choice-no = いいえ
lists-choice-public = 公開
lists-choice-members = メンバー
lists-choice-owners = オーナー
lists-choice-off = オフ
lists-choice-open = 自由参加
lists-choice-confirm = メール確認
lists-choice-approve = 要承認
lists-choice-closed = 受付なし
lists-choice-anyone = 誰でも
lists-choice-moderators = モデレーター
lists-choice-hold = 保留
lists-choice-reject = 拒否
lists-choice-discard = 破棄
lists-choice-accept = 受け付ける
lists-choice-needed = 必要時のみ
lists-choice-unaligned = 不一致時
lists-choice-always = 常に
lists-choice-daily = 毎日
lists-choice-weekly = 毎週
lists-choice-site-language = サービスの言語

## What is wrong with the value of a setting

lists-value-too-long = 値が{ $count }バイトを超えています
lists-value-control-character = 値に改行または制御文字が含まれています
lists-value-no-number = { $value }は数値ではありません
lists-value-no-size = { $value }は10 MBのようなサイズではありません
lists-value-no-choice = { $value }は{ $choices }のいずれでもありません
lists-value-no-address = { $value }はアドレスではありません（{ $cause }）
lists-value-no-reply-target = { $value }はアドレスではなく（{ $cause }）、authorでもlistでもありません
lists-value-no-pattern = { $value }はアドレス、@ドメイン、^正規表現のいずれでもありません
lists-value-no-expression = { $value }は正しい正規表現ではないか、大きすぎます
lists-value-too-many-addresses = アドレスが{ $count }件を超えています
lists-value-too-many-expressions = 正規表現が{ $count }件を超えています

## Failures

lists-no-such-list = このメーリングリストは存在しません。
lists-no-such-member = このメンバーは存在しません。
lists-no-such-request = この参加申請は存在しません。
lists-no-such-link = このリンクは存在しません。
lists-no-such-held-post = この保留中の投稿は存在しません。
lists-no-such-post = この投稿は存在しません。
lists-no-such-thread = このスレッドは存在しません。
lists-no-such-month = この月は存在しません。
lists-no-such-attachment = この添付ファイルは存在しません。
lists-busy = 現在この操作は実行できません。1分後にもう一度お試しください。
lists-too-many-mails = お使いのネットワークからのメールのリクエストが多すぎます。数分後にもう一度お試しください。
lists-form-too-large = このフォームは大きすぎるか、読み取れません。
lists-try-again = もう一度お試しください
lists-form-outdated = このフォームは古くなっているため、何も変更されていません。ページを開き直してください。
lists-refused = 受け付けられませんでした：{ $reason }。
lists-refusal-too-many-requests = このリストのモデレーターの審査を待っている申請が多すぎます
lists-refusal-too-many-members = メーリングリストのメンバーは{ $count }人までです
lists-refusal-may-be-forged = この投稿はなりすましの可能性があるため、{ $address }はブロックされません。投稿を破棄してください
lists-refusal-no-pattern = { $address }はパターンとして記述できません
lists-refusal-needs-upgrade = { $setting }にはアップグレードの完了が必要です。{ $command }を実行してください

## Mail that a list writes

lists-mail-confirm-subject = { $list } への参加を確認してください
lists-mail-confirm = あなたのアドレスをメーリングリスト { $list } に追加する申請がありました。
lists-mail-confirm-by-link = 参加するには、このメールに返信するか、次のリンクを開いてください：
lists-mail-confirm-by-reply = 参加するには、このメールに返信してください。
lists-mail-confirm-ignore = 心当たりがない場合は、このメールを無視してください。申請は3日後に無効になります。
lists-mail-welcome-subject = { $list } へようこそ
lists-mail-welcome = メーリングリスト { $list } のメンバーになりました。
lists-mail-usage-post = 投稿：
lists-mail-usage-join = 参加：
lists-mail-usage-leave = 退会：
lists-mail-usage-owners = オーナー：
lists-mail-usage-web = ウェブ：
lists-mail-sign-in-subject = { $list } へのログイン
lists-mail-sign-in = { $list } のページにログインするには、1時間以内に次のリンクを開いてください：
lists-mail-sign-in-ignore = 心当たりがない場合は、このメールを無視してください。リンクはほかの人に渡さないでください。
lists-mail-held-subject = { $list } への投稿はモデレーターの確認待ちです
lists-mail-held = 投稿「{ $subject }」は { $list } のモデレーターの確認待ちです。理由：{ $reason }。
lists-mail-held-advice = 再送信はしないでください。
lists-mail-held-request = 投稿「{ $subject }」はリスト自体への依頼のようなので、{ $list } のメンバーには配信されず、何も変更されていません。モデレーターの確認待ちです。
lists-mail-held-request-advice = 退会または参加するには、下のアドレスにメールを送ってください。内容は問いません。
lists-mail-rejected-subject = { $list } への投稿は拒否されました
lists-mail-rejected = 投稿「{ $subject }」は { $list } に配信されませんでした。
lists-mail-reason = 理由：{ $reason }
lists-mail-moderation-subject = { $list } でモデレーターの対応が必要です
lists-mail-moderation-posts = 確認待ちの投稿：{ $count }件
lists-mail-moderation-requests = 参加申請：{ $count }件
lists-mail-moderation-link = こちらで審査してください：
lists-mail-moderation-command = 管理者は次のコマンドで確認できます：
lists-mail-probe-subject = { $list } からのアドレスのテスト
lists-mail-probe = メーリングリスト { $list } の一部の投稿をお届けできませんでした。これはアドレスをテストするためのメールです。
lists-mail-probe-advice = このメールが届いていれば、アドレスは正常です。対応は必要ありません。
lists-mail-disabled-subject = { $list } で { $address } が無効になりました
lists-mail-disabled = { $address } は受信拒否が続いているため、{ $list } のメールは今後配信されません。
lists-mail-last-reason = 直近の理由：{ $reason }
lists-mail-disabled-advice = このアドレスは引き続きメンバーです。あなたまたは本人が配信を再開できます。
lists-mail-unreachable-subject = { $list } のオーナーにメールが届きません
lists-mail-unreachable = { $address } はメーリングリスト { $list } のオーナーまたはモデレーターですが、このアドレスへの配信に失敗しました。
lists-mail-unreachable-command = 次のコマンドで全員を確認できます：
lists-mail-roles-subject = { $list } の役割が停止されました
lists-mail-roles = メーリングリスト { $list } の次の役割が停止されました。アカウントが削除されたか、アドレスが別の人に渡った可能性があります：
lists-mail-roles-owners = オーナー：
lists-mail-roles-moderators = モデレーター：
lists-mail-roles-accepted = 追加で投稿を受け付ける差出人：
lists-mail-roles-members = メンバー：
lists-mail-roles-advice = アドレスが正しい人のものであれば、もう一度追加してください。
lists-mail-roles-no-owner = このリストにはオーナーがいません。次のコマンドで追加できます：

## Answers to requests

lists-mail-answer-subject = メーリングリスト { $list }
lists-answer-help = このリストのアドレスは次のとおりです。
lists-answer-left = リストから退会しました。今後メールは届きません。
lists-answer-no-member = あなたはこのリストのメンバーではありません。
lists-answer-member-already = すでにメンバーです。
lists-answer-asked-for-member = あなたのアドレスをこのリストに追加する申請がありましたが、すでにメンバーです。
lists-answer-awaits-approval = 参加申請はモデレーターの審査待ちです。
lists-answer-cannot-join = このリストにはご自身では参加できません。オーナーにお問い合わせください。
lists-answer-declined = モデレーターが参加申請を却下しました。
lists-answer-use-account = このリストのページを開くには、メールアカウントでログインしてください。

## Digests, and the From field of a copy

lists-digest-subject = { $name }ダイジェスト：投稿{ $count }件
lists-digest-contents = { $list } への投稿：
lists-from-via = { $author }（{ $name }経由）
lists-from-unknown = 不明
