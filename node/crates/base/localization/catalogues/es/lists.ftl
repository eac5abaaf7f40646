### Spanish. The comments in ../en/lists.ftl explain the texts.

## The page of all lists

lists-index-title = Listas de correo
lists-index-heading = Listas de correo de { $site }
lists-index-incomplete = Algunas listas no se pueden mostrar en este momento.
lists-index-sign-in = Si tienes una cuenta aquí, <a>inicia sesión</a> para ver tus listas.
lists-index-own = Tus listas
lists-index-others = Otras listas
lists-index-empty = No hay listas públicas.
lists-role-member = Tu rol: miembro.
lists-role-moderator = Tu rol: moderador.
lists-role-owner = Tu rol: propietario.
lists-archive-of = Archivo de { $list }

## Around every page of a list

lists-all-lists = Listas de { $site }
lists-sign-in = Iniciar sesión
lists-sign-out = Cerrar sesión
lists-tabs = Páginas de esta lista
lists-about = Información
lists-archive = Archivo
lists-moderation = Moderación
lists-members = Miembros
lists-settings = Configuración
lists-latest-posts = Últimos mensajes
lists-cancel = Cancelar
lists-to-the-list = Ir a la página de la lista

## The first page of a list

lists-posting = Publicación
lists-posting-anyone = Cualquiera puede escribir a <a>{ $list }</a>.
lists-posting-members = Los miembros pueden escribir a <a>{ $list }</a>.
lists-posting-moderators = Esta lista es para anuncios. Solo sus moderadores escriben a <a>{ $list }</a>.
lists-reading-public = Cualquiera puede leer los mensajes.
lists-reading-members = Los miembros pueden leer los mensajes.
lists-reading-owners = Solo los propietarios y los moderadores pueden leer los mensajes antiguos.
lists-reading-off = Los mensajes nuevos no se conservan.
lists-owners = Propietarios
lists-your-membership = Tu suscripción
lists-state-active = <strong>{ $address }</strong> recibe cada mensaje.
lists-state-digest = <strong>{ $address }</strong> recibe resúmenes.
lists-state-paused = <strong>{ $address }</strong> está en pausa y no recibe mensajes.
lists-state-disabled = <strong>{ $address }</strong> no recibe mensajes porque el correo enviado a esa dirección rebotó.
lists-state-from-team = Es miembro a través de su equipo.
lists-membership-saved = Guardado: { $state }
lists-pause = Pausar
lists-resume = Reanudar
lists-get-each-post = Recibir cada mensaje
lists-get-daily-digest = Recibir un resumen diario
lists-get-weekly-digest = Recibir un resumen semanal
lists-leave = Dejar la lista
lists-already-a-member = ¿Ya eres miembro?
lists-sign-in-to-change = Para pausar los envíos, recibir resúmenes o dejar la lista, <a>inicia sesión con tu cuenta o con un enlace por correo</a>.
lists-sign-in-first = Primero inicia sesión con esta dirección.

## Joining and leaving

lists-join-heading = Suscribirse
lists-join-another = Suscribirse con otra dirección
lists-joining-open = Salvo que hayas iniciado sesión con esta dirección, recibirás un correo con un enlace para confirmarla.
lists-joining-confirm = Recibirás un correo con un enlace para confirmar tu dirección.
lists-joining-approve = Cuando hayas confirmado tu dirección, un moderador decidirá sobre tu solicitud.
lists-joining-closed = Solo los propietarios añaden miembros a esta lista. Escríbeles.
lists-your-address = Tu dirección de correo
lists-your-name = Tu nombre (opcional)
lists-send-daily-digest = Recibir un resumen diario en lugar de cada mensaje
lists-send-weekly-digest = Recibir un resumen semanal en lugar de cada mensaje
lists-join = Suscribirse
lists-type-an-address = Escribe una dirección de correo, por ejemplo ann@example.org.
lists-joined = Ya eres miembro.
lists-confirmation-sent = Revisa tu correo. Para suscribirte, abre el enlace que te enviamos.
lists-awaits-approval = Un moderador decidirá sobre tu solicitud. Recibirás un correo.
lists-cannot-join = Esta dirección no puede suscribirse a la lista. Consulta a sus propietarios.
lists-join-title = Suscribirse a la lista
lists-join-question = ¿Quieres suscribirte a { $list } como { $address }?
lists-confirmation-expired = Este enlace ya se usó o ha caducado. Si aún no eres miembro, vuelve a solicitar la suscripción.
lists-leave-title = Dejar la lista
lists-leave-question = ¿Dejar de enviar todo el correo de { $list } a { $address }?
lists-unsubscribe = Cancelar suscripción
lists-left = Ya no recibirás correo de esta lista.
lists-left-already = Ya habías dejado esta lista.
lists-not-one-click = En esta solicitud falta { $field }.

