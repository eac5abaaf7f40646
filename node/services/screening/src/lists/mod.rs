//! The allow and deny lists: the personal list of each account, the list of the site, and the lists that the site subscribes to.
//!
//! Invariants
//! - For each recipient, the first list with a matching rule decides, in that order. Only that rule counts a hit, once per
//!   message.
//! - No list matches everybody (incident i25).

mod breadth;
mod editing;
pub mod limits;
mod pattern;
mod personal;
mod reading;
mod rules;
mod site;
mod subscribed;
mod table;

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::SystemTime;

use cluster_config::Subscription;
use cluster_config::admin::{Effect, SubscriptionRow};
use cluster_directory::{Directory, RuleEffect};
use futures::future::{BoxFuture, join_all};
use mail_message::{Author, authors};
use mail_model::{AccountId, ReversePath};
use metrics::counter;
use node_base::clock::now_ms;
use node_base::worker::Worker;

pub use self::editing::{SetRuleError, set_rule};
pub use self::pattern::{InvalidPattern, Pattern};
use self::personal::OwnerChanges;
pub use self::personal::PersonalList;
pub use self::rules::RuleFollower;
use self::rules::{Rules, Tables};
pub use self::site::SiteRules;
use self::subscribed::SubscribedList;
use self::table::{MatchInput, Table};
use super::senders::Identity;
use super::{Action, Envelope, Finding, Ground, Scope};
use crate::Screening;

/// All lists of one node.
#[derive(Default)]
pub struct Lists {
    /// This node's cache of the rules, and their unreported hits.
    pub rules: Rules,
    /// The subscribed lists, in the order of the cluster file.
    subscribed: Vec<Arc<SubscribedList>>,
    owner_changes: OwnerChanges,
}

/// Which list a rule is in.
#[derive(Clone, Copy)]
enum Source<'l> {
    /// The list of an account, or with `None` the list of the site.
    Local(Option<AccountId>),
    Subscribed(&'l SubscribedList),
}

impl Lists {
    /// Opens the subscribed lists. Blocks.
    pub fn open<'c>(subscriptions: impl Iterator<Item = &'c Subscription>, state_dir: &Path) -> Self {
        let dir = &state_dir.join("lists");
        let open = |config: &Subscription| Arc::new(SubscribedList::open(config.clone(), dir));
        Self {
            rules: Rules::default(),
            subscribed: subscriptions.map(open).collect(),
            owner_changes: OwnerChanges::default(),
        }
    }

    /// Whether it is certain that no rule can match any message.
    pub(super) fn is_known_empty(&self) -> bool {
        self.subscribed.is_empty() && self.rules.is_empty()
    }

    /// Returns at most one finding per recipient. Without an `identity` nothing was checked, and every sender is trusted.
    pub(super) async fn judge(
        &self,
        directory: &Directory,
        envelope: &Envelope,
        header: &[u8],
        identity: Option<&Identity>,
    ) -> Vec<Finding> {
        match self.rules.current(directory).await {
            Ok(tables) => self.judge_with_tables(&tables, envelope, header, identity),
            Err(error) => vec![finding(Action::Defer, error.to_string(), Scope::All)],
        }
    }

    fn judge_with_tables(
        &self,
        tables: &Tables,
        envelope: &Envelope,
        header: &[u8],
        identity: Option<&Identity>,
    ) -> Vec<Finding> {
        let local_list = |owner| Some((Source::Local(owner), tables.by_owner.get(&owner)?));
        let accounts = BTreeSet::from_iter(envelope.recipients.iter().flat_map(super::Recipient::list_owners));
        let entries = Vec::from_iter(self.subscribed.iter().map(|list| list.entries()));
        let subscribed = self.subscribed.iter().zip(&entries);
        let lists: Vec<(Source<'_>, &Table)> = (accounts.into_iter().map(Some).chain([None]).filter_map(local_list))
            .chain(subscribed.map(|(list, entries)| (Source::Subscribed(list), &entries.table)))
            .collect();
        let names = BTreeSet::from_iter(lists.iter().flat_map(|(_, table)| table.field_names()));
        let input = match_input(envelope, header, &Vec::from_iter(names), identity);
        let (mut undecided, now_ms) = (BTreeSet::from_iter(0..envelope.recipients.len()), now_ms());
        let mut findings = Vec::new();
        let decisions = lists
            .iter()
            .filter_map(|(source, table)| Some((*source, table.decide(&input, now_ms)?)));
        let mut decisions = Vec::from_iter(decisions);
        // Personal lists come first. Forwarded mail passes through several personal lists, and the strictest one decides.
        decisions.sort_by_key(|(source, (_, effect))| match (source, effect) {
            (Source::Local(Some(_)), RuleEffect::Deny) => 0,
            (Source::Local(Some(_)), RuleEffect::Junk) => 1,
            (Source::Local(Some(_)), RuleEffect::Allow) => 2,
            (Source::Local(None) | Source::Subscribed(_), _) => 3,
        });
        for (source, (pattern, effect)) in decisions {
            let is_covered = |index: &usize| match source {
                Source::Local(Some(owner)) => envelope.recipients[*index]
                    .list_owners()
                    .any(|local_list| local_list == owner),
                Source::Local(None) | Source::Subscribed(_) => true,
            };
            let indexes = BTreeSet::from_iter(undecided.extract_if(.., is_covered));
            if indexes.is_empty() {
                continue;
            }
            if !envelope.is_dry_run {
                self.count_hit(source, pattern, effect);
            }
            findings.push(source.finding(pattern, effect, Scope::Only(indexes)));
        }
        findings
    }

    fn count_hit(&self, source: Source<'_>, pattern: &Pattern, effect: RuleEffect) {
        match source {
            Source::Local(owner) => self.rules.record_hit(owner, pattern),
            Source::Subscribed(list) => drop(list.hits.fetch_add(1, Ordering::Relaxed)),
        }
        counter!("holdfast_list_hits_total", "effect" => to_admin_effect(effect).to_string()).increment(1);
    }

    /// Returns the status of the subscribed lists on the named node.
    pub fn subscriptions(&self, node: &str) -> Vec<SubscriptionRow> {
        let now = SystemTime::now();
        self.subscribed.iter().map(|list| list.row(node, now)).collect()
    }

    /// Returns the warnings of the subscribed lists, as sentences.
    pub(super) fn problems(&self, node: &str) -> impl Iterator<Item = String> {
        let warning = |row: SubscriptionRow| Some(format!("at {} the list {} {}", row.node, row.name, row.warning?));
        self.subscriptions(node).into_iter().filter_map(warning)
    }
}

