//! How the mailboxes of one account appear to the client: under which names, and with which attributes.
//!
//! Invariants
//! - Another account shows no special uses, or clients would file their own sent and deleted mail there.
//! - A hidden mailbox above a visible one is a level with `\Noselect`. Without it, clients that list level by level would find
//!   nothing below it.

use std::borrow::Cow;

use imap_wire::MailboxPath;
use imap_wire::command::MailboxFacts;
use mail_model::{Address, MailboxName, SEPARATOR, SpecialUse};
use mailstore::query::{Listing, MailboxList};

/// The level below which the mailboxes of an account appear. The default is the personal namespace, which sorts first.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Prefix(Option<MailboxPath>);

impl Prefix {
    pub(super) fn of_owner(address: &Address) -> Self {
        Self(Some(MailboxPath::shared(address, None)))
    }

    /// The prefix of the account in which `path` lies.
    pub(super) fn of_path(path: &MailboxPath) -> Self {
        path.owner().map(Self::of_owner).unwrap_or_default()
    }

    /// `None` for the personal namespace.
    pub(super) fn level(&self) -> Option<&MailboxPath> {
        self.0.as_ref()
    }

    pub(super) fn join(&self, name: &MailboxName) -> MailboxPath {
        match &self.0 {
            Some(level) => level.with_name(name.clone()),
            None => name.clone().into(),
        }
    }

    /// The path for a stored name.
    pub(super) fn path(&self, name: &str) -> Option<MailboxPath> {
        MailboxName::new(name).ok().map(|name| self.join(&name))
    }

    /// The text of [`Self::path`], which is cheaper to build.
    pub(super) fn text<'a>(&self, name: &'a str) -> Cow<'a, str> {
        match &self.0 {
            Some(level) => format!("{level}{SEPARATOR}{name}").into(),
            None => name.into(),
        }
    }

    /// Removes from a listing what the client must not see under this prefix.
    pub(super) fn filter(&self, mut listing: Listing) -> Listing {
        if self.0.is_some() {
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
            is_inbox: receives_mail && self.0.is_none(),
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

fn has_descendants(list: &MailboxList, name: &str) -> bool {
    let start = format!("{name}{SEPARATOR}");
    // INBOX is first, and the rest is ordered by name.
    let index = (list.mailboxes).partition_point(|info| info.name == "INBOX" || info.name < start);
    let next = list.mailboxes.get(index);
    next.is_some_and(|info| info.name.starts_with(&start))
}
