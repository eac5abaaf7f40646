//! Finds the rights on folders, address books and calendars that a lost history had revoked.
//!
//! Invariant: a right that the live account has granted since stays, unless the lost history has changed the same grant, or has
//! filled an unshared collection that has the name of the shared one, or may have deleted the collection. A deletion can follow a
//! rename, so after any deletion that applies to every collection that the lost history lacks.

use std::collections::BTreeSet;

use mail_model::{CollectionKind, Grantee, Rights};

use super::select::current_name;
use super::{LostCommands, LostWrites};
use crate::front::{Account, Freshness, StoreError};
use crate::record::Collection;

/// Rights that a live account still grants.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RevokedGrant {
    /// The collection of the live account.
    pub collection: Collection,
    /// Its name or title.
    pub name: String,
    /// Who has the rights.
    pub grantee: Grantee,
    /// The rights that the lost history does not grant.
    pub rights: Rights,
}

/// A past collection, and the live one into which a merge copies its content. Without a past one, both have the live id.
struct Pair {
    past: Collection,
    live: Collection,
    name: String,
    /// The live one may have been deleted, or gets the content of another one. So all its grants are compared.
    is_replaced: bool,
}

impl Account {
    /// The rights that this live account grants, and that `past` has revoked by `commands` or has never granted on `lost`.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn revoked_grants(
        &self,
        past: &Self,
        commands: &LostCommands,
        lost: &LostWrites,
    ) -> Result<Vec<RevokedGrant>, StoreError> {
        let (now, mut revoked) = (self.all_stored_grants(Freshness::Latest).await?, Vec::new());
        if now.is_empty() {
            return Ok(revoked);
        }
        let then = past.all_stored_grants(Freshness::Latest).await?;
        for pair in Box::pin(self.pair_collections(past, commands, lost)).await? {
            for (&grantee, &granted) in now.get(&pair.live).into_iter().flatten() {
                let kept = then.get(&pair.past).and_then(|grants| grants.get(&grantee));
                let rights = granted - kept.copied().unwrap_or_default();
                if !rights.is_empty() && (pair.is_replaced || commands.may_change_grant(pair.past, grantee)) {
                    revoked.push(RevokedGrant {
                        collection: pair.live,
                        name: pair.name.clone(),
                        grantee,
                        rights,
                    });
                }
            }
        }
        Ok(revoked)
    }

    async fn pair_collections(
        &self,
        past: &Self,
        commands: &LostCommands,
        lost: &LostWrites,
    ) -> Result<Vec<Pair>, StoreError> {
        let (past_list, live_list) = (past.list(Freshness::Seen).await?, self.list(Freshness::Seen).await?);
        let mut pairs = Vec::<Pair>::new();
        for info in &past_list.mailboxes {
            if let Some(live) = live_list.by_name(&current_name(info, &past_list, &live_list)) {
                let is_same = (live.id, live.uid_validity) == (info.id, info.uid_validity);
                pairs.push(Pair {
                    past: info.id.into(),
                    live: live.id.into(),
                    name: live.name.clone(),
                    is_replaced: (live.id != info.id && commands.deletes_folder)
                        || (!is_same && lost.has_messages_in(info.id)),
                });
            }
        }
        let paired = BTreeSet::from_iter(pairs.iter().map(|pair| pair.live));
        for live in &live_list.mailboxes {
            let id = Collection::from(live.id);
            if !paired.contains(&id) {
                pairs.push(Pair {
                    past: id,
                    live: id,
                    name: live.name.clone(),
                    is_replaced: commands.deletes_folder,
                });
            }
        }
        for kind in CollectionKind::ALL {
            let past_list = past.collections(kind).list(Freshness::Seen).await?;
            for live in self.collections(kind).list(Freshness::Seen).await?.collections {
                let row = past_list.named(&live.settings.name);
                let is_replaced = row.is_none_or(|row| row.id != live.id)
                    && (commands.deletes_collection || row.is_some_and(|row| row.items > 0));
                pairs.push(Pair {
                    past: Collection::of(kind, row.map_or(live.id, |row| row.id)),
                    live: Collection::of(kind, live.id),
                    name: live.settings.title,
                    is_replaced,
                });
            }
        }
        Ok(pairs)
    }
}
