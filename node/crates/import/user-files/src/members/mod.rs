//! Reads the members of a mailing list: one on each line, as a table, or as Sympa, mlmmj and Google Groups store them.
//!
//! Invariants
//! - Every line with text yields a member or an error, unless it is a comment, a title, the headings or an option of a member.
//! - Nobody becomes an active member whom the file shows as banned, as not yet a member, or with mail switched off.

mod line;
mod mlmmj;
mod sympa;
mod table;
#[cfg(test)]
mod tests;
mod values;

pub use self::line::parse_address;
pub use self::mlmmj::MLMMJ_DIRECTORIES;

/// Whether a member gets mail.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Delivery {
    /// Mail is sent.
    #[default]
    Active,
    /// Mail is switched off.
    Paused,
    /// The address has bounced.
    Bouncing,
}

/// A role beyond that of a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// Changes settings and members.
    Owner,
    /// Decides on held posts.
    Moderator,
}

/// A member as a file has it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Member {
    /// The address, with its capitals.
    pub address: String,
    /// The name; may be empty.
    pub name: String,
    /// Whether mail is sent.
    pub delivery: Delivery,
    /// Whether the member gets digests.
    pub is_digest: bool,
    /// Whether the member's posts are held.
    pub is_moderated: bool,
    /// A further role.
    pub role: Option<Role>,
}

/// Why an entry of a file is no member.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LeftOut {
    /// The entry cannot be read, for this reason.
    #[error("{0}")]
    Invalid(String),
    /// The old list bans this address.
    #[error("{0} is banned in the old list")]
    Banned(String),
    /// The address, and its status, such as "invited".
    #[error("{0} is not a member of the old list, but {1:?}")]
    NotJoined(String, String),
    /// The address, and a cell beside it such as "banned".
    #[error("{0} seems to have the status {1:?}, but the file has no headings that say so")]
    StatusWithoutHeading(String, String),
    /// The address has only this role.
    #[error("{0} is listed as an owner or a moderator, not as a member")]
    OnlyRole(String, Role),
}

/// A member, or why the entry is none.
pub type Entry = Result<Member, LeftOut>;

/// Returns each entry with the number of its line. `text` has line feeds as line ends, and `path` may be empty.
///
/// # Errors
/// When a table is malformed as a whole, or has the members of several groups.
pub fn parse(path: &str, text: &str) -> anyhow::Result<Vec<(usize, Entry)>> {
    if sympa::is_dump(text) {
        return Ok(sympa::parse(text));
    }
    Ok(table::parse(text)?.unwrap_or_else(|| mlmmj::parse_lines(path, text)))
}