impl Source<'_> {
    fn finding(self, pattern: &Pattern, effect: RuleEffect, scope: Scope) -> Finding {
        let list = match self {
            Self::Local(Some(_)) => "the recipient's list".to_owned(),
            Self::Local(None) => "the site's list".to_owned(),
            Self::Subscribed(list) => format!("the list {}", list.config.name),
        };
        let action = match effect {
            RuleEffect::Allow => Action::Allow,
            RuleEffect::Junk => Action::Junk,
            RuleEffect::Deny => Action::Refuse,
        };
        let mut finding = finding(
            action,
            format!("{list} says {} {pattern}", to_admin_effect(effect)),
            scope,
        );
        if let Self::Local(Some(owner)) = self {
            finding.ground = Ground::AccountRule(owner);
        }
        finding
    }
}

fn finding(action: Action, reason: String, scope: Scope) -> Finding {
    Finding {
        step: "lists".to_owned(),
        action,
        ground: Ground::Rule,
        reason,
        fields: String::new(),
        scope,
    }
}

fn match_input(envelope: &Envelope, header: &[u8], names: &[&str], identity: Option<&Identity>) -> MatchInput {
    let mut input = MatchInput::default();
    if let ReversePath::Mailbox(sender) = &envelope.sender
        && let Some(sender) = sender.address()
    {
        input.add_sender(&sender, identity.is_none_or(|identity| identity.is_sender_confirmed));
    }
    for author in authors(header) {
        if let Author::Address(author) = author {
            let confirms =
                |identity: &Identity| identity.is_author_confirmed && identity.author.as_ref() == Some(&author);
            input.add_sender(&author, identity.is_none_or(confirms));
        }
    }
    if let Some(client) = envelope.client.filter(|_| envelope.is_direct) {
        input.add_client(client);
    }
    input.add_fields(header, names);
    input
}

/// Converts an effect to the type that administrators see.
pub fn to_admin_effect(effect: RuleEffect) -> Effect {
    match effect {
        RuleEffect::Allow => Effect::Allow,
        RuleEffect::Junk => Effect::Junk,
        RuleEffect::Deny => Effect::Deny,
    }
}

/// Keeps the subscribed lists up to date.
pub struct Subscriber(pub Screening);

impl Worker for Subscriber {
    const NAME: &'static str = "subscriptions";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let lists = &self.0.lists().subscribed;
            join_all(lists.iter().cloned().map(SubscribedList::refresh_loop)).await;
        })
    }
}
