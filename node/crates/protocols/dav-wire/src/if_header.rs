//! The header `If` (RFC 4918 10.4). It holds if one of its lists does.

use crate::Refusal;
use crate::limits::DAV_IF_LISTS_MAX;

/// What a resource may have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IfTest<'h> {
    /// A state token, such as a sync token.
    Token(&'h str),
    /// An entity tag, with its quotation marks.
    Tag(&'h str),
}

/// Conditions that all have to hold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IfList<'h> {
    /// The URL of their resource; `None` for that of the request.
    pub resource: Option<&'h str>,
    /// Each with the result that it needs.
    pub tests: Vec<(IfTest<'h>, bool)>,
}

impl<'h> IfList<'h> {
    /// Reads the header.
    ///
    /// # Errors
    /// 400.
    pub fn parse(header: &'h str) -> Result<Vec<Self>, Refusal> {
        let lists = Self::lists(header).filter(|lists| (1..=DAV_IF_LISTS_MAX).contains(&lists.len()));
        lists.ok_or_else(|| Refusal::bad_request("the If header is malformed or too long"))
    }

    fn lists(mut rest: &'h str) -> Option<Vec<Self>> {
        let (mut lists, mut resource) = (Vec::new(), None);
        while !rest.trim_start().is_empty() {
            resource = enclosed(&mut rest, "<", '>').or(resource);
            skip(&mut rest, "(").then_some(())?;
            let mut tests = Vec::new();
            while tests.is_empty() || !skip(&mut rest, ")") {
                let is_negated = skip(&mut rest, "Not");
                let token = enclosed(&mut rest, "<", '>').map(IfTest::Token);
                let test = token.or_else(|| enclosed(&mut rest, "[", ']').map(IfTest::Tag))?;
                tests.push((test, !is_negated));
            }
            lists.push(Self { resource, tests });
        }
        Some(lists)
    }
}

/// Skips `word` if it is next.
fn skip(rest: &mut &str, word: &str) -> bool {
    let split = rest.trim_start().split_at_checked(word.len());
    let found = split.filter(|(next, _)| next.eq_ignore_ascii_case(word));
    found.map(|(_, after)| *rest = after).is_some()
}

/// Takes the text in brackets if that is next.
fn enclosed<'h>(rest: &mut &'h str, open: &str, close: char) -> Option<&'h str> {
    let (inner, after) = rest.trim_start().strip_prefix(open)?.split_once(close)?;
    *rest = after;
    Some(inner.trim())
}
