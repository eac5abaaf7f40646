//! The names of Gmail's own labels, which Takeout writes in the language of the account.
//!
//! One language is chosen for a whole file, so that a person's own label is not taken for a word of another language. The English
//! names always count, because Gmail reserves them.
//!
//! Invariant: a file is refused if it has unknown labels, is not in English, and no known label shows which mail is unread.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use unicode_normalization::UnicodeNormalization;

use self::Meaning::{Archived, Drafts, Important, Inbox, Opened, Own, Sent, Spam, Starred, Trash, Unread};
use crate::limits::QUOTED_LABELS_MAX;

/// What a label stands for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Meaning {
    /// The message is in the inbox.
    Inbox,
    /// The user has sent the message.
    Sent,
    /// The message is a draft.
    Drafts,
    /// The message is spam.
    Spam,
    /// The message is in the trash.
    Trash,
    /// The message is marked as unread.
    Unread,
    /// The user has opened the message.
    Opened,
    /// The message is archived.
    Archived,
    /// The message has a star.
    Starred,
    /// The message is marked as important.
    Important,
    /// A tab of the inbox, with its keyword.
    Category(String),
    /// A label of the person's own, with the name of its folder.
    Own(String),
}

/// The meanings, in the order in which each language lists its labels.
pub const MEANINGS: [Meaning; 10] = [
    Inbox, Sent, Drafts, Spam, Trash, Unread, Opened, Archived, Starred, Important,
];

/// The labels of one language in lower case. Google has changed some over the years; `|` separates the variants.
#[derive(Debug, PartialEq, Eq)]
pub struct Language {
    /// In the order of [`MEANINGS`], separated by commas.
    pub labels: &'static str,
    /// The first word of the label of a category.
    category: &'static str,
}

/// The English labels.
pub const ENGLISH: Language = Language {
    labels: "inbox,sent,draft|drafts,spam,trash,unread,opened,archived,starred,important",
    category: "category",
};

/// German, French, Spanish, Italian, Portuguese, Dutch and Polish.
pub const OTHER_LANGUAGES: [Language; 7] = [
    Language {
        labels: "posteingang,gesendet,entwürfe|entwurf,spam,papierkorb,ungelesen,geöffnet,archiviert,markiert,wichtig",
        category: "kategorie",
    },
    Language {
        labels: "boîte de réception,envoyé|envoyés|messages envoyés,brouillons|brouillon,spam,corbeille,non lus|non lu,\
                 ouvert|ouverts,archivés|archivé|messages archivés,favoris|suivis|messages suivis,important|importants",
        category: "catégorie",
    },
    Language {
        labels: "recibidos,enviados|enviado,borradores|borrador,spam,papelera,no leídos|no leído,abierto|abiertos,\
                 archivado|archivados,destacados|destacado,importante|importantes",
        category: "categoría",
    },
    Language {
        labels: "posta in arrivo,inviati|inviato|posta inviata,bozze|bozza,spam,cestino,da leggere|non letti|non letto,\
                 aperto|aperti,archiviato|archiviati,speciali,importante|importanti",
        category: "categoria",
    },
    Language {
        labels: "caixa de entrada,enviados|enviado|enviadas,rascunhos|rascunho,spam,lixeira|lixo,\
                 não lida|não lidas|não lido|não lidos,aberto|abertos|aberta|abertas,\
                 arquivado|arquivados|arquivada|arquivadas,com estrela,importante|importantes",
        category: "categoria",
    },
    Language {
        labels: "postvak in,verzonden,concepten|concept,spam,prullenbak,ongelezen,geopend,gearchiveerd,met ster,belangrijk",
        category: "categorie",
    },
    Language {
        labels: "odebrane,wysłane,wersje robocze,spam,kosz,nieprzeczytane,otwarte,zarchiwizowane,oznaczone gwiazdką,ważne",
        category: "kategoria",
    },
];

