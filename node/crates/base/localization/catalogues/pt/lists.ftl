### Brazilian Portuguese. The comments in ../en/lists.ftl explain the texts.

## The page of all lists

lists-index-title = Listas de e-mails
lists-index-heading = Listas de e-mails de { $site }
lists-index-incomplete = Não é possível exibir algumas listas no momento.
lists-index-sign-in = Se você tem uma conta aqui, <a>entre</a> para ver suas listas.
lists-index-own = Suas listas
lists-index-others = Outras listas
lists-index-empty = Não há listas públicas.
lists-role-member = Sua função: membro.
lists-role-moderator = Sua função: moderador.
lists-role-owner = Sua função: proprietário.
lists-archive-of = Arquivo de { $list }

## Around every page of a list

lists-all-lists = Listas de { $site }
lists-sign-in = Entrar
lists-sign-out = Sair
lists-tabs = Páginas desta lista
lists-about = Sobre
lists-archive = Arquivo
lists-moderation = Moderação
lists-members = Membros
lists-settings = Configurações
lists-latest-posts = Últimas mensagens
lists-cancel = Cancelar
lists-to-the-list = Ir para a página da lista

## The first page of a list

lists-posting = Envio de mensagens
lists-posting-anyone = Qualquer pessoa pode escrever para <a>{ $list }</a>.
lists-posting-members = Os membros podem escrever para <a>{ $list }</a>.
lists-posting-moderators = Esta lista é para comunicados. Só os moderadores escrevem para <a>{ $list }</a>.
lists-reading-public = Qualquer pessoa pode ler as mensagens.
lists-reading-members = Os membros podem ler as mensagens.
lists-reading-owners = Só proprietários e moderadores podem ler as mensagens antigas.
lists-reading-off = As novas mensagens não são guardadas.
lists-owners = Proprietários
lists-your-membership = Sua participação
lists-state-active = <strong>{ $address }</strong> recebe cada mensagem.
lists-state-digest = <strong>{ $address }</strong> recebe resumos.
lists-state-paused = <strong>{ $address }</strong> está pausado e não recebe mensagens.
lists-state-disabled = <strong>{ $address }</strong> não recebe mensagens, porque e-mails para ele foram devolvidos.
lists-state-from-team = Ele é membro por meio da equipe.
lists-membership-saved = Salvo: { $state }
lists-pause = Pausar
lists-resume = Retomar
lists-get-each-post = Receber cada mensagem
lists-get-daily-digest = Receber um resumo diário
lists-get-weekly-digest = Receber um resumo semanal
lists-leave = Sair da lista
lists-already-a-member = Já é membro?
lists-sign-in-to-change = Para pausar seus e-mails, receber resumos ou sair da lista, <a>entre com sua conta ou com um link por e-mail</a>.
lists-sign-in-first = Entre primeiro com este endereço.

## Joining and leaving

lists-join-heading = Inscrição
lists-join-another = Participar com outro endereço
lists-joining-open = A menos que tenha entrado com este endereço, você receberá um e-mail com um link para confirmá-lo.
lists-joining-confirm = Você receberá um e-mail com um link para confirmar seu endereço.
lists-joining-approve = Depois que você confirmar seu endereço, um moderador decidirá sobre sua solicitação.
lists-joining-closed = Só os proprietários adicionam membros a esta lista. Escreva para eles.
lists-your-address = Seu endereço de e-mail
lists-your-name = Seu nome (opcional)
lists-send-daily-digest = Quero um resumo diário em vez de cada mensagem
lists-send-weekly-digest = Quero um resumo semanal em vez de cada mensagem
lists-join = Participar
lists-type-an-address = Digite um endereço de e-mail, como ann@example.org.
lists-joined = Agora você é membro.
lists-confirmation-sent = Confira seu e-mail. Para participar, abra o link que enviamos.
lists-awaits-approval = Um moderador decidirá sobre sua solicitação. Você receberá um e-mail.
lists-cannot-join = Este endereço não pode participar da lista. Fale com os proprietários.
lists-join-title = Participar da lista
lists-join-question = Quer participar de { $list } como { $address }?
lists-confirmation-expired = Este link já foi usado ou expirou. Se você ainda não é membro, peça para participar de novo.
lists-leave-title = Sair da lista
lists-leave-question = Parar todos os e-mails de { $list } para { $address }?
lists-unsubscribe = Cancelar inscrição
lists-left = Você não receberá mais e-mails desta lista.
lists-left-already = Você já saiu desta lista.
lists-not-one-click = Falta { $field } nesta solicitação.

