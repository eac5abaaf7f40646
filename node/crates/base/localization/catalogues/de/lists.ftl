### German. The comments in ../en/lists.ftl explain the texts.

## The page of all lists

lists-index-title = Mailinglisten
lists-index-heading = Mailinglisten bei { $site }
lists-index-incomplete = Einige Listen können zurzeit nicht angezeigt werden.
lists-index-sign-in = Wenn Sie hier ein Konto haben, <a>melden Sie sich an</a>, um Ihre eigenen Listen zu sehen.
lists-index-own = Ihre Listen
lists-index-others = Weitere Listen
lists-index-empty = Es gibt keine öffentlichen Listen.
lists-role-member = Ihre Rolle: Mitglied.
lists-role-moderator = Ihre Rolle: Moderator.
lists-role-owner = Ihre Rolle: Eigentümer.
lists-archive-of = Archiv von { $list }

## Around every page of a list

lists-all-lists = Listen bei { $site }
lists-sign-in = Anmelden
lists-sign-out = Abmelden
lists-tabs = Seiten dieser Liste
lists-about = Info
lists-archive = Archiv
lists-moderation = Moderation
lists-members = Mitglieder
lists-settings = Einstellungen
lists-latest-posts = Neueste Beiträge
lists-cancel = Abbrechen
lists-to-the-list = Zur Seite der Liste

## The first page of a list

lists-posting = Schreiben
lists-posting-anyone = Alle dürfen an <a>{ $list }</a> schreiben.
lists-posting-members = Mitglieder dürfen an <a>{ $list }</a> schreiben.
lists-posting-moderators = Diese Liste ist für Ankündigungen gedacht. Nur ihre Moderatoren schreiben an <a>{ $list }</a>.
lists-reading-public = Alle dürfen die Beiträge lesen.
lists-reading-members = Mitglieder dürfen die Beiträge lesen.
lists-reading-owners = Nur Eigentümer und Moderatoren dürfen alte Beiträge lesen.
lists-reading-off = Neue Beiträge werden nicht aufbewahrt.
lists-owners = Eigentümer
lists-your-membership = Ihre Mitgliedschaft
lists-state-active = <strong>{ $address }</strong> erhält jeden Beitrag einzeln.
lists-state-digest = <strong>{ $address }</strong> erhält Sammelmails.
lists-state-paused = <strong>{ $address }</strong> ist pausiert und erhält keine Beiträge.
lists-state-disabled = <strong>{ $address }</strong> erhält keine Beiträge, weil E-Mails dorthin unzustellbar waren.
lists-state-from-team = Die Adresse ist über ihr Team Mitglied.
lists-membership-saved = Gespeichert: { $state }
lists-pause = Pausieren
lists-resume = Fortsetzen
lists-get-each-post = Jeden Beitrag erhalten
lists-get-daily-digest = Tägliche Sammelmail erhalten
lists-get-weekly-digest = Wöchentliche Sammelmail erhalten
lists-leave = Liste verlassen
lists-already-a-member = Schon Mitglied?
lists-sign-in-to-change = Um die Zustellung zu pausieren, Sammelmails zu erhalten oder die Liste zu verlassen, <a>melden Sie sich mit Ihrem Konto oder einem Link per E-Mail an</a>.
lists-sign-in-first = Melden Sie sich zuerst mit dieser Adresse an.

## Joining and leaving

