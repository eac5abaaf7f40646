### Dates, sizes, and the texts that several pages share.
###
### In the texts of pages, <a>, <strong>, <code>, <bdi> and <time> are HTML elements. Keep them around the words that they mark.

## Dates. In the patterns, $day and $year are digits, and $month is one of the names below.

# $month is from common-month-in-date.
common-date = { $day } { $month } { $year }
# For tables. $month is from common-month-short.
common-date-short = { $day } { $month } { $year }
# A heading. $month is from common-month-alone.
common-month-of-year = { $month } { $year }
# $time is as in 14:30.
common-date-time = { $date }, { $time }
# $zone is as in CET.
common-date-time-zone = { $date }, { $time } { $zone }
# The form that follows a day. Polish needs the genitive, and Japanese writes 1月.
common-month-in-date = { $month ->
    [1] January
    [2] February
    [3] March
    [4] April
    [5] May
    [6] June
    [7] July
    [8] August
    [9] September
    [10] October
    [11] November
   *[12] December
}
common-month-alone = { $month ->
    [1] January
    [2] February
    [3] March
    [4] April
    [5] May
    [6] June
    [7] July
    [8] August
    [9] September
    [10] October
    [11] November
   *[12] December
}
common-month-short = { $month ->
    [1] Jan
    [2] Feb
    [3] Mar
    [4] Apr
    [5] May
    [6] Jun
    [7] Jul
    [8] Aug
    [9] Sep
    [10] Oct
    [11] Nov
   *[12] Dec
}

## Sizes, in binary units

common-size-bytes = { $amount } B
common-size-kibibytes = { $amount } KiB
common-size-mebibytes = { $amount } MiB
common-size-gibibytes = { $amount } GiB
common-size-tebibytes = { $amount } TiB

## All pages

# Whom to ask for help; the contact follows.
common-help = Help:
common-back-to-service-page = Back to the service page

## Error pages

common-error-back = Back to the start page
common-error-not-found = There is no such page.
common-error-internal = Something went wrong on this server.
common-error-other-site = This form came from another site. Nothing was changed.
common-error-unreadable-form = This form cannot be read.
common-error-timeout = This took too long. Try again.
common-error-too-many-requests = { $sender ->
    [network] Your network has sent too many requests. Try again in a few seconds.
   *[account] Your account has sent too many requests. Try again in a few seconds.
}
# Headings, by HTTP status.
common-status-bad-request = Bad Request
common-status-forbidden = Forbidden
common-status-not-found = Not Found
common-status-too-large = Payload Too Large
common-status-too-many-requests = Too Many Requests
common-status-internal = Internal Server Error
common-status-unavailable = Service Unavailable
common-status-other = Error

# The title of a private event in the calendar of somebody else.
common-calendar-busy = Busy
