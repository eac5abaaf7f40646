### French. The comments in ../en/common.ftl explain the texts.

## Dates

common-date = { $day } { $month } { $year }
common-date-short = { $day } { $month } { $year }
common-month-of-year = { $month } { $year }
common-date-time = { $date }, { $time }
common-date-time-zone = { $date } à { $time } { $zone }
common-month-in-date = { $month ->
    [1] janvier
    [2] février
    [3] mars
    [4] avril
    [5] mai
    [6] juin
    [7] juillet
    [8] août
    [9] septembre
    [10] octobre
    [11] novembre
   *[12] décembre
}
common-month-alone = { $month ->
    [1] Janvier
    [2] Février
    [3] Mars
    [4] Avril
    [5] Mai
    [6] Juin
    [7] Juillet
    [8] Août
    [9] Septembre
    [10] Octobre
    [11] Novembre
   *[12] Décembre
}
common-month-short = { $month ->
    [1] janv.
    [2] févr.
    [3] mars
    [4] avr.
    [5] mai
    [6] juin
    [7] juil.
    [8] août
    [9] sept.
    [10] oct.
    [11] nov.
   *[12] déc.
}

## Sizes, in binary units

common-size-bytes = { $amount } o
common-size-kibibytes = { $amount } Kio
common-size-mebibytes = { $amount } Mio
common-size-gibibytes = { $amount } Gio
common-size-tebibytes = { $amount } Tio

## All pages

common-help = Aide :
common-back-to-service-page = Retour à la page du service

## Error pages

common-error-back = Retour à la page d’accueil
common-error-not-found = Cette page n’existe pas.
common-error-internal = Une erreur s’est produite sur ce serveur.
common-error-other-site = Ce formulaire provient d’un autre site. Rien n’a été modifié.
common-error-unreadable-form = Ce formulaire est illisible.
common-error-timeout = L’opération a pris trop de temps. Réessayez.
common-error-too-many-requests = { $sender ->
    [network] Votre réseau a envoyé trop de requêtes. Réessayez dans quelques secondes.
   *[account] Votre compte a envoyé trop de requêtes. Réessayez dans quelques secondes.
}
common-status-bad-request = Requête incorrecte
common-status-forbidden = Accès refusé
common-status-not-found = Page introuvable
common-status-too-large = Requête trop volumineuse
common-status-too-many-requests = Trop de requêtes
common-status-internal = Erreur interne du serveur
common-status-unavailable = Service indisponible
common-status-other = Erreur

common-calendar-busy = Occupé