lists-join-heading = Beitreten
lists-join-another = Mit einer anderen Adresse beitreten
lists-joining-open = Sofern Sie nicht mit dieser Adresse angemeldet sind, erhalten Sie eine E-Mail mit einem Link, um sie zu bestätigen.
lists-joining-confirm = Sie erhalten eine E-Mail mit einem Link, um Ihre Adresse zu bestätigen.
lists-joining-approve = Sobald Sie Ihre Adresse bestätigt haben, entscheidet ein Moderator über Ihre Anfrage.
lists-joining-closed = Nur die Eigentümer nehmen Mitglieder in diese Liste auf. Schreiben Sie ihnen.
lists-your-address = Ihre E-Mail-Adresse
lists-your-name = Ihr Name (optional)
lists-send-daily-digest = Statt einzelner Beiträge eine tägliche Sammelmail erhalten
lists-send-weekly-digest = Statt einzelner Beiträge eine wöchentliche Sammelmail erhalten
lists-join = Beitreten
lists-type-an-address = Geben Sie eine E-Mail-Adresse ein, etwa ann@example.org.
lists-joined = Sie sind jetzt Mitglied.
lists-confirmation-sent = Sehen Sie in Ihr Postfach. Öffnen Sie zum Beitreten den Link, den wir Ihnen gesendet haben.
lists-awaits-approval = Ein Moderator wird über Ihre Anfrage entscheiden. Sie erhalten dann eine E-Mail.
lists-cannot-join = Diese Adresse kann der Liste nicht beitreten. Wenden Sie sich an die Eigentümer.
lists-join-title = Der Liste beitreten
lists-join-question = Möchten Sie { $list } als { $address } beitreten?
lists-confirmation-expired = Dieser Link wurde schon verwendet oder ist abgelaufen. Wenn Sie noch nicht Mitglied sind, fragen Sie den Beitritt erneut an.
lists-leave-title = Liste verlassen
lists-leave-question = Keine E-Mails mehr von { $list } an { $address } senden?
lists-unsubscribe = Abbestellen
lists-left = Sie erhalten keine E-Mails mehr von dieser Liste.
lists-left-already = Sie haben diese Liste bereits verlassen.
lists-not-one-click = In dieser Anfrage fehlt { $field }.

## Signing in

lists-sign-in-title = Anmelden
lists-with-account = Mit einem Konto bei { $site }
lists-sign-in-with-account = Mit Ihrem Konto anmelden
lists-with-other-address = Mit einer externen Adresse
lists-link-by-mail = Mitglieder, Moderatoren und Eigentümer dieser Liste erhalten einen Link per E-Mail. Ein Passwort ist nicht nötig.
lists-mail-me-a-link = Anmeldelink senden
lists-link-sent-title = Sehen Sie in Ihr Postfach
lists-link-sent = Wenn diese Adresse einem Mitglied, Moderator oder Eigentümer der Liste gehört, ist eine E-Mail dorthin unterwegs.
lists-link-expired = Dieser Link ist abgelaufen oder unvollständig. Fordern Sie einen neuen an.
lists-link-needs-account = E-Mails an diese Adresse gehen an ein Konto bei uns. Melden Sie sich mit diesem Konto an und öffnen Sie den Link dann erneut.
lists-sign-in-question = Bei dieser Liste als { $address } anmelden?
lists-for-owners = Diese Seite ist den Eigentümern der Liste vorbehalten.
lists-for-moderators = Diese Seite ist den Moderatoren der Liste vorbehalten.
lists-for-members = Diese Seite ist den Mitgliedern der Liste vorbehalten.
lists-archive-for-members = Dieses Archiv ist den Mitgliedern der Liste vorbehalten.
lists-archive-for-moderators = Dieses Archiv ist den Eigentümern und Moderatoren der Liste vorbehalten.
lists-file-has-addresses = Diese Datei enthält E-Mail-Adressen. Sie ist Mitgliedern und Personen mit einem Konto bei uns vorbehalten.

## The archive

