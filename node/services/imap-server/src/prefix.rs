//! How the mailboxes of one account appear to the client: under which names, and with which attributes.
//!
//! Invariants
//! - Another account shows no special uses, or clients would file their own sent and deleted mail there.
//! - A hidden mailbox above a visible one is a level with `\Noselect`. Without it, clients that list level by level would find
//!   nothing below it.

use std::borrow::Cow;

use imap_wire::command::MailboxFacts;
use imap_wire::{MailboxPath, SharedRoot};
use mail_model::{Address, MailboxName, SEPARATOR, SpecialUse};
use mailstore::query::{Listing, MailboxList};

/// The level below which the mailboxes of an account appear.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Prefix {
    /// The personal namespace has it too, because own names must not be mistaken for those of other accounts.
    root: SharedRoot,
    level: Option<MailboxPath>,
}

impl Prefix {
    /// `root` is that of the session.
    pub(super) fn personal(root: &SharedRoot) -> Self {
        let root = root.clone();
        Self { root, level: None }
    }

    pub(super) fn of_owner(root: &SharedRoot, address: &Address) -> Self {
        Self {
            root: root.clone(),
            level: Some(root.shared(address.clone(), None)),
        }
    }

    /// The prefix of the account in which `path` lies, as `path` spells it. `root` is that of the session.
    pub(super) fn of_path(root: &SharedRoot, path: &MailboxPath) -> Self {
        match path.root().zip(path.owner()) {
            Some((spelled_root, owner)) => Self::of_owner(spelled_root, owner),
            None => Self::personal(root),
        }
    }

    /// `None` for the personal namespace.
    pub(super) fn level(&self) -> Option<&MailboxPath> {
        self.level.as_ref()
    }

    /// `None` for the personal namespace.
    pub(super) fn owner(&self) -> Option<&Address> {
        self.level.as_ref()?.owner()
    }

    pub(super) fn join(&self, name: &MailboxName) -> MailboxPath {
        match self.owner() {
            Some(owner) => self.root.shared(owner.clone(), Some(name.clone())),
            None => self.root.personal(name.clone()),
        }
    }

    /// The path for a stored name.
    pub(super) fn path(&self, name: &str) -> Option<MailboxPath> {
        MailboxName::new(name).ok().map(|name| self.join(&name))
    }

    /// The text of [`Self::path`], which is cheaper to build.
    pub(super) fn text<'a>(&self, name: &'a str) -> Cow<'a, str> {
        match &self.level {
            Some(level) => format!("{level}{SEPARATOR}{name}").into(),
            None => self.root.marked_text(name).map_or(Cow::Borrowed(name), Cow::Owned),
        }
    }

    /// Removes from a listing what the client must not see under this prefix.
    pub(super) fn filter(&self, mut listing: Listing) -> Listing {
        if self.level.is_some() {
            listing.uses.clear();
        }
        listing
    }

    /// The attributes of `name` in `list`.
    pub(super) fn listing(&self, list: &MailboxList, name: &str) -> Listing {
        let listing = self.filter(list.listing(name));
        if listing.exists || !has_descendants(list, name) {
            return listing;
        }
        level_listing()
    }

    /// Describes a mailbox of `list` to the filters of NOTIFY and ESEARCH (RFC 5465, section 6).
    pub(super) fn facts<'a>(&self, list: &MailboxList, path: &'a MailboxPath) -> MailboxFacts<'a> {
        let name = path.name().map_or("", MailboxName::as_str);
        let listing = list.listing(name);
        let receives_mail = path.name().is_some_and(MailboxName::is_inbox) || listing.uses.contains(&SpecialUse::Junk);
        MailboxFacts {
            name: path,
            is_inbox: receives_mail && self.level.is_none(),
            is_subscribed: listing.is_subscribed,
            is_hidden: list.hidden_top(name).is_some(),
        }
    }
}

/// The attributes of a level that only leads to mailboxes.
pub(super) fn level_listing() -> Listing {
    Listing {
        exists: true,
        no_select: true,
        has_children: true,
        ..Listing::default()
    }
}

/// The attributes of the shared root while other accounts are below it. `own` are those of the own mailbox of that name.
pub(super) fn root_listing(own: Listing) -> Listing {
    Listing {
        exists: true,
        no_select: own.no_select || !own.exists,
        has_children: true,
        ..own
    }
}

fn has_descendants(list: &MailboxList, name: &str) -> bool {
    let start = format!("{name}{SEPARATOR}");
    // INBOX is first, and the rest is ordered by name.
    let index = (list.mailboxes).partition_point(|info| info.name == "INBOX" || info.name < start);
    let next = list.mailboxes.get(index);
    next.is_some_and(|info| info.name.starts_with(&start))
}
