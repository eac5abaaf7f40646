//! LIST (RFC 3501, section 6.3.8; CHILDREN, RFC 3348; SPECIAL-USE, RFC 6154; LIST-EXTENDED, RFC 5258; LIST-STATUS, RFC 5819;
//! LIST-MYRIGHTS, RFC 8440; LIST-METADATA, RFC 9590).
//! Levels of the hierarchy that hold no messages are mailboxes here too, with `\Noselect`, so that each name that `%` can match
//! is in the list. A pattern finds hidden restored mailboxes only if it spells out their first level (incident i14).

use std::collections::BTreeMap;

use bytes::BytesMut;
use imap_wire::command::{Coverage, EntryRequest, ListCommand, ListOptions, ListTarget};
use imap_wire::response::{
    ListAttribute, write_list, write_list_with_childinfo, write_list_with_old_name, write_my_rights, write_separator,
};
use imap_wire::{Encoding, ListPattern, MailboxPath, SharedRoot};
use mail_model::Rights;
use mailstore::Rejection;
use mailstore::query::{Listing, MailboxInfo};
use tokio::task::yield_now;

use super::error::Failure;
use super::hierarchy::{AccountList, Hierarchy, IfDown, coverage_of};
use super::limits::NAMES_PER_YIELD;
use super::outcome::{CommandResult, Done};
use super::session::Session;

/// Why a name is in the response.
#[derive(Clone, Copy, Default)]
struct Match {
    /// The name itself meets the selection options.
    is_selected: bool,
    /// A descendant meets the selection options.
    has_childinfo: bool,
}

impl Match {
    const SELECTED: Self = Self {
        is_selected: true,
        has_childinfo: false,
    };
}

impl Session {
    pub(super) async fn list(&mut self, ListCommand { target, options }: ListCommand) -> CommandResult {
        let ListTarget::Matching(patterns) = target else {
            write_separator(&mut self.channel.out, "LIST");
            return Ok(Done::new("that is all"));
        };
        if !options.metadata.is_empty() {
            self.check_metadata()?;
        }
        if options.my_rights && !self.offers_sharing() {
            return Err(Failure::Bad("MYRIGHTS needs an upgrade of the server"));
        }
        let root = self.machine.shared_root().clone();
        let (below_configured, below_default): (Vec<_>, Vec<_>) = patterns
            .into_iter()
            .partition(|pattern| root.for_pattern(pattern) == root);
        if !below_configured.is_empty() {
            self.list_matching(root, &below_configured, &options).await?;
        }
        if !below_default.is_empty() {
            self.list_matching(SharedRoot::default(), &below_default, &options)
                .await?;
        }
        Ok(Done::new("that is all"))
    }

    /// Sends the names that match `patterns`, with other accounts below `root`.
    async fn list_matching(
        &mut self,
        root: SharedRoot,
        patterns: &[ListPattern],
        options: &ListOptions,
    ) -> Result<(), Failure> {
        let coverage = |level: &MailboxPath| {
            if options.only_special {
                Coverage::None
            } else {
                coverage_of(patterns, options.only_subscribed, level)
            }
        };
        let hierarchy = self.hierarchy(root, &coverage, IfDown::UseEarlierList).await?;
        let listed = if options.only_subscribed {
            matching_subscriptions(&hierarchy, patterns, options).await
        } else {
            matching_mailboxes(&hierarchy, patterns, options).await
        };
        for (path, reason) in listed {
            let (mut listing, found) = (hierarchy.listing(&path), hierarchy.find(&path));
            // A mailbox without STATUS has to be marked (RFC 5819, section 2).
            let is_unreadable = found.is_some_and(|(_, info)| !info.rights().contains(Rights::READ));
            listing.no_select |= is_unreadable && !options.status.is_empty();
            let mut attributes = attributes(&listing);
            attributes.extend((options.marks_subscribed && listing.is_subscribed).then_some(ListAttribute::Subscribed));
            let write = if reason.has_childinfo {
                write_list_with_childinfo
            } else {
                write_list
            };
            write(&mut self.channel.out, &attributes, &path, self.machine.encoding());
            if let Some(mailbox) = found.filter(|_| reason.is_selected) {
                self.report_returned_data(&path, mailbox, options, !listing.no_select)
                    .await?;
            }
            self.channel.flush_if_full().await?;
        }
        Ok(())
    }

    /// Sends what the return options ask for about one mailbox. STATUS and METADATA are omitted while its group is down (RFC 5819,
    /// section 2).
    async fn report_returned_data(
        &mut self,
        path: &MailboxPath,
        (source, info): (&AccountList, &MailboxInfo),
        options: &ListOptions,
        is_selectable: bool,
    ) -> Result<(), Failure> {
        let account = &source.account;
        if source.is_latest && is_selectable && !options.status.is_empty() {
            self.channel.check()?;
            match self.report_status(path, (account, info), &options.status).await {
                // The mailbox was deleted meanwhile (RFC 5819, section 2).
                Err(Failure::Store(error)) if error.rejection() == Some(Rejection::NoSuchMailbox) => {}
                reported => reported?,
            }
        }
        if options.my_rights {
            write_my_rights(&mut self.channel.out, path, info.rights(), self.machine.encoding());
        }
        if source.is_latest && !options.metadata.is_empty() {
            self.channel.check()?;
            let entries = EntryRequest {
                names: options.metadata.clone(),
                ..EntryRequest::default()
            };
            self.report_entries(account, Some((path, info)), &entries, &[]).await?;
        }
        Ok(())
    }
}

