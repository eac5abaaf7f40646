//! The words of requests in the common languages. Each table has words in lower case, with blanks between them.

/// They mean leaving a list, and nothing else. Common misspellings are among them.
pub(super) const LEAVE: &str = "unsubscribe unsubscribed unsub unsuscribe unsubcribe unsubscibe unsubsribe unsubscrive \
    signoff abbestellen austragen désabonner desabonner désabonnez desabonnez désabonnement desabonnement désinscrire \
    desinscrire désinscrivez desinscrivez désinscription desinscription desuscribir desuscribirme desuscribirse \
    desinscrever descadastrar disiscrivimi disiscrivetemi disiscrizione disiscrivermi uitschrijven avprenumerera \
    avregistrera отписаться отписка отпишите 配信停止 配信解除 退订 退訂 取消订阅 取消訂閱";

/// They mean leaving only if the line also names the list, or if the message has nothing else.
pub(super) const MAYBE_LEAVE: &str = "leave remove removed delete take taken drop cancel abmelden abmeldung entfernen \
    löschen streichen nehmen retirer retirez supprimer supprimez enlever enlevez baja eliminar remover sair cancellami \
    cancellatemi cancellare rimuovetemi rimuovere afmelden afmeld verwijder verwijderen wypisz 退会 إلغاء";

/// They mean joining a list.
pub(super) const JOIN: &str = "subscribe suscribe subcribe abonnieren suscribir suscribirme подписаться";

/// They mean joining only if the message has nothing else.
pub(super) const MAYBE_JOIN: &str = "join sub anmelden abonner iscrivimi aanmelden subscrever inscrever \
    zapisz 購読 入会 订阅 اشتراك";

/// Other commands of Mailman, Sympa and Majordomo, and their translations. Each is also an ordinary word.
pub(super) const OTHER: &str = "help info lists options who which review hilfe aide ayuda aiuto ajuda hulp \
    pomoc ヘルプ 帮助 مساعدة";

/// The options after `set`.
pub(super) const OPTIONS: &str = "digest digests nodigest nomail delivery";

/// Words for the list itself.
pub(super) const LIST: &str = "list lists mailinglist mailing listserv group newsletter liste verteiler mailingliste \
    lista lijst mailinglijst listan listy рассылки القائمة الاشتراك";

/// Words for the author.
pub(super) const AUTHOR: &str = "me my myself i mich meine m moi mon mi darme mij mijn mig mnie меня";

/// Words with which a reply repeats a request.
pub(super) const ALSO: &str = "too also same auch aussi también anche ook";

/// Words of a greeting or of thanks.
pub(super) const GREETING: &str = "hi hello hey dear all everyone admin thanks thank you regards hallo zusammen danke \
    bonjour merci hola gracias olá ciao grazie bedankt";

/// Words that a request may have without being about anything else.
pub(super) const FILLER: &str = "please pls plz kindly now from off of to the this your these mail mails email emails e \
    address want wish would d like be can could bitte aus von vom dem der dieser diesem ich möchte adresse sie svp s il \
    vous plaît plait veuillez je souhaite veux de la cette diffusion por favor quiero esta desta da correo per favore \
    dalla questa graag van deze uit från proszę z пожалуйста от";

/// Words of a question. They count as filler only if the line names the list: programmers ask how to unsubscribe from other things.
pub(super) const QUESTION: &str = "how do wie kann comment cómo como come hoe";

/// What mail clients put before a colon in the subject of a reply or a forward.
pub(super) const REPLY_MARKS: &str =
    "re aw antw sv vs odp r rif res ynt отв fw fwd wg tr rv enc 回复 答复 回覆 返信 رد";

pub(super) fn has(table: &str, word: &str) -> bool {
    table.split(' ').any(|known| known == word)
}