## Signing in

lists-sign-in-title = Entrar
lists-with-account = Com uma conta em { $site }
lists-sign-in-with-account = Entrar com sua conta
lists-with-other-address = Com um endereço externo
lists-link-by-mail = Membros, moderadores e proprietários desta lista recebem um link por e-mail. Não precisam de senha.
lists-mail-me-a-link = Receber um link de login por e-mail
lists-link-sent-title = Confira seu e-mail
lists-link-sent = Se este endereço for de um membro, moderador ou proprietário da lista, um e-mail está a caminho.
lists-link-expired = Este link expirou ou está incompleto. Solicite um novo.
lists-link-needs-account = Os e-mails para este endereço chegam a uma conta daqui. Entre com essa conta e abra o link de novo.
lists-sign-in-question = Entrar nas páginas desta lista como { $address }?
lists-for-owners = Esta página é para os proprietários da lista.
lists-for-moderators = Esta página é para os moderadores da lista.
lists-for-members = Esta página é para os membros da lista.
lists-archive-for-members = Este arquivo é para os membros da lista.
lists-archive-for-moderators = Este arquivo é para os proprietários e moderadores da lista.
lists-file-has-addresses = Este arquivo contém endereços de e-mail. Ele é para membros e para quem tem uma conta aqui.

## The archive

lists-archive-empty = Ainda não há mensagens.
lists-by-month = Por mês
lists-feed = Feed Atom
lists-latest-threads = Últimos tópicos
lists-replies = { $count ->
    [one] { $count } resposta, <a>a última de <bdi>{ $author }</bdi></a>
   *[other] { $count } respostas, <a>a última de <bdi>{ $author }</bdi></a>
}
lists-older-threads = Tópicos mais antigos
lists-all-months = Todos os meses
lists-download-mbox = Baixar como mbox
lists-month-empty = Não houve mensagens neste mês.
lists-older-posts = Mensagens mais antigas
lists-later-posts = Mensagens posteriores
lists-thread-start = Ir para o início do tópico
lists-in-reply-to = em resposta a <bdi>{ $author }</bdi>
lists-quoted-lines = { $count ->
    [one] { $count } linha citada
   *[other] { $count } linhas citadas
}
lists-post-unreadable = Não é possível ler o texto desta mensagem.
lists-post-cut-in-archive = O restante é longo demais para uma página. Os membros o encontram no arquivo mbox do mês.
lists-whole-post = Ler a mensagem inteira
lists-attachments = Anexos
lists-unnamed-attachment = anexo
lists-unnamed-message = mensagem
lists-no-subject = (sem assunto)
lists-somebody = Alguém
lists-address-hidden = endereço oculto
lists-remove-link = Remover…
lists-remove-title = Remover uma mensagem
lists-remove-question = Remover do arquivo “{ $subject }”, de { $author } ({ $time })? Os membros ficam com suas cópias, e as respostas podem citá-la.
lists-remove-post = Remover a mensagem
lists-post-removed = A mensagem foi removida.

## Searching

lists-search-title = Pesquisa
lists-search-label = Pesquisar no arquivo
lists-search = Pesquisar
lists-search-help = { $count ->
    [one] Encontra a mensagem mais recente com todas as palavras no assunto ou no texto. Coloque uma frase entre aspas.
   *[other] Encontra as { $count } mensagens mais recentes com todas as palavras no assunto ou no texto. Coloque uma frase entre aspas.
}
lists-search-empty = Nenhuma mensagem contém essas palavras.
lists-search-timeout = A pesquisa demorou demais. Tente novamente em um minuto ou com palavras menos comuns.
lists-search-too-long = { $count ->
    [one] Esta pesquisa é longa demais. Use uma palavra.
   *[other] Esta pesquisa é longa demais. Use até { $count } palavras.
}
lists-search-needs-sign-in = Entre para pesquisar endereços.

## Moderation