async fn matching_mailboxes(
    hierarchy: &Hierarchy,
    patterns: &[ListPattern],
    options: &ListOptions,
) -> Vec<(MailboxPath, Match)> {
    let mut matcher = Matcher {
        patterns,
        match_count: 0,
    };
    let mut listed: Vec<(MailboxPath, Match)> = Vec::new();
    for AccountList { prefix, list, .. } in &hierarchy.accounts {
        for info in &list.mailboxes {
            let hidden_top = list.hidden_top(&info.name).map(|top| prefix.text(top));
            if (!options.only_special || list.uses_of(info).next().is_some())
                && matcher
                    .matches_from(hidden_top.as_deref(), &prefix.text(&info.name))
                    .await
                && let Some(path) = prefix.path(&info.name)
            {
                listed.push((path, Match::SELECTED));
            }
        }
    }
    for level in hierarchy.levels() {
        let is_listed = level.is_personal() && listed.iter().any(|(path, _)| *path == level);
        if !is_listed && matcher.matches(level.as_str()).await {
            listed.push((level, Match::SELECTED));
        }
    }
    // Some clients need a parent before its children. Own mailboxes come first, and keep their order.
    listed.sort_by(|(a, _), (b, _)| (!a.is_personal()).then_some(a).cmp(&(!b.is_personal()).then_some(b)));
    listed
}

/// Lists subscribed names. With RECURSIVEMATCH, a matching parent is listed for subscribed descendants that no pattern matches
/// (RFC 5258, section 3.5).
async fn matching_subscriptions(
    hierarchy: &Hierarchy,
    patterns: &[ListPattern],
    options: &ListOptions,
) -> Vec<(MailboxPath, Match)> {
    let mut subscribed = hierarchy.subscriptions();
    subscribed.retain(|path| !options.only_special || !hierarchy.listing(path).uses.is_empty());
    let ancestors = |path: &MailboxPath| path.ancestors().take_while(|_| options.recursive);
    let mut matcher = Matcher {
        patterns,
        match_count: 0,
    };
    let mut listed: BTreeMap<MailboxPath, Match> = BTreeMap::new();
    for path in &subscribed {
        if matcher.matches(path.as_str()).await {
            listed.entry(path.clone()).or_default().is_selected = true;
            continue;
        }
        for parent in Vec::from_iter(ancestors(path)) {
            if matcher.matches(parent.as_str()).await {
                listed.entry(parent).or_default();
            }
        }
    }
    for parent in subscribed.iter().flat_map(ancestors) {
        listed.entry(parent).and_modify(|listed| listed.has_childinfo = true);
    }
    listed.into_iter().collect()
}

/// Matches names against patterns, and yields periodically.
struct Matcher<'a> {
    patterns: &'a [ListPattern],
    match_count: usize,
}

impl Matcher<'_> {
    async fn matches(&mut self, name: &str) -> bool {
        self.matches_from(None, name).await
    }

    /// Like `matches`, but uses only the patterns that begin with `prefix`.
    async fn matches_from(&mut self, prefix: Option<&str>, name: &str) -> bool {
        for pattern in self.patterns {
            self.match_count += 1;
            if self.match_count.is_multiple_of(NAMES_PER_YIELD) {
                yield_now().await;
            }
            if prefix.is_none_or(|text| pattern.begins_with(text)) && pattern.matches(name) {
                return true;
            }
        }
        false
    }
}

/// The attributes of a listing, without `\Subscribed`, which LIST returns only on request.
pub(super) fn attributes(listing: &Listing) -> Vec<ListAttribute> {
    if !listing.exists {
        return vec![ListAttribute::NonExistent];
    }
    let no_select = listing.no_select.then_some(ListAttribute::NoSelect);
    let children = if listing.has_children {
        ListAttribute::HasChildren
    } else {
        ListAttribute::HasNoChildren
    };
    let special_uses = listing.uses.iter().copied().map(ListAttribute::SpecialUse);
    no_select.into_iter().chain([children]).chain(special_uses).collect()
}

/// Writes an unsolicited LIST response, with all attributes.
pub(super) fn write_listing(
    out: &mut BytesMut,
    listing: &Listing,
    name: &MailboxPath,
    old_name: Option<&str>,
    encoding: Encoding,
) {
    let mut attributes = attributes(listing);
    attributes.extend(listing.is_subscribed.then_some(ListAttribute::Subscribed));
    write_list_with_old_name(out, &attributes, name, old_name, encoding);
}
