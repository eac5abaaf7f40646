//! Mailbox names as a client sees them: its own without a prefix, and those of other accounts as `ROOT/ADDRESS/NAME` (RFC 2342).
//! A site may choose the root, and `#shared` is accepted beside it.
//!
//! A root without `#` is also a valid name of an own mailbox:
//!
//! | with the root `Shared`, the path | is |
//! |---|---|
//! | `Shared` | the own mailbox of that name, if there is one, and the level above other accounts |
//! | `Shared/Trips` | an own mailbox |
//! | `Shared/a@b/Trips` | the mailbox `Trips` of `a@b` |
//! | `Shared/a@b=/Trips` | the own mailbox `Shared/a@b/Trips`; an own `Shared/a@b=` gets a second `=` |
//!
//! Invariants
//! - Equal paths have equal text: the address and the name are normalized. A path keeps the root that the client has used.
//! - The address is exactly one level and has no wildcard. `/`, `%`, `*` and `=` in it are written as `=` and two hexadecimal digits.
//! - Every own mailbox has exactly one path, whatever the root and the shares are.

use std::borrow::Cow;
use std::fmt;
use std::sync::Arc;

use mail_model::{Address, Domain, InvalidName, MailboxName, SEPARATOR};
use unicode_normalization::UnicodeNormalization as _;

use crate::syntax::ListPattern;

const DEFAULT_ROOT: &str = "#shared";

/// `=` comes first, so that escaping does not change an escape.
const ESCAPES: [(&str, &str); 4] = [("=", "=3D"), ("/", "=2F"), ("%", "=25"), ("*", "=2A")];

/// Ends a level of an own mailbox that would be read as an address. No domain has this character.
const OWN_MARK: char = '=';

/// The level above all accounts of other people. The default is `#shared`. Cheap to clone.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SharedRoot(Option<Arc<str>>);

/// A name in either namespace. The client's own mailboxes sort first.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MailboxPath(Namespace);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Namespace {
    Personal(MailboxName),
    /// An own mailbox whose path has [`OWN_MARK`].
    Marked(Box<PathBelowRoot>),
    Shared(Box<PathBelowRoot>),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct PathBelowRoot {
    text: String,
    root: SharedRoot,
    owner: Option<Address>,
    name: Option<MailboxName>,
}

impl SharedRoot {
    /// `name` is one level without wildcards, and not INBOX. The checks of the cluster file ensure that.
    #[must_use]
    pub fn new(name: &str) -> Self {
        Self((name != DEFAULT_ROOT).then(|| Arc::from(name.nfc().collect::<String>())))
    }

    /// Its name.
    #[must_use]
    pub fn as_str(&self) -> &str {
        self.0.as_deref().unwrap_or(DEFAULT_ROOT)
    }

    /// Whether `path` is the root itself.
    #[must_use]
    pub fn is_at(&self, path: &MailboxPath) -> bool {
        path.as_str() == self.as_str()
    }

    /// The root under which a pattern lists other accounts: `#shared` if it begins with that level, and otherwise this one.
    #[must_use]
    pub fn for_pattern(&self, pattern: &ListPattern) -> Self {
        if pattern.begins_with_level(DEFAULT_ROOT) {
            return Self::default();
        }
        self.clone()
    }

    /// Like [`MailboxPath::new`], and also reads the paths below this root.
    ///
    /// # Errors
    /// As [`MailboxPath::new`].
    pub fn parse(&self, text: &str) -> Result<MailboxPath, InvalidName> {
        let ((top, rest), root) = (split_level(text), self.as_str());
        if top == root || (!top.is_ascii() && top.nfc().eq(root.chars())) {
            return self.parse_below(rest);
        }
        MailboxPath::new(text)
    }

    fn parse_below(&self, text: &str) -> Result<MailboxPath, InvalidName> {
        if text.is_empty() {
            return Ok(self.path());
        }
        let (root, (level, name)) = (self.as_str(), split_level(text));
        if let Some(owner) = read_owner(level) {
            let name = (!name.is_empty()).then(|| MailboxName::new(name)).transpose()?;
            return Ok(self.shared(owner, name));
        }
        if root.starts_with('#') {
            return Err(InvalidName::Reserved);
        }
        let unmarked = level.strip_suffix(OWN_MARK).filter(|_| needs_mark(level));
        let name = format!("{root}{SEPARATOR}{}{}", unmarked.unwrap_or(level), &text[level.len()..]);
        MailboxName::new(&name).map(|name| self.personal(name))
    }

