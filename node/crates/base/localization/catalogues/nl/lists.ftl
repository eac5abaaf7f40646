### Dutch. The comments in ../en/lists.ftl explain the texts.

## The page of all lists

lists-index-title = Mailinglijsten
lists-index-heading = Mailinglijsten bij { $site }
lists-index-incomplete = Sommige lijsten kunnen momenteel niet worden getoond.
lists-index-sign-in = Heb je hier een account, <a>log dan in</a> om je eigen lijsten te zien.
lists-index-own = Jouw lijsten
lists-index-others = Andere lijsten
lists-index-empty = Er zijn geen openbare lijsten.
lists-role-member = Jouw rol: lid.
lists-role-moderator = Jouw rol: moderator.
lists-role-owner = Jouw rol: eigenaar.
lists-archive-of = Archief van { $list }

## Around every page of a list

lists-all-lists = Lijsten bij { $site }
lists-sign-in = Inloggen
lists-sign-out = Uitloggen
lists-tabs = Pagina’s van deze lijst
lists-about = Over
lists-archive = Archief
lists-moderation = Moderatie
lists-members = Leden
lists-settings = Instellingen
lists-latest-posts = Nieuwste berichten
lists-cancel = Annuleren
lists-to-the-list = Naar de pagina van de lijst

## The first page of a list

lists-posting = Berichten plaatsen
lists-posting-anyone = Iedereen mag naar <a>{ $list }</a> schrijven.
lists-posting-members = Leden mogen naar <a>{ $list }</a> schrijven.
lists-posting-moderators = Deze lijst is voor mededelingen. Alleen de moderators schrijven naar <a>{ $list }</a>.
lists-reading-public = Iedereen mag de berichten lezen.
lists-reading-members = Leden mogen de berichten lezen.
lists-reading-owners = Alleen eigenaren en moderators mogen oude berichten lezen.
lists-reading-off = Nieuwe berichten worden niet bewaard.
lists-owners = Eigenaren
lists-your-membership = Je lidmaatschap
lists-state-active = <strong>{ $address }</strong> ontvangt elk bericht.
lists-state-digest = <strong>{ $address }</strong> ontvangt verzamelmails.
lists-state-paused = <strong>{ $address }</strong> is gepauzeerd en ontvangt geen berichten.
lists-state-disabled = <strong>{ $address }</strong> ontvangt geen berichten, omdat e-mail aan dat adres onbestelbaar was.
lists-state-from-team = Het adres is lid via zijn team.
lists-membership-saved = Opgeslagen: { $state }
lists-pause = Pauzeren
lists-resume = Hervatten
lists-get-each-post = Elk bericht ontvangen
lists-get-daily-digest = Dagelijks een verzamelmail ontvangen
lists-get-weekly-digest = Wekelijks een verzamelmail ontvangen
lists-leave = Lijst verlaten
lists-already-a-member = Al lid?
lists-sign-in-to-change = Wil je je e-mail pauzeren, verzamelmails ontvangen of de lijst verlaten, <a>log dan in met je account of met een link per e-mail</a>.
lists-sign-in-first = Log eerst in met dit adres.

## Joining and leaving

lists-join-heading = Lid worden
lists-join-another = Lid worden met een ander adres
lists-joining-open = Tenzij je met dit adres bent ingelogd, krijg je een e-mail met een link om het te bevestigen.
lists-joining-confirm = Je krijgt een e-mail met een link om je adres te bevestigen.
lists-joining-approve = Zodra je je adres hebt bevestigd, beslist een moderator over je verzoek.
lists-joining-closed = Alleen de eigenaren voegen leden aan deze lijst toe. Schrijf hun een bericht.
lists-your-address = Je e-mailadres
lists-your-name = Je naam (optioneel)
lists-send-daily-digest = Stuur me dagelijks een verzamelmail in plaats van elk bericht
lists-send-weekly-digest = Stuur me wekelijks een verzamelmail in plaats van elk bericht
lists-join = Lid worden
lists-type-an-address = Typ een e-mailadres, zoals ann@example.org.
lists-joined = Je bent nu lid.
lists-confirmation-sent = Kijk in je e-mail. Open de link die we je hebben gestuurd om lid te worden.
lists-awaits-approval = Een moderator beslist over je verzoek. Je krijgt daarover een e-mail.
lists-cannot-join = Dit adres kan geen lid van de lijst worden. Neem contact op met de eigenaren.
lists-join-title = Lid worden van de lijst
lists-join-question = Wil je lid worden van { $list } met { $address }?
lists-confirmation-expired = Deze link is al gebruikt of verlopen. Ben je nog geen lid, vraag het dan opnieuw aan.
lists-leave-title = Lijst verlaten
lists-leave-question = Alle e-mail van { $list } aan { $address } stoppen?
lists-unsubscribe = Uitschrijven
lists-left = Je ontvangt geen e-mail meer van deze lijst.
lists-left-already = Je hebt deze lijst al verlaten.
lists-not-one-click = In dit verzoek ontbreekt { $field }.

