//! `SearchSnippet/get` (RFC 8621 5.1).

use std::collections::BTreeSet;

use jmap_email::{highlight, part_content};
use jmap_wire::limits::JMAP_GET_OBJECTS_MAX;
use jmap_wire::{Arguments, FilterTree, MethodError, Operator};
use mail_message::{BodyText, HeaderCharset, PartKind, Structure};
use mail_model::EmailId;
use mailbox::limits::SEARCH_STRINGS_MAX;
use mailstore::StoreError;
use mailstore::query::Details;
use serde_json::{Value, json};

use super::filter::{terms, translate};
use crate::call::Call;
use crate::error::Result;
use crate::limits::{JMAP_SNIPPET_BYTES_MAX, JMAP_SNIPPET_SOURCE_BYTES_MAX};

/// The words and phrases that a filter looks for.
#[derive(Default)]
struct Terms {
    subject: Vec<String>,
    body: Vec<String>,
}

pub(crate) async fn snippets(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let (filter, ids): (_, Vec<String>) = (FilterTree::take(&mut arguments)?, arguments.required("emailIds")?);
    arguments.finish()?;
    MethodError::check_count(ids.len(), JMAP_GET_OBJECTS_MAX)?;
    translate(call, filter.clone())?;
    let (catalog, mut terms, mut list, mut not_found) =
        (call.catalog().await?, Terms::default(), Vec::new(), Vec::new());
    terms.add(&filter, true);
    if terms.subject.len().max(terms.body.len()) > SEARCH_STRINGS_MAX {
        return Err(MethodError::new("unsupportedFilter", "the filter has too many words").into());
    }
    let mut seen = BTreeSet::new();
    for id in ids {
        let id = call.resolve(id);
        if !seen.insert(id.clone()) {
            continue;
        }
        let email = EmailId::parse(&id).and_then(|id| catalog.email(id));
        let Some(details) = call.details(email.as_slice()).await?.pop().flatten() else {
            not_found.push(id);
            continue;
        };
        let (subject, preview) = match snippet(call, &details, &terms).await {
            Err(error) if error.is_unreadable() || matches!(error, StoreError::Expunged) => (None, None),
            snippet => snippet?,
        };
        list.push(json!({"emailId": id, "subject": subject, "preview": preview}));
        tokio::task::yield_now().await;
    }
    Ok(json!({"list": Value::from(list), "notFound": (!not_found.is_empty()).then_some(not_found)}))
}

impl Terms {
    /// A term below an odd number of `NOT`s is one that the results lack.
    fn add(&mut self, filter: &FilterTree, is_wanted: bool) {
        match filter {
            FilterTree::Operator(operator, filters) => {
                filters
                    .iter()
                    .for_each(|filter| self.add(filter, is_wanted != (*operator == Operator::Not)));
            }
            FilterTree::Property(name, Value::String(text)) if is_wanted => {
                self.subject
                    .extend(terms(text).into_iter().filter(|_| name == "text" || name == "subject"));
                self.body
                    .extend(terms(text).into_iter().filter(|_| name == "text" || name == "body"));
            }
            FilterTree::Property(..) => {}
        }
    }
}

async fn snippet(
    call: &Call<'_>,
    details: &Details,
    terms: &Terms,
) -> Result<(Option<String>, Option<String>), StoreError> {
    let structure = call.stored_structure(details).await?;
    let subject = structure.envelope().and_then(|envelope| envelope.subject.as_ref());
    let charset = HeaderCharset::of(&structure, 0);
    let subject = subject.and_then(|subject| highlight(&charset.decode(subject), &terms.subject, None));
    let preview = if terms.body.is_empty() {
        None
    } else {
        preview(call, details, &structure, &terms.body).await?
    };
    Ok((subject, preview))
}

/// An excerpt from the first text part that has a match.
async fn preview(
    call: &Call<'_>,
    details: &Details,
    structure: &Structure,
    terms: &[String],
) -> Result<Option<String>, StoreError> {
    let mut bytes_left = JMAP_SNIPPET_SOURCE_BYTES_MAX;
    for (number, part) in (1..)
        .zip(&structure.parts)
        .filter(|(_, part)| part.kind == PartKind::Text)
    {
        let content = part_content(structure, details.cold.prefix.len() as u64, number);
        let Some((range, _)) = content.filter(|_| bytes_left > 0) else {
            continue;
        };
        let length = bytes_left.min(range.end - range.start);
        bytes_left -= length;
        let source = call
            .account
            .read(details, range.start..range.start + length)
            .read_head(usize::MAX)
            .await?;
        let (mut decoder, mut text) = (BodyText::displayed(&part.mime), String::new());
        decoder.push(&source, &mut text);
        decoder.finish(&mut text);
        let text = Vec::from_iter(text.split_whitespace()).join(" ");
        if let Some(excerpt) = highlight(&text, terms, Some(JMAP_SNIPPET_BYTES_MAX)) {
            return Ok(Some(excerpt));
        }
    }
    Ok(None)
}
