//! Keeps data of unsupported levels off this node's shelves. `docs/developer/levels.md` describes the life cycle of a level.
//!
//! Invariants
//! - A node accepts no entry, snapshot or replica of a level that its version does not support.
//! - A shelf durably records which level it may hold before the first byte of that level reaches it ([`KnownLevels::admit`]).
//! - Data rejected for its level is left unchanged. It is not retired, set aside or treated as damaged.

use bytes::Bytes;
use mail_model::{Level, LevelMark};
use shelf::{ErrorClass, ReplicaStore, Shelf, ShelfError};

use crate::raft::level::level_of;
use crate::rpc;
use crate::watched::Watched;

/// Why a node rejects data of a level.
#[derive(Debug, thiserror::Error)]
pub(crate) enum NotAdmitted {
    /// Its version does not support the level.
    #[error("this program does not know {0}")]
    Newer(LevelMark),
    /// The shelf failed to record the level.
    #[error(transparent)]
    Shelf(#[from] ShelfError),
}

/// The highest level that this version supports, and any higher one that the node has encountered.
pub(crate) struct KnownLevels {
    last: Level,
    /// The highest unsupported level encountered.
    met: Watched<Option<LevelMark>>,
}

impl KnownLevels {
    /// `max_level` is the highest level that this version supports.
    pub(crate) fn new(last: Level) -> Self {
        Self {
            last,
            met: Watched::default(),
        }
    }

    /// The reply for a request that had no effect because it needs a later version.
    pub(crate) fn newer(&self) -> Bytes {
        rpc::newer(self.last)
    }

    /// Lets a local shelf receive data of a level, by recording that level on it.
    pub(crate) async fn admit(&self, shelf: &Shelf, mark: &LevelMark) -> Result<(), NotAdmitted> {
        if self.meets_unknown(mark) {
            return Err(NotAdmitted::Newer(mark.clone()));
        }
        if shelf.level().level < mark.level {
            let (of_call, mark) = (shelf.clone(), mark.clone());
            shelf.run_io(move || of_call.raise_level(&mark)).await?;
        }
        Ok(())
    }

    /// Calls [`KnownLevels::admit`] and encodes a failure as a reply. Returns `None` on success.
    pub(crate) async fn refuse(&self, shelf: &Shelf, mark: &LevelMark) -> Option<Bytes> {
        match self.admit(shelf, mark).await {
            Ok(()) => None,
            Err(NotAdmitted::Newer(_)) => Some(self.newer()),
            Err(NotAdmitted::Shelf(error)) => Some(rpc::refused(error)),
        }
    }

    /// Rejects a replica whose state has an unsupported level. A supported level is recorded on the shelf again, in case the
    /// shelf's level file was removed.
    ///
    /// # Errors
    /// [`ErrorClass::Newer`] for such a replica, or a shelf error.
    pub(crate) async fn check_replica(&self, store: &ReplicaStore) -> Result<(), ShelfError> {
        let (of_call, last) = (store.clone(), self.last);
        let read = move || {
            let mark = level_of(&of_call.state_view()?).map_err(|error| error.of(&of_call))?;
            if mark.level <= last {
                of_call.shelf().raise_level(&mark)?;
            }
            Ok(mark)
        };
        let mark = store.shelf().run_io(read).await?;
        if !self.meets_unknown(&mark) {
            return Ok(());
        }
        let detail = format_args!("replica {} is at {mark}", store.id());
        let label = store.shelf().label();
        Err(ShelfError::new(label, ErrorClass::Newer, "start replica", detail))
    }

    /// Returns whether a level needs a later version, and records it if so.
    pub(crate) fn meets_unknown(&self, mark: &LevelMark) -> bool {
        if mark.level <= self.last {
            return false;
        }
        self.met.modify(|met| {
            let is_higher = met.as_ref().is_none_or(|met| *met < *mark);
            if is_higher {
                tracing::error!(known = %self.last, "this program is too old for {mark}");
                *met = Some(mark.clone());
            }
            is_higher
        });
        true
    }

    /// Waits until this node encounters an unsupported level. Cancel safe.
    pub(crate) async fn met_unknown(&self) -> LevelMark {
        loop {
            self.met.wait_for(Option::is_some).await;
            if let Some(mark) = self.met.borrow().clone() {
                return mark;
            }
        }
    }
}
