### Dutch. The comments in ../en/common.ftl explain the texts.

## Dates

common-date = { $day } { $month } { $year }
common-date-short = { $day } { $month } { $year }
common-month-of-year = { $month } { $year }
common-date-time = { $date }, { $time }
common-date-time-zone = { $date }, { $time } { $zone }
common-month-in-date = { $month ->
    [1] januari
    [2] februari
    [3] maart
    [4] april
    [5] mei
    [6] juni
    [7] juli
    [8] augustus
    [9] september
    [10] oktober
    [11] november
   *[12] december
}
common-month-alone = { $month ->
    [1] Januari
    [2] Februari
    [3] Maart
    [4] April
    [5] Mei
    [6] Juni
    [7] Juli
    [8] Augustus
    [9] September
    [10] Oktober
    [11] November
   *[12] December
}
common-month-short = { $month ->
    [1] jan
    [2] feb
    [3] mrt
    [4] apr
    [5] mei
    [6] jun
    [7] jul
    [8] aug
    [9] sep
    [10] okt
    [11] nov
   *[12] dec
}

## Sizes, in binary units

common-size-bytes = { $amount } B
common-size-kibibytes = { $amount } KiB
common-size-mebibytes = { $amount } MiB
common-size-gibibytes = { $amount } GiB
common-size-tebibytes = { $amount } TiB

## All pages

common-help = Hulp:
common-back-to-service-page = Terug naar de servicepagina

## Error pages

common-error-back = Terug naar de startpagina
common-error-not-found = Deze pagina bestaat niet.
common-error-internal = Er is iets misgegaan op deze server.
common-error-other-site = Dit formulier kwam van een andere website. Er is niets gewijzigd.
common-error-unreadable-form = Dit formulier kan niet worden gelezen.
common-error-timeout = Dit duurde te lang. Probeer het opnieuw.
common-error-too-many-requests = { $sender ->
    [network] Je netwerk heeft te veel verzoeken verzonden. Probeer het over een paar seconden opnieuw.
   *[account] Je account heeft te veel verzoeken verzonden. Probeer het over een paar seconden opnieuw.
}
common-status-bad-request = Ongeldig verzoek
common-status-forbidden = Geen toegang
common-status-not-found = Niet gevonden
common-status-too-large = Verzoek te groot
common-status-too-many-requests = Te veel verzoeken
common-status-internal = Interne serverfout
common-status-unavailable = Dienst niet beschikbaar
common-status-other = Fout

common-calendar-busy = Bezet
