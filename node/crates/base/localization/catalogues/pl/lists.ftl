### Polish. The comments in ../en/lists.ftl explain the texts.

## The page of all lists

lists-index-title = Listy mailingowe
lists-index-heading = Listy mailingowe w { $site }
lists-index-incomplete = Niektórych list nie można teraz wyświetlić.
lists-index-sign-in = Jeśli masz tu konto, <a>zaloguj się</a>, aby zobaczyć swoje listy.
lists-index-own = Twoje listy
lists-index-others = Inne listy
lists-index-empty = Nie ma publicznych list.
lists-role-member = Twoja rola: członek.
lists-role-moderator = Twoja rola: moderator.
lists-role-owner = Twoja rola: właściciel.
lists-archive-of = Archiwum listy { $list }

## Around every page of a list

lists-all-lists = Listy w { $site }
lists-sign-in = Zaloguj się
lists-sign-out = Wyloguj się
lists-tabs = Strony tej listy
lists-about = O liście
lists-archive = Archiwum
lists-moderation = Moderacja
lists-members = Członkowie
lists-settings = Ustawienia
lists-latest-posts = Najnowsze wiadomości
lists-cancel = Anuluj
lists-to-the-list = Przejdź do strony listy

## The first page of a list

lists-posting = Pisanie na listę
lists-posting-anyone = Każdy może pisać na <a>{ $list }</a>.
lists-posting-members = Członkowie mogą pisać na <a>{ $list }</a>.
lists-posting-moderators = Ta lista służy do ogłoszeń. Na <a>{ $list }</a> piszą tylko jej moderatorzy.
lists-reading-public = Każdy może czytać wiadomości.
lists-reading-members = Członkowie mogą czytać wiadomości.
lists-reading-owners = Stare wiadomości mogą czytać tylko właściciele i moderatorzy.
lists-reading-off = Nowe wiadomości nie są przechowywane.
lists-owners = Właściciele
lists-your-membership = Twoje członkostwo
lists-state-active = Adres <strong>{ $address }</strong> otrzymuje każdą wiadomość.
lists-state-digest = Adres <strong>{ $address }</strong> otrzymuje zestawienia.
lists-state-paused = Adres <strong>{ $address }</strong> jest zawieszony i nie otrzymuje wiadomości.
lists-state-disabled = Adres <strong>{ $address }</strong> nie otrzymuje wiadomości, bo wysyłana na niego poczta wracała.
lists-state-from-team = Należy do listy przez swój zespół.
lists-membership-saved = Zapisano: { $state }
lists-pause = Zawieś
lists-resume = Wznów
lists-get-each-post = Otrzymuj każdą wiadomość
lists-get-daily-digest = Otrzymuj codzienne zestawienie
lists-get-weekly-digest = Otrzymuj cotygodniowe zestawienie
lists-leave = Opuść listę
lists-already-a-member = Należysz już do listy?
lists-sign-in-to-change = Aby zawiesić pocztę, otrzymywać zestawienia lub opuścić listę, <a>zaloguj się na konto lub linkiem z e-maila</a>.
lists-sign-in-first = Najpierw zaloguj się tym adresem.

## Joining and leaving

lists-join-heading = Dołączanie
lists-join-another = Dołącz z innym adresem
lists-joining-open = Jeśli nie zalogowano Cię tym adresem, dostaniesz e-mail z linkiem do jego potwierdzenia.
lists-joining-confirm = Dostaniesz e-mail z linkiem do potwierdzenia adresu.
lists-joining-approve = Gdy potwierdzisz adres, moderator rozpatrzy Twoją prośbę.
lists-joining-closed = Członków do tej listy dodają tylko właściciele. Napisz do nich.
lists-your-address = Twój adres e-mail
lists-your-name = Imię i nazwisko (opcjonalnie)
lists-send-daily-digest = Wysyłaj mi codzienne zestawienie zamiast każdej wiadomości
lists-send-weekly-digest = Wysyłaj mi cotygodniowe zestawienie zamiast każdej wiadomości
lists-join = Dołącz
lists-type-an-address = Wpisz adres e-mail, np. ann@example.org.
lists-joined = Należysz teraz do listy.
lists-confirmation-sent = Sprawdź pocztę. Aby dołączyć, otwórz wysłany przez nas link.
lists-awaits-approval = Moderator rozpatrzy Twoją prośbę. Dostaniesz e-mail.
lists-cannot-join = Ten adres nie może dołączyć do listy. Skontaktuj się z jej właścicielami.
lists-join-title = Dołącz do listy
lists-join-question = Czy chcesz dołączyć do listy { $list } jako { $address }?
lists-confirmation-expired = Ten link został już użyty lub wygasł. Jeśli nie należysz jeszcze do listy, poproś o dołączenie ponownie.
lists-leave-title = Opuść listę
lists-leave-question = Zakończyć wysyłanie całej poczty z listy { $list } na { $address }?
lists-unsubscribe = Wypisz się
lists-left = Nie będziesz już dostawać poczty z tej listy.
lists-left-already = Nie należysz już do tej listy.
lists-not-one-click = W tym żądaniu brakuje { $field }.

