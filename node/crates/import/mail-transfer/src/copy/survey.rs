//! Reads which messages an account has, while its owner may be moving them.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{FlagSet, Uid};

use super::CopyOptions;
use super::views::Views;
use crate::account::{Account, Deleted};
use crate::digest::Sameness;
use crate::error::Error;
use crate::inventory::{Inventory, Place, Stored};
use crate::limits::INVENTORY_ROUNDS_MAX;
use crate::protocol::Folder;

/// Returns the messages of the account, and the names of its deleted folders. A damaged message counts as absent.
pub(super) async fn take_inventory(
    account: &Account<'_>,
    mut folders: Vec<Folder>,
    options: &CopyOptions,
    sameness: Sameness,
    views: &mut Views,
) -> Result<(Inventory, BTreeSet<String>), Error> {
    let (mut messages, mut read_until) = (Vec::new(), BTreeMap::new());
    // A message that moves into a folder that was read already is found in the next round.
    for _ in 0..INVENTORY_ROUNDS_MAX {
        folders.retain(|folder| {
            let has_grown = folder.uid_next > read_until.get(&folder.id).copied().unwrap_or(1);
            let is_needed = views.exist() || !options.ignored.contains(&folder.name);
            has_grown && folder.messages > 0 && is_needed && options.map.covers(&folder.name)
        });
        if folders.is_empty() {
            break;
        }
        for folder in &folders {
            let from = read_until.insert(folder.id, folder.uid_next).unwrap_or(1);
            let mut next = u32::try_from(from).ok().and_then(Uid::new);
            while let Some(from) = next {
                let page = account.digests(folder.id, from, sameness).await?;
                next = page.next;
                let items = page.items.into_iter();
                let described = items.filter(|(entry, _)| u64::from(entry.uid.get()) < folder.uid_next);
                if options.ignored.contains(&folder.name) {
                    described.for_each(|(_, digest)| views.record_ignored(digest));
                    continue;
                }
                messages.extend(described.map(|(entry, digest)| Stored {
                    digest,
                    place: Place::Folder(folder.id),
                    uid: entry.uid,
                    flags: if options.copies_flags {
                        entry.flags
                    } else {
                        FlagSet::default()
                    },
                }));
            }
        }
        folders = account.folders().await?;
    }
    // A deleted message does not say where it was, and most were outside the target folder.
    let deleted = if options.includes_deleted || options.map.into.is_some() {
        Deleted::default()
    } else {
        account.deleted(sameness).await?
    };
    messages.extend(deleted.digests.into_iter().map(|digest| Stored {
        digest,
        place: Place::Deleted,
        uid: Uid::MIN,
        flags: FlagSet::default(),
    }));
    Ok((Inventory::new(messages), deleted.folders.into_iter().collect()))
}
