//! State strings. They are made of replicated data only, so they mean the same at every node.
//!
//! Invariant: a state that outlives a release contains no digest of `Debug` text, which changes with every name in the source.

use std::collections::BTreeSet;
use std::fmt::Display;

use mail_model::{CollectionId, MailboxId};
use mailbox::emails::Catalog;
use mailstore::derive_id;
use mailstore::record::{DataKind, LogState, ShareNotificationIds};
use minicbor::Encode;

/// The text of a position in the change log.
pub(crate) fn format(state: LogState) -> String {
    format!("{:x}-{:x}", state.epoch, state.position)
}

/// The inverse of [`format`].
pub(crate) fn parse(text: &str) -> Option<LogState> {
    let (epoch, position) = text.split_once('-')?;
    let state = LogState {
        epoch: u64::from_str_radix(epoch, 16).ok()?,
        position: u64::from_str_radix(position, 16).ok()?,
    };
    (format(state) == text).then_some(state)
}

/// 32 hexadecimal digits that stand for `content`.
pub(crate) fn digest(content: impl AsRef<[u8]>) -> String {
    format!("{:032x}", u128::from_be_bytes(derive_id(&[content.as_ref()])))
}

/// A value in the encoding of the store, which has numbers in place of names.
fn encoded(value: impl Encode<()>) -> Vec<u8> {
    minicbor::to_vec(value).expect("writing to a vector cannot fail")
}

/// Such as `{MailboxId(1), MailboxId(7)}`. Clients hold digests of this text: another one would make them read all objects again.
fn id_list(label: &str, ids: &BTreeSet<impl Display>) -> String {
    let ids = Vec::from_iter(ids.iter().map(|id| format!("{label}({id})")));
    format!("{{{}}}", ids.join(", "))
}

/// How the positions of one kind of data are written for one user. The default is that of the owner's mail.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct StateFormat {
    is_of_collections: bool,
    /// Stands for whatever else decides what the user sees. Empty if nothing does.
    suffix: String,
    /// The version of data that the log does not describe exactly. A state with another version is still valid. Mostly empty.
    version: String,
}

impl StateFormat {
    fn new(is_of_collections: bool, view: Option<impl AsRef<[u8]>>) -> Self {
        let suffix = view.map(|view| format!("_{:.12}", digest(view)));
        Self {
            is_of_collections,
            suffix: suffix.unwrap_or_default(),
            version: String::new(),
        }
    }

    pub(crate) fn of_mail(view: Option<impl Encode<()>>) -> Self {
        Self::new(false, view.map(encoded))
    }

    /// That of emails and threads, for a user who reads only these mailboxes, or else all.
    pub(crate) fn of_emails(readable: Option<&BTreeSet<MailboxId>>) -> Self {
        Self::new(false, readable.map(|ids| id_list("MailboxId", ids)))
    }

    pub(crate) fn with_version(self, version: Option<u64>) -> Self {
        let version = version.map(|version| format!("_{version:x}")).unwrap_or_default();
        Self { version, ..self }
    }

    /// Whether a state string has another version than this format.
    pub(crate) fn has_other_version(&self, text: &str) -> bool {
        !text.ends_with(&self.version)
    }

    pub(crate) fn of_collections(view: Option<impl Encode<()>>) -> Self {
        Self::new(true, view.map(encoded))
    }

    /// That of cards, for a user who reads only these books, or else all.
    pub(crate) fn of_cards(readable: Option<&BTreeSet<CollectionId>>) -> Self {
        Self::new(true, readable.map(|ids| id_list("BookId", ids)))
    }

    /// That of the emails and threads of a catalog.
    pub(crate) fn of_catalog(catalog: &Catalog) -> Self {
        Self::of_emails(catalog.scope.as_ref())
    }

    pub(crate) fn format(&self, state: LogState) -> String {
        // The first change of the books or the cards gives both an epoch, which must not show in the other's state.
        let is_unchanged = self.is_of_collections && state.position == 0;
        format(if is_unchanged { LogState::default() } else { state }) + &self.suffix + &self.version
    }

    /// `None` also for a state of another view.
    pub(crate) fn parse(&self, text: &str) -> Option<LogState> {
        let text = if self.version.is_empty() {
            text
        } else {
            text.rsplit_once('_')?.0
        };
        parse(text.strip_suffix(&self.suffix)?)
    }
}

/// The state of the emails or the threads of a catalog.
pub(crate) fn of_catalog(catalog: &Catalog, kind: DataKind) -> String {
    StateFormat::of_catalog(catalog).format(catalog.log.state(kind))
}

pub(crate) fn of_notifications(ids: ShareNotificationIds) -> String {
    format!("{:x}-{:x}", ids.last, ids.present)
}

/// The inverse of [`of_notifications`].
pub(crate) fn parse_notifications(text: &str) -> Option<ShareNotificationIds> {
    let (last, present) = text.split_once('-')?;
    let ids = ShareNotificationIds {
        last: u64::from_str_radix(last, 16).ok()?,
        present: u64::from_str_radix(present, 16).ok()?,
    };
    (of_notifications(ids) == text).then_some(ids)
}

/// The state of the scripts and the vacation response.
pub(crate) fn of_scripts(version: u64) -> String {
    format!("{version:x}")
}
