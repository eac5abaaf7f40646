### Italian. The comments in ../en/common.ftl explain the texts.

## Dates

common-date = { $day } { $month } { $year }
common-date-short = { $day } { $month } { $year }
common-month-of-year = { $month } { $year }
common-date-time = { $date }, { $time }
common-date-time-zone = { $date }, { $time } { $zone }
common-month-in-date = { $month ->
    [1] gennaio
    [2] febbraio
    [3] marzo
    [4] aprile
    [5] maggio
    [6] giugno
    [7] luglio
    [8] agosto
    [9] settembre
    [10] ottobre
    [11] novembre
   *[12] dicembre
}
common-month-alone = { $month ->
    [1] Gennaio
    [2] Febbraio
    [3] Marzo
    [4] Aprile
    [5] Maggio
    [6] Giugno
    [7] Luglio
    [8] Agosto
    [9] Settembre
    [10] Ottobre
    [11] Novembre
   *[12] Dicembre
}
common-month-short = { $month ->
    [1] gen
    [2] feb
    [3] mar
    [4] apr
    [5] mag
    [6] giu
    [7] lug
    [8] ago
    [9] set
    [10] ott
    [11] nov
   *[12] dic
}

## Sizes, in binary units

common-size-bytes = { $amount } B
common-size-kibibytes = { $amount } KiB
common-size-mebibytes = { $amount } MiB
common-size-gibibytes = { $amount } GiB
common-size-tebibytes = { $amount } TiB

## All pages

common-help = Assistenza:
common-back-to-service-page = Torna alla pagina del servizio

## Error pages

common-error-back = Torna alla pagina iniziale
common-error-not-found = Questa pagina non esiste.
common-error-internal = Si è verificato un errore su questo server.
common-error-other-site = Questo modulo proviene da un altro sito. Non è stato modificato nulla.
common-error-unreadable-form = Impossibile leggere questo modulo.
common-error-timeout = L’operazione ha richiesto troppo tempo. Riprova.
common-error-too-many-requests = { $sender ->
    [network] La tua rete ha inviato troppe richieste. Riprova tra qualche secondo.
   *[account] Il tuo account ha inviato troppe richieste. Riprova tra qualche secondo.
}
common-status-bad-request = Richiesta non valida
common-status-forbidden = Accesso negato
common-status-not-found = Pagina non trovata
common-status-too-large = Richiesta troppo grande
common-status-too-many-requests = Troppe richieste
common-status-internal = Errore interno del server
common-status-unavailable = Servizio non disponibile
common-status-other = Errore

common-calendar-busy = Occupato
