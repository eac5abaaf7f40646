### Brazilian Portuguese. The comments in ../en/common.ftl explain the texts.

## Dates

common-date = { $day } de { $month } de { $year }
common-date-short = { $day } { $month } { $year }
common-month-of-year = { $month } de { $year }
common-date-time = { $date }, { $time }
common-date-time-zone = { $date }, { $time } { $zone }
common-month-in-date = { $month ->
    [1] janeiro
    [2] fevereiro
    [3] março
    [4] abril
    [5] maio
    [6] junho
    [7] julho
    [8] agosto
    [9] setembro
    [10] outubro
    [11] novembro
   *[12] dezembro
}
common-month-alone = { $month ->
    [1] Janeiro
    [2] Fevereiro
    [3] Março
    [4] Abril
    [5] Maio
    [6] Junho
    [7] Julho
    [8] Agosto
    [9] Setembro
    [10] Outubro
    [11] Novembro
   *[12] Dezembro
}
common-month-short = { $month ->
    [1] jan.
    [2] fev.
    [3] mar.
    [4] abr.
    [5] maio
    [6] jun.
    [7] jul.
    [8] ago.
    [9] set.
    [10] out.
    [11] nov.
   *[12] dez.
}

## Sizes, in binary units

common-size-bytes = { $amount } B
common-size-kibibytes = { $amount } KiB
common-size-mebibytes = { $amount } MiB
common-size-gibibytes = { $amount } GiB
common-size-tebibytes = { $amount } TiB

## All pages

common-help = Ajuda:
common-back-to-service-page = Voltar à página do serviço

## Error pages

common-error-back = Voltar à página inicial
common-error-not-found = Esta página não existe.
common-error-internal = Algo deu errado neste servidor.
common-error-other-site = Este formulário veio de outro site. Nada foi alterado.
common-error-unreadable-form = Não é possível ler este formulário.
common-error-timeout = A operação demorou demais. Tente novamente.
common-error-too-many-requests = { $sender ->
    [network] Sua rede enviou solicitações demais. Tente novamente em alguns segundos.
   *[account] Sua conta enviou solicitações demais. Tente novamente em alguns segundos.
}
common-status-bad-request = Solicitação inválida
common-status-forbidden = Acesso negado
common-status-not-found = Não encontrado
common-status-too-large = Solicitação grande demais
common-status-too-many-requests = Excesso de solicitações
common-status-internal = Erro interno do servidor
common-status-unavailable = Serviço indisponível
common-status-other = Erro

common-calendar-busy = Ocupado
