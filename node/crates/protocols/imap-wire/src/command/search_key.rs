//! Search keys (RFC 3501 `search-key`).
//!
//! Invariants: a key is nested at most [`SEARCH_DEPTH_MAX`] deep and has at most [`SEARCH_KEYS_MAX`] members, so recursion is
//! safe when parsing, evaluating and dropping it.

use mail_model::{CalendarDate, Keyword, ModSeq, SystemFlags};

use crate::limits::{SEARCH_DEPTH_MAX, SEARCH_KEYS_MAX};
use crate::refusal::{Parse, Refusal};
use crate::syntax::{Cursor, SequenceSet, is_astring_char, is_atom_char, read_date, read_sequence_set};

/// A condition on a message. Strings match as case-insensitive substrings.
#[derive(Clone, Debug, PartialEq)]
pub enum SearchKey {
    /// Every message.
    All,
    /// All of these keys match. There are at least two.
    And(Vec<SearchKey>),
    /// At least one of the two keys matches.
    Or(Box<SearchKey>, Box<SearchKey>),
    /// The key does not match.
    Not(Box<SearchKey>),
    /// The message has this system flag (exactly one).
    Has(SystemFlags),
    /// The message lacks this system flag (exactly one).
    Lacks(SystemFlags),
    /// The message is `\Recent`.
    Recent,
    /// The message is not `\Recent`.
    Old,
    /// The message is `\Recent` and lacks `\Seen`.
    New,
    /// The message has this keyword.
    HasKeyword(Keyword),
    /// The message lacks this keyword.
    LacksKeyword(Keyword),
    /// Received before that day.
    Before(CalendarDate),
    /// Received on that day.
    On(CalendarDate),
    /// Received on that day or later.
    Since(CalendarDate),
    /// The Date field is before that day.
    SentBefore(CalendarDate),
    /// The Date field is on that day.
    SentOn(CalendarDate),
    /// The Date field is on that day or later.
    SentSince(CalendarDate),
    /// RFC822.SIZE is over that many octets.
    Larger(u64),
    /// RFC822.SIZE is under that many octets.
    Smaller(u64),
    /// The field exists and contains the text. An empty text only tests that the field exists.
    Header(FieldName, String),
    /// The envelope's BCC contains the text.
    Bcc(String),
    /// The envelope's CC contains the text.
    Cc(String),
    /// The envelope's FROM contains the text.
    From(String),
    /// The envelope's SUBJECT contains the text.
    Subject(String),
    /// The envelope's TO contains the text.
    To(String),
    /// The body contains the text.
    Body(String),
    /// The header or the body contains the text.
    Text(String),
    /// The sequence number is in the set.
    Sequence(SequenceSet),
    /// The UID is in the set.
    Uid(SequenceSet),
    /// The MODSEQ is at least this value (RFC 7162 3.1.5).
    ModSeq(ModSeq),
    /// Received at least this many seconds ago (RFC 5032).
    Older(u32),
    /// Received at most this many seconds ago.
    Younger(u32),
    /// Saved to this mailbox before that day (RFC 8514 4.3).
    SavedBefore(CalendarDate),
    /// Saved to this mailbox on that day.
    SavedOn(CalendarDate),
    /// Saved to this mailbox on that day or later.
    SavedSince(CalendarDate),
    /// The message has this EMAILID (RFC 8474 6).
    EmailId(String),
    /// The message has this THREADID.
    ThreadId(String),
}

impl SearchKey {
    /// Whether MODSEQ is among the keys.
    #[must_use]
    pub fn has_modseq(&self) -> bool {
        self.any(|key| matches!(key, Self::ModSeq(_)))
    }

    /// Whether sequence numbers are among the keys.
    #[must_use]
    pub fn has_sequence_numbers(&self) -> bool {
        self.any(|key| matches!(key, Self::Sequence(set) if !set.is_saved()))
    }

    fn any(&self, predicate: fn(&Self) -> bool) -> bool {
        match self {
            Self::And(keys) => keys.iter().any(|key| key.any(predicate)),
            Self::Or(left, right) => left.any(predicate) || right.any(predicate),
            Self::Not(key) => key.any(predicate),
            key => predicate(key),
        }
    }
}

/// The name of a header field: printable ASCII without colon (RFC 5322 2.2). Comparison is case-insensitive.
#[derive(Clone, Debug)]
pub struct FieldName(Box<str>);