## Signing in

lists-sign-in-title = Iniciar sesión
lists-with-account = Con una cuenta de { $site }
lists-sign-in-with-account = Iniciar sesión con tu cuenta
lists-with-other-address = Con una dirección externa
lists-link-by-mail = Los miembros, moderadores y propietarios de esta lista reciben un enlace por correo. No necesitan contraseña.
lists-mail-me-a-link = Enviarme un enlace de inicio de sesión
lists-link-sent-title = Revisa tu correo
lists-link-sent = Si esta dirección es de un miembro, un moderador o un propietario de la lista, se le ha enviado un correo.
lists-link-expired = Este enlace ha caducado o está incompleto. Solicita uno nuevo.
lists-link-needs-account = El correo para esta dirección llega a una cuenta de este servicio. Inicia sesión con esa cuenta y vuelve a abrir el enlace.
lists-sign-in-question = ¿Iniciar sesión en esta lista como { $address }?
lists-for-owners = Esta página es para los propietarios de la lista.
lists-for-moderators = Esta página es para los moderadores de la lista.
lists-for-members = Esta página es para los miembros de la lista.
lists-archive-for-members = El archivo de mensajes es para los miembros de la lista.
lists-archive-for-moderators = El archivo de mensajes es para los propietarios y los moderadores de la lista.
lists-file-has-addresses = Este archivo contiene direcciones de correo. Es para los miembros y para quienes tienen una cuenta aquí.

## The archive

lists-archive-empty = Aún no se ha publicado nada.
lists-by-month = Por mes
lists-feed = Feed Atom
lists-latest-threads = Últimos hilos
lists-replies = { $count ->
    [one] { $count } respuesta, <a>de <bdi>{ $author }</bdi></a>
   *[other] { $count } respuestas, <a>la última de <bdi>{ $author }</bdi></a>
}
lists-older-threads = Hilos anteriores
lists-all-months = Todos los meses
lists-download-mbox = Descargar como mbox
lists-month-empty = No se publicó nada en este mes.
lists-older-posts = Mensajes anteriores
lists-later-posts = Mensajes posteriores
lists-thread-start = Ir al inicio del hilo
lists-in-reply-to = en respuesta a <bdi>{ $author }</bdi>
lists-quoted-lines = { $count ->
    [one] { $count } línea citada
   *[other] { $count } líneas citadas
}
lists-post-unreadable = No se puede leer el texto de este mensaje.
lists-post-cut-in-archive = El resto es demasiado largo para una página. Los miembros lo encontrarán en el archivo mbox de ese mes.
lists-whole-post = Leer el mensaje completo
lists-attachments = Adjuntos
lists-unnamed-attachment = adjunto
lists-unnamed-message = mensaje
lists-no-subject = (sin asunto)
lists-somebody = Alguien
lists-address-hidden = dirección oculta
lists-remove-link = Quitar…
lists-remove-title = Quitar un mensaje
lists-remove-question = ¿Quitar del archivo el mensaje «{ $subject }» de { $author }, del { $time }? Los miembros conservan sus copias, y las respuestas pueden citarlo.
lists-remove-post = Quitar el mensaje
lists-post-removed = Se quitó el mensaje.

