//! Why an operation on a list has failed.

use std::fmt;

use accounts::CreateError;
use cluster_directory::{ChangeError, Unavailable};
use localization::Language;
use mail_model::Address;
use mailing_list::SettingError;
use mailstore::front::ErrorClass;
use mailstore::{Rejection, StoreError};

use crate::limits::MEMBERS_MAX;

/// Why an operation on a list has failed.
#[derive(Debug, thiserror::Error)]
pub enum ListError {
    /// The cluster is below the level of mailing lists.
    #[error("mailing lists need a finished upgrade: run holdfast upgrade finish")]
    NeedsUpgrade,
    /// The member, post or request does not exist, or no longer does.
    #[error("there is no such {0}")]
    NotFound(Missing),
    /// The request cannot be granted, for this reason.
    #[error("{0}")]
    Refused(RefusalReason),
    /// A setting is invalid.
    #[error(transparent)]
    Setting(#[from] SettingError),
    /// The list's group has failed.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The directory cannot be read.
    #[error(transparent)]
    Directory(#[from] Unavailable),
    /// The list's account cannot be created.
    #[error(transparent)]
    Create(#[from] CreateError),
    /// The DKIM keys are not loaded.
    #[error(transparent)]
    Dkim(#[from] dkim::NotReady),
}

/// What does not exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Missing {
    /// The list itself.
    #[error("mailing list")]
    List,
    /// A member.
    #[error("member")]
    Member,
    /// A request to join, which waits for its confirmation or for a moderator.
    #[error("request to join")]
    JoinRequest,
    /// The link to leave.
    #[error("link")]
    Link,
    /// A post that waits for a moderator.
    #[error("held post")]
    HeldPost,
    /// A post in the archive.
    #[error("post")]
    Post,
}

/// Why a request cannot be granted. It is displayed in English, for logs and the admin API.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RefusalReason {
    /// Too many requests to join wait for a moderator.
    TooManyRequests,
    /// The list would have too many members.
    TooManyMembers,
    /// A member or a moderator is not banned for a post that is not proven.
    MayBeForged(Address),
    /// The address cannot be added to a setting of patterns.
    NoPattern(Address),
    /// The setting with this key needs a higher level.
    NeedsUpgrade(&'static str),
    /// A reason for administrators, in English.
    Other(String),
}

impl RefusalReason {
    /// A clause without a full stop.
    #[must_use]
    pub fn text(&self, language: Language) -> String {
        match self {
            Self::TooManyRequests => language.text("lists-refusal-too-many-requests"),
            Self::TooManyMembers => language.format("lists-refusal-too-many-members", &[("count", MEMBERS_MAX.into())]),
            Self::MayBeForged(address) => language.format(
                "lists-refusal-may-be-forged",
                &[("address", address.to_string().into())],
            ),
            Self::NoPattern(address) => {
                language.format("lists-refusal-no-pattern", &[("address", address.to_string().into())])
            }
            Self::NeedsUpgrade(key) => language.format(
                "lists-refusal-needs-upgrade",
                &[
                    ("setting", (*key).into()),
                    ("command", "holdfast upgrade finish".into()),
                ],
            ),
            Self::Other(text) => text.clone(),
        }
    }
}

impl fmt::Display for RefusalReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(Language::English))
    }
}

impl From<ChangeError> for ListError {
    fn from(error: ChangeError) -> Self {
        Self::Create(error.into())
    }
}

impl ListError {
    /// A refusal that only administrators get.
    pub(crate) fn refused(reason: impl Into<String>) -> Self {
        Self::Refused(RefusalReason::Other(reason.into()))
    }

    pub(crate) fn is_conflict(&self) -> bool {
        matches!(self, Self::Store(error) if error.rejection() == Some(Rejection::ListChanged))
    }

    /// Whether the same request may succeed later.
    #[must_use]
    pub fn is_temporary(&self) -> bool {
        match self {
            Self::NeedsUpgrade | Self::NotFound(_) | Self::Refused(_) | Self::Setting(_) => false,
            Self::Create(CreateError::Directory(ChangeError::Rejected(_))) => false,
            Self::Store(error) => matches!(error.class(), ErrorClass::Temporary | ErrorClass::Uncertain),
            Self::Directory(_) | Self::Create(_) | Self::Dkim(_) => true,
        }
    }
}
