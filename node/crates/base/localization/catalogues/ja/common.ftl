### Japanese. The comments in ../en/common.ftl explain the texts.

## Dates

common-date = { $year }年{ $month }{ $day }日
common-date-short = { $year }年{ $month }{ $day }日
common-month-of-year = { $year }年{ $month }
common-date-time = { $date } { $time }
common-date-time-zone = { $date } { $time } { $zone }
common-month-in-date = { $month ->
    [1] 1月
    [2] 2月
    [3] 3月
    [4] 4月
    [5] 5月
    [6] 6月
    [7] 7月
    [8] 8月
    [9] 9月
    [10] 10月
    [11] 11月
   *[12] 12月
}
common-month-alone = { $month ->
    [1] 1月
    [2] 2月
    [3] 3月
    [4] 4月
    [5] 5月
    [6] 6月
    [7] 7月
    [8] 8月
    [9] 9月
    [10] 10月
    [11] 11月
   *[12] 12月
}
common-month-short = { $month ->
    [1] 1月
    [2] 2月
    [3] 3月
    [4] 4月
    [5] 5月
    [6] 6月
    [7] 7月
    [8] 8月
    [9] 9月
    [10] 10月
    [11] 11月
   *[12] 12月
}

## Sizes, in binary units

common-size-bytes = { $amount } B
common-size-kibibytes = { $amount } KiB
common-size-mebibytes = { $amount } MiB
common-size-gibibytes = { $amount } GiB
common-size-tebibytes = { $amount } TiB

## All pages

common-help = お問い合わせ：
common-back-to-service-page = サービスページに戻る

## Error pages

common-error-back = トップページに戻る
common-error-not-found = このページは存在しません。
common-error-internal = サーバーで問題が発生しました。
common-error-other-site = このフォームは別のサイトから送信されました。何も変更されていません。
common-error-unreadable-form = このフォームを読み取れません。
common-error-timeout = 時間がかかりすぎました。もう一度お試しください。
common-error-too-many-requests = { $sender ->
    [network] お使いのネットワークからのリクエストが多すぎます。数秒後にもう一度お試しください。
   *[account] お使いのアカウントからのリクエストが多すぎます。数秒後にもう一度お試しください。
}
common-status-bad-request = 無効なリクエスト
common-status-forbidden = アクセスできません
common-status-not-found = 見つかりません
common-status-too-large = リクエストが大きすぎます
common-status-too-many-requests = リクエストが多すぎます
common-status-internal = サーバー内部エラー
common-status-unavailable = サービスを利用できません
common-status-other = エラー

common-calendar-busy = 予定あり