## Searching

lists-search-title = Búsqueda
lists-search-label = Buscar en el archivo
lists-search = Buscar
lists-search-help = { $count ->
    [one] Encuentra el mensaje más reciente con todas las palabras en el asunto o el texto. Pon las frases entre comillas.
   *[other] Encuentra los { $count } mensajes más recientes con todas las palabras en el asunto o el texto. Pon las frases entre comillas.
}
lists-search-empty = Ningún mensaje contiene estas palabras.
lists-search-timeout = La búsqueda tardó demasiado. Vuelve a intentarlo en un minuto o con palabras menos comunes.
lists-search-too-long = { $count ->
    [one] Esta búsqueda es demasiado larga. Usa una sola palabra.
   *[other] Esta búsqueda es demasiado larga. Usa { $count } palabras como máximo.
}
lists-search-needs-sign-in = Inicia sesión para buscar direcciones.

## Moderation

lists-requests = Solicitudes de suscripción ({ $count })
lists-for-checked-requests = Para las solicitudes marcadas
lists-admit = Admitir
lists-decline = Denegar
lists-held-posts = Mensajes retenidos ({ $count })
lists-nothing-held = Ningún mensaje espera a un moderador.
lists-all-held-posts = Todos los mensajes retenidos
lists-no-valid-address = sin dirección válida
lists-may-be-forged = puede estar falsificada
lists-held-because = Retenido porque { $reason }.
lists-held-for-owners = Es para los propietarios y no se enviará a los miembros.
lists-post-text = Texto del mensaje
lists-post-cut = El resto es demasiado largo para una página.
lists-attached = Adjunto: <bdi>{ $name }</bdi>, { $size }
lists-for-checked-posts = Para todos los mensajes marcados
lists-approve = Aprobar
lists-approve-author = Aprobar y autorizar al autor
lists-discard = Descartar
lists-reject-or-ban = Rechazar o vetar
lists-reject-reason = Motivo, para un autor con dirección verificada
lists-reject = Rechazar
lists-ban = Descartar y vetar al autor
lists-approved = Aprobados: { $count }.
lists-approved-author = Aprobados, junto con los futuros mensajes del autor: { $count }.
lists-rejected = Rechazados: { $count }.
lists-discarded = Descartados: { $count }.
lists-banned = Descartados, con veto al autor: { $count }.
lists-admitted = Admitidas: { $count }.
lists-declined = Denegadas: { $count }.
lists-decided-before = Con decisión previa: { $count }.
lists-check-a-box = Primero marca al menos una casilla.

## Why a post is held or rejected

lists-reason-loop = ya ha pasado por esta lista
lists-reason-automatic-reply = es un rebote o una respuesta automática
lists-reason-banned = el autor está vetado
lists-reason-only-moderators = solo los moderadores pueden escribir a esta lista
lists-reason-only-members = solo los miembros pueden escribir a esta lista
lists-reason-too-large = ocupa { $size } kB y el límite de esta lista es de { $limit } kB
lists-reason-spam = parece spam
lists-reason-no-author = su campo From no indica un único autor
lists-reason-unproven = nada demuestra que su autor lo haya enviado a esta lista
lists-reason-all-moderated = en este momento se moderan todos los mensajes
lists-reason-generated = lo escribió un programa
lists-reason-member-moderated = los mensajes de este miembro se moderan
lists-reason-administrivia = parece una solicitud dirigida a la lista, por ejemplo para dejarla
lists-reason-relay-limit = su host ha enviado demasiados mensajes de este autor en una hora
lists-reason-repeated = ya se envió un mensaje con el mismo Message-ID
lists-reason-unsendable = no se puede enviar: { $error }
lists-reason-moderator = un moderador lo rechazó

## Members