impl FieldName {
    /// Returns `None` if `name` is not a valid field name.
    #[must_use]
    pub fn new(name: &str) -> Option<Self> {
        let is_legal = !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_graphic() && byte != b':');
        is_legal.then(|| Self(name.into()))
    }

    /// The name as the client wrote it.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    pub(super) fn read(cursor: &mut Cursor<'_>) -> Parse<Self> {
        let start = cursor.clone();
        let name = cursor.astring_text("a field name")?;
        Self::new(&name).ok_or_else(|| start.unexpected("a field name"))
    }
}

impl PartialEq for FieldName {
    fn eq(&self, other: &Self) -> bool {
        self.0.eq_ignore_ascii_case(&other.0)
    }
}

impl Eq for FieldName {}

/// Reads keys and counts them.
#[derive(Default)]
pub(super) struct KeyReader {
    key_count: usize,
}

impl KeyReader {
    /// Parses `search-key *(SP search-key)` into one key.
    pub(super) fn read_all(&mut self, cursor: &mut Cursor<'_>, depth: usize) -> Parse<SearchKey> {
        let first = self.read(cursor, depth)?;
        if !cursor.has_more() {
            return Ok(first);
        }
        let mut keys = vec![first, self.read(cursor, depth)?];
        while cursor.has_more() {
            keys.push(self.read(cursor, depth)?);
        }
        Ok(SearchKey::And(keys))
    }

    fn read(&mut self, cursor: &mut Cursor<'_>, depth: usize) -> Parse<SearchKey> {
        self.key_count += 1;
        if self.key_count > SEARCH_KEYS_MAX {
            return Err(Refusal::bad(format!("SEARCH has at most {SEARCH_KEYS_MAX} keys")));
        }
        if depth > SEARCH_DEPTH_MAX {
            return Err(Refusal::bad(format!(
                "search keys are nested at most {SEARCH_DEPTH_MAX} deep"
            )));
        }
        if cursor.eat(b'(') {
            cursor.skip_blanks();
            let keys = self.read_all(cursor, depth + 1)?;
            cursor.close()?;
            return Ok(keys);
        }
        if cursor
            .peek()
            .is_some_and(|byte| byte.is_ascii_digit() || matches!(byte, b'*' | b'$'))
        {
            return read_sequence_set(cursor).map(SearchKey::Sequence);
        }
        let start = cursor.clone();
        let name = cursor.atom("a search key")?.to_ascii_uppercase();
        match name.as_str() {
            "NOT" => {
                cursor.space()?;
                Ok(SearchKey::Not(Box::new(self.read(cursor, depth + 1)?)))
            }
            "OR" => {
                cursor.space()?;
                let left = self.read(cursor, depth + 1)?;
                cursor.space()?;
                let right = self.read(cursor, depth + 1)?;
                Ok(SearchKey::Or(Box::new(left), Box::new(right)))
            }
            _ => match plain_key(&name) {
                Some(key) => Ok(key),
                None => read_key_with_argument(&name, cursor, &start),
            },
        }
    }
}

/// Returns the key for a name that takes no argument.
fn plain_key(name: &str) -> Option<SearchKey> {
    Some(match name {
        "ALL" | "SAVEDATESUPPORTED" => SearchKey::All,
        "ANSWERED" => SearchKey::Has(SystemFlags::ANSWERED),
        "DELETED" => SearchKey::Has(SystemFlags::DELETED),
        "DRAFT" => SearchKey::Has(SystemFlags::DRAFT),
        "FLAGGED" => SearchKey::Has(SystemFlags::FLAGGED),
        "SEEN" => SearchKey::Has(SystemFlags::SEEN),
        "UNANSWERED" => SearchKey::Lacks(SystemFlags::ANSWERED),
        "UNDELETED" => SearchKey::Lacks(SystemFlags::DELETED),
        "UNDRAFT" => SearchKey::Lacks(SystemFlags::DRAFT),
        "UNFLAGGED" => SearchKey::Lacks(SystemFlags::FLAGGED),
        "UNSEEN" => SearchKey::Lacks(SystemFlags::SEEN),
        "NEW" => SearchKey::New,
        "OLD" => SearchKey::Old,
        "RECENT" => SearchKey::Recent,
        _ => return None,
    })
}

