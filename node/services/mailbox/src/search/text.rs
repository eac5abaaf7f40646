//! The last pass, which reads a message once and looks for all strings at the same time.

use std::ops::Range;

use mail_message::{Field, FieldReader, TextSearch};
use mailstore::Account;
use mailstore::front::BodyReader;

use super::batch::Candidate;
use super::criteria::Criteria;
use super::facts::StringMatches;
use crate::Error;
use crate::limits::{SEARCH_BYTES_PER_YIELD, SEARCH_FIELD_BYTES_MAX};
use crate::operation::Operation;

/// Counts the bytes that a search has scanned since its task last yielded.
#[derive(Default)]
pub(super) struct WorkCounter(usize);

impl WorkCounter {
    /// Yields if enough work was done.
    pub(super) async fn add(&mut self, bytes: usize) {
        self.0 += bytes;
        if self.0 >= SEARCH_BYTES_PER_YIELD {
            self.0 = 0;
            tokio::task::yield_now().await;
        }
    }
}

/// Looks for the strings and fields of `criteria`. Reads no more of the message than it needs.
pub(super) async fn scan(
    criteria: &Criteria,
    account: &Account,
    candidate: &Candidate,
    work: &mut WorkCounter,
    operation: &mut Operation<'_>,
) -> Result<StringMatches, Error> {
    let (details, structure) = (&candidate.details, &candidate.structure);
    let prefix_len = details.cold.prefix.len() as u64;
    let strings = &criteria.strings;
    let names: Vec<_> = criteria.fields.iter().map(|(name, _)| name.as_str()).collect();
    let header = structure.header_range(0, prefix_len).unwrap_or_default();
    let mut texts = TextSearch::new(structure, prefix_len, strings);
    let range = if strings.is_empty() {
        header.clone()
    } else {
        texts.range()
    };
    let mut fields = FieldReader::new(&names, SEARCH_FIELD_BYTES_MAX);
    let (mut texts_done, mut fields_done) = (strings.is_empty(), names.is_empty());
    let mut reader = match &candidate.body {
        Some(body) => BodyReader::from_memory(details, body, range),
        None => account.read(details, range),
    };
    let mut offset = 0;
    while !(texts_done && fields_done) {
        let Some(octets) = reader.next().await? else { break };
        for chunk in octets.chunks(SEARCH_BYTES_PER_YIELD) {
            texts_done = texts_done || texts.push(chunk);
            fields_done = fields_done || fields.push(part_in(&header, chunk, offset));
            offset += chunk.len() as u64;
            work.add(chunk.len()).await;
        }
        operation.check().await?;
    }
    Ok(StringMatches {
        texts: texts.finish(),
        fields: in_fields(criteria, &fields.finish()),
    })
}

fn in_fields(criteria: &Criteria, fields: &[Field]) -> Vec<bool> {
    let criteria_fields = criteria.fields.iter();
    let found = criteria_fields.map(|(name, text)| {
        let mut matching_fields = fields
            .iter()
            .filter(|field| field.name.eq_ignore_ascii_case(name.as_bytes()));
        matching_fields.any(|field| text.clone().push(&field.text()))
    });
    found.collect()
}

/// The part of `chunk` that lies in `range` of its message. `chunk` begins at `offset`.
pub(crate) fn part_in<'c>(range: &Range<u64>, chunk: &'c [u8], offset: u64) -> &'c [u8] {
    let index_of = |position: u64| position.saturating_sub(offset).min(chunk.len() as u64) as usize;
    chunk
        .get(index_of(range.start)..index_of(range.end))
        .unwrap_or_default()
}