## Signing in

lists-sign-in-title = Logowanie
lists-with-account = Z kontem w { $site }
lists-sign-in-with-account = Zaloguj się na swoje konto
lists-with-other-address = Z adresem zewnętrznym
lists-link-by-mail = Członkowie, moderatorzy i właściciele tej listy dostają link e-mailem. Nie potrzebują hasła.
lists-mail-me-a-link = Wyślij mi link do logowania
lists-link-sent-title = Sprawdź pocztę
lists-link-sent = Jeśli ten adres należy do członka, moderatora lub właściciela listy, e-mail jest już w drodze.
lists-link-expired = Ten link wygasł lub jest niekompletny. Poproś o nowy.
lists-link-needs-account = Poczta na ten adres trafia na tutejsze konto. Zaloguj się na nie, a potem ponownie otwórz link.
lists-sign-in-question = Zalogować się do tej listy jako { $address }?
lists-for-owners = Ta strona jest dla właścicieli listy.
lists-for-moderators = Ta strona jest dla moderatorów listy.
lists-for-members = Ta strona jest dla członków listy.
lists-archive-for-members = To archiwum jest dla członków listy.
lists-archive-for-moderators = To archiwum jest dla właścicieli i moderatorów listy.
lists-file-has-addresses = Ten plik zawiera adresy e-mail. Jest dla członków i osób, które mają tu konto.

## The archive

lists-archive-empty = Nie ma jeszcze żadnych wiadomości.
lists-by-month = Według miesięcy
lists-feed = Kanał Atom
lists-latest-threads = Najnowsze wątki
lists-replies = { $count ->
    [one] { $count } odpowiedź, <a>ostatnia od: <bdi>{ $author }</bdi></a>
    [few] { $count } odpowiedzi, <a>ostatnia od: <bdi>{ $author }</bdi></a>
   *[many] { $count } odpowiedzi, <a>ostatnia od: <bdi>{ $author }</bdi></a>
}
lists-older-threads = Starsze wątki
lists-all-months = Wszystkie miesiące
lists-download-mbox = Pobierz jako mbox
lists-month-empty = W tym miesiącu nie było wiadomości.
lists-older-posts = Starsze wiadomości
lists-later-posts = Późniejsze wiadomości
lists-thread-start = Przejdź na początek wątku
lists-in-reply-to = w odpowiedzi do: <bdi>{ $author }</bdi>
lists-quoted-lines = { $count ->
    [one] { $count } cytowany wiersz
    [few] { $count } cytowane wiersze
   *[many] { $count } cytowanych wierszy
}
lists-post-unreadable = Nie można odczytać treści tej wiadomości.
lists-post-cut-in-archive = Reszta nie mieści się na stronie. Członkowie znajdą ją w pliku mbox z danego miesiąca.
lists-whole-post = Przeczytaj całą wiadomość
lists-attachments = Załączniki
lists-unnamed-attachment = załącznik
lists-unnamed-message = wiadomość
lists-no-subject = (bez tematu)
lists-somebody = Ktoś
lists-address-hidden = adres ukryty
lists-remove-link = Usuń…
lists-remove-title = Usuwanie wiadomości
lists-remove-question = Usunąć z archiwum wiadomość „{ $subject }” ({ $author }, { $time })? Członkowie zachowają swoje kopie, a odpowiedzi mogą ją cytować.
lists-remove-post = Usuń wiadomość
lists-post-removed = Wiadomość została usunięta.

## Searching

