### French. The comments in ../en/lists.ftl explain the texts.

## The page of all lists

lists-index-title = Listes de diffusion
lists-index-heading = Listes de diffusion { $site }
lists-index-incomplete = Certaines listes ne peuvent pas être affichées pour le moment.
lists-index-sign-in = Si vous avez un compte ici, <a>connectez-vous</a> pour voir vos listes.
lists-index-own = Vos listes
lists-index-others = Autres listes
lists-index-empty = Il n’y a aucune liste publique.
lists-role-member = Votre rôle : membre.
lists-role-moderator = Votre rôle : modérateur.
lists-role-owner = Votre rôle : propriétaire.
lists-archive-of = Archives de { $list }

## Around every page of a list

lists-all-lists = Listes { $site }
lists-sign-in = Se connecter
lists-sign-out = Se déconnecter
lists-tabs = Pages de cette liste
lists-about = À propos
lists-archive = Archives
lists-moderation = Modération
lists-members = Membres
lists-settings = Paramètres
lists-latest-posts = Derniers messages
lists-cancel = Annuler
lists-to-the-list = Aller à la page de la liste

## The first page of a list

lists-posting = Publication
lists-posting-anyone = Tout le monde peut écrire à <a>{ $list }</a>.
lists-posting-members = Les membres peuvent écrire à <a>{ $list }</a>.
lists-posting-moderators = Cette liste sert aux annonces. Seuls ses modérateurs écrivent à <a>{ $list }</a>.
lists-reading-public = Tout le monde peut lire les messages.
lists-reading-members = Les membres peuvent lire les messages.
lists-reading-owners = Seuls les propriétaires et les modérateurs peuvent lire les anciens messages.
lists-reading-off = Les nouveaux messages ne sont pas conservés.
lists-owners = Propriétaires
lists-your-membership = Votre abonnement
lists-state-active = <strong>{ $address }</strong> reçoit chaque message.
lists-state-digest = <strong>{ $address }</strong> reçoit des récapitulatifs.
lists-state-paused = <strong>{ $address }</strong> est en pause et ne reçoit aucun message.
lists-state-disabled = <strong>{ $address }</strong> ne reçoit aucun message, car du courrier n’a pas pu lui être remis.
lists-state-from-team = Cette adresse est membre par l’intermédiaire de son équipe.
lists-membership-saved = Enregistré : { $state }
lists-pause = Mettre en pause
lists-resume = Reprendre
lists-get-each-post = Recevoir chaque message
lists-get-daily-digest = Recevoir un récapitulatif quotidien
lists-get-weekly-digest = Recevoir un récapitulatif hebdomadaire
lists-leave = Quitter la liste
lists-already-a-member = Déjà membre ?
lists-sign-in-to-change = Pour mettre la réception en pause, recevoir des récapitulatifs ou quitter la liste, <a>connectez-vous avec votre compte ou avec un lien reçu par e-mail</a>.
lists-sign-in-first = Connectez-vous d’abord avec cette adresse.

## Joining and leaving

lists-join-heading = S’abonner
lists-join-another = S’abonner avec une autre adresse
lists-joining-open = Sauf si votre session est ouverte avec cette adresse, vous recevrez un e-mail contenant un lien pour la confirmer.
lists-joining-confirm = Vous recevrez un e-mail contenant un lien pour confirmer votre adresse.
lists-joining-approve = Une fois votre adresse confirmée, un modérateur examinera votre demande.
lists-joining-closed = Seuls les propriétaires ajoutent des membres à cette liste. Écrivez-leur.
lists-your-address = Votre adresse e-mail
lists-your-name = Votre nom (facultatif)
lists-send-daily-digest = Recevoir un récapitulatif quotidien au lieu de chaque message
lists-send-weekly-digest = Recevoir un récapitulatif hebdomadaire au lieu de chaque message
lists-join = S’abonner
lists-type-an-address = Saisissez une adresse e-mail, par exemple ann@example.org.
lists-joined = Vous êtes maintenant membre.
lists-confirmation-sent = Consultez votre courrier. Pour vous abonner, ouvrez le lien que nous vous avons envoyé.
lists-awaits-approval = Un modérateur examinera votre demande. Vous recevrez un e-mail.
lists-cannot-join = Cette adresse ne peut pas s’abonner à la liste. Contactez les propriétaires.
lists-join-title = S’abonner à la liste
lists-join-question = Voulez-vous vous abonner à { $list } avec l’adresse { $address } ?
lists-confirmation-expired = Ce lien a déjà été utilisé ou a expiré. Si vous n’êtes pas encore membre, refaites une demande d’abonnement.
lists-leave-title = Quitter la liste
lists-leave-question = Arrêter tous les envois de { $list } à { $address } ?
lists-unsubscribe = Se désabonner
lists-left = Vous ne recevrez plus de courrier de cette liste.
lists-left-already = Vous avez déjà quitté cette liste.
lists-not-one-click = Il manque { $field } dans cette requête.

