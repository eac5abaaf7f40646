### Italian. The comments in ../en/lists.ftl explain the texts.

## The page of all lists

lists-index-title = Mailing list
lists-index-heading = Mailing list di { $site }
lists-index-incomplete = Al momento non è possibile mostrare alcune liste.
lists-index-sign-in = Se hai un account qui, <a>accedi</a> per vedere le tue liste.
lists-index-own = Le tue liste
lists-index-others = Altre liste
lists-index-empty = Non ci sono liste pubbliche.
lists-role-member = Il tuo ruolo: membro.
lists-role-moderator = Il tuo ruolo: moderatore.
lists-role-owner = Il tuo ruolo: proprietario.
lists-archive-of = Archivio di { $list }

## Around every page of a list

lists-all-lists = Liste di { $site }
lists-sign-in = Accedi
lists-sign-out = Esci
lists-tabs = Pagine di questa lista
lists-about = Informazioni
lists-archive = Archivio
lists-moderation = Moderazione
lists-members = Membri
lists-settings = Impostazioni
lists-latest-posts = Ultimi messaggi
lists-cancel = Annulla
lists-to-the-list = Vai alla pagina della lista

## The first page of a list

lists-posting = Pubblicazione
lists-posting-anyone = Chiunque può scrivere a <a>{ $list }</a>.
lists-posting-members = I membri possono scrivere a <a>{ $list }</a>.
lists-posting-moderators = Questa lista è per gli annunci. Solo i suoi moderatori scrivono a <a>{ $list }</a>.
lists-reading-public = Chiunque può leggere i messaggi.
lists-reading-members = I membri possono leggere i messaggi.
lists-reading-owners = Solo i proprietari e i moderatori possono leggere i vecchi messaggi.
lists-reading-off = I nuovi messaggi non vengono conservati.
lists-owners = Proprietari
lists-your-membership = La tua iscrizione
lists-state-active = <strong>{ $address }</strong> riceve ogni messaggio.
lists-state-digest = <strong>{ $address }</strong> riceve i riepiloghi.
lists-state-paused = <strong>{ $address }</strong> è in pausa e non riceve messaggi.
lists-state-disabled = <strong>{ $address }</strong> non riceve messaggi perché non è stato possibile consegnargli la posta.
lists-state-from-team = È membro tramite il suo team.
lists-membership-saved = Salvato: { $state }
lists-pause = Metti in pausa
lists-resume = Riprendi
lists-get-each-post = Ricevi ogni messaggio
lists-get-daily-digest = Ricevi un riepilogo giornaliero
lists-get-weekly-digest = Ricevi un riepilogo settimanale
lists-leave = Lascia la lista
lists-already-a-member = Sei già membro?
lists-sign-in-to-change = Per mettere in pausa la ricezione, ricevere i riepiloghi o lasciare la lista, <a>accedi con il tuo account o con un link via email</a>.
lists-sign-in-first = Prima accedi con questo indirizzo.

## Joining and leaving

lists-join-heading = Iscrizione
lists-join-another = Iscriviti con un altro indirizzo
lists-joining-open = Se non hai effettuato l’accesso con questo indirizzo, riceverai un’email con un link per confermarlo.
lists-joining-confirm = Riceverai un’email con un link per confermare il tuo indirizzo.
lists-joining-approve = Dopo che avrai confermato l’indirizzo, un moderatore valuterà la tua richiesta.
lists-joining-closed = Solo i proprietari aggiungono membri a questa lista. Scrivi a loro.
lists-your-address = Il tuo indirizzo email
lists-your-name = Il tuo nome (facoltativo)
lists-send-daily-digest = Inviami un riepilogo giornaliero al posto dei singoli messaggi
lists-send-weekly-digest = Inviami un riepilogo settimanale al posto dei singoli messaggi
lists-join = Iscriviti
lists-type-an-address = Inserisci un indirizzo email, ad esempio ann@example.org.
lists-joined = Ora sei membro.
lists-confirmation-sent = Controlla la posta. Per iscriverti, apri il link che ti abbiamo inviato.
lists-awaits-approval = Un moderatore valuterà la tua richiesta. Riceverai un’email.
lists-cannot-join = Questo indirizzo non può iscriversi alla lista. Rivolgiti ai proprietari.
lists-join-title = Iscriviti alla lista
lists-join-question = Vuoi iscriverti a { $list } come { $address }?
lists-confirmation-expired = Questo link è già stato usato o è scaduto. Se non sei ancora membro, richiedi di nuovo l’iscrizione.
lists-leave-title = Lascia la lista
lists-leave-question = Interrompere tutti gli invii da { $list } a { $address }?
lists-unsubscribe = Annulla iscrizione
lists-left = Non riceverai più posta da questa lista.
lists-left-already = Hai già lasciato questa lista.
lists-not-one-click = In questa richiesta manca { $field }.