lists-search-title = Wyszukiwanie
lists-search-label = Szukaj w archiwum
lists-search = Szukaj
lists-search-help = { $count ->
    [one] Znajduje najnowszą wiadomość ze wszystkimi słowami w temacie lub treści. Frazę ujmij w cudzysłów.
    [few] Znajduje { $count } najnowsze wiadomości ze wszystkimi słowami w temacie lub treści. Frazę ujmij w cudzysłów.
   *[many] Znajduje { $count } najnowszych wiadomości ze wszystkimi słowami w temacie lub treści. Frazę ujmij w cudzysłów.
}
lists-search-empty = Żadna wiadomość nie zawiera tych słów.
lists-search-timeout = Wyszukiwanie trwało zbyt długo. Spróbuj ponownie za minutę lub użyj rzadszych słów.
lists-search-too-long = { $count ->
    [one] To zapytanie jest za długie. Użyj jednego słowa.
    [few] To zapytanie jest za długie. Użyj najwyżej { $count } słów.
   *[many] To zapytanie jest za długie. Użyj najwyżej { $count } słów.
}
lists-search-needs-sign-in = Zaloguj się, aby szukać adresów.

## Moderation

lists-requests = Prośby o dołączenie ({ $count })
lists-for-checked-requests = Dla zaznaczonych próśb
lists-admit = Przyjmij
lists-decline = Odmów
lists-held-posts = Wstrzymane wiadomości ({ $count })
lists-nothing-held = Żadna wiadomość nie czeka na moderatora.
lists-all-held-posts = Wszystkie wstrzymane wiadomości
lists-no-valid-address = brak prawidłowego adresu
lists-may-be-forged = może być sfałszowany
lists-held-because = Wstrzymana, ponieważ { $reason }.
lists-held-for-owners = Jest przeznaczona dla właścicieli i nie trafi do członków.
lists-post-text = Treść wiadomości
lists-post-cut = Reszta nie mieści się na stronie.
lists-attached = Załącznik: <bdi>{ $name }</bdi>, { $size }
lists-for-checked-posts = Dla wszystkich zaznaczonych wiadomości
lists-approve = Zatwierdź
lists-approve-author = Zatwierdź i zezwól autorowi
lists-discard = Skasuj
lists-reject-or-ban = Odrzuć lub zablokuj
lists-reject-reason = Powód, dla autora o zweryfikowanym adresie
lists-reject = Odrzuć
lists-ban = Skasuj i zablokuj autora
lists-approved = Zatwierdzono: { $count }.
lists-approved-author = Zatwierdzono, wraz z przyszłymi wiadomościami autora: { $count }.
lists-rejected = Odrzucono: { $count }.
lists-discarded = Skasowano: { $count }.
lists-banned = Skasowano i zablokowano autora: { $count }.
lists-admitted = Przyjęto: { $count }.
lists-declined = Odmówiono: { $count }.
lists-decided-before = Rozpatrzono wcześniej: { $count }.
lists-check-a-box = Najpierw zaznacz co najmniej jedno pole.

## Why a post is held or rejected

lists-reason-loop = wiadomość przeszła już przez tę listę
lists-reason-automatic-reply = jest to zwrot lub automatyczna odpowiedź
lists-reason-banned = autor jest zablokowany
lists-reason-only-moderators = na tę listę mogą pisać tylko moderatorzy
lists-reason-only-members = na tę listę mogą pisać tylko członkowie
lists-reason-too-large = wiadomość ma { $size } kB, a limit tej listy to { $limit } kB
lists-reason-spam = wiadomość wygląda na spam
lists-reason-no-author = pole From nie wskazuje jednego autora
lists-reason-unproven = nic nie potwierdza, że to autor wysłał wiadomość na tę listę
lists-reason-all-moderated = wszystkie wiadomości są teraz moderowane
lists-reason-generated = wiadomość napisał program
lists-reason-member-moderated = wiadomości tej osoby są moderowane
lists-reason-administrivia = wiadomość wygląda na prośbę do listy, np. o wypisanie
lists-reason-relay-limit = host wysłał w ciągu godziny zbyt wiele wiadomości tego autora
lists-reason-repeated = wysłano już wiadomość z tym samym Message-ID
lists-reason-unsendable = wiadomości nie można wysłać: { $error }
lists-reason-moderator = moderator odrzucił wiadomość

## Members

