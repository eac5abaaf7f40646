//! Computes the differences between two snapshots of a watch. Pure functions.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{EntryName, MailboxId, MailboxName, ModSeq, Rights, SpecialUse};

use super::Change;
use super::tracker::MailboxesSnapshot;
use crate::query::MailboxInfo;
use crate::state::TOP;

/// Returns all changes. Names come first, so that a client learns of a mailbox before its messages.
pub(super) fn between(old: &MailboxesSnapshot, new: &MailboxesSnapshot) -> Vec<Change> {
    let mut changes = name_changes(old, new);
    let [before, after] = [old, new].map(|snapshot| snapshot.list.subscriptions.iter().collect::<BTreeSet<_>>());
    let subscriptions = before.symmetric_difference(&after);
    changes.extend(subscriptions.filter_map(|name| MailboxName::new(name).ok().map(Change::Subscription)));
    for info in &new.list.mailboxes {
        let before = old
            .mailbox(info.id)
            .filter(|before| before.name == info.name && !before.no_select);
        changes.extend(message_change(before, info));
    }
    if let (Some(before), Some(after)) = (&old.entries, &new.entries) {
        for id in new.list.mailboxes.iter().map(|info| info.id).chain([TOP]) {
            let mut names = changed_entries(before.get(&id), after.get(&id));
            names.extend((uses(old, id) != uses(new, id)).then(EntryName::special_use));
            changes.extend(entries_change(new, id, names));
        }
    }
    changes
}

/// Returns name changes in this order: deleted names, renamed names, and then new names together with the parents of deleted and
/// new ones. So a name is freed before another mailbox takes it.
fn name_changes(old: &MailboxesSnapshot, new: &MailboxesSnapshot) -> Vec<Change> {
    let is_gone = |info: &&MailboxInfo| new.mailbox(info.id).is_none();
    let deleted: BTreeSet<_> = old.list.mailboxes.iter().filter(is_gone).filter_map(name_of).collect();
    let is_new = |info: &&MailboxInfo| {
        old.mailbox(info.id)
            .is_none_or(|before| before.no_select != info.no_select)
    };
    let mut new_and_parent_names: BTreeSet<_> = new.list.mailboxes.iter().filter(is_new).filter_map(name_of).collect();
    let parents: Vec<_> = deleted
        .iter()
        .chain(&new_and_parent_names)
        .filter_map(MailboxName::parent)
        .collect();
    new_and_parent_names.extend(parents);
    new_and_parent_names.retain(|name| !deleted.contains(name));
    let renamed = new.list.mailboxes.iter().filter_map(|info| {
        let before = old.mailbox(info.id).filter(|before| before.name != info.name)?;
        let (from, to) = (name_of(before)?, name_of(info)?);
        let follows_parent = from.leaf() == to.leaf() && parent_id(old, &from) == parent_id(new, &to);
        Some(Change::Renamed {
            from,
            to,
            follows_parent,
        })
    });
    let deleted = deleted.into_iter().rev().map(Change::Name);
    deleted
        .chain(renamed)
        .chain(new_and_parent_names.into_iter().map(Change::Name))
        .collect()
}

pub(super) fn message_change(before: Option<&MailboxInfo>, current: &MailboxInfo) -> Option<Change> {
    let has_changed = before.is_none_or(|before| before.highest_modseq != current.highest_modseq);
    (has_changed && !current.no_select && current.rights().contains(Rights::READ)).then(|| Change::Messages {
        mailbox: current.id,
        before: before.cloned(),
    })
}

/// The entries of one mailbox that were set or removed.
pub(super) fn changed_entries(
    old: Option<&BTreeMap<EntryName, ModSeq>>,
    new: Option<&BTreeMap<EntryName, ModSeq>>,
) -> BTreeSet<EntryName> {
    let [old, new] = [old, new].map(|entries| entries.into_iter().flatten().collect::<BTreeSet<_>>());
    old.symmetric_difference(&new)
        .map(|(name, _)| (*name).clone())
        .collect()
}

/// Returns `None` if `names` is empty, or if the mailbox no longer exists.
pub(super) fn entries_change(
    snapshot: &MailboxesSnapshot,
    id: MailboxId,
    names: BTreeSet<EntryName>,
) -> Option<Change> {
    if names.is_empty() {
        return None;
    }
    let mailbox = match id {
        TOP => None,
        _ => Some(name_of(snapshot.mailbox(id)?)?),
    };
    let names = names.into_iter().collect();
    Some(Change::Entries { mailbox, names })
}

fn name_of(info: &MailboxInfo) -> Option<MailboxName> {
    MailboxName::new(&info.name).ok()
}

fn parent_id(snapshot: &MailboxesSnapshot, name: &MailboxName) -> Option<MailboxId> {
    Some(snapshot.list.by_name(name.parent()?.as_str())?.id)
}

fn uses(snapshot: &MailboxesSnapshot, id: MailboxId) -> Vec<SpecialUse> {
    let info = snapshot.mailbox(id).into_iter();
    info.flat_map(|info| snapshot.list.uses_of(info)).collect()
}