fn read_key_with_argument(name: &str, cursor: &mut Cursor<'_>, start: &Cursor<'_>) -> Parse<SearchKey> {
    let parse: fn(&mut Cursor<'_>) -> Parse<SearchKey> = match name {
        "KEYWORD" => |cursor| read_keyword(cursor).map(SearchKey::HasKeyword),
        "UNKEYWORD" => |cursor| read_keyword(cursor).map(SearchKey::LacksKeyword),
        "BEFORE" => |cursor| read_date(cursor).map(SearchKey::Before),
        "ON" => |cursor| read_date(cursor).map(SearchKey::On),
        "SINCE" => |cursor| read_date(cursor).map(SearchKey::Since),
        "SENTBEFORE" => |cursor| read_date(cursor).map(SearchKey::SentBefore),
        "SENTON" => |cursor| read_date(cursor).map(SearchKey::SentOn),
        "SENTSINCE" => |cursor| read_date(cursor).map(SearchKey::SentSince),
        "LARGER" => |cursor| cursor.number64("a size").map(SearchKey::Larger),
        "SMALLER" => |cursor| cursor.number64("a size").map(SearchKey::Smaller),
        "HEADER" => read_header,
        "BCC" => |cursor| read_text(cursor).map(SearchKey::Bcc),
        "CC" => |cursor| read_text(cursor).map(SearchKey::Cc),
        "FROM" => |cursor| read_text(cursor).map(SearchKey::From),
        "SUBJECT" => |cursor| read_text(cursor).map(SearchKey::Subject),
        "TO" => |cursor| read_text(cursor).map(SearchKey::To),
        "BODY" => |cursor| read_text(cursor).map(SearchKey::Body),
        "TEXT" => |cursor| read_text(cursor).map(SearchKey::Text),
        "UID" => |cursor| read_sequence_set(cursor).map(SearchKey::Uid),
        "MODSEQ" => read_modseq,
        "OLDER" => |cursor| Ok(SearchKey::Older(cursor.nz_number("seconds")?.get())),
        "YOUNGER" => |cursor| Ok(SearchKey::Younger(cursor.nz_number("seconds")?.get())),
        "SAVEDBEFORE" => |cursor| read_date(cursor).map(SearchKey::SavedBefore),
        "SAVEDON" => |cursor| read_date(cursor).map(SearchKey::SavedOn),
        "SAVEDSINCE" => |cursor| read_date(cursor).map(SearchKey::SavedSince),
        "EMAILID" => |cursor| read_object_id(cursor).map(SearchKey::EmailId),
        "THREADID" => |cursor| read_object_id(cursor).map(SearchKey::ThreadId),
        _ => return Err(start.unexpected("a search key")),
    };
    cursor.space()?;
    parse(cursor)
}

/// Accepts non-ASCII atoms, because client libraries that never quote send UTF-8 words that way.
fn read_text(cursor: &mut Cursor<'_>) -> Parse<String> {
    let text = cursor.string_or("a search string", |byte| is_astring_char(byte) || !byte.is_ascii())?;
    String::from_utf8(text.into_owned()).map_err(|_| Refusal::bad("a search string is not UTF-8"))
}

/// A message has one MODSEQ for all its flags, so the flag name is ignored (RFC 7162 3.1.5).
fn read_modseq(cursor: &mut Cursor<'_>) -> Parse<SearchKey> {
    if cursor.peek() == Some(b'"') {
        cursor.string("the entry of a flag")?;
        cursor.space()?;
        cursor.one_of(&[("priv", ()), ("shared", ()), ("all", ())])?;
        cursor.space()?;
    }
    cursor.modseq().map(SearchKey::ModSeq)
}

fn read_object_id(cursor: &mut Cursor<'_>) -> Parse<String> {
    let id = cursor.take_while("an object id", |byte| {
        byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'-')
    })?;
    Ok(String::from_utf8_lossy(id).into_owned())
}

fn read_header(cursor: &mut Cursor<'_>) -> Parse<SearchKey> {
    let name = FieldName::read(cursor)?;
    cursor.space()?;
    Ok(SearchKey::Header(name, read_text(cursor)?))
}