## Signing in

lists-sign-in-title = Connexion
lists-with-account = Avec un compte { $site }
lists-sign-in-with-account = Se connecter avec votre compte
lists-with-other-address = Avec une adresse externe
lists-link-by-mail = Les membres, modérateurs et propriétaires de cette liste reçoivent un lien par e-mail. Aucun mot de passe n’est nécessaire.
lists-mail-me-a-link = M’envoyer un lien de connexion
lists-link-sent-title = Consultez votre courrier
lists-link-sent = Si cette adresse est celle d’un membre, d’un modérateur ou d’un propriétaire de la liste, un e-mail vient d’y être envoyé.
lists-link-expired = Ce lien a expiré ou est incomplet. Demandez-en un nouveau.
lists-link-needs-account = Le courrier envoyé à cette adresse arrive dans un compte de ce service. Connectez-vous avec ce compte, puis rouvrez le lien.
lists-sign-in-question = Se connecter à cette liste en tant que { $address } ?
lists-for-owners = Cette page est réservée aux propriétaires de la liste.
lists-for-moderators = Cette page est réservée aux modérateurs de la liste.
lists-for-members = Cette page est réservée aux membres de la liste.
lists-archive-for-members = Ces archives sont réservées aux membres de la liste.
lists-archive-for-moderators = Ces archives sont réservées aux propriétaires et aux modérateurs de la liste.
lists-file-has-addresses = Ce fichier contient des adresses e-mail. Il est réservé aux membres et aux personnes qui ont un compte ici.

## The archive

lists-archive-empty = Aucun message n’a encore été publié.
lists-by-month = Par mois
lists-feed = Flux Atom
lists-latest-threads = Derniers fils
lists-replies = { $count ->
    [one] { $count } réponse, <a>de <bdi>{ $author }</bdi></a>
   *[other] { $count } réponses, <a>la dernière de <bdi>{ $author }</bdi></a>
}
lists-older-threads = Fils plus anciens
lists-all-months = Tous les mois
lists-download-mbox = Télécharger au format mbox
lists-month-empty = Aucun message n’a été publié ce mois-là.
lists-older-posts = Messages plus anciens
lists-later-posts = Messages plus récents
lists-thread-start = Aller au début du fil
lists-in-reply-to = en réponse à <bdi>{ $author }</bdi>
lists-quoted-lines = { $count ->
    [one] { $count } ligne citée
   *[other] { $count } lignes citées
}
lists-post-unreadable = Le texte de ce message est illisible.
lists-post-cut-in-archive = La suite est trop longue pour une page. Les membres la trouveront dans le fichier mbox du mois.
lists-whole-post = Lire tout le message
lists-attachments = Pièces jointes
lists-unnamed-attachment = pièce jointe
lists-unnamed-message = message
lists-no-subject = (sans objet)
lists-somebody = Anonyme
lists-address-hidden = adresse masquée
lists-remove-link = Retirer…
lists-remove-title = Retirer un message
lists-remove-question = Retirer des archives le message « { $subject } » de { $author }, du { $time } ? Les membres gardent leur copie, et des réponses peuvent le citer.
lists-remove-post = Retirer le message
lists-post-removed = Le message a été retiré.

## Searching