lists-requests = Solicitações de inscrição ({ $count })
lists-for-checked-requests = Para as solicitações marcadas
lists-admit = Admitir
lists-decline = Recusar
lists-held-posts = Mensagens retidas ({ $count })
lists-nothing-held = Nenhuma mensagem aguarda um moderador.
lists-all-held-posts = Todas as mensagens retidas
lists-no-valid-address = sem endereço válido
lists-may-be-forged = pode ser falsificado
lists-held-because = Retida porque { $reason }.
lists-held-for-owners = Ela é para os proprietários e não irá para os membros.
lists-post-text = Texto da mensagem
lists-post-cut = O restante é longo demais para uma página.
lists-attached = Anexo: <bdi>{ $name }</bdi>, { $size }
lists-for-checked-posts = Para todas as mensagens marcadas
lists-approve = Aprovar
lists-approve-author = Aprovar e liberar o autor
lists-discard = Descartar
lists-reject-or-ban = Rejeitar ou banir
lists-reject-reason = Motivo, para um autor com endereço comprovado
lists-reject = Rejeitar
lists-ban = Descartar e banir o autor
lists-approved = Aprovadas: { $count }.
lists-approved-author = Aprovadas, junto com as futuras mensagens do autor: { $count }.
lists-rejected = Rejeitadas: { $count }.
lists-discarded = Descartadas: { $count }.
lists-banned = Descartadas, com o autor banido: { $count }.
lists-admitted = Admitidas: { $count }.
lists-declined = Recusadas: { $count }.
lists-decided-before = Já decididas: { $count }.
lists-check-a-box = Marque primeiro pelo menos uma caixa.

## Why a post is held or rejected

lists-reason-loop = ela já passou por esta lista
lists-reason-automatic-reply = ela é uma devolução ou uma resposta automática
lists-reason-banned = o autor está banido
lists-reason-only-moderators = só moderadores podem escrever para esta lista
lists-reason-only-members = só membros podem escrever para esta lista
lists-reason-too-large = ela tem { $size } kB, e o limite desta lista é { $limit } kB
lists-reason-spam = ela parece spam
lists-reason-no-author = o campo From não indica um único autor
lists-reason-unproven = nada comprova que o autor a enviou para esta lista
lists-reason-all-moderated = todas as mensagens estão sendo moderadas no momento
lists-reason-generated = ela foi escrita por um programa
lists-reason-member-moderated = as mensagens deste membro são moderadas
lists-reason-administrivia = ela parece uma solicitação à lista, como um pedido para sair
lists-reason-relay-limit = o host de origem enviou mensagens demais deste autor em uma hora
lists-reason-repeated = uma mensagem com o mesmo Message-ID já foi enviada
lists-reason-unsendable = ela não pode ser enviada: { $error }
lists-reason-moderator = um moderador a rejeitou

## Members

lists-member-count = { $count ->
    [0] Esta lista não tem membros.
    [one] Esta lista tem { $count } membro.
   *[other] Esta lista tem { $count } membros.
}
lists-member-search = Endereço, nome ou uma palavra como { lists-member-paused }, { lists-member-disabled } ou { lists-member-moderated }
lists-member-paused = pausado
lists-member-disabled = desativado
lists-member-digest = resumo
lists-member-moderated = moderado
lists-member-from-team = da equipe
lists-member-bounces = devoluções: { $reason }
lists-member-suspended = o endereço pode ter mudado de dono desde a inscrição
lists-for-checked-members = Para os membros marcados
lists-moderate = Moderar
lists-unmoderate = Parar de moderar
lists-remove = Remover
lists-no-match-yet = Nenhum membro encontrado até agora.
lists-no-match = Nenhum membro encontrado.
lists-more-members = Mais membros
lists-check-members = Marque os membros primeiro.
lists-members-changed = Alterados: { $count }.
lists-members-removed = Removidos: { $count }.
lists-team-members-stay = Os que vêm da equipe permanecem e ficam pausados.
lists-add-members = Adicionar membros
lists-add-warning = Eles não são consultados. Adicione só pessoas que querem estes e-mails.
lists-add-addresses = Endereços, sozinhos ou como Nome {"<"}endereço{">"}
lists-add-welcome = Enviar a eles o e-mail de boas-vindas
lists-add = Adicionar
lists-members-added = Adicionados: { $count }.
lists-add-how-many = { $count ->
    [one] Digite um endereço.
   *[other] Digite de 1 a { $count } endereços.
}
lists-add-invalid = Ninguém foi adicionado. Estes não são endereços: { $addresses }
lists-add-existing = Já são membros: { $addresses }
lists-add-banned = Não adicionados, porque estão banidos: { $addresses }
lists-add-own = Não adicionados, porque pertencem à própria lista: { $addresses }
lists-and-more = { $addresses } e mais { $count }

## The page of settings

