//! Reads what Mailman 2.1 and 3 have stored, and translates it into Holdfast's terms.
//!
//! [`v2`] reads `config.pck`, [`v3`] the REST API, and [`pipermail`] the pages of an old archive. The crate changes nothing,
//! executes nothing, and does not know how the cluster stores a list. No result holds a password or its hash.

pub mod limits;
pub mod pickle;
pub mod pipermail;
#[cfg(feature = "testing")]
pub mod testing;
pub mod v2;
pub mod v3;

mod draft;
mod footer;
mod patterns;
mod text;

use mail_model::Address;

/// A mailing list in Holdfast's terms.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct List {
    /// The address for posts.
    pub address: Address,
    /// Holdfast's settings as key and value. Each key stands once. An empty value means none.
    pub settings: Vec<(&'static str, String)>,
    /// The members, sorted by address.
    pub members: Vec<Member>,
    /// What has no exact counterpart.
    pub dropped: Vec<Dropped>,
}

impl List {
    /// The value of the setting `key`.
    #[must_use]
    pub fn setting(&self, key: &str) -> Option<&str> {
        self.settings
            .iter()
            .find(|(name, _)| *name == key)
            .map(|(_, value)| value.as_str())
    }
}

/// A member of a list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Member {
    /// A valid address, with its case preserved.
    pub address: String,
    /// One line, which may be empty.
    pub name: String,
    /// Gets digests instead of single posts.
    pub is_digest: bool,
    /// The member or an owner has turned delivery off.
    pub is_paused: bool,
    /// Bounces have turned delivery off.
    pub is_disabled_by_bounces: bool,
    /// Posts by this member wait for a moderator.
    pub is_moderated: bool,
}

/// Something that differs from Mailman's default and has no exact counterpart.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Dropped {
    /// Mailman's name for it.
    pub setting: String,
    /// Its value or a count, in one line. A long value is cut.
    pub value: String,
    /// What happens instead. It begins with `check:` if mail or names may now reach people whom they did not reach before.
    pub remark: String,
}

impl Dropped {
    fn new(setting: &str, value: &str, remark: &str) -> Self {
        let mut value = text::one_line(value);
        if let Some((end, _)) = value.char_indices().nth(limits::SHOWN_CHARACTERS_MAX) {
            value.replace_range(end.., "...");
        }
        Self {
            setting: setting.to_owned(),
            value,
            remark: remark.to_owned(),
        }
    }
}

/// Why Mailman's data cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A pickle is damaged or too large.
    #[error("read pickle at byte {offset}: {problem}")]
    Pickle {
        /// Where the operation starts that failed.
        offset: usize,
        /// What is wrong.
        problem: &'static str,
    },
    /// The data is readable, but does not describe a list.
    #[error("read list: {0} is missing or invalid")]
    Invalid(&'static str),
    /// A request failed, or its answer is not Mailman's.
    #[error("get {path} from Mailman: {problem}")]
    Api {
        /// The path below `/3.1/`.
        path: String,
        /// What is wrong.
        problem: String,
    },
    /// A directory of the archive cannot be read.
    #[error("read {}: {cause}", path.display())]
    Io {
        /// The directory.
        path: std::path::PathBuf,
        /// What is wrong.
        cause: std::io::Error,
    },
}