lists-search-title = Recherche
lists-search-label = Rechercher dans les archives
lists-search = Rechercher
lists-search-help = { $count ->
    [one] Trouve le message le plus récent dont l’objet ou le texte contient tous les mots. Mettez une expression entre guillemets.
   *[other] Trouve les { $count } messages les plus récents dont l’objet ou le texte contient tous les mots. Mettez une expression entre guillemets.
}
lists-search-empty = Aucun message ne contient ces mots.
lists-search-timeout = La recherche a pris trop de temps. Réessayez dans une minute, ou avec des mots plus rares.
lists-search-too-long = { $count ->
    [one] Cette recherche est trop longue. Utilisez un seul mot.
   *[other] Cette recherche est trop longue. Utilisez { $count } mots au plus.
}
lists-search-needs-sign-in = Connectez-vous pour rechercher des adresses.

## Moderation

lists-requests = Demandes d’abonnement ({ $count })
lists-for-checked-requests = Pour les demandes cochées
lists-admit = Accepter
lists-decline = Refuser
lists-held-posts = Messages retenus ({ $count })
lists-nothing-held = Aucun message n’attend de modérateur.
lists-all-held-posts = Tous les messages retenus
lists-no-valid-address = aucune adresse valide
lists-may-be-forged = peut-être usurpée
lists-held-because = Retenu. Motif : { $reason }.
lists-held-for-owners = Il est destiné aux propriétaires et ne sera pas envoyé aux membres.
lists-post-text = Texte du message
lists-post-cut = La suite est trop longue pour une page.
lists-attached = Pièce jointe : <bdi>{ $name }</bdi>, { $size }
lists-for-checked-posts = Pour tous les messages cochés
lists-approve = Approuver
lists-approve-author = Approuver et autoriser l’auteur
lists-discard = Supprimer
lists-reject-or-ban = Rejeter ou bannir
lists-reject-reason = Motif, pour un auteur dont l’adresse est vérifiée
lists-reject = Rejeter
lists-ban = Supprimer et bannir l’auteur
lists-approved = Approuvés : { $count }.
lists-approved-author = Approuvés, ainsi que les futurs messages de l’auteur : { $count }.
lists-rejected = Rejetés : { $count }.
lists-discarded = Supprimés : { $count }.
lists-banned = Supprimés, avec bannissement de l’auteur : { $count }.
lists-admitted = Acceptées : { $count }.
lists-declined = Refusées : { $count }.
lists-decided-before = Décisions déjà prises : { $count }.
lists-check-a-box = Cochez d’abord au moins une case.

## Why a post is held or rejected

lists-reason-loop = il est déjà passé par cette liste
lists-reason-automatic-reply = c’est un avis de non-remise ou une réponse automatique
lists-reason-banned = l’auteur est banni
lists-reason-only-moderators = seuls les modérateurs peuvent écrire à cette liste
lists-reason-only-members = seuls les membres peuvent écrire à cette liste
lists-reason-too-large = il fait { $size } ko, et la limite de cette liste est de { $limit } ko
lists-reason-spam = il ressemble à du spam
lists-reason-no-author = son champ From n’indique pas un auteur unique
lists-reason-unproven = rien ne prouve que son auteur l’a envoyé à cette liste
lists-reason-all-moderated = tous les messages sont modérés en ce moment
lists-reason-generated = il a été écrit par un programme
lists-reason-member-moderated = les messages de ce membre sont modérés
lists-reason-administrivia = il ressemble à une demande adressée à la liste, par exemple pour la quitter
lists-reason-relay-limit = son hôte a envoyé trop de messages de cet auteur en une heure
lists-reason-repeated = un message portant le même Message-ID a déjà été envoyé
lists-reason-unsendable = il ne peut pas être envoyé : { $error }
lists-reason-moderator = un modérateur l’a rejeté

## Members

