//! `filter-mailboxes` (RFC 5465 6, RFC 7377 2.2): how NOTIFY and ESEARCH choose mailboxes.

use std::collections::BTreeMap;

use crate::path::{MailboxPath, SharedRoot};
use crate::refusal::{Parse, RefusalKind};
use crate::syntax::{Cursor, NameUsage, read_mailbox};

/// What decides whether a filter covers a mailbox.
#[derive(Clone, Copy, Debug)]
pub struct MailboxFacts<'a> {
    /// The name of the mailbox.
    pub name: &'a MailboxPath,
    /// Whether mail is delivered to it.
    pub is_inbox: bool,
    /// Whether it is subscribed.
    pub is_subscribed: bool,
    /// Whether wildcards skip it. Filters skip it too, unless it is subscribed or one of them names it or its subtree.
    pub is_hidden: bool,
}

/// Which mailboxes below a level of the shared namespace a command may concern.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Coverage {
    /// None of them.
    None,
    /// Only subscribed ones.
    Subscribed,
    /// Any of them.
    Any,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Filter {
    Selected,
    SelectedDelayed,
    Inboxes,
    Personal,
    Subscribed,
    Subtree,
    SubtreeOne,
    Mailboxes,
}

const COMMON_FILTERS: [(&str, Filter); 6] = [
    ("selected", Filter::Selected),
    ("inboxes", Filter::Inboxes),
    ("personal", Filter::Personal),
    ("subscribed", Filter::Subscribed),
    ("subtree", Filter::Subtree),
    ("mailboxes", Filter::Mailboxes),
];

impl Filter {
    /// Parses a filter and its names. `extra` is the filter that only this command has.
    pub(super) fn read(cursor: &mut Cursor<'_>, extra: (&'static str, Self)) -> Parse<(Self, FilterNames)> {
        let mut choices = COMMON_FILTERS.to_vec();
        choices.push(extra);
        let filter = cursor.one_of(&choices)?;
        let mut names = FilterNames::default();
        if filter.has_names() {
            cursor.space()?;
            match cursor.peek() {
                Some(b'(') => cursor.nonempty_list(|cursor| add_name(cursor, &mut names))?,
                _ => add_name(cursor, &mut names)?,
            }
        }
        Ok((filter, names))
    }

    fn has_names(self) -> bool {
        matches!(self, Self::Subtree | Self::SubtreeOne | Self::Mailboxes)
    }
}

/// The mailboxes that one filter names.
#[derive(Default)]
pub(super) struct FilterNames {
    /// Those of other accounts are below `#shared`, so that a filter matches whichever root the client has used.
    paths: Vec<MailboxPath>,
    /// Whether the client has written `#shared`.
    has_default_root: bool,
}

/// Parses a mailbox name and adds it to `names`. Skips a string that is not a valid mailbox name.
fn add_name(cursor: &mut Cursor<'_>, names: &mut FilterNames) -> Parse<()> {
    let path = match read_mailbox(cursor, NameUsage::Existing) {
        Err(refusal) if refusal.kind == RefusalKind::No => return Ok(()),
        result => result?,
    };
    let default_root = SharedRoot::default();
    names.has_default_root |= path.root() == Some(&default_root);
    names.paths.push(path.with_default_root());
    if path.is_personal() && cursor.shared_root.is_at(&path) {
        names.paths.push(default_root.path());
    }
    Ok(())
}

/// The filters of a command, other than those for the selected mailbox, each with a value.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct MailboxFilters<T> {
    values: BTreeMap<(Filter, Option<MailboxPath>), T>,
    has_default_root: bool,
}

impl<T: Copy + Default> MailboxFilters<T> {
    /// Adds a filter if it is new, and calls `update` on its value for each name.
    pub(super) fn add(&mut self, filter: Filter, names: FilterNames, update: impl Fn(&mut T)) {
        self.has_default_root |= names.has_default_root;
        if !filter.has_names() {
            update(self.values.entry((filter, None)).or_default());
        }
        for name in names.paths {
            update(self.values.entry((filter, Some(name))).or_default());
        }
    }

    /// The root of other accounts in the responses: `#shared` if a filter has used it, and otherwise `configured`.
    pub(super) fn shared_root(&self, configured: &SharedRoot) -> SharedRoot {
        if self.has_default_root {
            return SharedRoot::default();
        }
        configured.clone()
    }

    /// Which mailboxes below `level` the filters may cover. `level` is the shared root or the level of an owner.
    pub(super) fn coverage(&self, level: &MailboxPath) -> Coverage {
        let is_related =
            |name: &MailboxPath| !name.is_personal() && (level.owner().zip(name.owner())).is_none_or(|(a, b)| a == b);
        if self
            .values
            .keys()
            .any(|(_, name)| name.as_ref().is_some_and(is_related))
        {
            Coverage::Any
        } else if self.values.contains_key(&(Filter::Subscribed, None)) {
            Coverage::Subscribed
        } else {
            Coverage::None
        }
    }

    /// Returns the values of the filters that cover `mailbox`, narrowest first.
    pub(super) fn covering(&self, mailbox: MailboxFacts<'_>) -> Vec<T> {
        let mut values: Vec<T> = Vec::new();
        for (filter, levels) in [
            (Filter::Mailboxes, 1),
            (Filter::SubtreeOne, 2),
            (Filter::Subtree, usize::MAX),
        ] {
            let names = std::iter::successors(Some(mailbox.name.with_default_root()), MailboxPath::parent).take(levels);
            values.extend(names.filter_map(|name| self.values.get(&(filter, Some(name))).copied()));
        }
        if mailbox.is_hidden && !mailbox.is_subscribed && values.is_empty() {
            return values;
        }
        let classes = [
            mailbox.is_inbox.then_some(Filter::Inboxes),
            mailbox.is_subscribed.then_some(Filter::Subscribed),
            mailbox.name.is_personal().then_some(Filter::Personal),
        ];
        let classes = classes.into_iter().flatten();
        values.extend(classes.filter_map(|filter| self.values.get(&(filter, None)).copied()));
        values
    }
}
