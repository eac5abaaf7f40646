### Polish. The comments in ../en/common.ftl explain the texts.

## Dates

common-date = { $day } { $month } { $year }
common-date-short = { $day } { $month } { $year }
common-month-of-year = { $month } { $year }
common-date-time = { $date }, { $time }
common-date-time-zone = { $date }, { $time } { $zone }
common-month-in-date = { $month ->
    [1] stycznia
    [2] lutego
    [3] marca
    [4] kwietnia
    [5] maja
    [6] czerwca
    [7] lipca
    [8] sierpnia
    [9] września
    [10] października
    [11] listopada
   *[12] grudnia
}
common-month-alone = { $month ->
    [1] Styczeń
    [2] Luty
    [3] Marzec
    [4] Kwiecień
    [5] Maj
    [6] Czerwiec
    [7] Lipiec
    [8] Sierpień
    [9] Wrzesień
    [10] Październik
    [11] Listopad
   *[12] Grudzień
}
common-month-short = { $month ->
    [1] sty
    [2] lut
    [3] mar
    [4] kwi
    [5] maj
    [6] cze
    [7] lip
    [8] sie
    [9] wrz
    [10] paź
    [11] lis
   *[12] gru
}

## Sizes, in binary units

common-size-bytes = { $amount } B
common-size-kibibytes = { $amount } KiB
common-size-mebibytes = { $amount } MiB
common-size-gibibytes = { $amount } GiB
common-size-tebibytes = { $amount } TiB

## All pages

common-help = Pomoc:
common-back-to-service-page = Wróć do strony usługi

## Error pages

common-error-back = Wróć do strony głównej
common-error-not-found = Nie ma takiej strony.
common-error-internal = Na tym serwerze wystąpił błąd.
common-error-other-site = Ten formularz pochodzi z innej witryny. Niczego nie zmieniono.
common-error-unreadable-form = Nie można odczytać tego formularza.
common-error-timeout = To trwało zbyt długo. Spróbuj ponownie.
common-error-too-many-requests = { $sender ->
    [network] Z Twojej sieci wysłano zbyt wiele żądań. Spróbuj ponownie za kilka sekund.
   *[account] Z Twojego konta wysłano zbyt wiele żądań. Spróbuj ponownie za kilka sekund.
}
common-status-bad-request = Nieprawidłowe żądanie
common-status-forbidden = Brak dostępu
common-status-not-found = Nie znaleziono
common-status-too-large = Zbyt duże żądanie
common-status-too-many-requests = Zbyt wiele żądań
common-status-internal = Wewnętrzny błąd serwera
common-status-unavailable = Usługa niedostępna
common-status-other = Błąd

common-calendar-busy = Zajęty termin
