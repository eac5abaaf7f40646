//! The plain text of an HTML body value, for a client that cannot be given the HTML.

use mail_message::{BodyText, MimeFields, Param};

/// The text of `html` as search and previews see it.
#[must_use]
pub fn readable_text(html: &str) -> String {
    let mime = MimeFields {
        subtype: b"html"[..].into(),
        params: vec![Param {
            name: b"charset"[..].into(),
            value: b"utf-8"[..].into(),
        }],
        ..MimeFields::default()
    };
    let (mut body, mut text) = (BodyText::readable(&mime), String::new());
    body.push(html.as_bytes(), &mut text);
    body.finish(&mut text);
    text
}