lists-archive-empty = Es gibt noch keine Beiträge.
lists-by-month = Nach Monat
lists-feed = Atom-Feed
lists-latest-threads = Neueste Themen
lists-replies = { $count ->
    [one] { $count } Antwort, <a>zuletzt von <bdi>{ $author }</bdi></a>
   *[other] { $count } Antworten, <a>zuletzt von <bdi>{ $author }</bdi></a>
}
lists-older-threads = Ältere Themen
lists-all-months = Alle Monate
lists-download-mbox = Als mbox herunterladen
lists-month-empty = In diesem Monat gab es keine Beiträge.
lists-older-posts = Ältere Beiträge
lists-later-posts = Neuere Beiträge
lists-thread-start = Zum Anfang des Themas
lists-in-reply-to = als Antwort auf <bdi>{ $author }</bdi>
lists-quoted-lines = { $count ->
    [one] { $count } zitierte Zeile
   *[other] { $count } zitierte Zeilen
}
lists-post-unreadable = Der Text dieses Beitrags ist nicht lesbar.
lists-post-cut-in-archive = Der Rest ist zu lang für eine Seite. Mitglieder finden ihn in der mbox-Datei des Monats.
lists-whole-post = Ganzen Beitrag lesen
lists-attachments = Anhänge
lists-unnamed-attachment = Anhang
lists-unnamed-message = Nachricht
lists-no-subject = (kein Betreff)
lists-somebody = Unbekannt
lists-address-hidden = Adresse ausgeblendet
lists-remove-link = Entfernen…
lists-remove-title = Beitrag entfernen
lists-remove-question = „{ $subject }“ von { $author } ({ $time }) aus dem Archiv entfernen? Die Mitglieder behalten ihre Kopien, und Antworten können den Beitrag zitieren.
lists-remove-post = Beitrag entfernen
lists-post-removed = Der Beitrag wurde entfernt.

## Searching

lists-search-title = Suche
lists-search-label = Archiv durchsuchen
lists-search = Suchen
lists-search-help = { $count ->
    [one] Findet den neuesten Beitrag, der alle Wörter im Betreff oder Text enthält. Setzen Sie eine Wortfolge in Anführungszeichen.
   *[other] Findet die neuesten { $count } Beiträge, die alle Wörter im Betreff oder Text enthalten. Setzen Sie eine Wortfolge in Anführungszeichen.
}
lists-search-empty = Kein Beitrag enthält diese Wörter.
lists-search-timeout = Die Suche hat zu lange gedauert. Versuchen Sie es in einer Minute erneut oder mit selteneren Wörtern.
lists-search-too-long = { $count ->
    [one] Diese Suche ist zu lang. Verwenden Sie nur ein Wort.
   *[other] Diese Suche ist zu lang. Verwenden Sie höchstens { $count } Wörter.
}
lists-search-needs-sign-in = Melden Sie sich an, um nach Adressen zu suchen.

## Moderation

lists-requests = Beitrittsanfragen ({ $count })
lists-for-checked-requests = Für die ausgewählten Anfragen
lists-admit = Aufnehmen
lists-decline = Ablehnen
lists-held-posts = Zurückgehaltene Beiträge ({ $count })
lists-nothing-held = Kein Beitrag wartet auf einen Moderator.
lists-all-held-posts = Alle zurückgehaltenen Beiträge
lists-no-valid-address = keine gültige Adresse
lists-may-be-forged = möglicherweise gefälscht
lists-held-because = Zurückgehalten. Grund: { $reason }.
lists-held-for-owners = Der Beitrag ist für die Eigentümer bestimmt und geht nicht an die Mitglieder.
lists-post-text = Text des Beitrags
lists-post-cut = Der Rest ist zu lang für eine Seite.
lists-attached = Anhang: <bdi>{ $name }</bdi>, { $size }
lists-for-checked-posts = Für alle ausgewählten Beiträge
lists-approve = Genehmigen
lists-approve-author = Genehmigen und Verfasser zulassen
lists-discard = Verwerfen
lists-reject-or-ban = Ablehnen oder sperren
lists-reject-reason = Begründung, für Verfasser mit nachgewiesener Adresse
lists-reject = Ablehnen
lists-ban = Verwerfen und Verfasser sperren
lists-approved = Genehmigt: { $count }.
lists-approved-author = Genehmigt, samt künftigen Beiträgen des Verfassers: { $count }.
lists-rejected = Abgelehnt: { $count }.
lists-discarded = Verworfen: { $count }.
lists-banned = Verworfen und Verfasser gesperrt: { $count }.
lists-admitted = Aufgenommen: { $count }.
lists-declined = Abgelehnt: { $count }.
lists-decided-before = Bereits entschieden: { $count }.
lists-check-a-box = Wählen Sie zuerst mindestens einen Eintrag aus.

