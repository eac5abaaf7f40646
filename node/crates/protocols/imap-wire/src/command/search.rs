//! SEARCH (RFC 3501 6.4.4): return options (RFC 4731, RFC 5182, RFC 9394), charset, and the keys, all of which must match.

use super::search_key::{KeyReader, SearchKey};
use super::{Numbering, Window};
use crate::refusal::{Parse, Refusal};
use crate::response::Code;
use crate::syntax::Cursor;

/// The arguments of SEARCH.
#[derive(Clone, Debug, PartialEq)]
pub struct Search {
    /// Whether the results are sequence numbers or UIDs.
    pub numbering: Numbering,
    /// The RETURN options. If present, the response is ESEARCH.
    pub returns: Option<ReturnOptions>,
    /// The search criteria.
    pub key: SearchKey,
}

/// The options of RETURN: at least one, and not both ALL and PARTIAL.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ReturnOptions {
    /// MIN: the first result.
    pub min: bool,
    /// MAX: the last result.
    pub max: bool,
    /// ALL
    pub all: bool,
    /// COUNT
    pub count: bool,
    /// PARTIAL
    pub partial: Option<Window>,
    /// SAVE: the result becomes `$`.
    pub save: bool,
}

impl ReturnOptions {
    /// The default of a search that is always answered with ESEARCH.
    pub const ALL: Self = Self {
        min: false,
        max: false,
        all: true,
        count: false,
        partial: None,
        save: false,
    };

    /// Whether the client asks only for SAVE, and so gets no ESEARCH response.
    #[must_use]
    pub fn is_silent(self) -> bool {
        Self { save: false, ..self } == Self::default()
    }

    /// Returns the results that SAVE stores and that MODSEQ covers (RFC 4731 3.2, RFC 5182 2.4, RFC 9394 3.2).
    #[must_use]
    pub fn selected_results<T: Copy>(self, results: &[T]) -> Vec<T> {
        if self.all || self.count || self.is_silent() {
            return results.to_vec();
        }
        let first = results.first().filter(|_| self.min);
        let last = results.last().filter(|_| self.max);
        let window = self.partial.map_or(&[][..], |window| window.slice(results));
        first.into_iter().chain(window).chain(last).copied().collect()
    }
}

pub(super) fn read(cursor: &mut Cursor<'_>, numbering: Numbering) -> Parse<Search> {
    let returns = read_returns(cursor)?;
    read_program(cursor, numbering, returns)
}

/// Parses `search-program` (RFC 4466 3): an optional charset, and the keys.
pub(super) fn read_program(
    cursor: &mut Cursor<'_>,
    numbering: Numbering,
    returns: Option<ReturnOptions>,
) -> Parse<Search> {
    if cursor.eat_word("CHARSET ") {
        cursor.skip_blanks();
        read_charset(cursor, returns)?;
    }
    let key = KeyReader::default().read_all(cursor, 0)?;
    Ok(Search {
        numbering,
        returns,
        key,
    })
}

/// Parses `charset SP search-key *(SP search-key)`, the last arguments of SORT and THREAD.
pub(super) fn read_criteria(
    cursor: &mut Cursor<'_>,
    numbering: Numbering,
    returns: Option<ReturnOptions>,
) -> Parse<Search> {
    read_charset(cursor, returns)?;
    let key = KeyReader::default().read_all(cursor, 0)?;
    Ok(Search {
        numbering,
        returns,
        key,
    })
}

/// Parses `RETURN (…) SP`, if present.
pub(super) fn read_returns(cursor: &mut Cursor<'_>) -> Parse<Option<ReturnOptions>> {
    if !cursor.eat_word("RETURN ") {
        return Ok(None);
    }
    cursor.skip_blanks();
    let mut returns = ReturnOptions::default();
    let options = cursor.list(|cursor| {
        let start = cursor.clone();
        match cursor.atom("an option")?.to_ascii_uppercase().as_str() {
            "MIN" => returns.min = true,
            "MAX" => returns.max = true,
            "ALL" => returns.all = true,
            "COUNT" => returns.count = true,
            "SAVE" => returns.save = true,
            "PARTIAL" if returns.partial.is_none() => returns.partial = Some(Window::read(cursor)?),
            _ => return Err(start.unexpected("MIN, MAX, ALL, COUNT, SAVE or one PARTIAL")),
        }
        Ok(())
    })?;
    returns.all |= options == 0;
    if returns.all && returns.partial.is_some() {
        return Err(Refusal::bad("a search returns ALL or PARTIAL, not both"));
    }
    cursor.space()?;
    Ok(Some(returns))
}

/// Parses `charset SP`. Search strings are always treated as UTF-8, which is a superset of US-ASCII.
fn read_charset(cursor: &mut Cursor<'_>, returns: Option<ReturnOptions>) -> Parse<()> {
    let charset = cursor.astring("a charset")?;
    if charset.eq_ignore_ascii_case(b"US-ASCII") || charset.eq_ignore_ascii_case(b"UTF-8") {
        return cursor.space();
    }
    Err(Refusal {
        clears_saved_result: returns.is_some_and(|returns| returns.save),
        ..Refusal::no(Code::BadCharset, "search strings are US-ASCII or UTF-8")
    })
}

#[cfg(test)]
mod tests {
    use super::super::{Command, read_for_test};
    use super::*;
    use crate::refusal::RefusalKind;

    #[test]
    fn unsupported_charset_is_rejected_with_badcharset() {
        for text in [
            "SEARCH CHARSET utf-8 ALL",
            "UID SEARCH CHARSET \"US-ASCII\" ALL",
            "SEARCH ALL",
        ] {
            assert!(
                matches!(read_for_test(text), Ok(Command::Search(search)) if search.key == SearchKey::All),
                "{text}"
            );
        }
        let refusal = read_for_test("SEARCH CHARSET ISO-8859-1 TEXT {1}\r\nx").unwrap_err();
        assert_eq!((refusal.kind, refusal.code), (RefusalKind::No, Some(Code::BadCharset)));
    }

    #[test]
    fn search_without_a_key_is_rejected() {
        for text in ["SEARCH", "SEARCH ", "SEARCH CHARSET UTF-8", "SEARCH CHARSET UTF-8 "] {
            assert!(read_for_test(text).is_err(), "{text}");
        }
    }
}