lists-settings-step-down = Salvar mesmo que eu deixe de ser proprietário
lists-settings-save = Salvar as configurações
lists-settings-saved = As configurações foram salvas.
lists-settings-saved-no-owner = As configurações foram salvas. Você não é mais proprietário.
lists-settings-team-is-fixed = Só um administrador pode definir a equipe.
lists-settings-conflict = Nada foi salvo: outra pessoa alterou “{ $setting }” nesse meio-tempo. Salve de novo para substituir o valor dela.
lists-settings-need-owner = Nada foi salvo: uma lista precisa de um proprietário.
lists-settings-would-step-down = Nada foi salvo: você deixaria de ser proprietário. Se é isso que você quer, marque a caixa acima do botão.
lists-setting-refused = A configuração “{ $setting }” foi recusada: { $reason }.

## The label of each setting, and what it does

lists-setting-description = Descrição
lists-setting-description-help = Uma linha, exibida ao lado do nome da lista.
lists-setting-info = Sobre a lista
lists-setting-info-help = Exibido na página da lista.
lists-setting-language = Idioma
lists-setting-language-help = Para resumos e para e-mails a pessoas cujo idioma não é conhecido. O padrão é o idioma do serviço.
lists-setting-owners = Proprietários
lists-setting-owners-help = Alteram as configurações e os membros, e moderam.
lists-setting-moderators = Moderadores
lists-setting-moderators-help = Decidem sobre as mensagens retidas e as solicitações de inscrição.
lists-setting-listed = Mostrar na página de todas as listas
lists-setting-listed-help = Uma lista não exibida continua acessível pelo endereço dela.
lists-setting-archive = Arquivo
lists-setting-archive-help = Quem pode ler as mensagens antigas. Com “desativado”, as novas mensagens não são guardadas.
lists-setting-join = Inscrição
lists-setting-join-help = aberta: imediata para um endereço comprovado. confirmação: por um link em um e-mail. aprovação: um moderador decide. fechada: só os proprietários adicionam membros.
lists-setting-team = Equipe
lists-setting-team-help = Os membros desta equipe são membros da lista. Só um administrador pode defini-la.
lists-setting-welcome = Texto de boas-vindas
lists-setting-welcome-help = Adicionado ao e-mail que os novos membros recebem.
lists-setting-banned = Remetentes banidos
lists-setting-banned-help = Não podem participar nem enviar mensagens. Um endereço, @domínio ou ^expressão por linha.
lists-setting-who-may-post = Quem pode enviar mensagens
lists-setting-who-may-post-help = Com “moderadores”, a lista é para comunicados.
lists-setting-accept-from = Aceitar também mensagens de
lists-setting-accept-from-help = Um endereço, @domínio ou ^expressão por linha. Vale também para e-mails do cron e alertas gerados em um host do relay_from do cluster.
lists-setting-other-posts = Mensagens de outras pessoas
lists-setting-other-posts-help = O que acontece com uma mensagem cujo autor não tem permissão para enviar.
lists-setting-administrivia = Solicitações enviadas como mensagens
lists-setting-administrivia-help = O que acontece com uma mensagem que só pede para sair ou participar, como uma com o assunto unsubscribe.
lists-setting-moderate-new-members = Moderar novos membros
lists-setting-moderate-new-members-help = As mensagens deles ficam retidas até que um proprietário mude isso para o membro.
lists-setting-moderate-all = Moderar todas as mensagens
lists-setting-moderate-all-help = Para uma discussão acalorada. Proprietários e moderadores ainda podem enviar mensagens.
lists-setting-paused = Pausada
lists-setting-paused-help = As mensagens são aceitas e enviadas quando a pausa termina.
lists-setting-size-limit = Limite de tamanho
lists-setting-size-limit-help = O tamanho de uma mensagem em bytes ou com uma unidade como MB. 0 para não ter limite.
lists-setting-large-posts = Mensagens maiores
lists-setting-large-posts-help = O que acontece com uma mensagem acima do limite de tamanho.
lists-setting-subject-prefix = Prefixo do assunto
lists-setting-subject-prefix-help = Por exemplo, [novidades]. Ele invalida a assinatura do autor, por isso pode ser preciso reescrever o From.
lists-setting-footer = Rodapé
lists-setting-footer-help = Adicionado abaixo de cada mensagem. Também invalida a assinatura do autor.
lists-setting-reply-to = As respostas vão para
lists-setting-reply-to-help = author (o autor), list (a lista) ou um endereço. Os dois últimos invalidam a assinatura do autor.
lists-setting-rewrite-from = Reescrever o From
lists-setting-rewrite-from-help = se necessário: só se a cópia falharia no DMARC. sem alinhamento: também se o domínio do autor não tem registro DMARC e nenhuma assinatura dele continua válida.
lists-setting-digest = Resumos
lists-setting-digest-help = Com que frequência os membros que pedem resumos recebem um.
lists-setting-bounce-days = Dias com devoluções
lists-setting-bounce-days-help = Após esse número de dias, o membro recebe um e-mail de teste e é desativado se este também for devolvido. 0 ignora as devoluções.