lists-member-count = { $count ->
    [one] Cette liste compte { $count } membre.
   *[other] Cette liste compte { $count } membres.
}
lists-member-search = Adresse, nom, ou un terme comme { lists-member-paused }, { lists-member-disabled } ou { lists-member-moderated }
lists-member-paused = en pause
lists-member-disabled = désactivé
lists-member-digest = récapitulatif
lists-member-moderated = modéré
lists-member-from-team = via l’équipe
lists-member-bounces = échecs de remise : { $reason }
lists-member-suspended = l’adresse a peut-être changé de titulaire depuis son abonnement
lists-for-checked-members = Pour les membres cochés
lists-moderate = Modérer
lists-unmoderate = Ne plus modérer
lists-remove = Retirer
lists-no-match-yet = Aucun membre ne correspond jusqu’ici.
lists-no-match = Aucun membre ne correspond.
lists-more-members = Plus de membres
lists-check-members = Cochez d’abord les membres.
lists-members-changed = Modifiés : { $count }.
lists-members-removed = Retirés : { $count }.
lists-team-members-stay = Les membres issus de l’équipe restent, et sont mis en pause.
lists-add-members = Ajouter des membres
lists-add-warning = Leur accord n’est pas demandé. N’ajoutez que des personnes qui souhaitent recevoir ce courrier.
lists-add-addresses = Adresses, seules ou sous la forme Nom {"<"}adresse{">"}
lists-add-welcome = Leur envoyer l’e-mail de bienvenue
lists-add = Ajouter
lists-members-added = Ajoutés : { $count }.
lists-add-how-many = { $count ->
    [one] Saisissez une adresse.
   *[other] Saisissez entre 1 et { $count } adresses.
}
lists-add-invalid = Personne n’a été ajouté. Ce ne sont pas des adresses : { $addresses }
lists-add-existing = Déjà membres : { $addresses }
lists-add-banned = Adresses non ajoutées, car bannies : { $addresses }
lists-add-own = Adresses non ajoutées, car elles appartiennent à la liste elle-même : { $addresses }
lists-and-more = { $count ->
    [one] { $addresses } et { $count } autre
   *[other] { $addresses } et { $count } autres
}

## The page of settings

lists-settings-step-down = Enregistrer même si je ne suis plus propriétaire ensuite
lists-settings-save = Enregistrer les paramètres
lists-settings-saved = Les paramètres sont enregistrés.
lists-settings-saved-no-owner = Les paramètres sont enregistrés. Vous n’êtes plus propriétaire.
lists-settings-team-is-fixed = Seul un administrateur peut définir l’équipe.
lists-settings-conflict = Rien n’a été enregistré : quelqu’un d’autre a modifié « { $setting } » entre-temps. Enregistrez à nouveau pour remplacer sa valeur.
lists-settings-need-owner = Rien n’a été enregistré : une liste doit avoir un propriétaire.
lists-settings-would-step-down = Rien n’a été enregistré : vous ne seriez plus propriétaire. Si c’est ce que vous voulez, cochez la case au-dessus du bouton.
lists-setting-refused = Le paramètre « { $setting } » a été refusé : { $reason }.

## The label of each setting, and what it does