## Why a post is held or rejected

lists-reason-loop = Der Beitrag hat diese Liste schon einmal durchlaufen
lists-reason-automatic-reply = Der Beitrag ist eine Unzustellbarkeitsmeldung oder eine automatische Antwort
lists-reason-banned = Der Verfasser ist gesperrt
lists-reason-only-moderators = Nur Moderatoren dürfen an diese Liste schreiben
lists-reason-only-members = Nur Mitglieder dürfen an diese Liste schreiben
lists-reason-too-large = Der Beitrag ist { $size } kB groß, und diese Liste erlaubt höchstens { $limit } kB
lists-reason-spam = Der Beitrag sieht nach Spam aus
lists-reason-no-author = Das From-Feld nennt nicht genau einen Verfasser
lists-reason-unproven = Nichts belegt, dass der Verfasser den Beitrag an diese Liste gesendet hat
lists-reason-all-moderated = Zurzeit werden alle Beiträge moderiert
lists-reason-generated = Der Beitrag stammt von einem Programm
lists-reason-member-moderated = Die Beiträge dieses Mitglieds werden moderiert
lists-reason-administrivia = Der Beitrag sieht nach einer Anfrage an die Liste aus, etwa zum Austritt
lists-reason-relay-limit = Der Host hat innerhalb einer Stunde zu viele Beiträge dieses Verfassers gesendet
lists-reason-repeated = Ein Beitrag mit dieser Message-ID wurde schon gesendet
lists-reason-unsendable = Der Beitrag kann nicht gesendet werden: { $error }
lists-reason-moderator = Ein Moderator hat den Beitrag abgelehnt

## Members

lists-member-count = { $count ->
    [one] Diese Liste hat { $count } Mitglied.
   *[other] Diese Liste hat { $count } Mitglieder.
}
lists-member-search = Adresse, Name oder ein Wort wie { lists-member-paused }, { lists-member-disabled } oder { lists-member-moderated }
lists-member-paused = pausiert
lists-member-disabled = deaktiviert
lists-member-digest = Sammelmail
lists-member-moderated = moderiert
lists-member-from-team = aus dem Team
lists-member-bounces = unzustellbar: { $reason }
lists-member-suspended = die Adresse hat seit dem Beitritt möglicherweise den Besitzer gewechselt
lists-for-checked-members = Für die ausgewählten Mitglieder
lists-moderate = Moderieren
lists-unmoderate = Nicht mehr moderieren
lists-remove = Entfernen
lists-no-match-yet = Bisher wurde kein passendes Mitglied gefunden.
lists-no-match = Kein passendes Mitglied gefunden.
lists-more-members = Weitere Mitglieder
lists-check-members = Wählen Sie zuerst die Mitglieder aus.
lists-members-changed = Geändert: { $count }.
lists-members-removed = Entfernt: { $count }.
lists-team-members-stay = Wer über das Team Mitglied ist, bleibt und wird pausiert.
lists-add-members = Mitglieder hinzufügen
lists-add-warning = Die Personen werden nicht gefragt. Fügen Sie nur hinzu, wer diese E-Mails erhalten möchte.
lists-add-addresses = Adressen, jeweils allein oder als Name {"<"}Adresse{">"}
lists-add-welcome = Willkommensnachricht senden
lists-add = Hinzufügen
lists-members-added = Hinzugefügt: { $count }.
lists-add-how-many = { $count ->
    [one] Geben Sie eine Adresse ein.
   *[other] Geben Sie 1 bis { $count } Adressen ein.
}
lists-add-invalid = Niemand wurde hinzugefügt. Dies sind keine Adressen: { $addresses }
lists-add-existing = Bereits Mitglied: { $addresses }
lists-add-banned = Nicht hinzugefügt, weil gesperrt: { $addresses }
lists-add-own = Nicht hinzugefügt, weil sie zur Liste selbst gehören: { $addresses }
lists-and-more = { $addresses } und { $count } weitere