## The values to choose from

lists-choice-yes = sim
lists-choice-no = não
lists-choice-public = público
lists-choice-members = membros
lists-choice-owners = proprietários
lists-choice-off = desativado
lists-choice-open = aberta
lists-choice-confirm = confirmação
lists-choice-approve = aprovação
lists-choice-closed = fechada
lists-choice-anyone = qualquer pessoa
lists-choice-moderators = moderadores
lists-choice-hold = reter
lists-choice-reject = rejeitar
lists-choice-discard = descartar
lists-choice-accept = aceitar
lists-choice-needed = se necessário
lists-choice-unaligned = sem alinhamento
lists-choice-always = sempre
lists-choice-daily = diariamente
lists-choice-weekly = semanalmente
lists-choice-site-language = o do serviço

## What is wrong with the value of a setting

lists-value-too-long = { $count ->
    [one] o valor tem mais de { $count } byte
   *[other] o valor tem mais de { $count } bytes
}
lists-value-control-character = o valor contém uma quebra de linha ou um caractere de controle
lists-value-no-number = { $value } não é um número
lists-value-no-size = { $value } não é um tamanho como 10 MB
lists-value-no-choice = { $value } não é nenhuma das opções { $choices }
lists-value-no-address = { $value } não é um endereço ({ $cause })
lists-value-no-reply-target = { $value } não é um endereço ({ $cause }), nem author ou list
lists-value-no-pattern = { $value } não é um endereço, @domínio ou ^expressão
lists-value-no-expression = { $value } não é uma expressão regular válida ou é grande demais
lists-value-too-many-addresses = { $count ->
    [one] há mais de { $count } endereço
   *[other] há mais de { $count } endereços
}
lists-value-too-many-expressions = { $count ->
    [one] há mais de { $count } expressão regular
   *[other] há mais de { $count } expressões regulares
}

## Failures

lists-no-such-list = Esta lista de e-mails não existe.
lists-no-such-member = Este membro não existe.
lists-no-such-request = Esta solicitação de inscrição não existe.
lists-no-such-link = Este link não existe.
lists-no-such-held-post = Esta mensagem retida não existe.
lists-no-such-post = Esta mensagem não existe.
lists-no-such-thread = Este tópico não existe.
lists-no-such-month = Este mês não existe.
lists-no-such-attachment = Este anexo não existe.
lists-busy = Não é possível fazer isso no momento. Tente novamente em um minuto.
lists-too-many-mails = Sua rede solicitou e-mails demais. Tente novamente em alguns minutos.
lists-form-too-large = Este formulário é grande demais ou não pode ser lido.
lists-try-again = Tente novamente
lists-form-outdated = Este formulário está desatualizado e não alterou nada. Abra a página dele de novo.
lists-refused = A operação foi recusada: { $reason }.
lists-refusal-too-many-requests = há solicitações demais aguardando os moderadores desta lista
lists-refusal-too-many-members = { $count ->
    [one] uma lista de e-mails tem no máximo { $count } membro
   *[other] uma lista de e-mails tem no máximo { $count } membros
}
lists-refusal-may-be-forged = a mensagem pode ser falsificada, por isso { $address } não é banido por causa dela: descarte-a
lists-refusal-no-pattern = { $address } não pode ser escrito como um padrão
lists-refusal-needs-upgrade = { $setting } exige uma atualização concluída: execute { $command }

## Mail that a list writes