lists-setting-description = Description
lists-setting-description-help = Une ligne, affichée à côté du nom de la liste.
lists-setting-info = À propos de la liste
lists-setting-info-help = Affiché sur la page de la liste.
lists-setting-language = Langue
lists-setting-language-help = Pour les récapitulatifs, et pour le courrier aux personnes dont la langue n’est pas connue. Par défaut, c’est la langue du service.
lists-setting-owners = Propriétaires
lists-setting-owners-help = Ils gèrent les paramètres et les membres, et modèrent.
lists-setting-moderators = Modérateurs
lists-setting-moderators-help = Ils décident des messages retenus et des demandes d’abonnement.
lists-setting-listed = Afficher sur la page de toutes les listes
lists-setting-listed-help = Une liste non affichée reste accessible par son adresse.
lists-setting-archive = Archives
lists-setting-archive-help = Qui peut lire les anciens messages. Avec « désactiver », les nouveaux messages ne sont pas conservés.
lists-setting-join = Abonnement
lists-setting-join-help = ouvert : immédiat pour une adresse vérifiée. confirmation : par un lien dans un e-mail. approbation : un modérateur décide. fermé : seuls les propriétaires ajoutent des membres.
lists-setting-team = Équipe
lists-setting-team-help = Les membres de cette équipe sont membres de la liste. Seul un administrateur peut la définir.
lists-setting-welcome = Texte de bienvenue
lists-setting-welcome-help = Ajouté à l’e-mail que reçoivent les nouveaux membres.
lists-setting-banned = Expéditeurs bannis
lists-setting-banned-help = Ils ne peuvent ni s’abonner ni écrire. Une adresse, un @domaine ou une ^expression par ligne.
lists-setting-who-may-post = Qui peut écrire
lists-setting-who-may-post-help = Avec « modérateurs », la liste sert aux annonces.
lists-setting-accept-from = Accepter aussi les messages de
lists-setting-accept-from-help = Une adresse, un @domaine ou une ^expression par ligne. Vaut aussi pour les e-mails de cron et les alertes émis sur un hôte figurant dans le relay_from du cluster.
lists-setting-other-posts = Messages des autres
lists-setting-other-posts-help = Ce qu’il advient d’un message dont l’auteur n’a pas le droit d’écrire.
lists-setting-administrivia = Demandes envoyées comme messages
lists-setting-administrivia-help = Ce qu’il advient d’un message qui demande seulement un abonnement ou un désabonnement, par exemple avec l’objet « unsubscribe ».
lists-setting-moderate-new-members = Modérer les nouveaux membres
lists-setting-moderate-new-members-help = Leurs messages sont retenus jusqu’à ce qu’un propriétaire en décide autrement pour le membre.
lists-setting-moderate-all = Modérer tous les messages
lists-setting-moderate-all-help = Pour une discussion houleuse. Les propriétaires et les modérateurs peuvent toujours écrire.
lists-setting-paused = En pause
lists-setting-paused-help = Les messages sont acceptés, puis envoyés à la fin de la pause.
lists-setting-size-limit = Taille maximale
lists-setting-size-limit-help = La taille d’un message en octets, ou avec une unité comme MB. 0 pour ne pas fixer de limite.
lists-setting-large-posts = Messages trop volumineux
lists-setting-large-posts-help = Ce qu’il advient d’un message qui dépasse la taille maximale.
lists-setting-subject-prefix = Préfixe de l’objet
lists-setting-subject-prefix-help = Par exemple [news]. Il invalide la signature de l’auteur, ce qui peut obliger à réécrire le champ From.
lists-setting-footer = Pied de message
lists-setting-footer-help = Ajouté sous chaque message. Il invalide lui aussi la signature de l’auteur.
lists-setting-reply-to = Destinataire des réponses
lists-setting-reply-to-help = author (l’auteur), list (la liste) ou une adresse. Les deux derniers invalident la signature de l’auteur.
lists-setting-rewrite-from = Réécrire le champ From
lists-setting-rewrite-from-help = si nécessaire : seulement si la copie échouait au contrôle DMARC. sans alignement : aussi si le domaine de l’auteur n’a pas d’enregistrement DMARC et qu’aucune signature de ce domaine ne reste valide.
lists-setting-digest = Récapitulatifs
lists-setting-digest-help = Fréquence d’envoi aux membres qui demandent des récapitulatifs.
lists-setting-bounce-days = Jours avec échecs de remise
lists-setting-bounce-days-help = Passé ce nombre, le membre reçoit un message de test, et il est désactivé si celui-ci échoue aussi. 0 ignore les échecs de remise.

## The values to choose from

lists-choice-yes = oui
lists-choice-no = non
lists-choice-public = tout public
lists-choice-members = membres
lists-choice-owners = propriétaires
lists-choice-off = désactiver
lists-choice-open = ouvert
lists-choice-confirm = confirmation
lists-choice-approve = approbation
lists-choice-closed = fermé
lists-choice-anyone = tout le monde
lists-choice-moderators = modérateurs
lists-choice-hold = retenir
lists-choice-reject = rejeter
lists-choice-discard = supprimer
lists-choice-accept = accepter
lists-choice-needed = si nécessaire
lists-choice-unaligned = sans alignement
lists-choice-always = toujours
lists-choice-daily = chaque jour
lists-choice-weekly = chaque semaine
lists-choice-site-language = celle du service