lists-member-count = { $count ->
    [one] Esta lista tiene { $count } miembro.
   *[other] Esta lista tiene { $count } miembros.
}
lists-member-search = Dirección, nombre o un término como { lists-member-paused }, { lists-member-disabled } o { lists-member-moderated }
lists-member-paused = en pausa
lists-member-disabled = desactivado
lists-member-digest = resumen
lists-member-moderated = moderado
lists-member-from-team = del equipo
lists-member-bounces = rebotes: { $reason }
lists-member-suspended = la dirección puede haber cambiado de titular desde que se suscribió
lists-for-checked-members = Para los miembros marcados
lists-moderate = Moderar
lists-unmoderate = Dejar de moderar
lists-remove = Quitar
lists-no-match-yet = Hasta ahora no coincide ningún miembro.
lists-no-match = Ningún miembro coincide.
lists-more-members = Más miembros
lists-check-members = Primero marca los miembros.
lists-members-changed = Modificados: { $count }.
lists-members-removed = Quitados: { $count }.
lists-team-members-stay = Los que proceden del equipo permanecen y quedan en pausa.
lists-add-members = Añadir miembros
lists-add-warning = No se les pregunta. Añade solo a personas que quieran recibir este correo.
lists-add-addresses = Direcciones, solas o con el formato Nombre {"<"}dirección{">"}
lists-add-welcome = Enviarles el correo de bienvenida
lists-add = Añadir
lists-members-added = Añadidos: { $count }.
lists-add-how-many = { $count ->
    [one] Escribe una dirección.
   *[other] Escribe entre 1 y { $count } direcciones.
}
lists-add-invalid = No se añadió a nadie. Estas no son direcciones: { $addresses }
lists-add-existing = Ya son miembros: { $addresses }
lists-add-banned = No se añadieron porque están vetadas: { $addresses }
lists-add-own = No se añadieron porque pertenecen a la propia lista: { $addresses }
lists-and-more = { $addresses } y { $count } más

## The page of settings

lists-settings-step-down = Guardar aunque yo deje de ser propietario
lists-settings-save = Guardar la configuración
lists-settings-saved = Se guardó la configuración.
lists-settings-saved-no-owner = Se guardó la configuración. Ya no eres propietario.
lists-settings-team-is-fixed = Solo un administrador puede definir el equipo.
lists-settings-conflict = No se guardó nada: otra persona cambió «{ $setting }» mientras tanto. Guarda de nuevo para reemplazar su valor.
lists-settings-need-owner = No se guardó nada: una lista necesita un propietario.
lists-settings-would-step-down = No se guardó nada: dejarías de ser propietario. Si es lo que quieres, marca la casilla que está sobre el botón.
lists-setting-refused = Se rechazó la opción «{ $setting }»: { $reason }.

## The label of each setting, and what it does