impl Language {
    /// Returns what a label means in this language, ignoring case.
    pub fn meaning(&self, label: &str) -> Option<Meaning> {
        let lower = label.to_lowercase();
        let mut known = self.labels.split(',').zip(MEANINGS);
        let found = known.find(|(variants, _)| variants.split('|').any(|variant| variant == lower));
        found.map(|(_, meaning)| meaning).or_else(|| self.category(label))
    }

    fn category(&self, label: &str) -> Option<Meaning> {
        let (first, name) = label.split_once(|letter: char| letter.is_whitespace() || letter == ':')?;
        (first.to_lowercase() == self.category).then(|| {
            // Decomposing keeps the base letter of an accented one.
            let name: String = name.nfkd().filter(char::is_ascii).collect();
            let words = name.split(|letter: char| !letter.is_ascii_alphanumeric());
            let words = Vec::from_iter(words.filter(|word| !word.is_empty()));
            Meaning::Category(format!("Category_{}", words.join("_")))
        })
    }
}

/// How the labels of one file are read. The default is English.
#[derive(Clone, Debug, Default)]
pub(crate) struct Vocabulary {
    language: Option<&'static Language>,
    /// The administrator's translations, which apply first.
    translations: Arc<[(String, String)]>,
}

impl Vocabulary {
    pub(crate) fn with_translations(translations: &[(String, String)]) -> Self {
        Self {
            language: None,
            translations: translations.into(),
        }
    }

    pub(super) fn meaning(&self, label: &str) -> Meaning {
        let translation = self.translations.iter().find(|(old, _)| old == label);
        let label = translation.map_or(label, |(_, new)| new);
        let mut languages = self.language.into_iter().chain([&ENGLISH]);
        let known = languages.find_map(|language| language.meaning(label));
        known.unwrap_or_else(|| Own(label.to_owned()))
    }

    /// Chooses the language that knows most of a file's labels, each of which comes with the number of its messages.
    pub(super) fn for_labels(&self, counts: &BTreeMap<String, usize>) -> io::Result<Self> {
        let count_of = |is_counted: &dyn Fn(&str) -> bool| -> usize {
            let counted = counts.iter().filter(|(label, _)| is_counted(label));
            counted.map(|(_, count)| count).sum()
        };
        // Other languages share the remaining English names.
        let english = count_of(&|label| matches!(ENGLISH.meaning(label), Some(Sent | Archived | Opened | Unread)));
        let others = OTHER_LANGUAGES.iter().map(|language| {
            let is_known = |label: &str| language.meaning(label).is_some() && ENGLISH.meaning(label).is_none();
            (count_of(&is_known), language)
        });
        let best = others
            .max_by_key(|(count, _)| *count)
            .filter(|(count, _)| *count > english);
        let chosen = Self {
            language: best.map(|(_, language)| language),
            ..self.clone()
        };
        let shows_read_state = count_of(&|label| matches!(chosen.meaning(label), Unread | Opened)) > 0;
        // Old exports have no label for mail that was read.
        let is_english = best.is_none() && english + count_of(&|label| ENGLISH.meaning(label) == Some(Inbox)) > 0;
        let unknown = Vec::from_iter(
            counts
                .iter()
                .filter(|(label, _)| matches!(chosen.meaning(label), Own(_))),
        );
        let translates_unread = self
            .translations
            .iter()
            .any(|(_, new)| new.eq_ignore_ascii_case("unread"));
        if shows_read_state || is_english || unknown.is_empty() || translates_unread {
            return Ok(chosen);
        }
        Err(unknown_language(unknown))
    }
}

fn unknown_language(mut labels: Vec<(&String, &usize)>) -> io::Error {
    labels.sort_by_key(|(_, count)| std::cmp::Reverse(**count));
    let quoted = labels
        .iter()
        .take(QUOTED_LABELS_MAX)
        .map(|(label, _)| format!("{label:?}"));
    io::Error::other(format!(
        "the language of its Gmail labels is not known, and unread mail would be marked as read. The most frequent are {}. \
         Translate Gmail's own with --label, as in --label 'LABEL=Inbox', to Inbox, Sent, Drafts, Spam, Trash, Unread, Opened, \
         Archived, Starred and Important. Unread is required",
        Vec::from_iter(quoted).join(", ")
    ))
}
