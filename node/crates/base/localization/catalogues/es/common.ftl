### Spanish. The comments in ../en/common.ftl explain the texts.

## Dates

common-date = { $day } de { $month } de { $year }
common-date-short = { $day } { $month } { $year }
common-month-of-year = { $month } de { $year }
common-date-time = { $date }, { $time }
common-date-time-zone = { $date }, { $time } { $zone }
common-month-in-date = { $month ->
    [1] enero
    [2] febrero
    [3] marzo
    [4] abril
    [5] mayo
    [6] junio
    [7] julio
    [8] agosto
    [9] septiembre
    [10] octubre
    [11] noviembre
   *[12] diciembre
}
common-month-alone = { $month ->
    [1] Enero
    [2] Febrero
    [3] Marzo
    [4] Abril
    [5] Mayo
    [6] Junio
    [7] Julio
    [8] Agosto
    [9] Septiembre
    [10] Octubre
    [11] Noviembre
   *[12] Diciembre
}
common-month-short = { $month ->
    [1] ene
    [2] feb
    [3] mar
    [4] abr
    [5] may
    [6] jun
    [7] jul
    [8] ago
    [9] sept
    [10] oct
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

common-help = Ayuda:
common-back-to-service-page = Volver a la página del servicio

## Error pages

common-error-back = Volver a la página de inicio
common-error-not-found = Esta página no existe.
common-error-internal = Se produjo un error en este servidor.
common-error-other-site = Este formulario procede de otro sitio. No se cambió nada.
common-error-unreadable-form = No se puede leer este formulario.
common-error-timeout = La operación tardó demasiado. Vuelve a intentarlo.
common-error-too-many-requests = { $sender ->
    [network] Tu red ha enviado demasiadas solicitudes. Vuelve a intentarlo en unos segundos.
   *[account] Tu cuenta ha enviado demasiadas solicitudes. Vuelve a intentarlo en unos segundos.
}
common-status-bad-request = Solicitud incorrecta
common-status-forbidden = Acceso denegado
common-status-not-found = No encontrado
common-status-too-large = Solicitud demasiado grande
common-status-too-many-requests = Demasiadas solicitudes
common-status-internal = Error interno del servidor
common-status-unavailable = Servicio no disponible
common-status-other = Error

common-calendar-busy = Ocupado