## The page of settings

lists-settings-step-down = Auch speichern, wenn ich danach nicht mehr Eigentümer bin
lists-settings-save = Einstellungen speichern
lists-settings-saved = Die Einstellungen wurden gespeichert.
lists-settings-saved-no-owner = Die Einstellungen wurden gespeichert. Sie sind nicht mehr Eigentümer.
lists-settings-team-is-fixed = Nur ein Administrator kann das Team festlegen.
lists-settings-conflict = Es wurde nichts gespeichert: Jemand anderes hat „{ $setting }“ inzwischen geändert. Speichern Sie erneut, um diesen Wert zu ersetzen.
lists-settings-need-owner = Es wurde nichts gespeichert: Eine Liste braucht einen Eigentümer.
lists-settings-would-step-down = Es wurde nichts gespeichert: Sie wären nicht mehr Eigentümer. Wenn Sie das möchten, aktivieren Sie das Kästchen über der Schaltfläche.
lists-setting-refused = Die Einstellung „{ $setting }“ wurde abgelehnt: { $reason }.

## The label of each setting, and what it does

lists-setting-description = Beschreibung
lists-setting-description-help = Eine Zeile, die neben dem Namen der Liste steht.
lists-setting-info = Über die Liste
lists-setting-info-help = Steht auf der Seite der Liste.
lists-setting-language = Sprache
lists-setting-language-help = Für Sammelmails und für E-Mails an Personen, deren Sprache nicht bekannt ist. Standard ist die Sprache des Dienstes.
lists-setting-owners = Eigentümer
lists-setting-owners-help = Sie verwalten Einstellungen und Mitglieder und moderieren.
lists-setting-moderators = Moderatoren
lists-setting-moderators-help = Sie entscheiden über zurückgehaltene Beiträge und Beitrittsanfragen.
lists-setting-listed = In der Übersicht aller Listen anzeigen
lists-setting-listed-help = Eine nicht angezeigte Liste bleibt über ihre Adresse erreichbar.
lists-setting-archive = Archiv
lists-setting-archive-help = Wer alte Beiträge lesen darf. Bei „aus“ werden neue Beiträge nicht aufbewahrt.
lists-setting-join = Beitritt
lists-setting-join-help = offen: sofort, bei nachgewiesener Adresse. bestätigen: über einen Link in einer E-Mail. genehmigen: Ein Moderator entscheidet. geschlossen: Nur Eigentümer nehmen Mitglieder auf.
lists-setting-team = Team
lists-setting-team-help = Die Mitglieder dieses Teams sind Mitglieder der Liste. Nur ein Administrator kann es festlegen.
lists-setting-welcome = Willkommenstext
lists-setting-welcome-help = Wird der E-Mail hinzugefügt, die neue Mitglieder erhalten.
lists-setting-banned = Gesperrte Absender
lists-setting-banned-help = Sie können weder beitreten noch schreiben. Pro Zeile eine Adresse, @Domain oder ein ^Ausdruck.
lists-setting-who-may-post = Wer schreiben darf
lists-setting-who-may-post-help = Bei „Moderatoren“ ist die Liste für Ankündigungen gedacht.
lists-setting-accept-from = Beiträge auch annehmen von
lists-setting-accept-from-help = Pro Zeile eine Adresse, @Domain oder ein ^Ausdruck. Gilt auch für Cron-Mails und Warnmeldungen, die auf einem Host aus relay_from des Clusters entstehen.
lists-setting-other-posts = Beiträge von anderen
lists-setting-other-posts-help = Was mit einem Beitrag geschieht, dessen Verfasser nicht schreiben darf.
lists-setting-administrivia = Als Beitrag gesendete Anfragen
lists-setting-administrivia-help = Was mit einem Beitrag geschieht, der nur um Austritt oder Beitritt bittet, etwa mit dem Betreff „unsubscribe“.
lists-setting-moderate-new-members = Neue Mitglieder moderieren
lists-setting-moderate-new-members-help = Ihre Beiträge werden zurückgehalten, bis ein Eigentümer das für das Mitglied ändert.
lists-setting-moderate-all = Alle Beiträge moderieren
lists-setting-moderate-all-help = Für hitzige Diskussionen. Eigentümer und Moderatoren können weiterhin schreiben.
lists-setting-paused = Pausiert
lists-setting-paused-help = Beiträge werden angenommen und nach der Pause gesendet.
lists-setting-size-limit = Größenbegrenzung
lists-setting-size-limit-help = Die Größe eines Beitrags in Byte oder mit einer Einheit wie MB. 0 für keine Begrenzung.
lists-setting-large-posts = Größere Beiträge
lists-setting-large-posts-help = Was mit einem Beitrag geschieht, der die Größenbegrenzung überschreitet.
lists-setting-subject-prefix = Betreffpräfix
lists-setting-subject-prefix-help = Etwa [news]. Es macht die Signatur des Verfassers ungültig, sodass From eventuell umgeschrieben werden muss.
lists-setting-footer = Fußzeile
lists-setting-footer-help = Wird unter jeden Beitrag gesetzt. Auch sie macht die Signatur des Verfassers ungültig.
lists-setting-reply-to = Antworten gehen an
lists-setting-reply-to-help = author (Verfasser), list (Liste) oder eine Adresse. Die letzten beiden machen die Signatur des Verfassers ungültig.
lists-setting-rewrite-from = From umschreiben
lists-setting-rewrite-from-help = bei Bedarf: nur wenn die Kopie an DMARC scheitern würde. ohne passende Signatur: auch wenn die Domain des Verfassers keinen DMARC-Eintrag hat und keine Signatur für sie gültig bleibt.
lists-setting-digest = Sammelmails
lists-setting-digest-help = Wie oft Mitglieder, die Sammelmails wünschen, eine erhalten.
lists-setting-bounce-days = Tage mit Zustellfehlern
lists-setting-bounce-days-help = Nach so vielen Tagen erhält ein Mitglied eine Testnachricht und wird deaktiviert, wenn auch diese unzustellbar ist. 0 ignoriert Zustellfehler.