## Signing in

lists-sign-in-title = Accedi
lists-with-account = Con un account { $site }
lists-sign-in-with-account = Accedi con il tuo account
lists-with-other-address = Con un indirizzo esterno
lists-link-by-mail = I membri, i moderatori e i proprietari di questa lista ricevono un link via email. Non serve una password.
lists-mail-me-a-link = Inviami un link di accesso
lists-link-sent-title = Controlla la posta
lists-link-sent = Se questo indirizzo appartiene a un membro, a un moderatore o a un proprietario della lista, riceverà a breve un’email.
lists-link-expired = Questo link è scaduto o incompleto. Richiedine uno nuovo.
lists-link-needs-account = La posta per questo indirizzo arriva a un account di questo servizio. Accedi con quell’account, poi riapri il link.
lists-sign-in-question = Accedere a questa lista come { $address }?
lists-for-owners = Questa pagina è riservata ai proprietari della lista.
lists-for-moderators = Questa pagina è riservata ai moderatori della lista.
lists-for-members = Questa pagina è riservata ai membri della lista.
lists-archive-for-members = Questo archivio è riservato ai membri della lista.
lists-archive-for-moderators = Questo archivio è riservato ai proprietari e ai moderatori della lista.
lists-file-has-addresses = Questo file contiene indirizzi email. È riservato ai membri e a chi ha un account qui.

## The archive

lists-archive-empty = Non è ancora stato pubblicato nulla.
lists-by-month = Per mese
lists-feed = Feed Atom
lists-latest-threads = Ultime discussioni
lists-replies = { $count ->
    [one] { $count } risposta, <a>di <bdi>{ $author }</bdi></a>
   *[other] { $count } risposte, <a>l’ultima di <bdi>{ $author }</bdi></a>
}
lists-older-threads = Discussioni precedenti
lists-all-months = Tutti i mesi
lists-download-mbox = Scarica come mbox
lists-month-empty = In questo mese non è stato pubblicato nulla.
lists-older-posts = Messaggi precedenti
lists-later-posts = Messaggi successivi
lists-thread-start = Vai all’inizio della discussione
lists-in-reply-to = in risposta a <bdi>{ $author }</bdi>
lists-quoted-lines = { $count ->
    [one] { $count } riga citata
   *[other] { $count } righe citate
}
lists-post-unreadable = Impossibile leggere il testo di questo messaggio.
lists-post-cut-in-archive = Il resto è troppo lungo per una pagina. I membri lo trovano nel file mbox del mese.
lists-whole-post = Leggi tutto il messaggio
lists-attachments = Allegati
lists-unnamed-attachment = allegato
lists-unnamed-message = messaggio
lists-no-subject = (nessun oggetto)
lists-somebody = Qualcuno
lists-address-hidden = indirizzo nascosto
lists-remove-link = Rimuovi…
lists-remove-title = Rimuovi un messaggio
lists-remove-question = Rimuovere dall’archivio «{ $subject }» di { $author }, del { $time }? I membri conservano le loro copie e le risposte potrebbero citarlo.
lists-remove-post = Rimuovi il messaggio
lists-post-removed = Il messaggio è stato rimosso.

## Searching

