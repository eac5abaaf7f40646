//! What the headings of a table and the attributes of LDIF mean. The imports of contacts and of accounts share this.

mod vocabulary;

use std::collections::{HashMap, HashSet};
use std::sync::LazyLock;

use mail_message::fold_ignoring_accents;

use self::vocabulary::{ADDRESS_WORDS, DEFAULT_SETTINGS, FIELDS, IGNORED_WORDS, PASSWORD_WORDS, PLACES, PREFIXES};

/// The meaning of a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Field {
    /// The user whose book has the row.
    Owner,
    /// Turba's key of the row, by which [`Self::Members`] names it.
    RowKey,
    /// The keys of the rows that are the members of a list.
    Members,
    /// The UID of a card.
    Uid,
    /// A UID only if it is long, and not a row number or a login name.
    Identifier,
    /// A login name.
    UserName,
    /// The name as it is displayed.
    FullName,
    /// A component of `N`.
    Name(usize),
    /// A nickname.
    Nickname,
    /// A mail address.
    Email,
    /// Outlook's `Name (address)`.
    EmailDisplayName,
    /// The address of a member of a list.
    Member,
    /// IMP means a mail address by this, and others a postal one.
    Address,
    /// With its `TYPE`, or an empty one.
    Phone(&'static str),
    /// A number of a kind that has no `TYPE`. The heading is its label.
    LabelledPhone,
    /// A component of `ADR`, or [`WHOLE_ADDRESS`].
    Postal(usize),
    /// The organization or the department.
    Organization(usize),
    /// A position in an organization.
    JobTitle,
    /// The prefix of the name if another column has the job title.
    Title,
    /// A room.
    Office,
    /// A web page.
    Url,
    /// The whole date of birth, or its day.
    Birthday,
    /// The year, the month or the day.
    BirthPart(usize),
    /// Free text.
    Note,
    /// A list of categories.
    Categories,
    /// A list of the groups that the person is in.
    Groups,
    /// Google's categories, which may contain commas.
    Labels,
    /// The type of the other columns of its group.
    Label,
    /// A value whose meaning is in the [`Self::Label`] of its group.
    LabelledText,
    /// A value that Outlook writes even if it is the default.
    Setting,
    /// Text that a program composes of other columns.
    Derived,
    /// A password or its hash.
    Password,
    /// Not known.
    Other,
}

/// A postal address in one cell.
pub const WHOLE_ADDRESS: usize = 7;

static FIELD_BY_KEY: LazyLock<HashMap<String, Field>> = LazyLock::new(|| {
    let entries = FIELDS
        .iter()
        .flat_map(|(field, headings)| keys(headings).map(move |key| (key, *field)));
    entries.collect()
});
static PLACE_KEYS: LazyLock<Vec<(String, &str)>> = LazyLock::new(|| {
    let entries = PLACES
        .into_iter()
        .flat_map(|(place, words)| keys(words).map(move |key| (key, place)));
    entries.collect()
});
static ADDRESS_KEYS: LazyLock<Vec<String>> = LazyLock::new(|| keys(ADDRESS_WORDS).collect());
static DEFAULT_SETTING_KEYS: LazyLock<HashSet<String>> = LazyLock::new(|| keys(DEFAULT_SETTINGS).collect());

fn keys(headings: &'static str) -> impl Iterator<Item = String> {
    headings.split(',').map(key)
}

/// The letters and digits of a heading, without letter case, accents, articles and prepositions.
#[must_use]
pub fn key(heading: &str) -> String {
    let folded = fold_ignoring_accents(heading);
    let words = folded.split(|letter: char| !letter.is_alphanumeric() || letter == 'º');
    let words = Vec::from_iter(words.filter(|word| !word.is_empty()));
    let spelled_out = words.iter().map(|word| match *word {
        word if words.len() == 1 => word,
        "ab" => "abitazione",
        "uff" => "ufficio",
        word if IGNORED_WORDS.contains(&word) => "",
        word => word,
    });
    spelled_out.collect()
}

