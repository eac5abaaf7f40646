//! LIST (RFC 3501, section 6.3.8; CHILDREN, RFC 3348; SPECIAL-USE, RFC 6154; LIST-EXTENDED, RFC 5258; LIST-STATUS, RFC 5819;
//! LIST-METADATA, RFC 9590).
//! Levels of the hierarchy that hold no messages are mailboxes here too, with `\Noselect`, so that each name that `%` can match
//! is in the list. A pattern finds hidden restored mailboxes only if it spells out their first level (incident i14).

use std::collections::{BTreeMap, HashMap, HashSet};

use bytes::BytesMut;
use imap_wire::command::{EntryRequest, ListCommand, ListOptions, ListTarget};
use imap_wire::response::{
    ListAttribute, write_list, write_list_with_childinfo, write_list_with_old_name, write_separator,
};
use imap_wire::{Encoding, ListPattern};
use mail_model::MailboxName;
use mailstore::Rejection;
use mailstore::front::Freshness;
use mailstore::query::{Listing, MailboxInfo, MailboxList};
use tokio::task::yield_now;

use super::error::Failure;
use super::limits::NAMES_PER_YIELD;
use super::outcome::{CommandResult, Done};
use super::session::Session;

/// One name in the response.
#[derive(Default)]
struct ListEntry<'a> {
    /// `None` if the mailbox does not exist: a subscription outlives its mailbox.
    info: Option<&'a MailboxInfo>,
    /// The name itself meets the selection options.
    is_selected: bool,
    /// A descendant meets the selection options.
    has_childinfo: bool,
}

impl Session {
    pub(super) async fn list(&mut self, ListCommand { target, options }: ListCommand) -> CommandResult {
        let ListTarget::Matching(patterns) = target else {
            write_separator(&mut self.channel.out, "LIST");
            return Ok(Done::new("that is all"));
        };
        let entries = EntryRequest {
            names: options.metadata.clone(),
            ..EntryRequest::default()
        };
        if !entries.names.is_empty() {
            self.check_metadata()?;
        }
        let mailbox_list = self.account()?.list(Freshness::Latest).await?;
        let listed = if options.only_subscribed {
            matching_subscriptions(&mailbox_list, &patterns, &options).await
        } else {
            matching_mailboxes(&mailbox_list, &patterns, &options).await
        };
        let subscriptions = mailbox_list.subscriptions.iter().filter(|_| options.marks_subscribed);
        let subscribed: HashSet<&str> = subscriptions.map(String::as_str).collect();
        for (name, listed) in listed {
            let mut attributes = listed.info.map_or_else(
                || vec![ListAttribute::NonExistent],
                |info| attributes(&mailbox_list, info),
            );
            attributes.extend(subscribed.contains(name.as_str()).then_some(ListAttribute::Subscribed));
            let write = if listed.has_childinfo {
                write_list_with_childinfo
            } else {
                write_list
            };
            write(&mut self.channel.out, &attributes, &name, self.machine.encoding());
            let has_status = |info: &&MailboxInfo| !options.status.is_empty() && listed.is_selected && !info.no_select;
            if let Some(info) = listed.info.filter(has_status) {
                self.channel.check()?;
                match self.report_status(&name, info, &options.status).await {
                    // The mailbox was deleted meanwhile (RFC 5819, section 2).
                    Err(Failure::Store(error)) if error.rejection() == Some(Rejection::NoSuchMailbox) => {}
                    reported => reported?,
                }
            }
            if let Some(info) = listed.info.filter(|_| listed.is_selected && !entries.names.is_empty()) {
                self.channel.check()?;
                self.report_entries(Some((&name, info.id)), &entries, &[]).await?;
            }
            self.channel.flush_if_full().await?;
        }
        Ok(Done::new("that is all"))
    }
}

async fn matching_mailboxes<'a>(
    mailbox_list: &'a MailboxList,
    patterns: &[ListPattern],
    options: &ListOptions,
) -> Vec<(MailboxName, ListEntry<'a>)> {
    let mut matcher = Matcher {
        patterns,
        match_count: 0,
    };
    let mut listed = Vec::new();
    for info in &mailbox_list.mailboxes {
        if has_wanted_use(mailbox_list, Some(info), options)
            && matcher
                .matches_from(mailbox_list.hidden_top(&info.name), &info.name)
                .await
            && let Ok(name) = MailboxName::new(&info.name)
        {
            let (info, meets_selection, has_childinfo) = (Some(info), true, false);
            listed.push((
                name,
                ListEntry {
                    info,
                    is_selected: meets_selection,
                    has_childinfo,
                },
            ));
        }
    }
    listed
}

/// Lists subscribed names. With RECURSIVEMATCH, a matching parent is listed for subscribed descendants that no pattern matches
/// (RFC 5258, section 3.5).
async fn matching_subscriptions<'a>(
    mailbox_list: &'a MailboxList,
    patterns: &[ListPattern],
    options: &ListOptions,
) -> Vec<(MailboxName, ListEntry<'a>)> {
    let by_name: HashMap<&str, &MailboxInfo> = mailbox_list
        .mailboxes
        .iter()
        .map(|info| (info.name.as_str(), info))
        .collect();
    let info_of = |name: &MailboxName| by_name.get(name.as_str()).copied();
    let names = mailbox_list
        .subscriptions
        .iter()
        .filter_map(|name| MailboxName::new(name).ok());
    let subscribed: Vec<_> = names
        .filter(|name| has_wanted_use(mailbox_list, info_of(name), options))
        .collect();
    let ancestors =
        |name: &MailboxName| std::iter::successors(name.parent().filter(|_| options.recursive), MailboxName::parent);
    let mut matcher = Matcher {
        patterns,
        match_count: 0,
    };
    let mut listed: BTreeMap<MailboxName, ListEntry<'_>> = BTreeMap::new();
    for name in &subscribed {
        if matcher.matches(name.as_str()).await {
            listed.entry(name.clone()).or_default().is_selected = true;
            continue;
        }
        for parent in ancestors(name) {
            if matcher.matches(parent.as_str()).await {
                listed.entry(parent).or_default();
            }
        }
    }
    for parent in subscribed.iter().flat_map(ancestors) {
        listed.entry(parent).and_modify(|listed| listed.has_childinfo = true);
    }
    listed.iter_mut().for_each(|(name, listed)| listed.info = info_of(name));
    listed.into_iter().collect()
}

fn has_wanted_use(mailbox_list: &MailboxList, info: Option<&MailboxInfo>, options: &ListOptions) -> bool {
    !options.only_special || info.is_some_and(|info| mailbox_list.uses_of(info).next().is_some())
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

/// The LIST and LSUB attributes of a mailbox in `mailbox_list`.
pub(super) fn attributes(mailbox_list: &MailboxList, info: &MailboxInfo) -> Vec<ListAttribute> {
    attributes_of(&mailbox_list.listing(&info.name))
}

/// The attributes of a listing, without `\Subscribed`, which LIST returns only on request.
fn attributes_of(listing: &Listing) -> Vec<ListAttribute> {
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
    name: &MailboxName,
    old_name: Option<&str>,
    encoding: Encoding,
) {
    let mut attributes = attributes_of(listing);
    attributes.extend(listing.is_subscribed.then_some(ListAttribute::Subscribed));
    write_list_with_old_name(out, &attributes, name, old_name, encoding);
}
