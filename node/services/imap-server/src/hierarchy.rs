//! The mailboxes of all accounts that a command needs, as one hierarchy.
//!
//! Invariant: no owner is left out because its group does not answer. The command then uses an earlier list, or fails.

use std::collections::BTreeSet;

use futures::stream::{self, StreamExt as _, TryStreamExt as _};
use imap_wire::command::Coverage;
use imap_wire::{ListPattern, MailboxPath, SharedRoot};
use mailstore::front::Freshness;
use mailstore::query::{Listing, MailboxInfo, MailboxList};
use mailstore::{Account, StoreError};

use super::error::Failure;
use super::last_lists::LastLists;
use super::limits::OWNER_CONCURRENCY;
use super::prefix::{Prefix, level_listing, root_listing};
use super::resolve::CoverageOf;
use super::session::Session;

/// The mailboxes of one account that the client may list.
pub(super) struct AccountList {
    pub(super) account: Account,
    pub(super) prefix: Prefix,
    pub(super) list: MailboxList,
    /// False if its group is down, and the list is an earlier one.
    pub(super) is_latest: bool,
}

/// What a command does if the group of another account is down.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum IfDown {
    Fail,
    UseEarlierList,
}

/// Some accounts, and the root below which the others appear.
pub(super) struct Hierarchy {
    root: SharedRoot,
    /// Ordered by owner. The client's own is the first.
    pub(super) accounts: Vec<AccountList>,
}

impl Session {
    /// Lists the client's own account, and below `root` the others that a command may concern.
    pub(super) async fn hierarchy(
        &self,
        root: SharedRoot,
        coverage: &CoverageOf<'_>,
        if_down: IfDown,
    ) -> Result<Hierarchy, Failure> {
        let personal = Prefix::personal(self.machine.shared_root());
        let mut accounts = vec![read_list(self.account()?.clone(), personal, None).await?];
        let owners = self.other_accounts(&root, coverage).await?;
        if !owners.is_empty() {
            let last_lists = (if_down == IfDown::UseEarlierList).then_some(&self.context.last_lists);
            accounts.extend(Box::pin(read_lists(owners, last_lists)).await?);
            accounts.sort_by(|a, b| a.prefix.owner().cmp(&b.prefix.owner()));
        }
        Ok(Hierarchy { root, accounts })
    }

    /// Completes the attributes of a name for an unsolicited LIST. An own mailbox with the name of the shared root also has other
    /// accounts below it, and they remain when it is deleted.
    pub(super) async fn with_other_accounts(&self, path: &MailboxPath, listing: Listing) -> Listing {
        let root = self.machine.shared_root();
        if !root.is_at(path) {
            return listing;
        }
        let coverage = |_: &MailboxPath| Coverage::Any;
        let owners = Box::pin(self.other_accounts(root, &coverage)).await;
        if owners.is_ok_and(|owners| owners.is_empty()) {
            return listing;
        }
        root_listing(listing)
    }
}

/// The mailboxes below `level` on which the answer to `patterns` depends. A level is listed only if it has some.
pub(super) fn coverage_of(patterns: &[ListPattern], only_subscribed: bool, level: &MailboxPath) -> Coverage {
    let reaches = |pattern: &ListPattern| {
        pattern.may_match_below(level.as_str())
            || pattern.matches(level.as_str())
            || level.parent().is_some_and(|root| pattern.matches(root.as_str()))
    };
    match patterns.iter().any(reaches) {
        false => Coverage::None,
        true if only_subscribed => Coverage::Subscribed,
        true => Coverage::Any,
    }
}

async fn read_list(
    account: Account,
    prefix: Prefix,
    last_lists: Option<&LastLists>,
) -> Result<AccountList, StoreError> {
    let (list, is_latest) = match last_lists {
        Some(last_lists) => Box::pin(last_lists.read(&account)).await?,
        None => (account.list(Freshness::Latest).await?, true),
    };
    Ok(AccountList {
        account,
        prefix,
        list,
        is_latest,
    })
}

async fn read_lists(
    owners: Vec<(Prefix, Account)>,
    last_lists: Option<&LastLists>,
) -> Result<Vec<AccountList>, StoreError> {
    let mut reads = Vec::new();
    for (prefix, account) in owners {
        reads.push(read_list(account, prefix, last_lists));
    }
    let lists = stream::iter(reads).buffer_unordered(OWNER_CONCURRENCY);
    lists.try_collect().await
}

impl Hierarchy {
    fn account_of(&self, path: &MailboxPath) -> Option<&AccountList> {
        let (accounts, owner) = (&self.accounts, path.owner());
        let index = accounts.binary_search_by(|other| other.prefix.owner().cmp(&owner));
        accounts.get(index.ok()?)
    }

    /// The mailbox that has this path, and its account.
    pub(super) fn find(&self, path: &MailboxPath) -> Option<(&AccountList, &MailboxInfo)> {
        let (name, found) = (path.name()?, self.account_of(path)?);
        Some((found, found.list.by_name(name.as_str())?))
    }

    /// The attributes of a path.
    pub(super) fn listing(&self, path: &MailboxPath) -> Listing {
        let has_mailboxes = |other: &AccountList| other.prefix.level().is_some() && !other.list.mailboxes.is_empty();
        let listing = match (path.name(), self.account_of(path)) {
            (Some(name), Some(found)) => found.prefix.listing(&found.list, name.as_str()),
            (None, Some(found)) if has_mailboxes(found) => level_listing(),
            _ => Listing::default(),
        };
        if self.root.is_at(path) && self.accounts.iter().any(has_mailboxes) {
            return root_listing(listing);
        }
        listing
    }

    /// All subscribed paths.
    pub(super) fn subscriptions(&self) -> Vec<MailboxPath> {
        let mut paths = Vec::new();
        for AccountList { prefix, list, .. } in &self.accounts {
            paths.extend(list.subscriptions.iter().filter_map(|name| prefix.path(name)));
        }
        paths
    }

    /// The levels above the mailboxes of other accounts that are no mailboxes themselves. Only the root may also be an own mailbox.
    pub(super) fn levels(&self) -> BTreeSet<MailboxPath> {
        let mut levels = BTreeSet::new();
        for AccountList { prefix, list, .. } in &self.accounts {
            let Some(level) = prefix.level().filter(|_| !list.mailboxes.is_empty()) else {
                continue;
            };
            levels.extend([self.root.path(), level.clone()]);
            let ancestors = list.mailboxes.iter().flat_map(|info| {
                let ends = info.name.match_indices(mail_model::SEPARATOR);
                ends.map(|(end, _)| &info.name[..end])
            });
            let hidden = BTreeSet::from_iter(ancestors.filter(|name| list.by_name(name).is_none()));
            levels.extend(hidden.into_iter().filter_map(|name| prefix.path(name)));
        }
        levels
    }
}