## Signing in

lists-sign-in-title = Inloggen
lists-with-account = Met een account bij { $site }
lists-sign-in-with-account = Inloggen met je account
lists-with-other-address = Met een adres elders
lists-link-by-mail = Leden, moderators en eigenaren van deze lijst krijgen een link per e-mail. Ze hebben geen wachtwoord nodig.
lists-mail-me-a-link = Stuur me een inloglink
lists-link-sent-title = Kijk in je e-mail
lists-link-sent = Als dit adres van een lid, moderator of eigenaar van de lijst is, is er een e-mail naar onderweg.
lists-link-expired = Deze link is verlopen of onvolledig. Vraag een nieuwe aan.
lists-link-needs-account = E-mail aan dit adres komt hier in een account terecht. Log in met dat account en open de link daarna opnieuw.
lists-sign-in-question = Bij deze lijst inloggen als { $address }?
lists-for-owners = Deze pagina is voor de eigenaren van de lijst.
lists-for-moderators = Deze pagina is voor de moderators van de lijst.
lists-for-members = Deze pagina is voor de leden van de lijst.
lists-archive-for-members = Dit archief is voor de leden van de lijst.
lists-archive-for-moderators = Dit archief is voor de eigenaren en moderators van de lijst.
lists-file-has-addresses = Dit bestand bevat e-mailadressen. Het is voor leden en voor mensen die hier een account hebben.

## The archive

lists-archive-empty = Er is nog niets geplaatst.
lists-by-month = Per maand
lists-feed = Atom-feed
lists-latest-threads = Nieuwste discussies
lists-replies = { $count ->
    [one] { $count } antwoord, <a>laatste van <bdi>{ $author }</bdi></a>
   *[other] { $count } antwoorden, <a>laatste van <bdi>{ $author }</bdi></a>
}
lists-older-threads = Oudere discussies
lists-all-months = Alle maanden
lists-download-mbox = Downloaden als mbox
lists-month-empty = In deze maand is niets geplaatst.
lists-older-posts = Oudere berichten
lists-later-posts = Latere berichten
lists-thread-start = Naar het begin van de discussie
lists-in-reply-to = als antwoord op <bdi>{ $author }</bdi>
lists-quoted-lines = { $count ->
    [one] { $count } geciteerde regel
   *[other] { $count } geciteerde regels
}
lists-post-unreadable = De tekst van dit bericht kan niet worden gelezen.
lists-post-cut-in-archive = De rest is te lang voor een pagina. Leden vinden die in het mbox-bestand van die maand.
lists-whole-post = Het hele bericht lezen
lists-attachments = Bijlagen
lists-unnamed-attachment = bijlage
lists-unnamed-message = bericht
lists-no-subject = (geen onderwerp)
lists-somebody = Iemand
lists-address-hidden = adres verborgen
lists-remove-link = Verwijderen…
lists-remove-title = Een bericht verwijderen
lists-remove-question = ‘{ $subject }’ van { $author } ({ $time }) uit het archief verwijderen? Leden houden hun kopie, en antwoorden kunnen het citeren.
lists-remove-post = Bericht verwijderen
lists-post-removed = Het bericht is verwijderd.

## Searching

