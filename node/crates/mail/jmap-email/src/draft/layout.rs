//! Arranges `textBody`, `htmlBody` and `attachments` as a MIME tree. A multipart with only one child is left out:
//!
//! ```text
//! multipart/mixed
//!   multipart/alternative
//!     text/plain
//!     multipart/related
//!       text/html
//!       the attachments that the HTML embeds
//!   the other attachments
//! ```

use serde_json::{Map, Value};

use super::mime_fields::Defaults;
use super::part::{Body, DraftPart, PartParser};

/// Parses the body of an Email. An Email without one gets an empty text.
pub(super) fn root_part(email: &Map<String, Value>, parser: &mut PartParser<'_>) -> DraftPart {
    let given = |name: &str| email.get(name).filter(|value| !value.is_null());
    let root = match given("bodyStructure") {
        Some(structure) => {
            for name in ["textBody", "htmlBody", "attachments"]
                .into_iter()
                .filter(|name| given(name).is_some())
            {
                parser.problems.add(name, "must be omitted if bodyStructure is given");
            }
            parser.part("bodyStructure", structure, Defaults::default(), 0)
        }
        None => {
            let text = given("textBody").and_then(|value| only_part(parser, "textBody", value, "text/plain"));
            let html = given("htmlBody").and_then(|value| only_part(parser, "htmlBody", value, "text/html"));
            let defaults = Defaults {
                media_type: None,
                is_attachment: true,
                has_html: html.is_some(),
            };
            let attachments = given("attachments").map(|value| attachments(parser, value, defaults));
            arrange(text, html, attachments.unwrap_or_default())
        }
    };
    root.unwrap_or_else(|| DraftPart::implied("text/plain", "; charset=utf-8", Body::Value("".into())))
}

fn only_part(parser: &mut PartParser<'_>, name: &str, value: &Value, media_type: &'static str) -> Option<DraftPart> {
    let Some([item]) = value.as_array().map(Vec::as_slice) else {
        parser.problems.add(name, "must have exactly one part");
        return None;
    };
    let defaults = Defaults {
        media_type: Some(media_type),
        ..Defaults::default()
    };
    let part = parser.part(&format!("{name}/0"), item, defaults, 0)?;
    if part.media_type != media_type {
        parser
            .problems
            .add(format!("{name}/0/type"), format!("must be {media_type}"));
    }
    Some(part)
}

fn attachments(parser: &mut PartParser<'_>, value: &Value, defaults: Defaults) -> Vec<DraftPart> {
    let parts = parser.parts("attachments", value, defaults, 0);
    if parts.iter().any(|part| matches!(part.body, Body::Parts(_))) {
        parser
            .problems
            .add("attachments", "an attachment cannot be a multipart");
    }
    parts
}

fn arrange(text: Option<DraftPart>, html: Option<DraftPart>, attachments: Vec<DraftPart>) -> Option<DraftPart> {
    let (embedded, files): (Vec<_>, Vec<_>) = attachments
        .into_iter()
        .partition(|part| part.is_embeddable && html.is_some());
    let html = combine(
        "multipart/related",
        "; type=\"text/html\"",
        html.into_iter().chain(embedded).collect(),
    );
    let body = combine("multipart/alternative", "", text.into_iter().chain(html).collect());
    if files.is_empty() {
        return body;
    }
    // Even a single file gets a multipart, since many programs take the root part for the text.
    Some(DraftPart::implied(
        "multipart/mixed",
        "",
        Body::Parts(body.into_iter().chain(files).collect()),
    ))
}

fn combine(media_type: &str, parameters: &str, mut parts: Vec<DraftPart>) -> Option<DraftPart> {
    if parts.len() <= 1 {
        parts.pop()
    } else {
        Some(DraftPart::implied(media_type, parameters, Body::Parts(parts)))
    }
}