lists-member-count = { $count ->
    [one] Ta lista ma { $count } członka.
    [few] Ta lista ma { $count } członków.
   *[many] Ta lista ma { $count } członków.
}
lists-member-search = Adres, nazwa lub słowo takie jak { lists-member-paused }, { lists-member-disabled } albo { lists-member-moderated }
lists-member-paused = zawieszony
lists-member-disabled = wyłączony
lists-member-digest = zestawienie
lists-member-moderated = moderowany
lists-member-from-team = z zespołu
lists-member-bounces = zwroty: { $reason }
lists-member-suspended = od czasu dołączenia adres mógł zmienić właściciela
lists-for-checked-members = Dla zaznaczonych członków
lists-moderate = Moderuj
lists-unmoderate = Przestań moderować
lists-remove = Usuń
lists-no-match-yet = Na razie nie znaleziono pasujących członków.
lists-no-match = Brak pasujących członków.
lists-more-members = Więcej członków
lists-check-members = Najpierw zaznacz członków.
lists-members-changed = Zmieniono: { $count }.
lists-members-removed = Usunięto: { $count }.
lists-team-members-stay = Osoby z zespołu zostają na liście, a ich poczta jest zawieszona.
lists-add-members = Dodaj członków
lists-add-warning = Te osoby nie są pytane o zgodę. Dodawaj tylko tych, którzy chcą tej poczty.
lists-add-addresses = Adresy, same lub w postaci Nazwa {"<"}adres{">"}
lists-add-welcome = Wyślij im e-mail powitalny
lists-add = Dodaj
lists-members-added = Dodano: { $count }.
lists-add-how-many = { $count ->
    [one] Wpisz jeden adres.
    [few] Wpisz od 1 do { $count } adresów.
   *[many] Wpisz od 1 do { $count } adresów.
}
lists-add-invalid = Nikogo nie dodano. To nie są adresy: { $addresses }
lists-add-existing = Już na liście: { $addresses }
lists-add-banned = Nie dodano, bo są zablokowane: { $addresses }
lists-add-own = Nie dodano, bo należą do samej listy: { $addresses }
lists-and-more = { $addresses } i jeszcze { $count }

## The page of settings

lists-settings-step-down = Zapisz, nawet jeśli stracę przez to rolę właściciela
lists-settings-save = Zapisz ustawienia
lists-settings-saved = Ustawienia zostały zapisane.
lists-settings-saved-no-owner = Ustawienia zostały zapisane. Nie masz już roli właściciela.
lists-settings-team-is-fixed = Zespół może ustawić tylko administrator.
lists-settings-conflict = Niczego nie zapisano: ktoś inny zmienił w międzyczasie ustawienie „{ $setting }”. Zapisz ponownie, aby zastąpić tamtą wartość.
lists-settings-need-owner = Niczego nie zapisano: lista musi mieć właściciela.
lists-settings-would-step-down = Niczego nie zapisano: ta zmiana odbiera Ci rolę właściciela. Jeśli tego chcesz, zaznacz pole nad przyciskiem.
lists-setting-refused = Ustawienie „{ $setting }” zostało odrzucone: { $reason }.

## The label of each setting, and what it does