lists-search-title = Zoeken
lists-search-label = Zoeken in het archief
lists-search = Zoeken
lists-search-help = { $count ->
    [one] Vindt het nieuwste bericht met alle woorden in het onderwerp of de tekst. Zet een woordgroep tussen dubbele aanhalingstekens.
   *[other] Vindt de nieuwste { $count } berichten met alle woorden in het onderwerp of de tekst. Zet een woordgroep tussen dubbele aanhalingstekens.
}
lists-search-empty = Geen enkel bericht bevat deze woorden.
lists-search-timeout = Het zoeken duurde te lang. Probeer het over een minuut opnieuw, of met minder gangbare woorden.
lists-search-too-long = { $count ->
    [one] Deze zoekopdracht is te lang. Gebruik één woord.
   *[other] Deze zoekopdracht is te lang. Gebruik maximaal { $count } woorden.
}
lists-search-needs-sign-in = Log in om naar adressen te zoeken.

## Moderation

lists-requests = Verzoeken om lid te worden ({ $count })
lists-for-checked-requests = Voor de aangevinkte verzoeken
lists-admit = Toelaten
lists-decline = Afwijzen
lists-held-posts = Vastgehouden berichten ({ $count })
lists-nothing-held = Er wacht geen bericht op een moderator.
lists-all-held-posts = Alle vastgehouden berichten
lists-no-valid-address = geen geldig adres
lists-may-be-forged = mogelijk vervalst
lists-held-because = Vastgehouden. De reden: { $reason }.
lists-held-for-owners = Het is voor de eigenaren en gaat niet naar de leden.
lists-post-text = Tekst van het bericht
lists-post-cut = De rest is te lang voor een pagina.
lists-attached = Bijlage: <bdi>{ $name }</bdi>, { $size }
lists-for-checked-posts = Voor alle aangevinkte berichten
lists-approve = Goedkeuren
lists-approve-author = Goedkeuren en de auteur toestaan
lists-discard = Weggooien
lists-reject-or-ban = Weigeren of blokkeren
lists-reject-reason = Reden, voor een auteur met een geverifieerd adres
lists-reject = Weigeren
lists-ban = Weggooien en de auteur blokkeren
lists-approved = Goedgekeurd: { $count }.
lists-approved-author = Goedgekeurd, met latere berichten van de auteur: { $count }.
lists-rejected = Geweigerd: { $count }.
lists-discarded = Weggegooid: { $count }.
lists-banned = Weggegooid, en de auteur geblokkeerd: { $count }.
lists-admitted = Toegelaten: { $count }.
lists-declined = Afgewezen: { $count }.
lists-decided-before = Al eerder beslist: { $count }.
lists-check-a-box = Vink eerst minstens één vakje aan.

## Why a post is held or rejected

lists-reason-loop = het is al eerder via deze lijst gegaan
lists-reason-automatic-reply = het is een onbestelbaarheidsmelding of een automatisch antwoord
lists-reason-banned = de auteur is geblokkeerd
lists-reason-only-moderators = alleen moderators mogen op deze lijst berichten plaatsen
lists-reason-only-members = alleen leden mogen op deze lijst berichten plaatsen
lists-reason-too-large = het is { $size } kB groot, en de limiet van deze lijst is { $limit } kB
lists-reason-spam = het lijkt op spam
lists-reason-no-author = het From-veld noemt niet precies één auteur
lists-reason-unproven = niets bewijst dat de auteur het naar deze lijst heeft gestuurd
lists-reason-all-moderated = alle berichten worden momenteel gemodereerd
lists-reason-generated = het is door een programma geschreven
lists-reason-member-moderated = de berichten van dit lid worden gemodereerd
lists-reason-administrivia = het lijkt op een verzoek aan de lijst, bijvoorbeeld om die te verlaten
lists-reason-relay-limit = de host heeft binnen een uur te veel berichten van deze auteur gestuurd
lists-reason-repeated = een bericht met dezelfde Message-ID is al eerder verzonden
lists-reason-unsendable = het kan niet worden verzonden: { $error }
lists-reason-moderator = een moderator heeft het geweigerd

## Members