lists-setting-description = Descripción
lists-setting-description-help = Una línea, que se muestra junto al nombre de la lista.
lists-setting-info = Acerca de la lista
lists-setting-info-help = Se muestra en la página de la lista.
lists-setting-language = Idioma
lists-setting-language-help = Para los resúmenes y para el correo a personas cuyo idioma no se conoce. De forma predeterminada es el idioma del servicio.
lists-setting-owners = Propietarios
lists-setting-owners-help = Gestionan la configuración y los miembros, y moderan.
lists-setting-moderators = Moderadores
lists-setting-moderators-help = Deciden sobre los mensajes retenidos y las solicitudes de suscripción.
lists-setting-listed = Mostrar en la página de todas las listas
lists-setting-listed-help = Una lista que no se muestra sigue siendo accesible por su dirección.
lists-setting-archive = Archivo
lists-setting-archive-help = Quién puede leer los mensajes antiguos. Con «desactivar», los mensajes nuevos no se conservan.
lists-setting-join = Suscripción
lists-setting-join-help = abierta: inmediata para una dirección verificada. con confirmación: mediante un enlace en un correo. con aprobación: decide un moderador. cerrada: solo los propietarios añaden miembros.
lists-setting-team = Equipo
lists-setting-team-help = Los miembros de este equipo son miembros de la lista. Solo un administrador puede definirlo.
lists-setting-welcome = Texto de bienvenida
lists-setting-welcome-help = Se añade al correo que reciben los miembros nuevos.
lists-setting-banned = Remitentes vetados
lists-setting-banned-help = No pueden suscribirse ni escribir. Una dirección, un @dominio o una ^expresión por línea.
lists-setting-who-may-post = Quién puede escribir
lists-setting-who-may-post-help = Con «moderadores», la lista es para anuncios.
lists-setting-accept-from = Aceptar también mensajes de
lists-setting-accept-from-help = Una dirección, un @dominio o una ^expresión por línea. También abarca el correo de cron y las alertas que se generan en un host incluido en el relay_from del clúster.
lists-setting-other-posts = Mensajes de otros
lists-setting-other-posts-help = Qué ocurre con un mensaje cuyo autor no tiene permiso para escribir.
lists-setting-administrivia = Solicitudes enviadas como mensajes
lists-setting-administrivia-help = Qué ocurre con un mensaje que solo pide suscribirse o dejar la lista, por ejemplo con el asunto «unsubscribe».
lists-setting-moderate-new-members = Moderar a los miembros nuevos
lists-setting-moderate-new-members-help = Sus mensajes se retienen hasta que un propietario lo cambie para ese miembro.
lists-setting-moderate-all = Moderar todos los mensajes
lists-setting-moderate-all-help = Para una discusión acalorada. Los propietarios y los moderadores pueden seguir escribiendo.
lists-setting-paused = En pausa
lists-setting-paused-help = Los mensajes se aceptan y se envían cuando termina la pausa.
lists-setting-size-limit = Límite de tamaño
lists-setting-size-limit-help = El tamaño de un mensaje en bytes, o con una unidad como MB. 0 para no poner límite.
lists-setting-large-posts = Mensajes más grandes
lists-setting-large-posts-help = Qué ocurre con un mensaje que supera el límite de tamaño.
lists-setting-subject-prefix = Prefijo del asunto
lists-setting-subject-prefix-help = Por ejemplo, [news]. Invalida la firma del autor, por lo que puede ser necesario reescribir el campo From.
lists-setting-footer = Pie de mensaje
lists-setting-footer-help = Se añade al final de cada mensaje. También invalida la firma del autor.
lists-setting-reply-to = Las respuestas van a
lists-setting-reply-to-help = author (el autor), list (la lista) o una dirección. Las dos últimas opciones invalidan la firma del autor.
lists-setting-rewrite-from = Reescribir el campo From
lists-setting-rewrite-from-help = si es necesario: solo si la copia no superaría DMARC. sin alineación: también si el dominio del autor no tiene registro DMARC y no queda ninguna firma válida de ese dominio.
lists-setting-digest = Resúmenes
lists-setting-digest-help = Con qué frecuencia reciben un resumen los miembros que lo piden.
lists-setting-bounce-days = Días con rebotes
lists-setting-bounce-days-help = Tras ese número de días, el miembro recibe un mensaje de prueba y se desactiva si también rebota. Con 0 se ignoran los rebotes.

## The values to choose from

lists-choice-yes = sí
lists-choice-no = no
lists-choice-public = público
lists-choice-members = miembros
lists-choice-owners = propietarios
lists-choice-off = desactivar
lists-choice-open = abierta
lists-choice-confirm = con confirmación
lists-choice-approve = con aprobación
lists-choice-closed = cerrada
lists-choice-anyone = cualquiera
lists-choice-moderators = moderadores
lists-choice-hold = retener
lists-choice-reject = rechazar
lists-choice-discard = descartar
lists-choice-accept = aceptar
lists-choice-needed = si es necesario
lists-choice-unaligned = sin alineación
lists-choice-always = siempre
lists-choice-daily = cada día
lists-choice-weekly = cada semana
lists-choice-site-language = el del servicio