lists-search-title = Ricerca
lists-search-label = Cerca nell’archivio
lists-search = Cerca
lists-search-help = { $count ->
    [one] Trova il messaggio più recente con tutte le parole nell’oggetto o nel testo. Metti le frasi tra virgolette.
   *[other] Trova i { $count } messaggi più recenti con tutte le parole nell’oggetto o nel testo. Metti le frasi tra virgolette.
}
lists-search-empty = Nessun messaggio contiene queste parole.
lists-search-timeout = La ricerca ha richiesto troppo tempo. Riprova tra un minuto o con parole meno comuni.
lists-search-too-long = { $count ->
    [one] Questa ricerca è troppo lunga. Usa una sola parola.
   *[other] Questa ricerca è troppo lunga. Usa al massimo { $count } parole.
}
lists-search-needs-sign-in = Accedi per cercare indirizzi.

## Moderation

lists-requests = Richieste di iscrizione ({ $count })
lists-for-checked-requests = Per le richieste selezionate
lists-admit = Ammetti
lists-decline = Respingi
lists-held-posts = Messaggi trattenuti ({ $count })
lists-nothing-held = Nessun messaggio è in attesa di un moderatore.
lists-all-held-posts = Tutti i messaggi trattenuti
lists-no-valid-address = nessun indirizzo valido
lists-may-be-forged = potrebbe essere falsificato
lists-held-because = Trattenuto perché { $reason }.
lists-held-for-owners = È destinato ai proprietari e non verrà inviato ai membri.
lists-post-text = Testo del messaggio
lists-post-cut = Il resto è troppo lungo per una pagina.
lists-attached = Allegato: <bdi>{ $name }</bdi>, { $size }
lists-for-checked-posts = Per tutti i messaggi selezionati
lists-approve = Approva
lists-approve-author = Approva e autorizza l’autore
lists-discard = Scarta
lists-reject-or-ban = Rifiuta o blocca
lists-reject-reason = Motivo, per un autore con indirizzo verificato
lists-reject = Rifiuta
lists-ban = Scarta e blocca l’autore
lists-approved = Approvati: { $count }.
lists-approved-author = Approvati, insieme ai futuri messaggi dell’autore: { $count }.
lists-rejected = Rifiutati: { $count }.
lists-discarded = Scartati: { $count }.
lists-banned = Scartati, con blocco dell’autore: { $count }.
lists-admitted = Ammesse: { $count }.
lists-declined = Respinte: { $count }.
lists-decided-before = Decisioni già prese: { $count }.
lists-check-a-box = Prima seleziona almeno una voce.

## Why a post is held or rejected

lists-reason-loop = è già passato per questa lista
lists-reason-automatic-reply = è un avviso di mancata consegna o una risposta automatica
lists-reason-banned = l’autore è bloccato
lists-reason-only-moderators = solo i moderatori possono scrivere a questa lista
lists-reason-only-members = solo i membri possono scrivere a questa lista
lists-reason-too-large = occupa { $size } kB e il limite di questa lista è di { $limit } kB
lists-reason-spam = sembra spam
lists-reason-no-author = il suo campo From non indica un unico autore
lists-reason-unproven = nulla prova che sia stato il suo autore a inviarlo a questa lista
lists-reason-all-moderated = al momento tutti i messaggi sono moderati
lists-reason-generated = è stato scritto da un programma
lists-reason-member-moderated = i messaggi di questo membro sono moderati
lists-reason-administrivia = sembra una richiesta rivolta alla lista, ad esempio per lasciarla
lists-reason-relay-limit = il suo host ha inviato troppi messaggi di questo autore in un’ora
lists-reason-repeated = è già stato inviato un messaggio con lo stesso Message-ID
lists-reason-unsendable = non può essere inviato: { $error }
lists-reason-moderator = un moderatore lo ha rifiutato

## Members