lists-member-count = { $count ->
    [one] Deze lijst heeft { $count } lid.
   *[other] Deze lijst heeft { $count } leden.
}
lists-member-search = Adres, naam of een woord zoals { lists-member-paused }, { lists-member-disabled } of { lists-member-moderated }
lists-member-paused = gepauzeerd
lists-member-disabled = uitgeschakeld
lists-member-digest = verzamelmail
lists-member-moderated = gemodereerd
lists-member-from-team = uit het team
lists-member-bounces = onbestelbaar: { $reason }
lists-member-suspended = het adres is sinds de inschrijving mogelijk van iemand anders geworden
lists-for-checked-members = Voor de aangevinkte leden
lists-moderate = Modereren
lists-unmoderate = Niet meer modereren
lists-remove = Verwijderen
lists-no-match-yet = Tot nu toe is geen lid gevonden.
lists-no-match = Geen lid gevonden.
lists-more-members = Meer leden
lists-check-members = Vink eerst de leden aan.
lists-members-changed = Gewijzigd: { $count }.
lists-members-removed = Verwijderd: { $count }.
lists-team-members-stay = Wie uit het team komt, blijft lid en wordt gepauzeerd.
lists-add-members = Leden toevoegen
lists-add-warning = Er wordt hun niets gevraagd. Voeg alleen mensen toe die deze e-mail willen.
lists-add-addresses = Adressen, los of als Naam {"<"}adres{">"}
lists-add-welcome = Stuur hun de welkomstmail
lists-add = Toevoegen
lists-members-added = Toegevoegd: { $count }.
lists-add-how-many = { $count ->
    [one] Typ één adres.
   *[other] Typ 1 tot { $count } adressen.
}
lists-add-invalid = Er is niemand toegevoegd. Dit zijn geen adressen: { $addresses }
lists-add-existing = Al lid: { $addresses }
lists-add-banned = Niet toegevoegd, omdat ze geblokkeerd zijn: { $addresses }
lists-add-own = Niet toegevoegd, omdat ze van de lijst zelf zijn: { $addresses }
lists-and-more = { $addresses } en nog { $count }

## The page of settings

lists-settings-step-down = Ook opslaan als ik daarna geen eigenaar meer ben
lists-settings-save = Instellingen opslaan
lists-settings-saved = De instellingen zijn opgeslagen.
lists-settings-saved-no-owner = De instellingen zijn opgeslagen. Je bent geen eigenaar meer.
lists-settings-team-is-fixed = Alleen een beheerder kan het team instellen.
lists-settings-conflict = Er is niets opgeslagen: iemand anders heeft ‘{ $setting }’ intussen gewijzigd. Sla opnieuw op om die waarde te vervangen.
lists-settings-need-owner = Er is niets opgeslagen: een lijst heeft een eigenaar nodig.
lists-settings-would-step-down = Er is niets opgeslagen: je zou geen eigenaar meer zijn. Wil je dat, vink dan het vakje boven de knop aan.
lists-setting-refused = De instelling ‘{ $setting }’ is geweigerd: { $reason }.

## The label of each setting, and what it does