## What is wrong with the value of a setting

lists-value-too-long = { $count ->
    [one] el valor ocupa más de { $count } byte
   *[other] el valor ocupa más de { $count } bytes
}
lists-value-control-character = el valor contiene un salto de línea o un carácter de control
lists-value-no-number = { $value } no es un número
lists-value-no-size = { $value } no es un tamaño como 10 MB
lists-value-no-choice = { $value } no es ninguno de estos valores: { $choices }
lists-value-no-address = { $value } no es una dirección ({ $cause })
lists-value-no-reply-target = { $value } no es una dirección ({ $cause }), ni author ni list
lists-value-no-pattern = { $value } no es una dirección, un @dominio ni una ^expresión
lists-value-no-expression = { $value } no es una expresión regular válida, o es demasiado grande
lists-value-too-many-addresses = { $count ->
    [one] hay más de { $count } dirección
   *[other] hay más de { $count } direcciones
}
lists-value-too-many-expressions = { $count ->
    [one] hay más de { $count } expresión regular
   *[other] hay más de { $count } expresiones regulares
}

## Failures

lists-no-such-list = Esta lista de correo no existe.
lists-no-such-member = Este miembro no existe.
lists-no-such-request = Esta solicitud de suscripción no existe.
lists-no-such-link = Este enlace no existe.
lists-no-such-held-post = Este mensaje retenido no existe.
lists-no-such-post = Este mensaje no existe.
lists-no-such-thread = Este hilo no existe.
lists-no-such-month = Este mes no existe.
lists-no-such-attachment = Este adjunto no existe.
lists-busy = No se puede hacer esto en este momento. Vuelve a intentarlo en un minuto.
lists-too-many-mails = Se han solicitado demasiados correos desde tu red. Vuelve a intentarlo en unos minutos.
lists-form-too-large = Este formulario es demasiado grande o no se puede leer.
lists-try-again = Vuelve a intentarlo
lists-form-outdated = Este formulario está desactualizado y no cambió nada. Vuelve a abrir su página.
lists-refused = Se rechazó la operación: { $reason }.
lists-refusal-too-many-requests = hay demasiadas solicitudes esperando a los moderadores de esta lista
lists-refusal-too-many-members = { $count ->
    [one] una lista de correo tiene como máximo { $count } miembro
   *[other] una lista de correo tiene como máximo { $count } miembros
}
lists-refusal-may-be-forged = el mensaje puede estar falsificado, así que no se veta a { $address } por él: descártalo
lists-refusal-no-pattern = { $address } no se puede escribir como patrón
lists-refusal-needs-upgrade = { $setting } requiere que la actualización haya finalizado: ejecuta { $command }

## Mail that a list writes

