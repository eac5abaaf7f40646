### Simplified Chinese. The comments in ../en/common.ftl explain the texts.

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

common-help = 帮助：
common-back-to-service-page = 返回服务页面

## Error pages

common-error-back = 返回首页
common-error-not-found = 此页面不存在。
common-error-internal = 此服务器出现了问题。
common-error-other-site = 此表单来自其他网站。未做任何更改。
common-error-unreadable-form = 无法读取此表单。
common-error-timeout = 操作超时。请重试。
common-error-too-many-requests = { $sender ->
    [network] 您的网络发送的请求过多。请几秒钟后重试。
   *[account] 您的账户发送的请求过多。请几秒钟后重试。
}
common-status-bad-request = 请求无效
common-status-forbidden = 禁止访问
common-status-not-found = 未找到
common-status-too-large = 请求内容过大
common-status-too-many-requests = 请求过多
common-status-internal = 服务器内部错误
common-status-unavailable = 服务不可用
common-status-other = 错误

common-calendar-busy = 忙碌