lists-member-count = { $count ->
    [one] Questa lista ha { $count } membro.
   *[other] Questa lista ha { $count } membri.
}
lists-member-search = Indirizzo, nome o un termine come { lists-member-paused }, { lists-member-disabled } o { lists-member-moderated }
lists-member-paused = in pausa
lists-member-disabled = disattivato
lists-member-digest = riepilogo
lists-member-moderated = moderato
lists-member-from-team = dal team
lists-member-bounces = mancate consegne: { $reason }
lists-member-suspended = l’indirizzo potrebbe aver cambiato titolare dopo l’iscrizione
lists-for-checked-members = Per i membri selezionati
lists-moderate = Modera
lists-unmoderate = Non moderare più
lists-remove = Rimuovi
lists-no-match-yet = Finora nessun membro corrisponde.
lists-no-match = Nessun membro corrisponde.
lists-more-members = Altri membri
lists-check-members = Prima seleziona i membri.
lists-members-changed = Modificati: { $count }.
lists-members-removed = Rimossi: { $count }.
lists-team-members-stay = Quelli che provengono dal team restano e vengono messi in pausa.
lists-add-members = Aggiungi membri
lists-add-warning = Non viene chiesto il loro consenso. Aggiungi solo persone che vogliono ricevere questa posta.
lists-add-addresses = Indirizzi, da soli o nel formato Nome {"<"}indirizzo{">"}
lists-add-welcome = Invia loro l’email di benvenuto
lists-add = Aggiungi
lists-members-added = Aggiunti: { $count }.
lists-add-how-many = { $count ->
    [one] Inserisci un indirizzo.
   *[other] Inserisci da 1 a { $count } indirizzi.
}
lists-add-invalid = Non è stato aggiunto nessuno. Questi non sono indirizzi: { $addresses }
lists-add-existing = Già membri: { $addresses }
lists-add-banned = Non aggiunti perché bloccati: { $addresses }
lists-add-own = Non aggiunti perché appartengono alla lista stessa: { $addresses }
lists-and-more = { $count ->
    [one] { $addresses } e { $count } altro
   *[other] { $addresses } e altri { $count }
}

## The page of settings

lists-settings-step-down = Salva anche se perderò il ruolo di proprietario
lists-settings-save = Salva le impostazioni
lists-settings-saved = Le impostazioni sono state salvate.
lists-settings-saved-no-owner = Le impostazioni sono state salvate. Non hai più il ruolo di proprietario.
lists-settings-team-is-fixed = Solo un amministratore può impostare il team.
lists-settings-conflict = Non è stato salvato nulla: nel frattempo qualcun altro ha modificato «{ $setting }». Salva di nuovo per sostituire il suo valore.
lists-settings-need-owner = Non è stato salvato nulla: una lista deve avere un proprietario.
lists-settings-would-step-down = Non è stato salvato nulla: perderesti il ruolo di proprietario. Se è ciò che vuoi, seleziona la casella sopra il pulsante.
lists-setting-refused = L’impostazione «{ $setting }» è stata rifiutata: { $reason }.

## The label of each setting, and what it does

