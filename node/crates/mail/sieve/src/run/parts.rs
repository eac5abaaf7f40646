//! Loops over the MIME parts of a message, tests their headers, and extracts their text (RFC 5703).
//!
//! Invariant: besides the structure of the message, only the fields of one name in one part are in memory.

use std::borrow::Cow;
use std::mem::replace;
use std::ops::{ControlFlow, Range};

use mail_message::{BodyText, ContentField, Part, PartKind, decode_text, param_value};

use super::body::{DECODING_STEPS, html_decoder, is_xhtml};
use super::conditions::Found;
use super::{Run, Stop};
use crate::ast::{Command, ExtractText, FieldValue, PartComparison, PartScope};
use crate::limits::VARIABLE_BYTES_MAX;
use crate::matching::MatchType;
use crate::message::HeaderField;
use crate::octets;
use crate::template::Template;

/// The steps that it costs to begin reading a range of the message.
const READING_STEPS: usize = 2_000;

impl<'a> Run<'a> {
    fn parts(&mut self) -> Result<&'a [Part], Stop> {
        let content = self.message.content;
        // The first use parses the message, but the cost must not depend on which recipient comes first.
        if !replace(&mut self.has_read_parts, true) {
            self.budget.spend(content.size() as usize / 4)?;
        }
        Ok(&content.structure()?.parts)
    }

    /// A part and all that it contains. Parts are in the order of their headers, so that is a range.
    fn subtree(&mut self, index: usize) -> Result<Range<usize>, Stop> {
        let is_within = |part: &&Part| part.parent.is_some_and(|parent| parent as usize >= index);
        let count = self.parts()?.iter().skip(index + 1).take_while(is_within).count();
        self.budget.spend(4 * count)?;
        Ok(index..index + 1 + count)
    }

    fn parts_in(&mut self, scope: PartScope) -> Result<Range<usize>, Stop> {
        let current = self.current_part.unwrap_or(0);
        match scope {
            PartScope::Current => Ok(current..current + 1),
            PartScope::AnyChild => self.subtree(current),
        }
    }

    /// The outermost loop begins with the message itself. One within it, even in an included script, takes what the current part
    /// contains (RFC 5703 3).
    pub(super) fn for_every_part(&mut self, commands: &'a [Command]) -> Result<(), Stop> {
        let (outer, line) = (self.current_part, self.frame.source.line);
        let (parts, mut indexes) = (self.parts()?, self.subtree(outer.unwrap_or(0))?);
        indexes.start += usize::from(outer.is_some());
        let result = indexes.try_for_each(|index| {
            (self.current_part, self.frame.source.line) = (Some(index), line);
            self.begin_statement()?;
            self.log(|| describe(index, &parts[index]));
            self.block(commands)
        });
        self.current_part = outer;
        match result {
            Err(Stop::Loop(0)) => Ok(()),
            Err(Stop::Loop(outer_loops)) => Err(Stop::Loop(outer_loops - 1)),
            result => result,
        }
    }

    /// Returns whether `is_wanted` accepts one of the fields with this name. Stops there.
    fn any_field(
        &mut self,
        name: &Template,
        parts: Range<usize>,
        is_reversed: bool,
        mut is_wanted: impl FnMut(&mut Self, &HeaderField) -> Result<bool, Stop>,
    ) -> Result<bool, Stop> {
        let held_before = self.statement_bytes;
        for nth in 0..parts.len() {
            let index = if is_reversed {
                parts.end - 1 - nth
            } else {
                parts.start + nth
            };
            let read;
            // The header of the message has the trace fields of this delivery.
            let mut fields = match index {
                0 => self.fields_named(name)?,
                _ => {
                    read = self.read_fields(index, name)?;
                    read.iter().collect()
                }
            };
            if is_reversed {
                fields.reverse();
            }
            for field in fields {
                if is_wanted(self, field)? {
                    return Ok(true);
                }
            }
            self.statement_bytes = held_before;
        }
        Ok(false)
    }

    fn read_fields(&mut self, index: usize, name: &Template) -> Result<Vec<HeaderField>, Stop> {
        let (part, name) = (&self.parts()?[index], self.expand(name)?);
        let range = part.header_start..part.body_start;
        self.budget
            .spend(READING_STEPS + 4 * (range.end - range.start) as usize)?;
        Ok(self.message.content.read_fields(range, &name)?)
    }

    pub(super) fn exists_in_parts(&mut self, scope: PartScope, name: &Template) -> Result<bool, Stop> {
        let parts = self.parts_in(scope)?;
        self.any_field(name, parts, false, |_, _| Ok(true))
    }

    pub(super) fn compare_in_parts(&mut self, test: &PartComparison) -> Result<bool, Stop> {
        let PartComparison { fields, matcher, .. } = test;
        let (parts, keys) = (
            self.parts_in(test.scope)?,
            self.variable_keys(matcher, |key| vec![key])?,
        );
        let is_counting = matches!(matcher.method.match_type, MatchType::Count(_));
        let (mut names, mut number, mut count) = (Vec::from_iter(&fields.names), 0, 0);
        if fields.counts_from_last {
            names.reverse();
        }
        for name in names {
            let is_found = self.any_field(name, parts.clone(), fields.counts_from_last, |run, field| {
                number += 1;
                if fields.index.is_some_and(|index| index != number) {
                    return Ok(false);
                }
                let found = run.field_values(field, &test.value)?;
                count += found.count;
                Ok(!is_counting && run.any_matches(found.values, matcher, &keys)?)
            })?;
            if is_found {
                return Ok(true);
            }
        }
        Ok(is_counting && self.any_matches(vec![count.to_string().into_bytes().into()], matcher, &keys)?)
    }

    /// As in Dovecot, a field that lacks the type or the parameters has the empty string as its value.
    fn field_values<'f>(&mut self, field: &'f HeaderField, value: &FieldValue) -> Result<Found<'f>, Stop> {
        self.budget.spend(10 * field.raw.value.len())?;
        let parsed = || ContentField::parse(&field.raw.name, &field.raw.value).unwrap_or_default();
        let values: Vec<Vec<u8>> = match value {
            FieldValue::Text => return Ok(Found::from_iter([Cow::from(field.text())])),
            FieldValue::Addresses(part) => return self.addresses_in(&[field], *part),
            FieldValue::Type => vec![parsed().kind.0],
            FieldValue::Subtype => vec![parsed().subtype.0],
            FieldValue::ContentType => match parsed() {
                field if field.subtype.is_empty() => vec![field.kind.0],
                field => vec![[field.kind.0, field.subtype.0].join(&b'/')],
            },
            FieldValue::Parameters(names) => self.parameters(&parsed(), names)?,
        };
        Ok(Found {
            count: values.len(),
            values: values.into_iter().map(Cow::from).collect(),
        })
    }

    /// A field may have a parameter several times, and in the form of RFC 2231 too. Mail clients differ in which they show.
    fn parameters(&mut self, field: &ContentField, names: &[Template]) -> Result<Vec<Vec<u8>>, Stop> {
        let (held_before, mut values) = (self.statement_bytes, Vec::new());
        let (extended, plain): (Vec<_>, Vec<_>) = field.params.iter().cloned().partition(|it| it.name.contains(&b'*'));
        for name in self.expand_all(names)? {
            self.budget.spend(20 * field.params.len())?;
            let named = plain
                .iter()
                .filter(|param| param.name.eq_ignore_ascii_case(name.as_bytes()));
            // Some senders split encoded words into the continuations of RFC 2231.
            let joined = param_value(&extended, &name).map(|value| decode_text(value.as_bytes()));
            for value in named.map(|param| decode_text(&param.value)).chain(joined) {
                self.budget.spend(10 * value.len())?;
                self.hold(value.len())?;
                values.push(value.into_bytes());
            }
        }
        self.statement_bytes = held_before;
        if values.is_empty() {
            values.push(Vec::new());
        }
        Ok(values)
    }

    /// A part that contains others has no text of its own.
    pub(super) fn extract_text(&mut self, command: &ExtractText) -> Result<(), Stop> {
        let index = self.current_part.unwrap_or(0);
        let (part, mut text) = (&self.parts()?[index], String::new());
        if matches!(part.kind, PartKind::Text | PartKind::Basic) {
            let wanted_bytes = command.characters_max.saturating_mul(4).min(VARIABLE_BYTES_MAX);
            text = self.beginning_of(part, wanted_bytes)?;
        }
        let end = text.char_indices().nth(command.characters_max);
        text.truncate(end.map_or(text.len(), |(end, _)| end));
        let mut value = text.into_bytes();
        octets::truncate(&mut value, VARIABLE_BYTES_MAX);
        self.set_modified(&command.variable, &command.modifiers, value)
    }

    /// Decodes a part until its text has `wanted_bytes`.
    fn beginning_of(&mut self, part: &Part, wanted_bytes: usize) -> Result<String, Stop> {
        let mut decoder = if part.mime.subtype.eq_ignore_ascii_case(b"html") || is_xhtml(&part.mime) {
            html_decoder(&part.mime)
        } else {
            BodyText::with_markup(&part.mime)
        };
        let (budget, mut text) = (&mut self.budget, String::new());
        let mut spent = budget.spend(READING_STEPS);
        self.message
            .content
            .read(part.body_start..part.body_end, &mut |chunk| {
                if spent.is_err() || text.len() >= wanted_bytes {
                    return ControlFlow::Break(());
                }
                spent = budget.spend(DECODING_STEPS * chunk.len());
                decoder.push(chunk, &mut text);
                ControlFlow::Continue(())
            })?;
        spent?;
        decoder.finish(&mut text);
        Ok(text)
    }
}

fn describe(index: usize, part: &Part) -> String {
    let media_type = [&part.mime.media_type[..], &part.mime.subtype].join(&b'/');
    format!(
        "part {}: {}",
        index + 1,
        crate::error::quoted(&octets::text(&media_type))
    )
}