## The values to choose from

lists-choice-yes = ja
lists-choice-no = nein
lists-choice-public = öffentlich
lists-choice-members = Mitglieder
lists-choice-owners = Eigentümer
lists-choice-off = aus
lists-choice-open = offen
lists-choice-confirm = bestätigen
lists-choice-approve = genehmigen
lists-choice-closed = geschlossen
lists-choice-anyone = alle
lists-choice-moderators = Moderatoren
lists-choice-hold = zurückhalten
lists-choice-reject = ablehnen
lists-choice-discard = verwerfen
lists-choice-accept = annehmen
lists-choice-needed = bei Bedarf
lists-choice-unaligned = ohne passende Signatur
lists-choice-always = immer
lists-choice-daily = täglich
lists-choice-weekly = wöchentlich
lists-choice-site-language = Sprache des Dienstes

## What is wrong with the value of a setting

lists-value-too-long = Der Wert ist länger als { $count } Byte
lists-value-control-character = Der Wert enthält einen Zeilenumbruch oder ein Steuerzeichen
lists-value-no-number = { $value } ist keine Zahl
lists-value-no-size = { $value } ist keine Größenangabe wie 10 MB
lists-value-no-choice = { $value } ist keiner der Werte { $choices }
lists-value-no-address = { $value } ist keine Adresse ({ $cause })
lists-value-no-reply-target = { $value } ist weder eine Adresse ({ $cause }) noch author oder list
lists-value-no-pattern = { $value } ist weder eine Adresse noch eine @Domain oder ein ^Ausdruck
lists-value-no-expression = { $value } ist kein gültiger regulärer Ausdruck oder zu groß
lists-value-too-many-addresses = { $count ->
    [one] Es ist mehr als { $count } Adresse angegeben
   *[other] Es sind mehr als { $count } Adressen angegeben
}
lists-value-too-many-expressions = { $count ->
    [one] Es ist mehr als { $count } regulärer Ausdruck angegeben
   *[other] Es sind mehr als { $count } reguläre Ausdrücke angegeben
}