fn field_of(key: &str) -> Option<Field> {
    FIELD_BY_KEY.get(key).copied().or_else(|| {
        let mut rests = ADDRESS_KEYS.iter().filter_map(|word| without(key, word));
        rests.find_map(|rest| {
            FIELD_BY_KEY
                .get(&rest)
                .copied()
                .filter(|field| matches!(field, Field::Postal(_)))
        })
    })
}

/// The field and the place of a heading such as `Home Phone`.
fn placed_field_of(key: &str) -> Option<(Field, &'static str)> {
    PLACE_KEYS
        .iter()
        .find_map(|(word, place)| match field_of(&without(key, word)?)? {
            Field::Address => Some((Field::Postal(WHOLE_ADDRESS), *place)),
            Field::Owner | Field::UserName | Field::FullName | Field::Name(_) | Field::Groups | Field::Setting => None,
            field => Some((field, *place)),
        })
}

fn without(key: &str, word: &str) -> Option<String> {
    key.split_once(word).map(|(before, after)| [before, after].concat())
}

/// The `TYPE` that a word of a label stands for, such as `WORK` for `Travail`.
pub(crate) fn type_of(word: &str) -> Option<&'static str> {
    let key = key(word);
    let place = PLACE_KEYS.iter().find(|(word, _)| *word == key);
    match (place, FIELD_BY_KEY.get(&key)) {
        (Some((_, place)), _) => Some(*place),
        (None, Some(Field::Phone(kind))) if !kind.is_empty() => Some(*kind),
        _ => None,
    }
}

/// One column, or one attribute.
#[derive(Clone, Debug)]
pub struct Column {
    /// As the file has it.
    pub heading: String,
    /// Its [`key`], without digits.
    pub key: String,
    /// Its digits.
    pub number: String,
    /// What it holds.
    pub field: Field,
    /// A `TYPE`, or an empty text.
    pub place: &'static str,
    /// What the columns of one value have in common, such as `phone2` for `Phone 2 - Label`.
    pub group: String,
}

impl Column {
    /// Reads a heading on its own. [`columns`] also considers the other headings of a table.
    #[must_use]
    pub fn new(heading: &str) -> Self {
        let numbered = key(heading);
        let (number, key): (String, String) = numbered.chars().partition(char::is_ascii_digit);
        let bare = PREFIXES.iter().find_map(|prefix| key.strip_prefix(prefix));
        let bare = bare.unwrap_or(&key);
        let unplaced = field_of(&key).or_else(|| field_of(bare)).map(|field| (field, ""));
        let (field, place) = match unplaced.or_else(|| placed_field_of(bare)) {
            None if PASSWORD_WORDS.iter().any(|word| key.contains(word)) => (Field::Password, ""),
            // Outlook in Spanish and Italian.
            None if matches!(bare, "particular" | "abitazione") => (Field::Phone(""), "HOME"),
            // Outlook's "User 1" is a free column.
            Some((Field::Owner, _)) if !number.is_empty() => (Field::Other, ""),
            found => found.unwrap_or((Field::Other, "")),
        };
        let group = numbered.trim_end_matches(char::is_alphabetic);
        // In "Werkadres 2, straat", the number is that of a line of the address.
        let has_group = group != numbered && (place.is_empty() || !matches!(field, Field::Postal(_)));
        Self {
            heading: heading.to_owned(),
            group: if has_group { group } else { "" }.to_owned(),
            key,
            number,
            field,
            place,
        }
    }