lists-setting-description = Opis
lists-setting-description-help = Jeden wiersz, wyświetlany obok nazwy listy.
lists-setting-info = O liście
lists-setting-info-help = Tekst wyświetlany na stronie listy.
lists-setting-language = Język
lists-setting-language-help = Dla zestawień i poczty do osób, których język nie jest znany. Domyślnie jest to język usługi.
lists-setting-owners = Właściciele
lists-setting-owners-help = Zmieniają ustawienia i listę członków oraz moderują.
lists-setting-moderators = Moderatorzy
lists-setting-moderators-help = Rozpatrują wstrzymane wiadomości i prośby o dołączenie.
lists-setting-listed = Pokazuj na stronie wszystkich list
lists-setting-listed-help = Niewidoczna lista jest nadal dostępna pod swoim adresem.
lists-setting-archive = Archiwum
lists-setting-archive-help = Kto może czytać stare wiadomości. Przy wartości „wyłączone” nowe wiadomości nie są przechowywane.
lists-setting-join = Dołączanie
lists-setting-join-help = otwarte: od razu dla zweryfikowanego adresu. potwierdzenie: przez link w e-mailu. zatwierdzenie: decyduje moderator. zamknięte: członków dodają tylko właściciele.
lists-setting-team = Zespół
lists-setting-team-help = Członkowie tego zespołu należą do listy. Może go ustawić tylko administrator.
lists-setting-welcome = Tekst powitalny
lists-setting-welcome-help = Dodawany do e-maila, który dostają nowi członkowie.
lists-setting-banned = Zablokowani nadawcy
lists-setting-banned-help = Nie mogą dołączyć ani pisać. W każdym wierszu adres, @domena lub ^wyrażenie.
lists-setting-who-may-post = Kto może pisać
lists-setting-who-may-post-help = Przy wartości „moderatorzy” lista służy do ogłoszeń.
lists-setting-accept-from = Przyjmuj też wiadomości od
lists-setting-accept-from-help = W każdym wierszu adres, @domena lub ^wyrażenie. Obejmuje to też pocztę z crona i alerty tworzone na hoście z relay_from klastra.
lists-setting-other-posts = Wiadomości od innych
lists-setting-other-posts-help = Co się dzieje z wiadomością, której autor nie może pisać na listę.
lists-setting-administrivia = Prośby wysłane jako wiadomości
lists-setting-administrivia-help = Co się dzieje z wiadomością, która tylko prosi o wypisanie lub dołączenie, np. z tematem unsubscribe.
lists-setting-moderate-new-members = Moderuj nowych członków
lists-setting-moderate-new-members-help = Ich wiadomości są wstrzymywane, dopóki właściciel nie zmieni tego dla danej osoby.
lists-setting-moderate-all = Moderuj wszystkie wiadomości
lists-setting-moderate-all-help = Na czas gorącej dyskusji. Właściciele i moderatorzy nadal mogą pisać.
lists-setting-paused = Zawieszona
lists-setting-paused-help = Wiadomości są przyjmowane i zostaną wysłane po wznowieniu.
lists-setting-size-limit = Limit rozmiaru
lists-setting-size-limit-help = Rozmiar wiadomości w bajtach lub z jednostką, np. MB. 0 oznacza brak limitu.
lists-setting-large-posts = Większe wiadomości
lists-setting-large-posts-help = Co się dzieje z wiadomością przekraczającą limit rozmiaru.
lists-setting-subject-prefix = Prefiks tematu
lists-setting-subject-prefix-help = Na przykład [nowości]. Unieważnia podpis autora, więc może być konieczne przepisanie pola From.
lists-setting-footer = Stopka
lists-setting-footer-help = Dodawana pod każdą wiadomością. Również unieważnia podpis autora.
lists-setting-reply-to = Odpowiedzi trafiają do
lists-setting-reply-to-help = author (autor), list (lista) lub adres. Dwie ostatnie wartości unieważniają podpis autora.
lists-setting-rewrite-from = Przepisywanie pola From
lists-setting-rewrite-from-help = w razie potrzeby: tylko gdy kopia nie przeszłaby kontroli DMARC. przy niezgodności: także gdy domena autora nie ma rekordu DMARC i żaden jej podpis nie pozostaje ważny.
lists-setting-digest = Zestawienia
lists-setting-digest-help = Jak często dostają zestawienie członkowie, którzy o nie proszą.
lists-setting-bounce-days = Dni ze zwrotami
lists-setting-bounce-days-help = Po tylu dniach członek dostaje e-mail testowy i zostaje wyłączony, jeśli ten też wróci. 0 oznacza ignorowanie zwrotów.

## The values to choose from

lists-choice-yes = tak
lists-choice-no = nie
lists-choice-public = publiczne
lists-choice-members = członkowie
lists-choice-owners = właściciele
lists-choice-off = wyłączone
lists-choice-open = otwarte
lists-choice-confirm = potwierdzenie
lists-choice-approve = zatwierdzenie
lists-choice-closed = zamknięte
lists-choice-anyone = każdy
lists-choice-moderators = moderatorzy
lists-choice-hold = wstrzymaj
lists-choice-reject = odrzuć
lists-choice-discard = skasuj
lists-choice-accept = przyjmij
lists-choice-needed = w razie potrzeby
lists-choice-unaligned = przy niezgodności
lists-choice-always = zawsze
lists-choice-daily = codziennie
lists-choice-weekly = co tydzień
lists-choice-site-language = język usługi

## What is wrong with the value of a setting

