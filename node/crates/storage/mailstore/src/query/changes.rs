//! GetChanges: the new, changed and expunged messages of a mailbox since a modseq.

use mail_model::{AccountId, Level, MailboxId, ModSeq, Uid};
use minicbor::{Decode, Encode};

use crate::codec::CodecError;
use crate::key;
use crate::limits::{DETAILS_PER_READ, PAGE_ROWS};
use crate::query::GroupQuery;
use crate::record::HotRow;
use crate::rows::{Failure, Rows, missing};
use crate::state::{EXPUNGED, mailbox_row};

/// A position in a mailbox's change history. All changes up to it are known.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub struct Position {
    /// The modseq.
    #[n(0)]
    pub modseq: ModSeq,
    /// The last UID known at that modseq; `u32::MAX` for all.
    #[n(1)]
    pub uid: u32,
}

impl Position {
    /// Everything up to and including `modseq` is known.
    #[must_use]
    pub fn after(modseq: ModSeq) -> Self {
        Self { modseq, uid: u32::MAX }
    }
}

/// Reads one page of a mailbox's changes.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetChanges {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The mailbox.
    #[n(1)]
    pub mailbox: MailboxId,
    /// The caller's current position.
    #[n(2)]
    pub since: Position,
    /// Whether [`Changes::modseqs`] is enough. A node whose release does not know this field returns the rows.
    #[n(3)]
    #[cbor(default)]
    pub modseqs_only: bool,
}

/// At most [`PAGE_ROWS`] changes, ascending.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Changes {
    #[n(0)]
    changed: Vec<PackedChange>,
    /// Expunged UIDs in the order of their changes.
    #[n(1)]
    pub vanished: Vec<Uid>,
    /// The position after this page.
    #[n(2)]
    pub end_position: Position,
    /// Whether there may be more changes.
    #[n(3)]
    pub has_more: bool,
    /// The number of keywords in the mailbox.
    #[n(4)]
    pub keyword_count: u32,
    /// The tombstones of expunges up to this modseq may be gone. A caller at an earlier position must reload the whole mailbox.
    #[n(5)]
    pub tombstone_floor: ModSeq,
    /// See [`crate::query::MailboxInfo::first_recent`].
    #[n(6)]
    pub first_recent: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
struct PackedChange {
    #[n(0)]
    uid: Uid,
    /// The hot row. Empty if there is a `modseq`.
    #[cbor(n(1), with = "minicbor::bytes")]
    row: Vec<u8>,
    #[n(2)]
    modseq: Option<ModSeq>,
}

impl Changes {
    /// Whether the group may have dropped the tombstones of expunges after `position`. A page may end among the expunges of one
    /// modseq.
    #[must_use]
    pub fn has_gap_after(&self, position: Position) -> bool {
        position < Position::after(self.tombstone_floor)
    }

    /// Messages that are new or have changed flags, with their last modseq.
    ///
    /// # Errors
    /// If a row is malformed.
    pub fn modseqs(&self) -> Result<Vec<(Uid, ModSeq)>, CodecError> {
        let with_modseq = |packed: &PackedChange| match packed.modseq {
            Some(modseq) => Ok((packed.uid, modseq)),
            None => HotRow::from_bytes(&packed.row).map(|hot| (packed.uid, hot.modseq)),
        };
        self.changed.iter().map(with_modseq).collect()
    }

    /// Messages that are new or have changed flags, with their rows. Not for a page with [`GetChanges::modseqs_only`].
    ///
    /// # Errors
    /// If a row is malformed.
    pub fn changed(&self) -> Result<Vec<(Uid, HotRow)>, CodecError> {
        let rows = self.changed.iter();
        rows.map(|packed| Ok((packed.uid, HotRow::from_bytes(&packed.row)?)))
            .collect()
    }
}

impl GroupQuery for GetChanges {
    type Reply = Changes;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Changes, Failure> {
        let (account, mailbox) = (self.account, self.mailbox);
        let row = mailbox_row(rows, account, mailbox)?;
        let keywords = crate::state::keywords_row(rows, account, mailbox)?.keywords.len();
        let (modseq, uid) = match self.since.uid.checked_add(1) {
            Some(uid) => (self.since.modseq, uid),
            None => (ModSeq(self.since.modseq.0.saturating_add(1)), 0),
        };
        let latest = Position::after(row.highest_modseq);
        // Usually nothing has changed, and cached rows show that. A scan would go to the disk threads.
        let found = if self.since < latest {
            rows.rows(&key::changes(account, mailbox, modseq, uid), PAGE_ROWS)?
        } else {
            Vec::new()
        };
        let has_more = found.len() == PAGE_ROWS;
        let mut changes = Changes {
            changed: Vec::new(),
            vanished: Vec::new(),
            end_position: self.since.max(latest),
            has_more,
            keyword_count: u32::try_from(keywords).unwrap_or(u32::MAX),
            tombstone_floor: row.tombstone_floor,
            first_recent: row.first_recent,
        };
        for (key, change_kind) in found {
            let (modseq, uid) = key::change_of(&key).ok_or_else(|| missing("position of a change"))?;
            if has_more {
                changes.end_position = Position { modseq, uid: uid.get() };
            }
            if change_kind == EXPUNGED {
                changes.vanished.push(uid);
            } else {
                changes.changed.push(PackedChange {
                    uid,
                    row: Vec::new(),
                    modseq: self.modseqs_only.then_some(modseq),
                });
            }
        }
        if !self.modseqs_only {
            self.add_rows(rows, &mut changes.changed)?;
        }
        Ok(changes)
    }
}

impl GetChanges {
    fn add_rows(&self, rows: &impl Rows, changed: &mut [PackedChange]) -> Result<(), Failure> {
        let hot_key = |change: &PackedChange| key::hot(self.account, self.mailbox, change.uid);
        let keys: Vec<Vec<u8>> = changed.iter().map(hot_key).collect();
        // A few rows are likely in the replica's cache. Many would only evict the others from it.
        let found = if keys.len() <= DETAILS_PER_READ {
            keys.iter().map(|key| rows.bytes(key)).collect::<Result<Vec<_>, _>>()?
        } else {
            rows.get_adjacent(&keys)?
        };
        for (change, row) in changed.iter_mut().zip(found) {
            let row = row.ok_or_else(|| missing("hot row"))?;
            change.row = HotRow::from_bytes(&row)?.to_bytes();
        }
        Ok(())
    }
}
