//! Random commands that the index can answer. Their strings come from the decoded text of the mail.

use mail_index::limits::WORD_CHARACTERS_MAX;
use mail_message::{StructureReader, TextPlace, TextReader, TextSink};
use rand::RngExt;
use rand::rngs::SmallRng;

use super::mail::{letters, pick};

/// Characters of a search string. It can be longer than a word in a dictionary.
const STRING_CHARACTERS_MAX: usize = WORD_CHARACTERS_MAX + 40;

const SORT_KEYS: [&str; 9] = [
    "ARRIVAL",
    "CC",
    "DATE",
    "DISPLAYFROM",
    "DISPLAYTO",
    "FROM",
    "SIZE",
    "SUBJECT",
    "TO",
];
const FLAG_KEYS: [&str; 7] = [
    "SEEN",
    "UNSEEN",
    "FLAGGED",
    "UNFLAGGED",
    "UNDELETED",
    "RECENT",
    "KEYWORD work",
];
const FIELD_LISTS: [&str; 7] = [
    "To",
    "subject FROM",
    "From To Cc Bcc Subject Date Message-ID References In-Reply-To Content-Type",
    "Return-Path Delivered-To X-Note",
    "X-Absent",
    // The index omits these fields.
    "Received Subject",
    "dkim-signature To",
];
const OTHER_ITEMS: [&str; 8] = [
    "UID FLAGS",
    "RFC822.SIZE INTERNALDATE",
    "ENVELOPE",
    "EMAILID THREADID",
    "BODYSTRUCTURE",
    "EMAILID ENVELOPE BODYSTRUCTURE",
    "PREVIEW",
    "BODY.PEEK[HEADER.FIELDS (Date)]",
];

/// The texts of one message. The text of a field begins with its name.
#[derive(Default)]
struct Texts(Vec<(TextPlace, String)>);

impl TextSink for Texts {
    fn begin(&mut self, place: TextPlace) {
        self.0.push((place, String::new()));
    }

    fn push(&mut self, text: &str) {
        self.0.last_mut().unwrap().1.push_str(text);
    }
}

/// Generates commands.
#[derive(Default)]
pub(super) struct Commands {
    messages: Vec<Texts>,
}

/// The folder as the compared sessions see it.
pub(super) struct View {
    pub(super) uids: Vec<u32>,
    /// Only commands with sequence numbers leave an expunge unreported.
    pub(super) has_unreported_expunges: bool,
}

impl Commands {
    /// Adds a message to those from which strings are drawn.
    pub(super) fn add_message(&mut self, message: &[u8]) {
        let mut parser = StructureReader::new();
        parser.push(message);
        let (mut reader, mut texts) = (TextReader::new(&parser.finish(), 0), Texts::default());
        reader.push(message, &mut texts);
        reader.finish(&mut texts);
        self.messages.push(texts);
    }

    pub(super) fn command(&self, rng: &mut SmallRng, view: &View) -> String {
        let by_uid = !view.has_unreported_expunges && rng.random_bool(0.5);
        let filter = |rng: &mut SmallRng| {
            if rng.random_bool(0.5) {
                "ALL".to_owned()
            } else {
                self.key(rng, view, 1)
            }
        };
        let command = match rng.random_range(0..20) {
            0 if by_uid => return format!("ESEARCH IN (mailboxes (INBOX One Two)) {}", self.string_key(rng)),
            0..=7 => format!("SEARCH {}", self.string_key(rng)),
            8..=11 => format!("SEARCH {} {}", self.key(rng, view, 0), self.key(rng, view, 1)),
            12 | 13 => format!("SORT ({}) UTF-8 {}", sort_order(rng), filter(rng)),
            14 | 15 => format!(
                "THREAD {} UTF-8 {}",
                pick(rng, &["ORDEREDSUBJECT", "REFERENCES", "REFS"]),
                filter(rng)
            ),
            _ => format!("FETCH {} ({})", fetch_set(rng, view, by_uid), fetch_items(rng)),
        };
        if by_uid { format!("UID {command}") } else { command }
    }

