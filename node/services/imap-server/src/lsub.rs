//! LSUB (RFC 3501, section 6.3.9): subscribed names, and with `%` also the levels above them, as `\Noselect`.

use std::collections::BTreeMap;

use imap_wire::command::ListTarget;
use imap_wire::response::{ListAttribute, write_lsub, write_separator};
use imap_wire::{ListPattern, MailboxPath};
use tokio::task::yield_now;

use super::hierarchy::{IfDown, coverage_of};
use super::limits::NAMES_PER_YIELD;
use super::list::attributes;
use super::outcome::{CommandResult, Done};
use super::session::Session;

impl Session {
    pub(super) async fn lsub(&mut self, target: ListTarget) -> CommandResult {
        let ListTarget::Matching(patterns) = target else {
            write_separator(&mut self.channel.out, "LSUB");
            return Ok(Done::new("that is all"));
        };
        let coverage = |level: &MailboxPath| coverage_of(&patterns, true, level);
        let root = self.machine.shared_root().for_pattern(&patterns[0]);
        let hierarchy = self.hierarchy(root, &coverage, IfDown::UseEarlierList).await?;
        for (path, is_subscribed) in matching_names(hierarchy.subscriptions(), &patterns[0]).await {
            // A subscription outlives its mailbox, and the name is then not selectable.
            let attributes = if is_subscribed && hierarchy.find(&path).is_some() {
                attributes(&hierarchy.listing(&path))
            } else {
                vec![ListAttribute::NoSelect]
            };
            write_lsub(&mut self.channel.out, &attributes, &path, self.machine.encoding());
            self.channel.flush_if_full().await?;
        }
        Ok(Done::new("that is all"))
    }
}

/// The names to show, in order, and whether each is subscribed itself.
pub async fn matching_names(subscriptions: Vec<MailboxPath>, pattern: &ListPattern) -> BTreeMap<MailboxPath, bool> {
    let mut shown = BTreeMap::new();
    for (index, path) in subscriptions.into_iter().enumerate() {
        if index.is_multiple_of(NAMES_PER_YIELD) {
            yield_now().await;
        }
        if pattern.matches(path.as_str()) {
            shown.insert(path, true);
        } else if pattern.has_percent() {
            for ancestor in path.ancestors().filter(|ancestor| pattern.matches(ancestor.as_str())) {
                shown.entry(ancestor).or_insert(false);
            }
        }
    }
    shown
}