## Failures

lists-no-such-list = Diese Mailingliste gibt es nicht.
lists-no-such-member = Dieses Mitglied gibt es nicht.
lists-no-such-request = Diese Beitrittsanfrage gibt es nicht.
lists-no-such-link = Diesen Link gibt es nicht.
lists-no-such-held-post = Diesen zurückgehaltenen Beitrag gibt es nicht.
lists-no-such-post = Diesen Beitrag gibt es nicht.
lists-no-such-thread = Dieses Thema gibt es nicht.
lists-no-such-month = Diesen Monat gibt es nicht.
lists-no-such-attachment = Diesen Anhang gibt es nicht.
lists-busy = Das ist zurzeit nicht möglich. Versuchen Sie es in einer Minute erneut.
lists-too-many-mails = Aus Ihrem Netzwerk wurden zu viele E-Mails angefordert. Versuchen Sie es in einigen Minuten erneut.
lists-form-too-large = Dieses Formular ist zu groß oder nicht lesbar.
lists-try-again = Erneut versuchen
lists-form-outdated = Dieses Formular ist veraltet und hat nichts geändert. Öffnen Sie seine Seite erneut.
lists-refused = Das wurde abgelehnt: { $reason }.
lists-refusal-too-many-requests = Zu viele Anfragen warten auf die Moderatoren dieser Liste
lists-refusal-too-many-members = { $count ->
    [one] Eine Mailingliste hat höchstens { $count } Mitglied
   *[other] Eine Mailingliste hat höchstens { $count } Mitglieder
}
lists-refusal-may-be-forged = Der Beitrag ist möglicherweise gefälscht, daher wird { $address } nicht dafür gesperrt. Verwerfen Sie ihn
lists-refusal-no-pattern = { $address } lässt sich nicht als Muster schreiben
lists-refusal-needs-upgrade = { $setting } erfordert ein abgeschlossenes Upgrade: Führen Sie { $command } aus

## Mail that a list writes