    fn key(&self, rng: &mut SmallRng, view: &View, depth: u32) -> String {
        let inner = |rng: &mut SmallRng| self.key(rng, view, depth + 1);
        let uid_max = view.uids.last().map_or(1, |last| last + 1);
        match rng.random_range(0..16) {
            0..=2 if depth < 3 => format!("NOT {}", inner(rng)),
            3..=5 if depth < 3 => format!("OR {} {}", inner(rng), inner(rng)),
            6 if depth < 3 => format!("({} {})", inner(rng), inner(rng)),
            7 => pick(rng, &FLAG_KEYS).to_owned(),
            8 => format!(
                "UID {}:{}",
                rng.random_range(1..=uid_max),
                rng.random_range(1..=uid_max)
            ),
            9 => {
                let name = pick(rng, &["SINCE", "BEFORE", "ON", "SENTSINCE", "SENTBEFORE", "SENTON"]);
                format!("{name} {}-Jan-2020", rng.random_range(1..29))
            }
            10 => format!(
                "{} {}",
                pick(rng, &["LARGER", "SMALLER"]),
                pick(rng, &[300, 1_000, 3_000, 20_000])
            ),
            _ => self.string_key(rng),
        }
    }

    /// A key with a string, which usually comes from the place where the key looks.
    fn string_key(&self, rng: &mut SmallRng) -> String {
        let name = pick(
            rng,
            &[
                "TEXT", "TEXT", "BODY", "BODY", "BODY", "SUBJECT", "FROM", "TO", "CC", "BCC", "HEADER",
            ],
        );
        let is_anywhere = name == "TEXT" || rng.random_bool(0.15);
        let text = self.text(rng, |place, text| match name {
            _ if is_anywhere => true,
            "BODY" => place == TextPlace::Body,
            "HEADER" => place == TextPlace::Header,
            _ => split_field(text).is_some_and(|(field, _)| field.eq_ignore_ascii_case(name)),
        });
        let (field, value) = split_field(text).unwrap_or(("Subject", text));
        match name {
            "TEXT" | "BODY" => format!("{name} {}", quoted(&string_from(rng, text))),
            "HEADER" => format!("HEADER {field} {}", quoted(&string_from(rng, value))),
            _ => format!("{name} {}", quoted(&string_from(rng, value))),
        }
    }

    /// A wanted text of some message.
    fn text(&self, rng: &mut SmallRng, is_wanted: impl Fn(TextPlace, &str) -> bool) -> &str {
        for _ in 0..20 {
            let Texts(texts) = &self.messages[rng.random_range(0..self.messages.len())];
            let wanted = texts
                .iter()
                .filter(|(place, text)| !text.is_empty() && is_wanted(*place, text));
            let wanted = Vec::from_iter(wanted.map(|(_, text)| text.as_str()));
            if !wanted.is_empty() {
                return pick(rng, &wanted);
            }
        }
        ""
    }
}

/// The name and the value, if the text looks like a field.
fn split_field(text: &str) -> Option<(&str, &str)> {
    let is_name =
        |name: &str| !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    text.split_once(": ").filter(|(name, _)| is_name(name))
}