    /// The path of the root itself. It is personal if an own mailbox can have this name.
    #[must_use]
    pub fn path(&self) -> MailboxPath {
        match MailboxName::new(self.as_str()) {
            Ok(name) => name.into(),
            Err(_) => MailboxPath(Namespace::Shared(self.below(self.as_str().to_owned(), None, None))),
        }
    }

    /// The path of a mailbox of `owner`, or without `name` the level above them.
    #[must_use]
    pub fn shared(&self, owner: Address, name: Option<MailboxName>) -> MailboxPath {
        let text = {
            let (local, domain) = (escape(owner.local()), owner.domain().as_str());
            let (separator, last) = name.as_ref().map_or(("", ""), |name| ("/", name.as_str()));
            [self.as_str(), "/", &*local, "@", domain, separator, last].concat()
        };
        MailboxPath(Namespace::Shared(self.below(text, Some(owner), name)))
    }

    /// The path of an own mailbox.
    #[must_use]
    pub fn personal(&self, name: MailboxName) -> MailboxPath {
        match self.marked_text(name.as_str()) {
            Some(text) => MailboxPath(Namespace::Marked(self.below(text, None, Some(name)))),
            None => name.into(),
        }
    }

    /// The text of [`Self::personal`], if it differs from the name.
    #[must_use]
    pub fn marked_text(&self, name: &str) -> Option<String> {
        let root = self.as_str();
        let rest = name.strip_prefix(root)?.strip_prefix(SEPARATOR)?;
        let (level, _) = split_level(rest);
        needs_mark(level).then(|| format!("{root}{SEPARATOR}{level}{OWN_MARK}{}", &rest[level.len()..]))
    }

    fn below(&self, text: String, owner: Option<Address>, name: Option<MailboxName>) -> Box<PathBelowRoot> {
        Box::new(PathBelowRoot {
            text,
            root: self.clone(),
            owner,
            name,
        })
    }
}

impl MailboxPath {
    /// Reads and normalizes an own name, or a path below `#shared`. A separator at its end is dropped.
    ///
    /// # Errors
    /// Fails if the mailbox name is invalid, or the level below a root with `#` is no address.
    pub fn new(text: &str) -> Result<Self, InvalidName> {
        match split_level(text) {
            (DEFAULT_ROOT, rest) => SharedRoot::default().parse_below(rest),
            _ => MailboxName::new(text).map(Self::from),
        }
    }

    /// The same mailbox or level, with `#shared` as its root if it is not personal.
    pub(crate) fn with_default_root(&self) -> Self {
        match self.owner() {
            Some(owner) => SharedRoot::default().shared(owner.clone(), self.name().cloned()),
            None if self.is_personal() => self.clone(),
            None => SharedRoot::default().path(),
        }
    }

    /// Whether it is in the client's own account.
    #[must_use]
    pub fn is_personal(&self) -> bool {
        !matches!(self.0, Namespace::Shared(_))
    }

    /// The root with which it begins. `None` for the client's own mailboxes.
    #[must_use]
    pub fn root(&self) -> Option<&SharedRoot> {
        match &self.0 {
            Namespace::Personal(_) | Namespace::Marked(_) => None,
            Namespace::Shared(path) => Some(&path.root),
        }
    }

    /// The address of the other account. `None` for the client's own mailboxes, and for the root.
    #[must_use]
    pub fn owner(&self) -> Option<&Address> {
        match &self.0 {
            Namespace::Personal(_) | Namespace::Marked(_) => None,
            Namespace::Shared(path) => path.owner.as_ref(),
        }
    }

    /// The name within its account. `None` for the levels that are only above the mailboxes of other accounts.
    #[must_use]
    pub fn name(&self) -> Option<&MailboxName> {
        match &self.0 {
            Namespace::Personal(name) => Some(name),
            Namespace::Marked(path) | Namespace::Shared(path) => path.name.as_ref(),
        }
    }

    /// The whole path.
    #[must_use]
    pub fn as_str(&self) -> &str {
        match &self.0 {
            Namespace::Personal(name) => name.as_str(),
            Namespace::Marked(path) | Namespace::Shared(path) => &path.text,
        }
    }