lists-value-too-long = { $count ->
    [one] wartość ma więcej niż { $count } bajt
    [few] wartość ma więcej niż { $count } bajty
   *[many] wartość ma więcej niż { $count } bajtów
}
lists-value-control-character = wartość zawiera znak nowego wiersza lub znak sterujący
lists-value-no-number = { $value } nie jest liczbą
lists-value-no-size = { $value } nie jest rozmiarem takim jak 10 MB
lists-value-no-choice = { $value } nie jest żadną z wartości { $choices }
lists-value-no-address = { $value } nie jest adresem ({ $cause })
lists-value-no-reply-target = { $value } nie jest adresem ({ $cause }) ani wartością author lub list
lists-value-no-pattern = { $value } to nie adres, @domena ani ^wyrażenie
lists-value-no-expression = { $value } nie jest prawidłowym wyrażeniem regularnym lub jest zbyt duże
lists-value-too-many-addresses = { $count ->
    [one] podano więcej niż { $count } adres
    [few] podano więcej niż { $count } adresy
   *[many] podano więcej niż { $count } adresów
}
lists-value-too-many-expressions = { $count ->
    [one] podano więcej niż { $count } wyrażenie regularne
    [few] podano więcej niż { $count } wyrażenia regularne
   *[many] podano więcej niż { $count } wyrażeń regularnych
}

## Failures

lists-no-such-list = Nie ma takiej listy mailingowej.
lists-no-such-member = Nie ma takiego członka listy.
lists-no-such-request = Nie ma takiej prośby o dołączenie.
lists-no-such-link = Nie ma takiego linku.
lists-no-such-held-post = Nie ma takiej wstrzymanej wiadomości.
lists-no-such-post = Nie ma takiej wiadomości.
lists-no-such-thread = Nie ma takiego wątku.
lists-no-such-month = Nie ma takiego miesiąca.
lists-no-such-attachment = Nie ma takiego załącznika.
lists-busy = Nie można teraz tego zrobić. Spróbuj ponownie za minutę.
lists-too-many-mails = Z Twojej sieci poproszono o zbyt wiele e-maili. Spróbuj ponownie za kilka minut.
lists-form-too-large = Ten formularz jest za duży lub nie można go odczytać.
lists-try-again = Spróbuj ponownie
lists-form-outdated = Ten formularz jest nieaktualny i niczego nie zmienił. Otwórz jego stronę ponownie.
lists-refused = Operacja została odrzucona: { $reason }.
lists-refusal-too-many-requests = na moderatorów tej listy czeka zbyt wiele próśb
lists-refusal-too-many-members = { $count ->
    [one] lista mailingowa może mieć najwyżej { $count } członka
    [few] lista mailingowa może mieć najwyżej { $count } członków
   *[many] lista mailingowa może mieć najwyżej { $count } członków
}
lists-refusal-may-be-forged = wiadomość może być sfałszowana, więc adres { $address } nie zostanie za nią zablokowany: skasuj ją
lists-refusal-no-pattern = adresu { $address } nie można zapisać jako wzorca
lists-refusal-needs-upgrade = { $setting } wymaga zakończonej aktualizacji: uruchom { $command }

## Mail that a list writes

