### German. The comments in ../en/common.ftl explain the texts.

## Dates

common-date = { $day }. { $month } { $year }
common-date-short = { $day }. { $month } { $year }
common-month-of-year = { $month } { $year }
common-date-time = { $date }, { $time }
common-date-time-zone = { $date }, { $time } { $zone }
common-month-in-date = { $month ->
    [1] Januar
    [2] Februar
    [3] März
    [4] April
    [5] Mai
    [6] Juni
    [7] Juli
    [8] August
    [9] September
    [10] Oktober
    [11] November
   *[12] Dezember
}
common-month-alone = { $month ->
    [1] Januar
    [2] Februar
    [3] März
    [4] April
    [5] Mai
    [6] Juni
    [7] Juli
    [8] August
    [9] September
    [10] Oktober
    [11] November
   *[12] Dezember
}
common-month-short = { $month ->
    [1] Jan.
    [2] Feb.
    [3] März
    [4] Apr.
    [5] Mai
    [6] Juni
    [7] Juli
    [8] Aug.
    [9] Sept.
    [10] Okt.
    [11] Nov.
   *[12] Dez.
}

## Sizes, in binary units

common-size-bytes = { $amount } B
common-size-kibibytes = { $amount } KiB
common-size-mebibytes = { $amount } MiB
common-size-gibibytes = { $amount } GiB
common-size-tebibytes = { $amount } TiB

## All pages

common-help = Hilfe:
common-back-to-service-page = Zurück zur Serviceseite

## Error pages

common-error-back = Zurück zur Startseite
common-error-not-found = Diese Seite gibt es nicht.
common-error-internal = Auf diesem Server ist ein Fehler aufgetreten.
common-error-other-site = Dieses Formular kam von einer anderen Website. Es wurde nichts geändert.
common-error-unreadable-form = Dieses Formular ist nicht lesbar.
common-error-timeout = Das hat zu lange gedauert. Versuchen Sie es erneut.
common-error-too-many-requests = { $sender ->
    [network] Von Ihrem Netzwerk kamen zu viele Anfragen. Versuchen Sie es in einigen Sekunden erneut.
   *[account] Von Ihrem Konto kamen zu viele Anfragen. Versuchen Sie es in einigen Sekunden erneut.
}
common-status-bad-request = Ungültige Anfrage
common-status-forbidden = Zugriff verweigert
common-status-not-found = Nicht gefunden
common-status-too-large = Anfrage zu groß
common-status-too-many-requests = Zu viele Anfragen
common-status-internal = Interner Serverfehler
common-status-unavailable = Dienst nicht verfügbar
common-status-other = Fehler

common-calendar-busy = Belegt
