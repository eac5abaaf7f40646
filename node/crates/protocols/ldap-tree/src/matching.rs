//! Tests one value against an assertion (RFC 4517 section 4).

use ldap_wire::Substrings;
use memchr::memmem::{self, Finder};

use crate::column::SEPARATOR;
use crate::fold::{self, Place};
use crate::schema::Syntax;

/// A test of a value. Its operands are folded.
pub(crate) enum Test {
    Present,
    Equal(Vec<u8>),
    /// Equal, and also equal to this text when case is respected.
    Exact(Vec<u8>, String),
    AtLeast(Vec<u8>),
    AtMost(Vec<u8>),
    Less(Vec<u8>),
    /// Equal, or has these words in this order.
    Approximate(Vec<u8>, Vec<String>),
    Substrings {
        initial: Vec<u8>,
        any: Vec<Vec<u8>>,
        last: Vec<u8>,
    },
}

/// Bytes that a column contains wherever a value passes a test.
pub(crate) struct Needle {
    pub(crate) finder: Finder<'static>,
    /// Whether every value that contains them passes.
    pub(crate) is_sufficient: bool,
}

/// Folds an asserted value. Returns `None` if it is invalid, which makes the filter item Undefined.
pub(crate) fn operand(syntax: Syntax, value: &[u8], place: Place) -> Option<Vec<u8>> {
    let may_be_empty =
        place == Place::Whole && matches!(syntax, Syntax::Ia5 | Syntax::ExactIa5 | Syntax::Octets | Syntax::Dn);
    let text = str::from_utf8(value)
        .ok()
        .filter(|text| may_be_empty || !text.is_empty())?;
    syntax.fold(text, place).map(String::into_bytes)
}

impl Test {
    pub(crate) fn substrings(syntax: Syntax, filter: &Substrings) -> Option<Self> {
        let end = |part: &Option<Vec<u8>>, place| {
            part.as_ref()
                .map_or(Some(Vec::new()), |part| operand(syntax, part, place))
        };
        Some(Self::Substrings {
            initial: end(&filter.initial, Place::Initial)?,
            any: filter
                .any
                .iter()
                .map(|part| operand(syntax, part, Place::Any))
                .collect::<Option<_>>()?,
            last: end(&filter.last, Place::Last)?,
        })
    }

    pub(crate) fn passes(&self, folded: &[u8], written: &[u8]) -> bool {
        match self {
            Self::Present => true,
            Self::Equal(operand) => folded == operand,
            Self::Exact(operand, exact) => {
                folded == operand && fold::case_exact(&String::from_utf8_lossy(written)) == *exact
            }
            Self::AtLeast(operand) => folded >= operand.as_slice(),
            Self::AtMost(operand) => folded <= operand.as_slice(),
            Self::Less(operand) => folded < operand.as_slice(),
            Self::Approximate(operand, words) => {
                let mut own = fold::rough_words(folded).into_iter();
                folded == operand || (!words.is_empty() && words.iter().all(|word| own.any(|own| own == *word)))
            }
            Self::Substrings { initial, any, last } => {
                let middle = folded
                    .strip_prefix(initial.as_slice())
                    .and_then(|rest| rest.strip_suffix(last.as_slice()));
                middle.is_some_and(|middle| any.iter().try_fold(middle, |rest, part| after(rest, part)).is_some())
            }
        }
    }

    pub(crate) fn needle(&self) -> Option<Needle> {
        let edge = &[SEPARATOR][..];
        let (bytes, is_sufficient) = match self {
            Self::Equal(operand) | Self::Exact(operand, _) if !operand.is_empty() => {
                ([edge, operand, edge].concat(), matches!(self, Self::Equal(_)))
            }
            Self::Substrings { initial, any, last } => {
                let mut parts = Vec::from_iter(any.iter().filter(|part| !part.is_empty()).cloned());
                parts.extend((!initial.is_empty()).then(|| [edge, initial].concat()));
                parts.extend((!last.is_empty()).then(|| [last, edge].concat()));
                let is_sufficient = parts.len() == 1;
                (parts.into_iter().max_by_key(Vec::len)?, is_sufficient)
            }
            _ => return None,
        };
        let finder = Finder::new(&bytes).into_owned();
        Some(Needle { finder, is_sufficient })
    }
}

/// What follows the first occurrence of `part` in `text`.
fn after<'a>(text: &'a [u8], part: &[u8]) -> Option<&'a [u8]> {
    // `find` takes time for the length of `part`, even if `text` is shorter.
    if text.len() < part.len() {
        return None;
    }
    Some(&text[memmem::find(text, part)? + part.len()..])
}
