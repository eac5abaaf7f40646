//! The names that mail clients give to special-use mailboxes, in many languages.
//!
//! Invariant: `apply` reads these lists, so they are part of level 3. Adding names requires a new level and a separate list.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use mail_model::SpecialUse;

/// In lower case and NFC. Mail clients empty Trash and Junk, so words with another common meaning are left out, such as "bin".
pub const NAMES: [(SpecialUse, &str); 5] = [
    (
        SpecialUse::Drafts,
        "drafts, draft, entwürfe, brouillons, borradores, bozze, rascunhos, esborranys, concepten, utkast, kladder, \
         luonnokset, kopie robocze, wersje robocze, szkice, koncepty, piszkozatok, ciorne, taslaklar, πρόχειρα, \
         черновики, чернетки, טיוטות, المسودات, 下書き, 草稿, 草稿箱, 임시 보관함",
    ),
    (
        SpecialUse::Sent,
        "sent, sent items, sent messages, sent mail, sent-mail, gesendet, gesendete elemente, gesendete objekte, \
         envoyés, éléments envoyés, messages envoyés, enviados, enviadas, elementos enviados, itens enviados, enviats, \
         inviata, posta inviata, verzonden, verzonden items, skickat, sendt, sendt post, sendte elementer, lähetetyt, \
         wysłane, elementy wysłane, odeslané, odeslaná pošta, elküldött elemek, trimise, gönderilmiş öğeler, \
         απεσταλμένα, отправленные, надіслані, פריטים שנשלחו, العناصر المرسلة, 送信済み, 送信済みアイテム, 已发送, \
         已发送邮件, 寄件備份, 보낸 편지함",
    ),
    (
        SpecialUse::Junk,
        "junk, spam, junk e-mail, junk email, junk mail, bulk mail, junk-e-mail, spamverdacht, indésirables, \
         courrier indésirable, pourriel, correo no deseado, posta indesiderata, lixo eletrônico, ongewenste e-mail, \
         skräppost, søppelpost, uønsket mail, roskaposti, wiadomości-śmieci, nevyžádaná pošta, levélszemét, \
         ανεπιθύμητα, спам, нежелательная почта, דואר זבל, 迷惑メール, 垃圾邮件, 垃圾郵件, 정크 메일",
    ),
    (
        SpecialUse::Trash,
        "trash, deleted, deleted items, deleted messages, papierkorb, gelöscht, gelöschte elemente, gelöschte objekte, \
         corbeille, éléments supprimés, papelera, elementos eliminados, paperera, cestino, posta eliminata, lixeira, \
         itens excluídos, itens eliminados, prullenbak, prullenmand, verwijderde items, papperskorg, papperskorgen, \
         borttaget, papirkurv, slettet post, slettede elementer, roskakori, poistetut, kosz, elementy usunięte, koš, \
         odstraněná pošta, törölt elemek, çöp kutusu, silinmiş öğeler, διαγραμμένα, корзина, удаленные, удалённые, \
         видалені, פריטים שנמחקו, العناصر المحذوفة, ごみ箱, ゴミ箱, 削除済みアイテム, 已删除, 已删除邮件, 刪除的郵件, \
         휴지통, 지운 편지함",
    ),
    (
        SpecialUse::Archive,
        "archive, archives, archiv, archivo, archivio, arquivo, arxiu, archief, arkiv, arkisto, archiwum, archívum, \
         arhivă, arşiv, архив, архів, ארכיון, الأرشيف, アーカイブ, 归档, 存档, 封存",
    ),
];

static USE_BY_NAME: LazyLock<BTreeMap<&str, SpecialUse>> = LazyLock::new(|| {
    let lists = NAMES.into_iter();
    lists
        .flat_map(|(special, names)| names.split(", ").map(move |name| (name, special)))
        .collect()
});

/// The special use that a name stands for, ignoring case.
pub fn use_of(leaf: &str) -> Option<SpecialUse> {
    USE_BY_NAME.get(leaf.to_lowercase().as_str()).copied()
}