lists-setting-description = Descrizione
lists-setting-description-help = Una riga, mostrata accanto al nome della lista.
lists-setting-info = Informazioni sulla lista
lists-setting-info-help = Vengono mostrate nella pagina della lista.
lists-setting-language = Lingua
lists-setting-language-help = Per i riepiloghi e per la posta a persone di cui non si conosce la lingua. Quella predefinita è la lingua del servizio.
lists-setting-owners = Proprietari
lists-setting-owners-help = Gestiscono le impostazioni e i membri, e moderano.
lists-setting-moderators = Moderatori
lists-setting-moderators-help = Decidono sui messaggi trattenuti e sulle richieste di iscrizione.
lists-setting-listed = Mostra nella pagina di tutte le liste
lists-setting-listed-help = Una lista non mostrata resta raggiungibile tramite il suo indirizzo.
lists-setting-archive = Archivio
lists-setting-archive-help = Chi può leggere i vecchi messaggi. Con «disattiva», i nuovi messaggi non vengono conservati.
lists-setting-join = Iscrizione
lists-setting-join-help = aperta: immediata per un indirizzo verificato. con conferma: tramite un link in un’email. con approvazione: decide un moderatore. chiusa: solo i proprietari aggiungono membri.
lists-setting-team = Team
lists-setting-team-help = I membri di questo team sono membri della lista. Solo un amministratore può impostarlo.
lists-setting-welcome = Testo di benvenuto
lists-setting-welcome-help = Viene aggiunto all’email che ricevono i nuovi membri.
lists-setting-banned = Mittenti bloccati
lists-setting-banned-help = Non possono né iscriversi né scrivere. Un indirizzo, un @dominio o una ^espressione per riga.
lists-setting-who-may-post = Chi può scrivere
lists-setting-who-may-post-help = Con «moderatori», la lista è per gli annunci.
lists-setting-accept-from = Accetta messaggi anche da
lists-setting-accept-from-help = Un indirizzo, un @dominio o una ^espressione per riga. Vale anche per la posta di cron e per gli avvisi generati su un host indicato in relay_from del cluster.
lists-setting-other-posts = Messaggi di altri
lists-setting-other-posts-help = Che cosa succede a un messaggio il cui autore non ha il permesso di scrivere.
lists-setting-administrivia = Richieste inviate come messaggi
lists-setting-administrivia-help = Che cosa succede a un messaggio che chiede solo di iscriversi o di lasciare la lista, ad esempio con l’oggetto «unsubscribe».
lists-setting-moderate-new-members = Modera i nuovi membri
lists-setting-moderate-new-members-help = I loro messaggi vengono trattenuti finché un proprietario non decide diversamente per quel membro.
lists-setting-moderate-all = Modera tutti i messaggi
lists-setting-moderate-all-help = Per una discussione accesa. Proprietari e moderatori possono comunque scrivere.
lists-setting-paused = In pausa
lists-setting-paused-help = I messaggi vengono accettati e poi inviati al termine della pausa.
lists-setting-size-limit = Dimensione massima
lists-setting-size-limit-help = La dimensione di un messaggio in byte, o con un’unità come MB. 0 per nessun limite.
lists-setting-large-posts = Messaggi più grandi
lists-setting-large-posts-help = Che cosa succede a un messaggio che supera la dimensione massima.
lists-setting-subject-prefix = Prefisso dell’oggetto
lists-setting-subject-prefix-help = Ad esempio [news]. Invalida la firma dell’autore, quindi potrebbe essere necessario riscrivere il campo From.
lists-setting-footer = Piè di pagina
lists-setting-footer-help = Viene aggiunto in fondo a ogni messaggio. Anche questo invalida la firma dell’autore.
lists-setting-reply-to = Le risposte vanno a
lists-setting-reply-to-help = author (l’autore), list (la lista) o un indirizzo. Gli ultimi due invalidano la firma dell’autore.
lists-setting-rewrite-from = Riscrivi il campo From
lists-setting-rewrite-from-help = se necessario: solo se la copia non supererebbe DMARC. senza allineamento: anche se il dominio dell’autore non ha un record DMARC e nessuna sua firma resta valida.
lists-setting-digest = Riepiloghi
lists-setting-digest-help = Ogni quanto ricevono un riepilogo i membri che lo chiedono.
lists-setting-bounce-days = Giorni con mancate consegne
lists-setting-bounce-days-help = Dopo questo numero di giorni il membro riceve un messaggio di prova, e viene disattivato se nemmeno questo può essere consegnato. 0 ignora le mancate consegne.

## The values to choose from

lists-choice-yes = sì
lists-choice-no = no
lists-choice-public = pubblico
lists-choice-members = membri
lists-choice-owners = proprietari
lists-choice-off = disattiva
lists-choice-open = aperta
lists-choice-confirm = con conferma
lists-choice-approve = con approvazione
lists-choice-closed = chiusa
lists-choice-anyone = chiunque
lists-choice-moderators = moderatori
lists-choice-hold = trattieni
lists-choice-reject = rifiuta
lists-choice-discard = scarta
lists-choice-accept = accetta
lists-choice-needed = se necessario
lists-choice-unaligned = senza allineamento
lists-choice-always = sempre
lists-choice-daily = ogni giorno
lists-choice-weekly = ogni settimana
lists-choice-site-language = quella del servizio

