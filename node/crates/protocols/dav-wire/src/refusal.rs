//! The answer to a request that has failed as a whole (RFC 4918 16).

use crate::{Name, Xml};

/// An HTTP status with its cause.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{text}")]
pub struct Refusal {
    /// The HTTP status.
    pub status: u16,
    /// The cause, for people.
    pub text: String,
    /// The element of the precondition that does not hold.
    condition: Option<Xml>,
}

impl Refusal {
    /// A refusal without a precondition.
    pub fn new(status: u16, text: impl Into<String>) -> Self {
        Self {
            status,
            text: text.into(),
            condition: None,
        }
    }

    /// The refusal of a malformed request.
    pub fn bad_request(text: impl Into<String>) -> Self {
        Self::new(400, text)
    }

    /// Names the precondition that does not hold.
    #[must_use]
    pub fn violating(self, condition: Name<'_>) -> Self {
        self.violating_with(condition, |_| {})
    }

    /// Like [`Self::violating`], for a precondition with content.
    #[must_use]
    pub fn violating_with(mut self, condition: Name<'_>, content: impl FnOnce(&mut Xml)) -> Self {
        self.condition.insert(Xml::default()).nest(condition, content);
        self
    }

    /// The user lacks a privilege on a resource (RFC 3744 7.1.1).
    #[must_use]
    pub fn needing(self, privilege: &str, href: &str) -> Self {
        self.violating_with(Name::dav("need-privileges"), |xml| {
            xml.nest(Name::dav("resource"), |xml| {
                xml.text(Name::dav("href"), href);
                xml.nest(Name::dav("privilege"), |xml| xml.empty(Name::dav(privilege)));
            });
        })
    }

    /// The media type and the body of the response.
    #[must_use]
    pub fn body(&self) -> (&'static str, String) {
        let Some(condition) = &self.condition else {
            return ("text/plain; charset=utf-8", format!("{}\n", self.text));
        };
        // Each child of `error` is a condition (RFC 4918 14.5), so the cause can only be a comment.
        let document = Xml::document(Name::dav("error"), |xml| xml.append(condition));
        (Xml::MEDIA_TYPE, document + &Xml::comment(&self.text))
    }
}
