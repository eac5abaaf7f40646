//! Digests of what a reader of single collections can see. Unlike states, they do not change with hidden data.

use std::collections::BTreeMap;

use mail_model::{CollectionKind, DEPTH_MAX, Level, MailboxId, Rights};

use crate::actor::Actor;
use crate::codec;
use crate::id::derive_number;
use crate::key::collections::Home;
use crate::query::{AccountStates, VisibleVersions};
use crate::record::{CollectionsHead, MailboxRow};
use crate::rows::{Failure, Rows};
use crate::state::{Visitor, all_collections, all_mailboxes, hidden_placeholders};

type Mailboxes = BTreeMap<MailboxId, MailboxRow>;

/// `states` are those of the same moment. A recovery may use a number again, so each digest includes the epoch.
pub(super) fn read(
    visitor: &Visitor<'_, impl Rows>,
    states: &AccountStates,
    level: Level,
) -> Result<VisibleVersions, Failure> {
    let (actor, all) = (visitor.actor, all_mailboxes(visitor.rows, visitor.account)?);
    let (epoch, hidden) = (states.log.last.epoch, hidden_placeholders(&all, actor));
    let (mut properties, mut messages, mut arrivals) = (Vec::new(), Vec::new(), Vec::new());
    for row in all.values() {
        if is_readable(actor, row) && !hidden.contains(&row.id) {
            let place = (epoch, row.id, restored_visibility(&all, row));
            properties.extend(codec::encode(&place));
            properties.extend(visible_properties(&all, actor, row));
            messages.extend(codec::encode(&(place, row.highest_modseq)));
            arrivals.extend(codec::encode(&(place, row.uid_next)));
        }
    }
    let calendars =
        (level >= Level::CALENDARS).then(|| of_collections(visitor, CollectionKind::Calendars, states.calendars));
    Ok(VisibleVersions {
        mailbox_properties: derive_number(&[properties.as_slice()]),
        messages: derive_number(&[messages.as_slice()]),
        arrivals: derive_number(&[arrivals.as_slice()]),
        contacts: of_collections(visitor, CollectionKind::Books, states.contacts)?,
        calendars: calendars.transpose()?.unwrap_or(0),
    })
}

fn of_collections(
    visitor: &Visitor<'_, impl Rows>,
    kind: CollectionKind,
    head: Option<CollectionsHead>,
) -> Result<u64, Failure> {
    let (epoch, mut positions) = (head.unwrap_or_default().last.epoch, Vec::new());
    for row in all_collections(visitor.rows, Home::new(visitor.account, kind))? {
        if (visitor.actor.rights_with(row.grants.as_ref())).contains(Rights::PRESET_READ) {
            positions.extend(codec::encode(&(epoch, row.id, row.position)));
        }
    }
    Ok(derive_number(&[positions.as_slice()]))
}

fn is_readable(actor: &Actor, row: &MailboxRow) -> bool {
    actor.rights_with(row.grants.as_ref()).contains(Rights::PRESET_READ)
}

/// `None` unless it is a restored mailbox.
fn restored_visibility(all: &Mailboxes, row: &MailboxRow) -> Option<bool> {
    let lineage = std::iter::successors(Some(row), |row| all.get(&row.parent));
    let restored = lineage.take(DEPTH_MAX).find_map(|row| row.restored);
    restored.map(|restored| restored.is_visible)
}

fn visible_properties(all: &Mailboxes, actor: &Actor, row: &MailboxRow) -> Vec<u8> {
    let parent = all.get(&row.parent).filter(|parent| is_readable(actor, parent));
    let administers = actor.rights_with(row.grants.as_ref()).contains(Rights::ADMINISTER);
    let grants = row.grants.as_ref().filter(|_| administers);
    let name = (parent.map(|parent| parent.id), &row.leaf, row.renamed_modseq);
    codec::encode(&(name, row.no_select, grants))
}
