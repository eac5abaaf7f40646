//! Finds the mailbox that has a name, and the mailboxes that want each other's names.

use std::collections::{BTreeMap, BTreeSet};

use ::mailbox::emails::Catalog;
use mail_model::{MailboxId, MailboxName};
use mailstore::command::MailboxSettings;
use mailstore::query::MailboxProperties;

use super::settings::TOP;

/// A parent and a name. At most one mailbox has both.
#[derive(Default)]
pub(super) struct Place {
    parent: Option<MailboxId>,
    pub(super) leaf: String,
}

impl Place {
    pub(super) fn of(mailbox: &MailboxProperties) -> Self {
        let (parent, leaf) = (mailbox.parent, mailbox.leaf.clone());
        Self { parent, leaf }
    }

    pub(super) fn changed_by(&self, settings: &MailboxSettings) -> Self {
        Self {
            parent: settings.parent.or(self.parent).filter(|id| *id != TOP),
            leaf: settings.leaf.as_ref().unwrap_or(&self.leaf).clone(),
        }
    }

    /// The mailbox that is there, under the name as it is written or as the store normalises it.
    pub(super) fn holder(&self, catalog: &Catalog) -> Option<MailboxId> {
        let named = |leaf: &str| {
            let mut mailboxes = catalog.mailboxes.values();
            mailboxes
                .find(|it| it.parent == self.parent && it.leaf == leaf)
                .map(|it| it.id)
        };
        named(&self.leaf).or_else(|| named(MailboxName::new(&self.leaf).ok()?.leaf()))
    }
}

/// The mailboxes that wait for themselves, directly or not. `waits_for` has the holder of the name that each mailbox wants.
pub(super) fn in_cycles(waits_for: &BTreeMap<MailboxId, MailboxId>) -> BTreeSet<MailboxId> {
    let (mut visited, mut members) = (BTreeSet::new(), BTreeSet::new());
    for start in waits_for.keys() {
        let (mut path, mut next) = (Vec::new(), *start);
        while let Some(holder) = waits_for.get(&next).filter(|_| visited.insert(next)) {
            path.push(next);
            next = *holder;
        }
        members.extend(path.into_iter().skip_while(|id| *id != next));
    }
    members
}