lists-mail-confirm-subject = Potwierdź, że chcesz dołączyć do listy { $list }
lists-mail-confirm = Ktoś poprosił o dodanie Twojego adresu do listy mailingowej { $list }.
lists-mail-confirm-by-link = Aby dołączyć, odpowiedz na ten e-mail lub otwórz ten link:
lists-mail-confirm-by-reply = Aby dołączyć, odpowiedz na ten e-mail.
lists-mail-confirm-ignore = Jeśli to nie Ty, zignoruj ten e-mail. Prośba wygaśnie za trzy dni.
lists-mail-welcome-subject = Witamy na liście { $list }
lists-mail-welcome = Należysz teraz do listy mailingowej { $list }.
lists-mail-usage-post = Pisanie:
lists-mail-usage-join = Dołączenie:
lists-mail-usage-leave = Wypisanie:
lists-mail-usage-owners = Właściciele:
lists-mail-usage-web = Strona WWW:
lists-mail-sign-in-subject = Logowanie do listy { $list }
lists-mail-sign-in = Otwórz ten link w ciągu godziny, aby zalogować się na stronach listy { $list }:
lists-mail-sign-in-ignore = Jeśli to nie Twoja prośba, zignoruj ten e-mail. Nie przekazuj nikomu linku.
lists-mail-held-subject = Twoja wiadomość na listę { $list } czeka na moderatora
lists-mail-held = Twoja wiadomość „{ $subject }” czeka na moderatora listy { $list }, ponieważ { $reason }.
lists-mail-held-advice = Nie wysyłaj jej ponownie.
lists-mail-held-request = Twoja wiadomość „{ $subject }” wygląda na prośbę do samej listy, więc nie została wysłana do członków listy { $list } i niczego nie zmieniła. Czeka na moderatora.
lists-mail-held-request-advice = Aby się wypisać lub dołączyć, wyślij dowolny e-mail na poniższy adres.
lists-mail-rejected-subject = Twoja wiadomość na listę { $list } została odrzucona
lists-mail-rejected = Twoja wiadomość „{ $subject }” nie została wysłana na listę { $list }.
lists-mail-reason = Powód: { $reason }
lists-mail-moderation-subject = Lista { $list } czeka na moderatora
lists-mail-moderation-posts = Oczekujące wiadomości: { $count }
lists-mail-moderation-requests = Prośby o dołączenie: { $count }
lists-mail-moderation-link = Rozpatrz je tutaj:
lists-mail-moderation-command = Administrator zobaczy je poleceniem:
lists-mail-probe-subject = Test Twojego adresu przez listę { $list }
lists-mail-probe = Niektórych wiadomości z listy mailingowej { $list } nie udało się do Ciebie dostarczyć. Ten e-mail sprawdza Twój adres.
lists-mail-probe-advice = Skoro go czytasz, Twój adres działa i nie musisz nic robić.
lists-mail-disabled-subject = Adres { $address } został wyłączony na liście { $list }
lists-mail-disabled = Adres { $address } nie otrzymuje już poczty z listy { $list }, bo ciągle ją odrzuca.
lists-mail-last-reason = Ostatni powód: { $reason }
lists-mail-disabled-advice = Adres nadal należy do listy. Ty lub ta osoba możecie wznowić wysyłanie poczty.
lists-mail-unreachable-subject = Właściciel listy { $list } nie otrzymuje poczty
lists-mail-unreachable = Adres { $address } należy do właściciela lub moderatora listy mailingowej { $list }, a poczty na ten adres nie udało się dostarczyć.
lists-mail-unreachable-command = To polecenie pokazuje ich wszystkich:
lists-mail-roles-subject = Wygasły role na liście { $list }
lists-mail-roles = Te role na liście mailingowej { $list } wygasły. Ich konto usunięto lub adres mógł przejść na inną osobę:
lists-mail-roles-owners = właściciele:
lists-mail-roles-moderators = moderatorzy:
lists-mail-roles-accepted = przyjmuj też wiadomości od:
lists-mail-roles-members = członkowie:
lists-mail-roles-advice = Jeśli adres należy do właściwej osoby, dodaj go ponownie.
lists-mail-roles-no-owner = Lista nie ma właściciela. To polecenie go dodaje:

## Answers to requests

lists-mail-answer-subject = Lista mailingowa { $list }
lists-answer-help = Oto adresy tej listy.
lists-answer-left = Wypisano Cię z listy i nie będziesz już dostawać z niej poczty.
lists-answer-no-member = Nie należysz do tej listy.
lists-answer-member-already = Należysz już do listy.
lists-answer-asked-for-member = Ktoś poprosił o dodanie Twojego adresu do tej listy. Już do niej należysz.
lists-answer-awaits-approval = Twoja prośba o dołączenie czeka na moderatora.
lists-answer-cannot-join = Nie możesz samodzielnie dołączyć do tej listy. Skontaktuj się z jej właścicielami.
lists-answer-declined = Moderator odrzucił Twoją prośbę o dołączenie.
lists-answer-use-account = Aby otworzyć strony tej listy, zaloguj się na swoje konto pocztowe.

## Digests, and the From field of a copy

lists-digest-subject = { $count ->
    [one] Zestawienie listy { $name }: { $count } wiadomość
    [few] Zestawienie listy { $name }: { $count } wiadomości
   *[many] Zestawienie listy { $name }: { $count } wiadomości
}
lists-digest-contents = Wiadomości na listę { $list }:
lists-from-via = { $author } przez { $name }
lists-from-unknown = Nieznany
