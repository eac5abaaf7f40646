//! Mailboxes, usage and metadata as a reader sees them. `\Recent`, subscriptions and private entries stay the owner's.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{EntryName, Level, MailboxId, ModSeq, Rights, SEPARATOR};

use crate::actor::Actor;
use crate::query::{
    Changes, GetChanges, GetEntries, GetMailbox, GroupQuery, ListEntries, ListMailboxes, MailboxList, Quota, Selected,
};
use crate::record::EntryValue;
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows};
use crate::state::{TOP, Visitor, account_row, all_mailboxes, hidden_placeholders, require};

/// The totals include hidden mailboxes, so only a reader of the whole account gets them.
pub(super) fn usage(actor: &Actor, quota: Quota) -> Quota {
    let scripts_version = quota.scripts_version.filter(|_| actor.manages_all());
    if actor.reads_all() {
        return Quota {
            scripts_version,
            ..quota
        };
    }
    Quota {
        quota_bytes: None,
        used_bytes: 0,
        messages: 0,
        modseq: quota.modseq,
        suppressed: 0,
        is_at_message_limit: Some(false),
        scripts_version,
    }
}

pub(super) fn list(
    visitor: &Visitor<'_, impl Rows>,
    query: &ListMailboxes,
    level: Level,
) -> Result<MailboxList, Failure> {
    account_row(visitor.rows, query.account)?;
    let rows = all_mailboxes(visitor.rows, query.account)?;
    let mut list = MailboxList::of(&rows, level);
    for info in &mut list.mailboxes {
        let grants = rows.get(&info.id).and_then(|row| row.grants.as_ref());
        info.limit_to(visitor.actor.rights_with(grants));
    }
    let hidden = hidden_placeholders(&rows, visitor.actor);
    (list.mailboxes).retain(|info| info.rights().contains(Rights::LOOKUP) && !hidden.contains(&info.id));
    if !visitor.actor.rights.contains(Rights::LOOKUP) {
        let ancestors = list.mailboxes.iter().flat_map(|info| {
            let ends = info.name.match_indices(SEPARATOR);
            ends.map(|(end, _)| &info.name[..end])
        });
        let parents = BTreeSet::from_iter(ancestors.filter_map(|name| Some(list.by_name(name)?.id)));
        list.parents = parents;
    }
    // Which mailbox has a use depends on the names of all.
    if !visitor.actor.reads_all() {
        list.special_use_mailboxes = Some(BTreeMap::new());
    }
    Ok(list)
}

/// A mailbox on which the reader has a right that allows MYRIGHTS.
pub(super) fn known(visitor: &Visitor<'_, impl Rows>, query: &GetMailbox) -> Result<Selected, Failure> {
    let (mut selected, grants) = query.read_with_grants(visitor.rows)?;
    let rights = visitor.actor.rights_with(grants.as_ref());
    if (rights - Rights::SEEN - Rights::WRITE - Rights::REMOVE).is_empty() {
        return Err(Rejection::NoSuchMailbox.into());
    }
    if selected.info.no_select {
        let mailboxes = all_mailboxes(visitor.rows, query.account)?;
        if hidden_placeholders(&mailboxes, visitor.actor).contains(&selected.info.id) {
            return Err(Rejection::NoSuchMailbox.into());
        }
    }
    selected.info.limit_to(rights);
    if !rights.contains(Rights::READ) {
        selected.keywords.clear();
        selected.tombstone_floor = ModSeq::default();
    }
    Ok(selected)
}

pub(super) fn readable(visitor: &Visitor<'_, impl Rows>, query: &GetMailbox) -> Result<Selected, Failure> {
    let selected = known(visitor, query)?;
    require(selected.info.rights(), Rights::READ)?;
    Ok(selected)
}

pub(super) fn changes(visitor: &Visitor<'_, impl Rows>, query: &GetChanges, level: Level) -> Result<Changes, Failure> {
    visitor.require_in_selected(query.mailbox, Rights::READ)?;
    let mut changes = query.run(visitor.rows, level)?;
    changes.first_recent = u64::MAX;
    Ok(changes)
}

/// RFC 5464, section 3.3.
fn may_read_entry(visitor: &Visitor<'_, impl Rows>, mailbox: MailboxId, name: &EntryName) -> Result<bool, Failure> {
    if mailbox == TOP || !name.is_shared() {
        return Ok(false);
    }
    let rights = visitor.rights(mailbox)?;
    let one_of = Rights::READ | Rights::SEEN | Rights::WRITE | Rights::INSERT;
    Ok(rights.contains(Rights::LOOKUP) && rights.intersects(one_of))
}

pub(super) fn entry_names(
    visitor: &Visitor<'_, impl Rows>,
    query: &ListEntries,
    level: Level,
) -> Result<Vec<(MailboxId, EntryName, ModSeq)>, Failure> {
    let mut visible = Vec::new();
    for entry in query.run(visitor.rows, level)? {
        if may_read_entry(visitor, entry.0, &entry.1)? {
            visible.push(entry);
        }
    }
    Ok(visible)
}

pub(super) fn entry_values(
    visitor: &Visitor<'_, impl Rows>,
    query: &GetEntries,
    level: Level,
) -> Result<Vec<Option<EntryValue>>, Failure> {
    let mut values = query.run(visitor.rows, level)?;
    for (name, value) in query.names.iter().zip(&mut values) {
        if !may_read_entry(visitor, query.mailbox, name)? {
            *value = None;
        }
    }
    Ok(values)
}