lists-setting-description = Beschrijving
lists-setting-description-help = Eén regel, die naast de naam van de lijst staat.
lists-setting-info = Over de lijst
lists-setting-info-help = Staat op de pagina van de lijst.
lists-setting-language = Taal
lists-setting-language-help = Voor verzamelmails, en voor e-mail aan mensen van wie de eigen taal niet bekend is. Standaard is dit de taal van de dienst.
lists-setting-owners = Eigenaren
lists-setting-owners-help = Zij wijzigen instellingen en leden, en modereren.
lists-setting-moderators = Moderators
lists-setting-moderators-help = Zij beslissen over vastgehouden berichten en over verzoeken om lid te worden.
lists-setting-listed = Tonen op de pagina met alle lijsten
lists-setting-listed-help = Een lijst die daar niet staat, blijft via het adres bereikbaar.
lists-setting-archive = Archief
lists-setting-archive-help = Wie oude berichten mag lezen. Bij ‘uit’ worden nieuwe berichten niet bewaard.
lists-setting-join = Lid worden
lists-setting-join-help = open: direct, bij een geverifieerd adres. bevestigen: via een link in een e-mail. goedkeuren: een moderator beslist. gesloten: alleen eigenaren voegen leden toe.
lists-setting-team = Team
lists-setting-team-help = De leden van dit team zijn lid van de lijst. Alleen een beheerder kan dit instellen.
lists-setting-welcome = Welkomsttekst
lists-setting-welcome-help = Wordt toegevoegd aan de e-mail die nieuwe leden krijgen.
lists-setting-banned = Geblokkeerde afzenders
lists-setting-banned-help = Zij kunnen geen lid worden en geen berichten plaatsen. Per regel een adres, @domein of ^expressie.
lists-setting-who-may-post = Wie berichten mag plaatsen
lists-setting-who-may-post-help = Bij ‘moderators’ is de lijst voor mededelingen.
lists-setting-accept-from = Ook berichten accepteren van
lists-setting-accept-from-help = Per regel een adres, @domein of ^expressie. Dit geldt ook voor cron-mail en waarschuwingen die worden geschreven op een host uit relay_from van het cluster.
lists-setting-other-posts = Berichten van anderen
lists-setting-other-posts-help = Wat er gebeurt met een bericht van een auteur die geen berichten mag plaatsen.
lists-setting-administrivia = Verzoeken die als bericht zijn verzonden
lists-setting-administrivia-help = Wat er gebeurt met een bericht dat alleen vraagt om de lijst te verlaten of lid te worden, zoals een bericht met het onderwerp unsubscribe.
lists-setting-moderate-new-members = Nieuwe leden modereren
lists-setting-moderate-new-members-help = Hun berichten worden vastgehouden totdat een eigenaar dat voor het lid wijzigt.
lists-setting-moderate-all = Alle berichten modereren
lists-setting-moderate-all-help = Voor een verhitte discussie. Eigenaren en moderators kunnen nog wel berichten plaatsen.
lists-setting-paused = Gepauzeerd
lists-setting-paused-help = Berichten worden geaccepteerd en na de pauze verzonden.
lists-setting-size-limit = Maximale grootte
lists-setting-size-limit-help = De grootte van een bericht in bytes, of met een eenheid zoals MB. 0 voor geen limiet.
lists-setting-large-posts = Grotere berichten
lists-setting-large-posts-help = Wat er gebeurt met een bericht boven de maximale grootte.
lists-setting-subject-prefix = Voorvoegsel van het onderwerp
lists-setting-subject-prefix-help = Bijvoorbeeld [nieuws]. Het maakt de handtekening van de auteur ongeldig, dus From moet mogelijk worden herschreven.
lists-setting-footer = Voettekst
lists-setting-footer-help = Wordt onder elk bericht gezet. Ook dit maakt de handtekening van de auteur ongeldig.
lists-setting-reply-to = Antwoorden gaan naar
lists-setting-reply-to-help = author (de auteur), list (de lijst) of een adres. De laatste twee maken de handtekening van de auteur ongeldig.
lists-setting-rewrite-from = From herschrijven
lists-setting-rewrite-from-help = indien nodig: alleen als de kopie niet door DMARC zou komen. niet uitgelijnd: ook als het domein van de auteur geen DMARC-record heeft en er geen handtekening van dat domein geldig blijft.
lists-setting-digest = Verzamelmails
lists-setting-digest-help = Hoe vaak leden die om verzamelmails vragen er een krijgen.
lists-setting-bounce-days = Dagen met onbestelbare e-mail
lists-setting-bounce-days-help = Na zoveel dagen krijgt een lid een testmail, en het wordt uitgeschakeld als ook die onbestelbaar is. Bij 0 wordt onbestelbare e-mail genegeerd.

## The values to choose from

lists-choice-yes = ja
lists-choice-no = nee
lists-choice-public = openbaar
lists-choice-members = leden
lists-choice-owners = eigenaren
lists-choice-off = uit
lists-choice-open = open
lists-choice-confirm = bevestigen
lists-choice-approve = goedkeuren
lists-choice-closed = gesloten
lists-choice-anyone = iedereen
lists-choice-moderators = moderators
lists-choice-hold = vasthouden
lists-choice-reject = weigeren
lists-choice-discard = weggooien
lists-choice-accept = accepteren
lists-choice-needed = indien nodig
lists-choice-unaligned = niet uitgelijnd
lists-choice-always = altijd
lists-choice-daily = dagelijks
lists-choice-weekly = wekelijks
lists-choice-site-language = die van de dienst