lists-mail-confirm-subject = Bestätigen Sie Ihren Beitritt zu { $list }
lists-mail-confirm = Jemand möchte Ihre Adresse in die Mailingliste { $list } eintragen.
lists-mail-confirm-by-link = Um beizutreten, antworten Sie auf diese E-Mail oder öffnen Sie diesen Link:
lists-mail-confirm-by-reply = Um beizutreten, antworten Sie auf diese E-Mail.
lists-mail-confirm-ignore = Wenn Sie das nicht waren, ignorieren Sie diese E-Mail. Die Anfrage verfällt in drei Tagen.
lists-mail-welcome-subject = Willkommen bei { $list }
lists-mail-welcome = Sie sind jetzt Mitglied der Mailingliste { $list }.
lists-mail-usage-post = Schreiben:
lists-mail-usage-join = Beitreten:
lists-mail-usage-leave = Verlassen:
lists-mail-usage-owners = Eigentümer:
lists-mail-usage-web = Im Web:
lists-mail-sign-in-subject = Anmeldung bei { $list }
lists-mail-sign-in = Öffnen Sie diesen Link innerhalb einer Stunde, um sich auf den Seiten von { $list } anzumelden:
lists-mail-sign-in-ignore = Wenn Sie ihn nicht angefordert haben, ignorieren Sie diese E-Mail. Geben Sie den Link nicht weiter.
lists-mail-held-subject = Ihr Beitrag an { $list } wartet auf einen Moderator
lists-mail-held = Ihr Beitrag „{ $subject }“ wartet auf einen Moderator von { $list }. Grund: { $reason }.
lists-mail-held-advice = Senden Sie ihn nicht erneut.
lists-mail-held-request = Ihr Beitrag „{ $subject }“ sieht nach einer Anfrage an die Liste selbst aus. Er wurde daher nicht an die Mitglieder von { $list } gesendet und hat nichts geändert. Er wartet auf einen Moderator.
lists-mail-held-request-advice = Um die Liste zu verlassen oder ihr beizutreten, senden Sie eine beliebige E-Mail an die jeweilige Adresse unten.
lists-mail-rejected-subject = Ihr Beitrag an { $list } wurde abgelehnt
lists-mail-rejected = Ihr Beitrag „{ $subject }“ wurde nicht an { $list } gesendet.
lists-mail-reason = Grund: { $reason }
lists-mail-moderation-subject = { $list } braucht einen Moderator
lists-mail-moderation-posts = Wartende Beiträge: { $count }
lists-mail-moderation-requests = Beitrittsanfragen: { $count }
lists-mail-moderation-link = Hier können Sie darüber entscheiden:
lists-mail-moderation-command = Ein Administrator sieht sie mit:
lists-mail-probe-subject = Test Ihrer Adresse durch { $list }
lists-mail-probe = Einige Beiträge der Mailingliste { $list } konnten Ihnen nicht zugestellt werden. Diese E-Mail testet Ihre Adresse.
lists-mail-probe-advice = Da Sie sie lesen, funktioniert Ihre Adresse, und Sie müssen nichts tun.
lists-mail-disabled-subject = { $address } ist bei { $list } deaktiviert
lists-mail-disabled = { $address } erhält keine E-Mails mehr von { $list }: Die Adresse weist sie immer wieder ab.
lists-mail-last-reason = Letzter Grund: { $reason }
lists-mail-disabled-advice = Die Adresse ist weiterhin Mitglied. Sie oder das Mitglied können die Zustellung fortsetzen.
lists-mail-unreachable-subject = Ein Eigentümer von { $list } erhält keine E-Mails
lists-mail-unreachable = { $address } ist Eigentümer oder Moderator der Mailingliste { $list }, und E-Mails an diese Adresse konnten nicht zugestellt werden.
lists-mail-unreachable-command = Dieser Befehl zeigt alle Eigentümer und Moderatoren:
lists-mail-roles-subject = Rollen in { $list } wurden beendet
lists-mail-roles = Diese Rollen in der Mailingliste { $list } wurden beendet. Das zugehörige Konto wurde entfernt, oder die Adresse gehört möglicherweise inzwischen einer anderen Person:
lists-mail-roles-owners = Eigentümer:
lists-mail-roles-moderators = Moderatoren:
lists-mail-roles-accepted = Beiträge auch annehmen von:
lists-mail-roles-members = Mitglieder:
lists-mail-roles-advice = Wenn die Adresse der richtigen Person gehört, fügen Sie sie erneut hinzu.
lists-mail-roles-no-owner = Die Liste hat keinen Eigentümer. Dieser Befehl fügt einen hinzu:

## Answers to requests

lists-mail-answer-subject = Die Mailingliste { $list }
lists-answer-help = Dies sind die Adressen der Liste.
lists-answer-left = Sie haben die Liste verlassen und erhalten keine E-Mails mehr von ihr.
lists-answer-no-member = Sie sind nicht Mitglied der Liste.
lists-answer-member-already = Sie sind bereits Mitglied.
lists-answer-asked-for-member = Jemand wollte Ihre Adresse in diese Liste eintragen. Sie sind bereits Mitglied.
lists-answer-awaits-approval = Ihre Beitrittsanfrage wartet auf einen Moderator.
lists-answer-cannot-join = Sie können dieser Liste nicht selbst beitreten. Wenden Sie sich an die Eigentümer.
lists-answer-declined = Ein Moderator hat Ihre Beitrittsanfrage abgelehnt.
lists-answer-use-account = Melden Sie sich mit Ihrem E-Mail-Konto an, um die Seiten dieser Liste zu öffnen.

## Digests, and the From field of a copy

lists-digest-subject = { $count ->
    [one] Sammelmail von { $name }: { $count } Beitrag
   *[other] Sammelmail von { $name }: { $count } Beiträge
}
lists-digest-contents = Beiträge an { $list }:
lists-from-via = { $author } über { $name }
lists-from-unknown = Unbekannt