## What is wrong with the value of a setting

lists-value-too-long = il valore supera { $count } byte
lists-value-control-character = il valore contiene un’interruzione di riga o un carattere di controllo
lists-value-no-number = { $value } non è un numero
lists-value-no-size = { $value } non è una dimensione come 10 MB
lists-value-no-choice = { $value } non è uno dei valori { $choices }
lists-value-no-address = { $value } non è un indirizzo ({ $cause })
lists-value-no-reply-target = { $value } non è un indirizzo ({ $cause }), né author o list
lists-value-no-pattern = { $value } non è un indirizzo, un @dominio o una ^espressione
lists-value-no-expression = { $value } non è un’espressione regolare valida, oppure è troppo grande
lists-value-too-many-addresses = { $count ->
    [one] c’è più di { $count } indirizzo
   *[other] ci sono più di { $count } indirizzi
}
lists-value-too-many-expressions = { $count ->
    [one] c’è più di { $count } espressione regolare
   *[other] ci sono più di { $count } espressioni regolari
}

## Failures

lists-no-such-list = Questa mailing list non esiste.
lists-no-such-member = Questo membro non esiste.
lists-no-such-request = Questa richiesta di iscrizione non esiste.
lists-no-such-link = Questo link non esiste.
lists-no-such-held-post = Questo messaggio trattenuto non esiste.
lists-no-such-post = Questo messaggio non esiste.
lists-no-such-thread = Questa discussione non esiste.
lists-no-such-month = Questo mese non esiste.
lists-no-such-attachment = Questo allegato non esiste.
lists-busy = Al momento l’operazione non è possibile. Riprova tra un minuto.
lists-too-many-mails = Dalla tua rete sono state richieste troppe email. Riprova tra qualche minuto.
lists-form-too-large = Questo modulo è troppo grande o non è leggibile.
lists-try-again = Riprova
lists-form-outdated = Questo modulo è scaduto e non ha modificato nulla. Riapri la sua pagina.
lists-refused = Operazione rifiutata: { $reason }.
lists-refusal-too-many-requests = troppe richieste sono in attesa dei moderatori di questa lista
lists-refusal-too-many-members = { $count ->
    [one] una mailing list ha al massimo { $count } membro
   *[other] una mailing list ha al massimo { $count } membri
}
lists-refusal-may-be-forged = il messaggio potrebbe essere falsificato, quindi { $address } non viene bloccato: scarta il messaggio
lists-refusal-no-pattern = { $address } non può essere scritto come pattern
lists-refusal-needs-upgrade = { $setting } richiede che l’aggiornamento sia concluso: esegui { $command }

## Mail that a list writes

