//! The reply to a command that is rejected before it is executed.
//!
//! Must not know: the mail store's errors. The session handles those.

use std::borrow::Cow;

use crate::response::Code;
use crate::tag::Tag;

/// The status of the reply (RFC 3501 7.1.2, 7.1.3).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RefusalKind {
    /// The command is valid but cannot be executed.
    No,
    /// The command is malformed, or not allowed in this state.
    Bad,
}

/// A refusal, not yet tied to a tag.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{text}")]
pub struct Refusal {
    /// NO or BAD.
    pub kind: RefusalKind,
    /// The machine-readable response code.
    pub code: Option<Code<'static>>,
    /// The human-readable text.
    pub text: Cow<'static, str>,
    /// The failed command had the SAVE option, so the saved search result must be cleared (RFC 5182 2.1).
    pub clears_saved_result: bool,
    /// The command was a SELECT or EXAMINE that failed, so no mailbox is selected now (RFC 3501 6.3.1).
    pub closes_mailbox: bool,
}

impl Refusal {
    /// A BAD without a code.
    pub(crate) fn bad(text: impl Into<Cow<'static, str>>) -> Self {
        Self {
            kind: RefusalKind::Bad,
            code: None,
            clears_saved_result: false,
            closes_mailbox: false,
            text: text.into(),
        }
    }

    /// A NO with its code.
    pub(crate) fn no(code: Code<'static>, text: impl Into<Cow<'static, str>>) -> Self {
        Self {
            kind: RefusalKind::No,
            code: Some(code),
            clears_saved_result: false,
            closes_mailbox: false,
            text: text.into(),
        }
    }

    /// Attaches the tag of the rejected command.
    pub(crate) fn with_tag(self, tag: Option<Tag>) -> Rejected {
        Rejected { tag, refusal: self }
    }
}

/// A rejected command. The session sends the reply and keeps the connection open.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rejected {
    /// The tag for the response. `None` if the tag could not be parsed.
    pub tag: Option<Tag>,
    /// The reply.
    pub refusal: Refusal,
}

/// The result of parsing part of a command.
pub(crate) type Parse<T> = Result<T, Refusal>;