## What is wrong with the value of a setting

lists-value-too-long = { $count ->
    [one] la valeur dépasse { $count } octet
   *[other] la valeur dépasse { $count } octets
}
lists-value-control-character = la valeur contient un saut de ligne ou un caractère de contrôle
lists-value-no-number = { $value } n’est pas un nombre
lists-value-no-size = { $value } n’est pas une taille telle que 10 MB
lists-value-no-choice = { $value } ne fait pas partie des valeurs { $choices }
lists-value-no-address = { $value } n’est pas une adresse ({ $cause })
lists-value-no-reply-target = { $value } n’est ni une adresse ({ $cause }), ni author, ni list
lists-value-no-pattern = { $value } n’est ni une adresse, ni un @domaine, ni une ^expression
lists-value-no-expression = { $value } n’est pas une expression régulière valide, ou est trop volumineuse
lists-value-too-many-addresses = { $count ->
    [one] il y a plus de { $count } adresse
   *[other] il y a plus de { $count } adresses
}
lists-value-too-many-expressions = { $count ->
    [one] il y a plus de { $count } expression régulière
   *[other] il y a plus de { $count } expressions régulières
}

## Failures

lists-no-such-list = Cette liste de diffusion n’existe pas.
lists-no-such-member = Ce membre n’existe pas.
lists-no-such-request = Cette demande d’abonnement n’existe pas.
lists-no-such-link = Ce lien n’existe pas.
lists-no-such-held-post = Ce message retenu n’existe pas.
lists-no-such-post = Ce message n’existe pas.
lists-no-such-thread = Ce fil n’existe pas.
lists-no-such-month = Ce mois n’existe pas.
lists-no-such-attachment = Cette pièce jointe n’existe pas.
lists-busy = Cette opération est impossible pour le moment. Réessayez dans une minute.
lists-too-many-mails = Trop d’e-mails ont été demandés depuis votre réseau. Réessayez dans quelques minutes.
lists-form-too-large = Ce formulaire est trop volumineux ou illisible.
lists-try-again = Réessayer
lists-form-outdated = Ce formulaire est périmé et n’a rien modifié. Rouvrez sa page.
lists-refused = Opération refusée : { $reason }.
lists-refusal-too-many-requests = trop de demandes attendent les modérateurs de cette liste
lists-refusal-too-many-members = { $count ->
    [one] une liste de diffusion compte au plus { $count } membre
   *[other] une liste de diffusion compte au plus { $count } membres
}
lists-refusal-may-be-forged = le message est peut-être falsifié, l’adresse { $address } n’est donc pas bannie : supprimez-le
lists-refusal-no-pattern = { $address } ne peut pas s’écrire sous forme de motif
lists-refusal-needs-upgrade = { $setting } nécessite une mise à niveau terminée : exécutez { $command }

## Mail that a list writes