## What is wrong with the value of a setting

lists-value-too-long = { $count ->
    [one] de waarde is langer dan { $count } byte
   *[other] de waarde is langer dan { $count } bytes
}
lists-value-control-character = de waarde bevat een regeleinde of een besturingsteken
lists-value-no-number = { $value } is geen getal
lists-value-no-size = { $value } is geen grootte zoals 10 MB
lists-value-no-choice = { $value } is geen van de waarden { $choices }
lists-value-no-address = { $value } is geen adres ({ $cause })
lists-value-no-reply-target = { $value } is geen adres ({ $cause }), en ook niet author of list
lists-value-no-pattern = { $value } is geen adres, @domein of ^expressie
lists-value-no-expression = { $value } is geen geldige reguliere expressie, of is te groot
lists-value-too-many-addresses = { $count ->
    [one] er is meer dan { $count } adres
   *[other] er zijn meer dan { $count } adressen
}
lists-value-too-many-expressions = { $count ->
    [one] er is meer dan { $count } reguliere expressie
   *[other] er zijn meer dan { $count } reguliere expressies
}

## Failures

lists-no-such-list = Deze mailinglijst bestaat niet.
lists-no-such-member = Dit lid bestaat niet.
lists-no-such-request = Dit verzoek om lid te worden bestaat niet.
lists-no-such-link = Deze link bestaat niet.
lists-no-such-held-post = Dit vastgehouden bericht bestaat niet.
lists-no-such-post = Dit bericht bestaat niet.
lists-no-such-thread = Deze discussie bestaat niet.
lists-no-such-month = Deze maand bestaat niet.
lists-no-such-attachment = Deze bijlage bestaat niet.
lists-busy = Dit kan momenteel niet. Probeer het over een minuut opnieuw.
lists-too-many-mails = Vanaf je netwerk zijn te veel e-mails aangevraagd. Probeer het over een paar minuten opnieuw.
lists-form-too-large = Dit formulier is te groot of kan niet worden gelezen.
lists-try-again = Probeer het opnieuw
lists-form-outdated = Dit formulier is verouderd en heeft niets gewijzigd. Open de pagina opnieuw.
lists-refused = Dit is geweigerd: { $reason }.
lists-refusal-too-many-requests = er wachten te veel verzoeken op de moderators van deze lijst
lists-refusal-too-many-members = { $count ->
    [one] een mailinglijst heeft maximaal { $count } lid
   *[other] een mailinglijst heeft maximaal { $count } leden
}
lists-refusal-may-be-forged = het bericht is mogelijk vervalst, dus { $address } wordt er niet voor geblokkeerd: gooi het weg
lists-refusal-no-pattern = { $address } kan niet als patroon worden geschreven
lists-refusal-needs-upgrade = voor { $setting } moet de upgrade zijn afgerond: voer { $command } uit

## Mail that a list writes