    /// Whether a program writes this value where nothing is set.
    pub(crate) fn is_unset(&self, value: &str) -> bool {
        let is_any = |texts: &[&str]| texts.iter().any(|text| value.eq_ignore_ascii_case(text));
        let is_zero = value.chars().all(|letter| "0/.-Z".contains(letter));
        // Outlook writes 0/0/00 or 1/1/4501 for a date that is not set.
        let parts = || value.split(['/', '.', '-']).map(|part| part.trim_start_matches('0'));
        let is_no_date = parts().eq(["", "", ""]) && value.contains('0') || parts().eq(["1", "1", "4501"]);
        let is_default = match self.field {
            Field::Birthday => is_zero,
            Field::Setting => DEFAULT_SETTING_KEYS.contains(&key(value)),
            Field::Label => is_any(&["smtp", "ex"]),
            _ if self.key == "objecttype" => is_any(&["object", "group"]),
            _ => is_zero && matches!(&*self.key, "anniversary" | "jahrestag" | "modifytimestamp"),
        };
        value.is_empty() || is_no_date || is_default
    }
}

/// The columns of a table. The other headings decide what an ambiguous one means.
#[must_use]
pub fn columns(headings: &[String]) -> Vec<Column> {
    let mut columns = Vec::from_iter(headings.iter().map(|heading| Column::new(heading)));
    let keys = HashSet::<String>::from_iter(columns.iter().map(|column| column.key.clone()));
    let mut counts = HashMap::<Field, usize>::new();
    for column in &columns {
        *counts.entry(column.field).or_default() += 1;
    }
    let count = |field: Field| counts.get(&field).copied().unwrap_or(0);
    let has_any = |wanted: &[&str]| wanted.iter().any(|key| keys.contains(*key));
    let lacks_surname = has_any(&["vorname", "prenom", "voornaam"]) && count(Field::Name(0)) == 0;
    let mut is_after_title = false;
    for column in &mut columns {
        (column.field, column.place) = match &*column.key {
            "name" | "nom" | "naam" if lacks_surname => (Field::Name(0), ""),
            "nombre" | "nome" if count(Field::Name(0)) > 0 && count(Field::Name(1)) == 0 => (Field::Name(1), ""),
            // Outlook in French has this heading for the prefix of the name, and again for the job title.
            "titre" if std::mem::replace(&mut is_after_title, true) => (Field::JobTitle, ""),
            // In Brazil these are the nickname and the birthday; in Portugal, the surname and (as in Spain) the wedding day.
            "apelido" if count(Field::Name(0)) > 1 => (Field::Nickname, ""),
            "aniversario" if count(Field::Birthday) > 1 || has_any(&["nombre"]) => (Field::Other, ""),
            // Outlook in Brazil does not say to which address these belong.
            "estado" if has_any(&["outroestado"]) => (column.field, "HOME"),
            "cidade" | "cep" if has_any(&["outroestado"]) => (column.field, "OTHER"),
            _ => continue,
        };
    }
    columns
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_heading_is_listed_with_two_meanings() {
        for (field, headings) in FIELDS {
            for heading in headings.split(',') {
                assert_eq!(FIELD_BY_KEY[&key(heading)], *field, "{heading}");
            }
        }
    }

    #[test]
    fn other_headings_decide_an_ambiguous_one() {
        for (headings, expected) in [
            ("Nom,Courriel", Field::FullName),
            ("Nom,Prénom", Field::Name(0)),
            ("Name,Vorname", Field::Name(0)),
            ("Name,Vorname,Nachname", Field::FullName),
            ("Name,First name", Field::FullName),
            ("Nombre,Correo", Field::FullName),
            ("Nome,Cognome", Field::Name(1)),
            ("Apelido,Nome", Field::Name(0)),
            ("Apelido,Sobrenome", Field::Nickname),
            ("Aniversário,Nome", Field::Birthday),
            ("Aniversário,Data de nascimento", Field::Other),
            ("Aniversario,Nombre", Field::Other),
            ("Mot de passe initial,Nom", Field::Password),
            ("Lab,Name", Field::Other),
        ] {
            let headings = Vec::from_iter(headings.split(',').map(str::to_owned));
            assert_eq!(columns(&headings)[0].field, expected, "{headings:?}");
        }
    }
}
