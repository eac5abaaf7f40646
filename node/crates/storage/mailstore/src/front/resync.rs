//! CONDSTORE and QRESYNC (RFC 7162), for clients that cache a mailbox: changes since a modseq, and conditional stores.
//!
//! A view has no modseqs. They are read from the history or from rows, which may be newer than the view.
//!
//! | a client knows modseq `since` | reported as changed | and as vanished |
//! |---|---|---|
//! | at or above the view's | nothing | nothing |
//! | at or above the mailbox's `tombstone_floor` | messages with a higher modseq | tombstones with a higher modseq |
//! | below the floor | every message: a recovered group has lost flags, too | every UID that was assigned and no longer exists |
//!
//! Invariants
//! - No modseq above [`MailboxView::synced_modseq`] is shown. So a modseq is never newer than the flags that are shown with it.
//! - The group's log assigns modseqs, and a new view reflects every change that any node has acknowledged. So modseqs are valid
//!   on every node.

use std::ops::RangeInclusive;

use mail_model::{FlagSet, Level, MailboxId, ModSeq, Uid};

use super::{Account, Freshness, MailboxView, StoreError};
use crate::command::{StoreFlags, StoreMode, StoreUnchanged};
use crate::limits::MESSAGES_PER_COMMAND;
use crate::query::{GetChanges, Position};
use crate::uid_set::UidSet;

/// What has happened in a mailbox after a modseq.
#[derive(Debug, Default)]
pub(super) struct History {
    /// Messages that are new or have changed flags, ascending, with their last modseq.
    changed: Vec<(Uid, ModSeq)>,
    vanished: Vec<Uid>,
    /// The group no longer has part of this history.
    has_gap: bool,
}

impl History {
    pub(super) fn modseq_of(&self, uid: Uid) -> Option<ModSeq> {
        modseq_in(&self.changed, uid)
    }
}

pub(super) fn modseq_in(ascending: &[(Uid, ModSeq)], uid: Uid) -> Option<ModSeq> {
    let index = ascending.binary_search_by_key(&uid, |(uid, _)| *uid).ok()?;
    Some(ascending[index].1)
}

/// How a view differs from a client's cached copy.
#[derive(Debug, Default)]
pub struct Resync {
    /// Messages that are new or have changed flags. May include UIDs that the view lacks.
    pub changed: UidSet,
    /// UIDs that are gone. The view has none of them.
    pub vanished: UidSet,
    /// The last modseq of each message in `changed`, ascending by UID. `None` if the history was not read in full.
    pub modseqs: Option<Vec<(Uid, ModSeq)>>,
}

impl Account {
    /// Whether its group is known to support [`Account::store_unchanged`].
    #[must_use]
    pub fn supports_conditional_store(&self) -> bool {
        self.store().client().level(self.group()) >= Level::SCREENING
    }

    /// [`Account::store_flags`] for those of `uids` whose modseq is at most `since`. Returns the UIDs that have a higher modseq.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn store_unchanged(
        &self,
        mailbox: MailboxId,
        uids: &[Uid],
        mode: StoreMode,
        flags: &FlagSet,
        since: ModSeq,
    ) -> Result<UidSet, StoreError> {
        let mut modified = Vec::new();
        for uids in uids.chunks(MESSAGES_PER_COMMAND) {
            let store = StoreFlags {
                account: self.id(),
                mailbox,
                uids: uids.iter().copied().collect(),
                mode,
                flags: flags.clone(),
            };
            let skipped_uids = self.run(StoreUnchanged { store, since }, None).await?;
            modified.extend(skipped_uids.ranges().iter().map(|range| (range.first, range.last)));
        }
        Ok(UidSet::from_ranges(modified))
    }

    /// Reads pages of changes until `should_stop` returns `true` or no pages are left.
    pub(super) async fn history(
        &self,
        mailbox: MailboxId,
        since: ModSeq,
        should_stop: fn(&History) -> bool,
    ) -> Result<History, StoreError> {
        let (account, mut since) = (self.id(), Position::after(since));
        let mut history = History::default();
        loop {
            let page = self
                .query(
                    Freshness::Seen,
                    GetChanges {
                        account,
                        mailbox,
                        since,
                        modseqs_only: true,
                    },
                )
                .await?;
            history.has_gap |= page.has_gap_after(since);
            history.changed.extend(page.modseqs()?);
            history.vanished.extend(page.vanished);
            since = page.end_position;
            if !page.has_more || should_stop(&history) {
                break;
            }
        }
        // A message that changed between two pages is on both.
        history
            .changed
            .sort_unstable_by(|a, b| a.0.cmp(&b.0).then(b.1.cmp(&a.1)));
        history.changed.dedup_by_key(|(uid, _)| *uid);
        Ok(history)
    }
}

impl MailboxView {
    /// The messages that were expunged after the last sync, ascending. `None` if the group no longer knows them all.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn unsynced_expunges(&self) -> Result<Option<Vec<Uid>>, StoreError> {
        let history = self
            .account()
            .history(self.mailbox(), self.synced_modseq(), |history| history.has_gap);
        let History {
            mut vanished, has_gap, ..
        } = history.await?;
        vanished.sort_unstable();
        Ok((!has_gap).then_some(vanished))
    }

    /// Returns the MODSEQ to report for a message whose row has the modseq `stored`.
    #[must_use]
    pub fn modseq(&self, stored: ModSeq) -> ModSeq {
        stored.min(self.synced_modseq())
    }

    /// Returns the changes to report to a client that knows the mailbox up to `since`.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn resync(&self, since: ModSeq) -> Result<Resync, StoreError> {
        if since >= self.synced_modseq() {
            return Ok(Resync::default());
        }
        let history = self.account().history(self.mailbox(), since, |history| history.has_gap);
        let history = history.await?;
        if history.has_gap {
            let to_uid_range = |gap: RangeInclusive<u32>| Uid::new(*gap.start()).zip(Uid::new(*gap.end()));
            return Ok(Resync {
                changed: UidSet::from_ranges([(Uid::MIN, Uid::MAX)]),
                vanished: UidSet::from_ranges(self.gaps().filter_map(to_uid_range)),
                modseqs: None,
            });
        }
        // UIDs that are still in the view are reported later, when they leave the view.
        let vanished = history.vanished.into_iter().filter(|uid| self.seq_of(*uid).is_none());
        Ok(Resync {
            changed: history.changed.iter().map(|(uid, _)| *uid).collect(),
            vanished: vanished.collect(),
            modseqs: Some(history.changed),
        })
    }

    /// The UIDs that were assigned before the last sync and are not in the view.
    fn gaps(&self) -> impl Iterator<Item = RangeInclusive<u32>> {
        let present_uids = self.entries().iter().map(|entry| u64::from(entry.uid.get()));
        let mut next = 1;
        present_uids.chain([self.uid_next()]).filter_map(move |uid| {
            let first = std::mem::replace(&mut next, uid + 1);
            let gap = u32::try_from(first).ok()?..=u32::try_from(uid - 1).ok()?;
            (!gap.is_empty()).then_some(gap)
        })
    }
}