lists-mail-confirm-subject = Conferma l’iscrizione a { $list }
lists-mail-confirm = Qualcuno ha chiesto di aggiungere il tuo indirizzo alla mailing list { $list }.
lists-mail-confirm-by-link = Per iscriverti, rispondi a questa email o apri questo link:
lists-mail-confirm-by-reply = Per iscriverti, rispondi a questa email.
lists-mail-confirm-ignore = Se non l’hai chiesto tu, ignora questa email. La richiesta scade tra tre giorni.
lists-mail-welcome-subject = Ti diamo il benvenuto in { $list }
lists-mail-welcome = Ora sei membro della mailing list { $list }.
lists-mail-usage-post = Per scrivere:
lists-mail-usage-join = Per iscriverti:
lists-mail-usage-leave = Per lasciarla:
lists-mail-usage-owners = Proprietari:
lists-mail-usage-web = Sul web:
lists-mail-sign-in-subject = Accedi a { $list }
lists-mail-sign-in = Apri questo link entro un’ora per accedere alle pagine di { $list }:
lists-mail-sign-in-ignore = Se non l’hai richiesto, ignora questa email. Non dare il link ad altri.
lists-mail-held-subject = Il tuo messaggio a { $list } è in attesa di un moderatore
lists-mail-held = Il tuo messaggio «{ $subject }» è in attesa di un moderatore di { $list } perché { $reason }.
lists-mail-held-advice = Non inviarlo di nuovo.
lists-mail-held-request = Il tuo messaggio «{ $subject }» sembra una richiesta rivolta alla lista stessa, quindi non è stato inviato ai membri di { $list } e non ha modificato nulla. È in attesa di un moderatore.
lists-mail-held-request-advice = Per lasciare la lista o iscriverti, invia un’email qualsiasi all’indirizzo corrispondente qui sotto.
lists-mail-rejected-subject = Il tuo messaggio a { $list } è stato rifiutato
lists-mail-rejected = Il tuo messaggio «{ $subject }» non è stato inviato a { $list }.
lists-mail-reason = Motivo: { $reason }
lists-mail-moderation-subject = { $list } ha bisogno di un moderatore
lists-mail-moderation-posts = Messaggi in attesa: { $count }
lists-mail-moderation-requests = Richieste di iscrizione: { $count }
lists-mail-moderation-link = Puoi decidere qui:
lists-mail-moderation-command = Un amministratore può vederli con:
lists-mail-probe-subject = Verifica del tuo indirizzo da parte di { $list }
lists-mail-probe = Non è stato possibile consegnarti alcuni messaggi della mailing list { $list }. Questa email verifica il tuo indirizzo.
lists-mail-probe-advice = Dato che la stai leggendo, il tuo indirizzo funziona e non devi fare nulla.
lists-mail-disabled-subject = { $address } è disattivato in { $list }
lists-mail-disabled = { $address } non riceve più posta da { $list }: l’indirizzo continua a rifiutarla.
lists-mail-last-reason = Ultimo motivo: { $reason }
lists-mail-disabled-advice = L’indirizzo è ancora membro. Tu o il membro potete riprendere gli invii.
lists-mail-unreachable-subject = Un proprietario di { $list } non riceve posta
lists-mail-unreachable = { $address } è un proprietario o un moderatore della mailing list { $list }, e non è stato possibile consegnare la posta a quell’indirizzo.
lists-mail-unreachable-command = Questo comando mostra tutti i proprietari e i moderatori:
lists-mail-roles-subject = Alcuni ruoli in { $list } sono cessati
lists-mail-roles = Questi ruoli nella mailing list { $list } sono cessati. Il relativo account è stato rimosso, oppure l’indirizzo potrebbe essere passato a un’altra persona:
lists-mail-roles-owners = proprietari:
lists-mail-roles-moderators = moderatori:
lists-mail-roles-accepted = accetta messaggi anche da:
lists-mail-roles-members = membri:
lists-mail-roles-advice = Se l’indirizzo appartiene alla persona giusta, aggiungilo di nuovo.
lists-mail-roles-no-owner = La lista non ha un proprietario. Questo comando ne aggiunge uno:

## Answers to requests

lists-mail-answer-subject = La mailing list { $list }
lists-answer-help = Questi sono gli indirizzi della lista.
lists-answer-left = Hai lasciato la lista e non ne riceverai più la posta.
lists-answer-no-member = Non sei membro della lista.
lists-answer-member-already = Sei già membro.
lists-answer-asked-for-member = Qualcuno ha chiesto di aggiungere il tuo indirizzo a questa lista. Sei già membro.
lists-answer-awaits-approval = La tua richiesta di iscrizione è in attesa di un moderatore.
lists-answer-cannot-join = Non puoi iscriverti a questa lista in autonomia. Rivolgiti ai proprietari.
lists-answer-declined = Un moderatore ha respinto la tua richiesta di iscrizione.
lists-answer-use-account = Per aprire le pagine di questa lista, accedi con il tuo account di posta.

## Digests, and the From field of a copy

lists-digest-subject = { $count ->
    [one] Riepilogo di { $name }: { $count } messaggio
   *[other] Riepilogo di { $name }: { $count } messaggi
}
lists-digest-contents = Messaggi inviati a { $list }:
lists-from-via = { $author } tramite { $name }
lists-from-unknown = Sconosciuto