    /// The path without its last level; `None` at the top.
    #[must_use]
    pub fn parent(&self) -> Option<Self> {
        match &self.0 {
            Namespace::Personal(name) => name.parent().map(Self::from),
            Namespace::Marked(path) => Some(path.root.personal(path.name.as_ref()?.parent()?)),
            Namespace::Shared(path) => Some(match (path.owner.as_ref()?, &path.name) {
                (owner, Some(name)) => path.root.shared(owner.clone(), name.parent()),
                (_, None) => path.root.path(),
            }),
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

/// The first level, and the text after its separator.
fn split_level(text: &str) -> (&str, &str) {
    text.split_once(SEPARATOR).unwrap_or((text, ""))
}

fn needs_mark(level: &str) -> bool {
    read_owner(level.trim_end_matches(OWN_MARK)).is_some()
}

fn escape(local: &str) -> Cow<'_, str> {
    if !local.contains(['=', '/', '%', '*']) {
        return Cow::Borrowed(local);
    }
    let replace = |text: String, (plain, escaped): &(&str, &str)| text.replace(plain, escaped);
    Cow::Owned(ESCAPES.iter().fold(local.to_owned(), replace))
}

fn unescape(local: &str) -> Cow<'_, str> {
    if !local.contains('=') {
        return Cow::Borrowed(local);
    }
    let replace = |text: String, (plain, escaped): &(&str, &str)| text.replace(escaped, plain);
    Cow::Owned(ESCAPES.iter().rev().fold(local.to_owned(), replace))
}

fn read_owner(level: &str) -> Option<Address> {
    let (local, domain) = level.rsplit_once('@')?;
    Address::of(&unescape(local), Domain::new(domain).ok()?).ok()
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

    #[test]
    fn only_an_address_below_a_chosen_root_is_another_account() {
        let root = SharedRoot::new("Shared");
        for (text, owner, name) in [
            ("Shared", None, Some("Shared")),
            ("Shared/Trips/a@b.org", None, Some("Shared/Trips/a@b.org")),
            ("Shared/Trips=", None, Some("Shared/Trips=")),
            ("shared/a@b.org", None, Some("shared/a@b.org")),
            ("Shared/A@b.org=/Trips", None, Some("Shared/A@b.org/Trips")),
            ("Shared/a@b.org==", None, Some("Shared/a@b.org=")),
            ("Shared/a@b.org", Some("a@b.org"), None),
            ("Shared/a@b.org/Trips", Some("a@b.org"), Some("Trips")),
            ("#shared/a@b.org/Trips", Some("a@b.org"), Some("Trips")),
        ] {
            let path = root.parse(text).unwrap();
            assert_eq!(path.as_str(), text);
            assert_eq!(path.owner().map(Address::to_string).as_deref(), owner, "{text}");
            assert_eq!(path.name().map(MailboxName::as_str), name, "{text}");
        }
    }

    #[test]
    fn chosen_root_may_have_a_hash_or_accents() {
        let root = SharedRoot::new("#Users");
        assert!(!root.parse("#Users/").unwrap().is_personal());
        assert_eq!(root.parse("#Users/Trips"), Err(InvalidName::Reserved));
        assert_eq!(root.parse("#Users/a@b.org").unwrap().parent(), Some(root.path()));
        let path = SharedRoot::new("Partag\u{e9}").parse("Partage\u{301}/a@b.org").unwrap();
        assert_eq!((path.as_str(), path.is_personal()), ("Partag\u{e9}/a@b.org", false));
    }

    proptest! {
        #[test]
        fn any_own_name_and_its_ancestors_read_back(text in "Shared(/[aA@=.]{1,5}){0,3}") {
            let (root, name) = (SharedRoot::new("Shared"), MailboxName::new(&text).unwrap());
            let path = root.personal(name.clone());
            prop_assert_eq!(path.name(), Some(&name));
            for level in path.ancestors().chain([path.clone()]) {
                prop_assert!(level.is_personal() && path.as_str().starts_with(level.as_str()));
                prop_assert_eq!(root.parse(level.as_str()), Ok(level.clone()));
            }
        }

        #[test]
        fn any_address_is_one_level_and_reads_back(local in "[a/%*=2f3d@\"]{1,12}") {
            let owner = Address::of(&local, Domain::new("example.org").unwrap()).unwrap();
            let path = SharedRoot::default().shared(owner, Some(MailboxName::inbox()));
            prop_assert_eq!(path.as_str().split(SEPARATOR).count(), 3);
            prop_assert!(!path.as_str().contains(['%', '*']));
            prop_assert_eq!(MailboxPath::new(path.as_str()), Ok(path));
        }
    }
}
