//! LSUB (RFC 3501, section 6.3.9): subscribed names, and with `%` also the levels above them, as `\Noselect`.

use std::collections::{BTreeMap, HashMap};

use imap_wire::ListPattern;
use imap_wire::command::ListTarget;
use imap_wire::response::{ListAttribute, write_lsub, write_separator};
use mail_model::MailboxName;
use mailstore::front::Freshness;
use mailstore::query::{MailboxInfo, MailboxList};
use tokio::task::yield_now;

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
        let mailbox_list = self.account()?.list(Freshness::Latest).await?;
        for (name, attributes) in matching_names(&mailbox_list, &patterns[0]).await {
            write_lsub(&mut self.channel.out, &attributes, &name, self.machine.encoding());
            self.channel.flush_if_full().await?;
        }
        Ok(Done::new("that is all"))
    }
}

/// The names to show, each once, in order.
async fn matching_names(
    mailbox_list: &MailboxList,
    pattern: &ListPattern,
) -> BTreeMap<MailboxName, Vec<ListAttribute>> {
    let by_name: HashMap<&str, &MailboxInfo> = mailbox_list
        .mailboxes
        .iter()
        .map(|info| (info.name.as_str(), info))
        .collect();
    let mut shown = BTreeMap::new();
    let names = mailbox_list
        .subscriptions
        .iter()
        .filter_map(|name| MailboxName::new(name).ok());
    for (index, name) in names.enumerate() {
        if index.is_multiple_of(NAMES_PER_YIELD) {
            yield_now().await;
        }
        if pattern.matches(name.as_str()) {
            // A subscription outlives its mailbox, and the name is then not selectable.
            let mailbox = by_name.get(name.as_str());
            let attributes =
                mailbox.map_or_else(|| vec![ListAttribute::NoSelect], |info| attributes(mailbox_list, info));
            shown.insert(name, attributes);
        } else if pattern.has_percent() {
            let ancestor = std::iter::successors(name.parent(), MailboxName::parent);
            for ancestor in ancestor.filter(|ancestor| pattern.matches(ancestor.as_str())) {
                shown.entry(ancestor).or_insert_with(|| vec![ListAttribute::NoSelect]);
            }
        }
    }
    shown
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn shown(subscriptions: &[&str], pattern: &str) -> Vec<String> {
        let mailbox_list = MailboxList {
            mailboxes: Vec::new(),
            subscriptions: subscriptions.iter().map(|name| (*name).to_owned()).collect(),
            parents: std::collections::BTreeSet::new(),
            special_use_mailboxes: None,
        };
        let found = matching_names(&mailbox_list, &ListPattern::new(pattern).unwrap()).await;
        found.keys().map(|name| name.as_str().to_owned()).collect()
    }

    #[tokio::test]
    async fn percent_lists_the_parent_of_a_subscribed_name() {
        let names = ["foo/bar", "foo/baz/deep", "other"];
        assert_eq!(shown(&names, "%").await, ["foo", "other"]);
        assert_eq!(shown(&names, "foo/%").await, ["foo/bar", "foo/baz"]);
        assert_eq!(shown(&names, "%/%").await, ["foo/bar", "foo/baz"]);
    }

    #[tokio::test]
    async fn without_percent_only_subscribed_names_are_shown() {
        let names = ["foo/bar", "other"];
        assert_eq!(shown(&names, "*").await, ["foo/bar", "other"]);
        assert_eq!(shown(&names, "foo").await, [""; 0]);
        assert_eq!(shown(&names, "foo*").await, ["foo/bar"]);
    }
}
