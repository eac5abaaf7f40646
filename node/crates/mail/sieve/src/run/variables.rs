//! The variables of a run (RFC 5229).

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::Range;

use super::{Run, Stop};
use crate::ast::Modifier;
use crate::limits::{EXPANDED_BYTES_MAX, VARIABLE_BYTES_MAX, VARIABLES_MAX};
use crate::mailto;
use crate::octets;
use crate::template::{Piece, Template, Variable};

pub(super) type Variables = BTreeMap<String, Vec<u8>>;

/// The value of the last successful match, and the ranges of its match variables.
#[derive(Default)]
pub(super) struct LastMatch {
    pub(super) value: Vec<u8>,
    pub(super) captures: Vec<Range<usize>>,
}

impl Run<'_> {
    pub(super) fn get(&self, variable: &Variable) -> &[u8] {
        let value = match variable {
            Variable::Local(name) => self.frame.locals.get(name),
            Variable::Global(name) => self.globals.get(name),
        };
        value.map_or(&[], Vec::as_slice)
    }

    pub(super) fn set(&mut self, variable: &Variable, mut value: Vec<u8>) -> Result<(), Stop> {
        octets::truncate(&mut value, VARIABLE_BYTES_MAX);
        value.shrink_to_fit();
        let variables = match variable {
            Variable::Local(_) => &mut self.frame.locals,
            Variable::Global(_) => &mut self.globals,
        };
        variables.insert(variable.name().to_owned(), value);
        if variables.len() > VARIABLES_MAX {
            Err(format!("there are more than {VARIABLES_MAX} global variables").into())
        } else {
            Ok(())
        }
    }

    pub(super) fn expand_octets<'t>(&mut self, template: &'t Template) -> Result<Cow<'t, [u8]>, Stop> {
        let pieces = match template {
            Template::Constant(text) => return Ok(self.budget.spend(text.len()).map(|()| text.as_slice().into())?),
            Template::Pieces(pieces) => pieces,
        };
        let mut text = Vec::new();
        for piece in pieces {
            match piece {
                Piece::Text(literal) => text.extend_from_slice(literal),
                Piece::Variable(variable) => text.extend_from_slice(self.get(variable)),
                Piece::Match(number) => {
                    let LastMatch { value, captures } = &self.frame.last_match;
                    let captured = &value[captures.get(*number).cloned().unwrap_or_default()];
                    if self.is_legacy() {
                        text.extend_from_slice(String::from_utf8_lossy(captured).as_bytes())
                    } else {
                        text.extend_from_slice(captured)
                    }
                }
            }
            if text.len() > EXPANDED_BYTES_MAX {
                octets::truncate(&mut text, EXPANDED_BYTES_MAX);
                break;
            }
        }
        self.budget.spend(text.len() + 20 * pieces.len())?;
        self.hold(text.len())?;
        Ok(text.into())
    }

    /// Expands a string whose value is text. See [`octets::text`].
    pub(super) fn expand<'t>(&mut self, template: &'t Template) -> Result<Cow<'t, str>, Stop> {
        Ok(match self.expand_octets(template)? {
            Cow::Borrowed(text) => octets::text(text),
            Cow::Owned(text) => octets::into_text(text).into(),
        })
    }

    pub(super) fn expand_all<'t>(&mut self, templates: &'t [Template]) -> Result<Vec<Cow<'t, str>>, Stop> {
        templates.iter().map(|template| self.expand(template)).collect()
    }

    pub(super) fn expand_all_octets<'t>(&mut self, templates: &'t [Template]) -> Result<Vec<Cow<'t, [u8]>>, Stop> {
        templates.iter().map(|template| self.expand_octets(template)).collect()
    }
}

/// RFC 5229 4.1. Case changes only for ASCII letters.
pub(super) fn modify(mut value: Vec<u8>, modifier: Modifier) -> Vec<u8> {
    let quote = |value: &[u8], special: &[u8]| {
        let quoted = |byte: &u8| special.contains(byte).then_some(b'\\').into_iter().chain([*byte]);
        value.iter().flat_map(quoted).collect()
    };
    match modifier {
        Modifier::Lower => value.make_ascii_lowercase(),
        Modifier::Upper => value.make_ascii_uppercase(),
        Modifier::LowerFirst => value.first_mut().into_iter().for_each(u8::make_ascii_lowercase),
        Modifier::UpperFirst => value.first_mut().into_iter().for_each(u8::make_ascii_uppercase),
        Modifier::QuoteWildcard => return quote(&value, b"*?\\"),
        Modifier::QuoteRegex => return quote(&value, b"*?\\.[](){}^$+|"),
        Modifier::EncodeUrl => return mailto::encode(&value, VARIABLE_BYTES_MAX).into_bytes(),
        Modifier::Length => return octets::text(&value).chars().count().to_string().into_bytes(),
    }
    value
}