fn read_keyword(cursor: &mut Cursor<'_>) -> Parse<Keyword> {
    let keyword = cursor.take_while("a keyword", is_atom_char)?;
    Keyword::new(&String::from_utf8_lossy(keyword)).map_err(|error| Refusal::bad(error.to_string()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Parse<SearchKey> {
        let mut cursor = Cursor::new(text.as_bytes());
        let key = KeyReader::default().read_all(&mut cursor, 0)?;
        cursor.end()?;
        Ok(key)
    }

    #[test]
    fn consecutive_keys_are_combined_with_and() {
        let key = read("FLAGGED SINCE 1-Feb-1994 NOT FROM \"Smith\"").unwrap();
        let since = CalendarDate::new(1994, 2, 1).unwrap();
        let negated = SearchKey::Not(Box::new(SearchKey::From("Smith".to_owned())));
        assert_eq!(
            key,
            SearchKey::And(vec![
                SearchKey::Has(SystemFlags::FLAGGED),
                SearchKey::Since(since),
                negated
            ])
        );
    }

    #[test]
    fn or_takes_two_keys_and_parentheses_group_keys() {
        let key = read("OR (SEEN DRAFT) UNSEEN").unwrap();
        let both = SearchKey::And(vec![
            SearchKey::Has(SystemFlags::SEEN),
            SearchKey::Has(SystemFlags::DRAFT),
        ]);
        assert_eq!(
            key,
            SearchKey::Or(Box::new(both), Box::new(SearchKey::Lacks(SystemFlags::SEEN)))
        );
    }

    #[test]
    fn every_key_parses() {
        for text in [
            "ALL",
            "ANSWERED",
            "BCC x",
            "BEFORE 1-Jan-2000",
            "BODY x",
            "CC x",
            "DELETED",
            "DRAFT",
            "FLAGGED",
            "FROM x",
            "HEADER Message-ID \"\"",
            "KEYWORD $Junk",
            "LARGER 10",
            "NEW",
            "NOT SEEN",
            "OLD",
            "ON \"1-Jan-2000\"",
            "OR SEEN NEW",
            "RECENT",
            "SEEN",
            "SENTBEFORE 1-Jan-2000",
            "SENTON 1-Jan-2000",
            "SENTSINCE 1-Jan-2000",
            "SINCE 1-Jan-2000",
            "SMALLER 10",
            "SUBJECT {2}\r\n\u{e9}",
            "TEXT x",
            "TO x",
            "UID 1:*",
            "UNANSWERED",
            "UNDELETED",
            "UNDRAFT",
            "UNFLAGGED",
            "UNKEYWORD x",
            "UNSEEN",
            "2,4:7,*",
            "(ALL)",
            "*:4",
        ] {
            assert!(read(text).is_ok(), "{text}: {:?}", read(text));
            assert!(read(&text.to_ascii_lowercase()).is_ok(), "{text}");
        }
    }

    #[test]
    fn malformed_keys_are_rejected() {
        for text in [
            "",
            "NOTHING",
            "NOT",
            "OR SEEN",
            "(SEEN",
            "()",
            "SEEN)",
            "FROM",
            "LARGER x",
            "LARGER -1",
            "KEYWORD \\Seen",
            "BEFORE yesterday",
            "HEADER a:b x",
            "HEADER \"\" x",
            "UID",
            "SUBJECT {1}\r\n",
            "UID x",
        ] {
            assert!(read(text).is_err(), "{text}");
        }
        assert!(read_text(&mut Cursor::new(b"\"\xFF\"")).is_err());
    }

    #[test]
    fn a_word_in_utf8_needs_no_quotes() {
        assert_eq!(read("(FROM Müller)").unwrap(), read("(FROM \"Müller\")").unwrap());
        assert!(read_text(&mut Cursor::new(b"M\xFCller")).is_err());
    }

    #[test]
    fn nesting_depth_and_key_count_are_limited() {
        let nested = |depth: usize| format!("{}ALL{}", "(".repeat(depth), ")".repeat(depth));
        assert!(read(&nested(SEARCH_DEPTH_MAX)).is_ok());
        assert!(read(&nested(SEARCH_DEPTH_MAX + 1)).is_err());
        assert!(read(&format!("{}ALL", "NOT ".repeat(SEARCH_DEPTH_MAX + 1))).is_err());
        assert!(read(&vec!["ALL"; SEARCH_KEYS_MAX].join(" ")).is_ok());
        assert!(read(&vec!["ALL"; SEARCH_KEYS_MAX + 1].join(" ")).is_err());
    }
}