lists-mail-confirm-subject = Confirme que você quer participar de { $list }
lists-mail-confirm = Alguém pediu para adicionar seu endereço à lista de e-mails { $list }.
lists-mail-confirm-by-link = Para participar, responda a este e-mail ou abra este link:
lists-mail-confirm-by-reply = Para participar, responda a este e-mail.
lists-mail-confirm-ignore = Se não foi você, ignore este e-mail. A solicitação expira em três dias.
lists-mail-welcome-subject = Boas-vindas à lista { $list }
lists-mail-welcome = Agora você é membro da lista de e-mails { $list }.
lists-mail-usage-post = Escrever:
lists-mail-usage-join = Participar:
lists-mail-usage-leave = Sair:
lists-mail-usage-owners = Proprietários:
lists-mail-usage-web = Na web:
lists-mail-sign-in-subject = Entre nas páginas de { $list }
lists-mail-sign-in = Abra este link em até uma hora para entrar nas páginas de { $list }:
lists-mail-sign-in-ignore = Se você não o solicitou, ignore este e-mail. Não repasse o link.
lists-mail-held-subject = Sua mensagem para { $list } aguarda um moderador
lists-mail-held = Sua mensagem “{ $subject }” aguarda um moderador de { $list }, porque { $reason }.
lists-mail-held-advice = Não a envie de novo.
lists-mail-held-request = Sua mensagem “{ $subject }” parece uma solicitação à própria lista, por isso não foi enviada aos membros de { $list } e não alterou nada. Ela aguarda um moderador.
lists-mail-held-request-advice = Para sair ou participar, envie qualquer e-mail para o endereço abaixo.
lists-mail-rejected-subject = Sua mensagem para { $list } foi rejeitada
lists-mail-rejected = Sua mensagem “{ $subject }” não foi enviada para { $list }.
lists-mail-reason = Motivo: { $reason }
lists-mail-moderation-subject = { $list } precisa de um moderador
lists-mail-moderation-posts = Mensagens aguardando: { $count }
lists-mail-moderation-requests = Solicitações de inscrição: { $count }
lists-mail-moderation-link = Decida sobre elas aqui:
lists-mail-moderation-command = Um administrador pode vê-las com:
lists-mail-probe-subject = Um teste do seu endereço por { $list }
lists-mail-probe = Algumas mensagens da lista de e-mails { $list } não puderam ser entregues a você. Este e-mail testa seu endereço.
lists-mail-probe-advice = Como você está lendo isto, seu endereço funciona e não é preciso fazer nada.
lists-mail-disabled-subject = { $address } foi desativado em { $list }
lists-mail-disabled = { $address } não recebe mais e-mails de { $list }: o endereço continua a recusá-los.
lists-mail-last-reason = Último motivo: { $reason }
lists-mail-disabled-advice = O endereço continua sendo membro. Você ou o membro podem retomar os e-mails.
lists-mail-unreachable-subject = Um proprietário de { $list } não recebe e-mails
lists-mail-unreachable = { $address } é proprietário ou moderador da lista de e-mails { $list }, e o envio para esse endereço falhou.
lists-mail-unreachable-command = Este comando mostra todos eles:
lists-mail-roles-subject = Funções em { $list } foram encerradas
lists-mail-roles = Estas funções na lista de e-mails { $list } foram encerradas. A conta foi removida, ou o endereço pode ter passado para outra pessoa:
lists-mail-roles-owners = proprietários:
lists-mail-roles-moderators = moderadores:
lists-mail-roles-accepted = aceitar também mensagens de:
lists-mail-roles-members = membros:
lists-mail-roles-advice = Se o endereço pertence à pessoa certa, adicione-o de novo.
lists-mail-roles-no-owner = A lista não tem proprietário. Este comando adiciona um:

## Answers to requests

lists-mail-answer-subject = A lista de e-mails { $list }
lists-answer-help = Estes são os endereços da lista.
lists-answer-left = Você saiu da lista e não receberá mais e-mails dela.
lists-answer-no-member = Você não é membro da lista.
lists-answer-member-already = Você já é membro.
lists-answer-asked-for-member = Alguém pediu para adicionar seu endereço a esta lista. Você já é membro.
lists-answer-awaits-approval = Sua solicitação de inscrição aguarda um moderador.
lists-answer-cannot-join = Você não pode se inscrever nesta lista por conta própria. Fale com os proprietários.
lists-answer-declined = Um moderador recusou sua solicitação de inscrição.
lists-answer-use-account = Para abrir as páginas desta lista, entre com sua conta de e-mail.

## Digests, and the From field of a copy

lists-digest-subject = { $count ->
    [one] Resumo de { $name }: { $count } mensagem
   *[other] Resumo de { $name }: { $count } mensagens
}
lists-digest-contents = Mensagens para { $list }:
lists-from-via = { $author } via { $name }
lists-from-unknown = Desconhecido