lists-mail-confirm-subject = Confirma que quieres suscribirte a { $list }
lists-mail-confirm = Alguien ha pedido añadir tu dirección a la lista de correo { $list }.
lists-mail-confirm-by-link = Para suscribirte, responde a este correo o abre este enlace:
lists-mail-confirm-by-reply = Para suscribirte, responde a este correo.
lists-mail-confirm-ignore = Si no fuiste tú, ignora este correo. La solicitud caduca en tres días.
lists-mail-welcome-subject = Te damos la bienvenida a { $list }
lists-mail-welcome = Ya eres miembro de la lista de correo { $list }.
lists-mail-usage-post = Escribir:
lists-mail-usage-join = Suscribirse:
lists-mail-usage-leave = Dejar la lista:
lists-mail-usage-owners = Propietarios:
lists-mail-usage-web = En la web:
lists-mail-sign-in-subject = Inicia sesión en { $list }
lists-mail-sign-in = Abre este enlace en el plazo de una hora para iniciar sesión en las páginas de { $list }:
lists-mail-sign-in-ignore = Si no lo pediste, ignora este correo. No compartas el enlace.
lists-mail-held-subject = Tu mensaje a { $list } espera a un moderador
lists-mail-held = Tu mensaje «{ $subject }» espera a un moderador de { $list } porque { $reason }.
lists-mail-held-advice = No lo envíes de nuevo.
lists-mail-held-request = Tu mensaje «{ $subject }» parece una solicitud dirigida a la propia lista, así que no se envió a los miembros de { $list } y no cambió nada. Está esperando a un moderador.
lists-mail-held-request-advice = Para dejar la lista o suscribirte, envía cualquier correo a la dirección correspondiente de abajo.
lists-mail-rejected-subject = Tu mensaje a { $list } fue rechazado
lists-mail-rejected = Tu mensaje «{ $subject }» no se envió a { $list }.
lists-mail-reason = Motivo: { $reason }
lists-mail-moderation-subject = { $list } necesita un moderador
lists-mail-moderation-posts = Mensajes en espera: { $count }
lists-mail-moderation-requests = Solicitudes de suscripción: { $count }
lists-mail-moderation-link = Decide aquí:
lists-mail-moderation-command = Un administrador puede verlos con:
lists-mail-probe-subject = Prueba de tu dirección por parte de { $list }
lists-mail-probe = No se te pudieron entregar algunos mensajes de la lista de correo { $list }. Este correo comprueba tu dirección.
lists-mail-probe-advice = Como lo estás leyendo, tu dirección funciona y no tienes que hacer nada.
lists-mail-disabled-subject = La dirección { $address } está desactivada en { $list }
lists-mail-disabled = { $address } ya no recibe correo de { $list }: la dirección lo rechaza una y otra vez.
lists-mail-last-reason = Último motivo: { $reason }
lists-mail-disabled-advice = La dirección sigue siendo miembro. Puedes reanudar los envíos, y también puede hacerlo el miembro.
lists-mail-unreachable-subject = Un propietario de { $list } no recibe correo
lists-mail-unreachable = { $address } es propietario o moderador de la lista de correo { $list }, y no se pudo entregar correo a esa dirección.
lists-mail-unreachable-command = Este comando muestra todos los propietarios y moderadores:
lists-mail-roles-subject = Han terminado algunos roles en { $list }
lists-mail-roles = Estos roles de la lista de correo { $list } han terminado. Su cuenta se eliminó, o su dirección puede haber pasado a otra persona:
lists-mail-roles-owners = propietarios:
lists-mail-roles-moderators = moderadores:
lists-mail-roles-accepted = aceptar también mensajes de:
lists-mail-roles-members = miembros:
lists-mail-roles-advice = Si la dirección pertenece a la persona correcta, añádela de nuevo.
lists-mail-roles-no-owner = La lista no tiene propietario. Este comando añade uno:

## Answers to requests

lists-mail-answer-subject = La lista de correo { $list }
lists-answer-help = Estas son las direcciones de la lista.
lists-answer-left = Has dejado la lista y ya no recibirás su correo.
lists-answer-no-member = No eres miembro de la lista.
lists-answer-member-already = Ya eras miembro.
lists-answer-asked-for-member = Alguien ha pedido añadir tu dirección a esta lista. Ya eres miembro.
lists-answer-awaits-approval = Tu solicitud de suscripción espera a un moderador.
lists-answer-cannot-join = No puedes suscribirte a esta lista por tu cuenta. Consulta a sus propietarios.
lists-answer-declined = Un moderador denegó tu solicitud de suscripción.
lists-answer-use-account = Para abrir las páginas de esta lista, inicia sesión con tu cuenta de correo.

## Digests, and the From field of a copy

lists-digest-subject = { $count ->
    [one] Resumen de { $name }: { $count } mensaje
   *[other] Resumen de { $name }: { $count } mensajes
}
lists-digest-contents = Mensajes enviados a { $list }:
lists-from-via = { $author } a través de { $name }
lists-from-unknown = Desconocido