lists-mail-confirm-subject = Bevestig dat je lid wilt worden van { $list }
lists-mail-confirm = Iemand heeft gevraagd om je adres toe te voegen aan de mailinglijst { $list }.
lists-mail-confirm-by-link = Beantwoord deze e-mail of open deze link om lid te worden:
lists-mail-confirm-by-reply = Beantwoord deze e-mail om lid te worden.
lists-mail-confirm-ignore = Was jij dat niet, negeer deze e-mail dan. Het verzoek verloopt over drie dagen.
lists-mail-welcome-subject = Welkom bij { $list }
lists-mail-welcome = Je bent nu lid van de mailinglijst { $list }.
lists-mail-usage-post = Bericht plaatsen:
lists-mail-usage-join = Lid worden:
lists-mail-usage-leave = Verlaten:
lists-mail-usage-owners = De eigenaren:
lists-mail-usage-web = Op het web:
lists-mail-sign-in-subject = Inloggen bij { $list }
lists-mail-sign-in = Open deze link binnen een uur om in te loggen op de pagina’s van { $list }:
lists-mail-sign-in-ignore = Heb je hier niet om gevraagd, negeer deze e-mail dan. Geef de link niet door.
lists-mail-held-subject = Je bericht aan { $list } wacht op een moderator
lists-mail-held = Je bericht ‘{ $subject }’ wacht op een moderator van { $list }. De reden: { $reason }.
lists-mail-held-advice = Verzend het niet opnieuw.
lists-mail-held-request = Je bericht ‘{ $subject }’ lijkt op een verzoek aan de lijst zelf. Het is daarom niet naar de leden van { $list } verzonden en heeft niets gewijzigd. Het wacht op een moderator.
lists-mail-held-request-advice = Wil je de lijst verlaten of lid worden, stuur dan een willekeurige e-mail naar het adres hieronder.
lists-mail-rejected-subject = Je bericht aan { $list } is geweigerd
lists-mail-rejected = Je bericht ‘{ $subject }’ is niet naar { $list } verzonden.
lists-mail-reason = De reden: { $reason }
lists-mail-moderation-subject = { $list } heeft een moderator nodig
lists-mail-moderation-posts = Wachtende berichten: { $count }
lists-mail-moderation-requests = Verzoeken om lid te worden: { $count }
lists-mail-moderation-link = Beslis er hier over:
lists-mail-moderation-command = Een beheerder ziet ze met:
lists-mail-probe-subject = Een test van je adres door { $list }
lists-mail-probe = Sommige berichten van de mailinglijst { $list } konden niet bij je worden bezorgd. Deze e-mail test je adres.
lists-mail-probe-advice = Omdat je dit leest, werkt je adres en hoef je niets te doen.
lists-mail-disabled-subject = { $address } is uitgeschakeld op { $list }
lists-mail-disabled = { $address } ontvangt geen e-mail meer van { $list }: het adres blijft die weigeren.
lists-mail-last-reason = De laatste reden: { $reason }
lists-mail-disabled-advice = Het adres is nog steeds lid. Jij of het lid kan de e-mail hervatten.
lists-mail-unreachable-subject = Een eigenaar van { $list } ontvangt geen e-mail
lists-mail-unreachable = { $address } is eigenaar of moderator van de mailinglijst { $list }, en e-mail aan dat adres is mislukt.
lists-mail-unreachable-command = Deze opdracht toont alle eigenaren en moderators:
lists-mail-roles-subject = Rollen in { $list } zijn beëindigd
lists-mail-roles = Deze rollen in de mailinglijst { $list } zijn beëindigd. Het account is verwijderd, of het adres is mogelijk op iemand anders overgegaan:
lists-mail-roles-owners = eigenaren:
lists-mail-roles-moderators = moderators:
lists-mail-roles-accepted = ook berichten accepteren van:
lists-mail-roles-members = leden:
lists-mail-roles-advice = Is het adres van de juiste persoon, voeg het dan opnieuw toe.
lists-mail-roles-no-owner = De lijst heeft geen eigenaar. Deze opdracht voegt er een toe:

## Answers to requests

lists-mail-answer-subject = De mailinglijst { $list }
lists-answer-help = Dit zijn de adressen van de lijst.
lists-answer-left = Je hebt de lijst verlaten en ontvangt er geen e-mail meer van.
lists-answer-no-member = Je bent geen lid van de lijst.
lists-answer-member-already = Je bent al lid.
lists-answer-asked-for-member = Iemand heeft gevraagd om je adres aan deze lijst toe te voegen. Je bent al lid.
lists-answer-awaits-approval = Je verzoek om lid te worden wacht op een moderator.
lists-answer-cannot-join = Je kunt niet zelf lid worden van deze lijst. Neem contact op met de eigenaren.
lists-answer-declined = Een moderator heeft je verzoek om lid te worden afgewezen.
lists-answer-use-account = Log in met je e-mailaccount om de pagina’s van deze lijst te openen.

## Digests, and the From field of a copy

lists-digest-subject = { $count ->
    [one] Verzamelmail van { $name }: { $count } bericht
   *[other] Verzamelmail van { $name }: { $count } berichten
}
lists-digest-contents = Berichten aan { $list }:
lists-from-via = { $author } via { $name }
lists-from-unknown = Onbekend