lists-mail-confirm-subject = Confirmez votre abonnement à { $list }
lists-mail-confirm = Quelqu’un a demandé à ajouter votre adresse à la liste de diffusion { $list }.
lists-mail-confirm-by-link = Pour vous abonner, répondez à cet e-mail ou ouvrez ce lien :
lists-mail-confirm-by-reply = Pour vous abonner, répondez à cet e-mail.
lists-mail-confirm-ignore = Si ce n’était pas vous, ignorez cet e-mail. La demande expire dans trois jours.
lists-mail-welcome-subject = Bienvenue sur { $list }
lists-mail-welcome = Vous êtes maintenant membre de la liste de diffusion { $list }.
lists-mail-usage-post = Écrire :
lists-mail-usage-join = S’abonner :
lists-mail-usage-leave = Quitter :
lists-mail-usage-owners = Propriétaires :
lists-mail-usage-web = Sur le Web :
lists-mail-sign-in-subject = Connexion à { $list }
lists-mail-sign-in = Ouvrez ce lien d’ici une heure pour vous connecter aux pages de { $list } :
lists-mail-sign-in-ignore = Si vous ne l’avez pas demandé, ignorez cet e-mail. Ne transmettez pas ce lien.
lists-mail-held-subject = Votre message à { $list } attend un modérateur
lists-mail-held = Votre message « { $subject } » attend un modérateur de { $list }. Motif : { $reason }.
lists-mail-held-advice = Ne le renvoyez pas.
lists-mail-held-request = Votre message « { $subject } » ressemble à une demande adressée à la liste elle-même. Il n’a donc pas été envoyé aux membres de { $list } et n’a rien modifié. Il attend un modérateur.
lists-mail-held-request-advice = Pour quitter la liste ou vous abonner, envoyez un e-mail quelconque à l’adresse correspondante ci-dessous.
lists-mail-rejected-subject = Votre message à { $list } a été rejeté
lists-mail-rejected = Votre message « { $subject } » n’a pas été envoyé à { $list }.
lists-mail-reason = Motif : { $reason }
lists-mail-moderation-subject = { $list } a besoin d’un modérateur
lists-mail-moderation-posts = Messages en attente : { $count }
lists-mail-moderation-requests = Demandes d’abonnement : { $count }
lists-mail-moderation-link = Traitez-les ici :
lists-mail-moderation-command = Un administrateur peut les afficher avec :
lists-mail-probe-subject = Test de votre adresse par { $list }
lists-mail-probe = Certains messages de la liste de diffusion { $list } n’ont pas pu vous être remis. Cet e-mail teste votre adresse.
lists-mail-probe-advice = Puisque vous le lisez, votre adresse fonctionne et vous n’avez rien à faire.
lists-mail-disabled-subject = L’adresse { $address } est désactivée sur { $list }
lists-mail-disabled = { $address } ne reçoit plus de courrier de { $list } : cette adresse le refuse de façon répétée.
lists-mail-last-reason = Dernier motif : { $reason }
lists-mail-disabled-advice = L’adresse reste membre. Vous ou le membre pouvez reprendre les envois.
lists-mail-unreachable-subject = Un propriétaire de { $list } ne reçoit pas de courrier
lists-mail-unreachable = { $address } est propriétaire ou modérateur de la liste de diffusion { $list }, et du courrier n’a pas pu être remis à cette adresse.
lists-mail-unreachable-command = Cette commande affiche tous les propriétaires et modérateurs :
lists-mail-roles-subject = Des rôles ont pris fin dans { $list }
lists-mail-roles = Ces rôles ont pris fin dans la liste de diffusion { $list }. Le compte correspondant a été supprimé, ou l’adresse a peut-être changé de titulaire :
lists-mail-roles-owners = propriétaires :
lists-mail-roles-moderators = modérateurs :
lists-mail-roles-accepted = accepter aussi les messages de :
lists-mail-roles-members = membres :
lists-mail-roles-advice = Si l’adresse appartient à la bonne personne, ajoutez-la à nouveau.
lists-mail-roles-no-owner = La liste n’a pas de propriétaire. Cette commande en ajoute un :

## Answers to requests

lists-mail-answer-subject = La liste de diffusion { $list }
lists-answer-help = Voici les adresses de la liste.
lists-answer-left = Vous avez quitté la liste et n’en recevrez plus de courrier.
lists-answer-no-member = Vous n’êtes pas membre de la liste.
lists-answer-member-already = Vous êtes déjà membre.
lists-answer-asked-for-member = Quelqu’un a demandé à ajouter votre adresse à cette liste. Vous en êtes déjà membre.
lists-answer-awaits-approval = Votre demande d’abonnement attend un modérateur.
lists-answer-cannot-join = Vous ne pouvez pas vous abonner vous-même à cette liste. Contactez ses propriétaires.
lists-answer-declined = Un modérateur a refusé votre demande d’abonnement.
lists-answer-use-account = Pour ouvrir les pages de cette liste, connectez-vous avec votre compte de messagerie.

## Digests, and the From field of a copy

lists-digest-subject = { $count ->
    [one] Récapitulatif { $name } : { $count } message
   *[other] Récapitulatif { $name } : { $count } messages
}
lists-digest-contents = Messages envoyés à { $list } :
lists-from-via = { $author } via { $name }
lists-from-unknown = Inconnu