/// A search string that `text` has, or nearly has.
fn string_from(rng: &mut SmallRng, text: &str) -> String {
    let (words, tokens) = (
        text.split(|letter: char| !letter.is_alphanumeric()),
        text.split_whitespace(),
    );
    let words = Vec::from_iter(words.filter(|word| !word.is_empty()));
    if words.is_empty() {
        return substring(rng, text, 3);
    }
    let (word, other_word) = (pick(rng, &words), pick(rng, &words));
    let longest_word = words.iter().copied().max_by_key(|word| word.len()).unwrap();
    match rng.random_range(0..20) {
        0..=2 => word.to_owned(),
        3 => word.to_uppercase(),
        4 => pick(rng, &Vec::from_iter(tokens)).to_owned(),
        5 | 6 => substring(rng, word, 6),
        7 => substring(rng, text, 1),
        8 | 9 => substring(rng, text, 5),
        10..=12 => substring(rng, text, 30),
        13 => substring(rng, text, STRING_CHARACTERS_MAX),
        14 => substring(rng, longest_word, STRING_CHARACTERS_MAX),
        15 => format!(
            "{}{word}{}",
            pick(rng, &["", " ", ".", "中"]),
            pick(rng, &["", " ", "@", "中"])
        ),
        16 => pick(
            rng,
            &[
                "", " ", ".", ", ", "@", "-", "\"", "\\", "<", "—", "。", "\u{ad}", "\u{301}",
            ],
        )
        .to_owned(),
        // The rest is usually absent.
        17 => format!("{word}{}{other_word}", pick(rng, &["", " ", "-"])),
        18 => format!("{}{}", substring(rng, longest_word, 50), letters(rng, 1)),
        _ => letters(rng, 7),
    }
}

/// From 1 to `len_max` characters, unless `text` is empty.
fn substring(rng: &mut SmallRng, text: &str, len_max: usize) -> String {
    let (count, len) = (text.chars().count(), rng.random_range(1..=len_max));
    let start = rng.random_range(0..=count.saturating_sub(len));
    text.chars().skip(start).take(len).collect()
}

fn quoted(text: &str) -> String {
    let text = String::from_iter(text.chars().take(STRING_CHARACTERS_MAX));
    let escaped = text
        .replace(['\r', '\n', '\0'], " ")
        .replace('\\', "\\\\")
        .replace('"', "\\\"");
    format!("\"{escaped}\"")
}

fn sort_order(rng: &mut SmallRng) -> String {
    let count = pick(rng, &[1, 1, 2, 3]);
    let criterion = |_| format!("{}{}", pick(rng, &["", "REVERSE "]), pick(rng, &SORT_KEYS));
    Vec::from_iter((0..count).map(criterion)).join(" ")
}

/// A command for each sort key in each direction, and for each threading algorithm.
pub(super) fn every_order() -> Vec<String> {
    let sorts = SORT_KEYS
        .into_iter()
        .flat_map(|key| [format!("SORT ({key})"), format!("SORT (REVERSE {key})")]);
    let threads = ["ORDEREDSUBJECT", "REFERENCES", "REFS"].map(|algorithm| format!("THREAD {algorithm}"));
    sorts
        .chain(threads)
        .map(|command| format!("{command} UTF-8 ALL"))
        .collect()
}

fn fetch_set(rng: &mut SmallRng, view: &View, by_uid: bool) -> String {
    let share = pick(rng, &[0.0, 0.1, 0.7]);
    let chosen = (1_u32..).zip(&view.uids).filter(|_| rng.random_bool(share));
    let numbers = Vec::from_iter(chosen.map(|(number, uid)| if by_uid { uid.to_string() } else { number.to_string() }));
    if numbers.is_empty() {
        "1:*".to_owned()
    } else {
        numbers.join(",")
    }
}

fn fetch_items(rng: &mut SmallRng) -> String {
    let partial = pick(rng, &["", "", "", "<0.1>", "<7.40>", "<30.9000>", "<9000.5>"]);
    let item = match rng.random_range(0..4) {
        0 => "PREVIEW".to_owned(),
        _ => format!("BODY.PEEK[HEADER.FIELDS ({})]{partial}", pick(rng, &FIELD_LISTS)),
    };
    match rng.random_range(0..3) {
        0 => item,
        1 => format!("{item} {}", pick(rng, &OTHER_ITEMS)),
        _ => format!("{} {item}", pick(rng, &OTHER_ITEMS)),
    }
}
