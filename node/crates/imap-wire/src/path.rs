//! Mailbox names as a client sees them: its own without a prefix, and those of other accounts as `#shared/ADDRESS/NAME`
//! (RFC 2342).
//!
//! Invariants
//! - Equal paths have equal text: the address and the name are normalized.
//! - The address is exactly one level and has no wildcard. `/`, `%`, `*` and `=` in it are written as `=` and two hexadecimal digits.

use std::fmt;

use mail_model::{Address, Domain, InvalidName, MailboxName, SEPARATOR};

/// The level above all accounts of other people.
pub const SHARED_ROOT: &str = "#shared";

/// `=` comes first, so that escaping does not change an escape.
const ESCAPES: [(&str, &str); 4] = [("=", "=3D"), ("/", "=2F"), ("%", "=25"), ("*", "=2A")];

/// A name in either namespace. The client's own mailboxes sort first.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MailboxPath(Namespace);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Namespace {
    Personal(MailboxName),
    Shared(Box<SharedPath>),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct SharedPath {
    text: String,
    owner: Option<Address>,
    name: Option<MailboxName>,
}

impl MailboxPath {
    /// Reads and normalizes a path. A separator at its end is dropped.
    ///
    /// # Errors
    /// Fails if the mailbox name is invalid, or the level below [`SHARED_ROOT`] is no address.
    pub fn new(text: &str) -> Result<Self, InvalidName> {
        let rest = match text.strip_prefix(SHARED_ROOT) {
            Some("" | "/") => return Ok(Self::shared_root()),
            rest => rest.and_then(|rest| rest.strip_prefix(SEPARATOR)),
        };
        let Some(rest) = rest else {
            return MailboxName::new(text).map(Self::from);
        };
        let (owner, name) = rest.split_once(SEPARATOR).unwrap_or((rest, ""));
        let owner = read_owner(owner).ok_or(InvalidName::Reserved)?;
        let name = (!name.is_empty()).then(|| MailboxName::new(name)).transpose()?;
        Ok(Self::shared(&owner, name))
    }

    /// The path of a mailbox of `owner`, or without `name` the level above them.
    #[must_use]
    pub fn shared(owner: &Address, name: Option<MailboxName>) -> Self {
        let escape = |text: String, (plain, escaped): &(&str, &str)| text.replace(plain, escaped);
        let level = ESCAPES.iter().fold(owner.to_string(), escape);
        let text = match &name {
            Some(name) => format!("{SHARED_ROOT}{SEPARATOR}{level}{SEPARATOR}{name}"),
            None => format!("{SHARED_ROOT}{SEPARATOR}{level}"),
        };
        let owner = Some(owner.clone());
        Self(Namespace::Shared(Box::new(SharedPath { text, owner, name })))
    }

    /// [`SHARED_ROOT`] itself.
    #[must_use]
    pub fn shared_root() -> Self {
        Self(Namespace::Shared(Box::new(SharedPath {
            text: SHARED_ROOT.to_owned(),
            owner: None,
            name: None,
        })))
    }

    /// The path of another mailbox of the same account.
    #[must_use]
    pub fn with_name(&self, name: MailboxName) -> Self {
        match self.owner() {
            Some(owner) => Self::shared(owner, Some(name)),
            None => name.into(),
        }
    }

    /// Whether it is in the client's own account.
    #[must_use]
    pub fn is_personal(&self) -> bool {
        matches!(self.0, Namespace::Personal(_))
    }

    /// The address of the other account. `None` for the client's own mailboxes, and for [`SHARED_ROOT`].
    #[must_use]
    pub fn owner(&self) -> Option<&Address> {
        match &self.0 {
            Namespace::Personal(_) => None,
            Namespace::Shared(path) => path.owner.as_ref(),
        }
    }

    /// The name within its account. `None` for the levels above the mailboxes of other accounts.
    #[must_use]
    pub fn name(&self) -> Option<&MailboxName> {
        match &self.0 {
            Namespace::Personal(name) => Some(name),
            Namespace::Shared(path) => path.name.as_ref(),
        }
    }

    /// The whole path.
    #[must_use]
    pub fn as_str(&self) -> &str {
        match &self.0 {
            Namespace::Personal(name) => name.as_str(),
            Namespace::Shared(path) => &path.text,
        }
    }

    /// The path without its last level; `None` at the top.
    #[must_use]
    pub fn parent(&self) -> Option<Self> {
        match (self.owner(), self.name()) {
            (None, name) => name?.parent().map(Self::from),
            (Some(owner), Some(name)) => Some(Self::shared(owner, name.parent())),
            (Some(_), None) => Some(Self::shared_root()),
        }
    }

    /// All levels above it, nearest first.
    pub fn ancestors(&self) -> impl Iterator<Item = Self> + use<> {
        std::iter::successors(self.parent(), Self::parent)
    }
}

impl From<MailboxName> for MailboxPath {
    fn from(name: MailboxName) -> Self {
        Self(Namespace::Personal(name))
    }
}

impl fmt::Display for MailboxPath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

fn read_owner(level: &str) -> Option<Address> {
    let (local, domain) = level.rsplit_once('@')?;
    let unescape = |text: String, (plain, escaped): &(&str, &str)| text.replace(escaped, plain);
    let local = ESCAPES.iter().rev().fold(local.to_owned(), unescape);
    Address::of(&local, Domain::new(domain).ok()?).ok()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn address_and_inbox_are_normalized() {
        let path = MailboxPath::new("#shared/Office@Example.ORG/inbox/a/").unwrap();
        assert_eq!(path.as_str(), "#shared/office@example.org/INBOX/a");
        let ancestors: Vec<_> = path.ancestors().map(|level| level.to_string()).collect();
        assert_eq!(
            ancestors,
            [
                "#shared/office@example.org/INBOX",
                "#shared/office@example.org",
                "#shared"
            ]
        );
    }

    #[test]
    fn other_names_with_a_hash_stay_reserved() {
        for text in [
            "#news/a",
            "#sharedx",
            "#shared/x",
            "#shared//a",
            "#shared/a@b.org/#shared",
        ] {
            assert_eq!(MailboxPath::new(text), Err(InvalidName::Reserved), "{text}");
        }
    }

    proptest! {
        #[test]
        fn any_address_is_one_level_and_reads_back(local in "[a/%*=2f3d@\"]{1,12}") {
            let owner = Address::of(&local, Domain::new("example.org").unwrap()).unwrap();
            let path = MailboxPath::shared(&owner, Some(MailboxName::inbox()));
            prop_assert_eq!(path.as_str().split(SEPARATOR).count(), 3);
            prop_assert!(!path.as_str().contains(['%', '*']));
            prop_assert_eq!(MailboxPath::new(path.as_str()), Ok(path));
        }
    }
}
