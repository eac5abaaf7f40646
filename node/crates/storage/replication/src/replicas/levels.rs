//! Keeps data of unsupported levels off this node's shelves. `docs/developer/levels.md` describes the life cycle of a level.
//!
//! Invariants
//! - A node accepts no entry, snapshot or replica of a level that its release does not support.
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
    /// The node's release does not support the level.
    #[error("this program does not know {0}")]
    Newer(LevelMark),
    /// The shelf failed to record the level.
    #[error(transparent)]
    Shelf(#[from] ShelfError),
}

/// The highest level that this release supports, and any higher level that the node has encountered.
pub(crate) struct KnownLevels {
    max_level: Level,
    /// The highest unsupported level encountered.
    unsupported: Watched<Option<LevelMark>>,
}

impl KnownLevels {
    /// `max_level` is the highest level that this release supports.
    pub(crate) fn new(max_level: Level) -> Self {
        Self {
            max_level,
            unsupported: Watched::default(),
        }
    }

    /// The reply for a request that had no effect because it needs a later release.
    pub(crate) fn too_new_reply(&self) -> Bytes {
        rpc::too_new_reply(self.max_level)
    }

    /// Lets a local shelf receive data of a level, by recording that level on the shelf.
    pub(crate) async fn admit(&self, shelf: &Shelf, mark: &LevelMark) -> Result<(), NotAdmitted> {
        if self.record_if_unsupported(mark) {
            return Err(NotAdmitted::Newer(mark.clone()));
        }
        if shelf.level().level < mark.level {
            let (task_shelf, mark) = (shelf.clone(), mark.clone());
            shelf.run_io(move || task_shelf.raise_level(&mark)).await?;
        }
        Ok(())
    }

    /// Calls [`KnownLevels::admit`] and encodes a failure as a reply. Returns `None` on success.
    pub(crate) async fn admit_or_refusal(&self, shelf: &Shelf, mark: &LevelMark) -> Option<Bytes> {
        match self.admit(shelf, mark).await {
            Ok(()) => None,
            Err(NotAdmitted::Newer(_)) => Some(self.too_new_reply()),
            Err(NotAdmitted::Shelf(error)) => Some(rpc::refused(error)),
        }
    }

    /// Rejects a replica whose state has an unsupported level. A supported level is recorded on the shelf again, in case the
    /// shelf's level file was removed.
    ///
    /// # Errors
    /// [`ErrorClass::Newer`] for such a replica, or a shelf error.
    pub(crate) async fn check_replica(&self, store: &ReplicaStore) -> Result<(), ShelfError> {
        let (task_store, max_level) = (store.clone(), self.max_level);
        let read = move || {
            let mark = level_of(&task_store.state_view()?).map_err(|error| error.into_shelf_error(&task_store))?;
            if mark.is_supported(max_level) {
                task_store.shelf().raise_level(&mark)?;
            }
            Ok(mark)
        };
        let mark = store.shelf().run_io(read).await?;
        if !self.record_if_unsupported(&mark) {
            return Ok(());
        }
        let detail = format_args!("replica {} is at {mark}", store.id());
        let label = store.shelf().label();
        Err(ShelfError::new(label, ErrorClass::Newer, "start replica", detail))
    }

    /// Returns whether a level needs another release, and records the level if so.
    pub(crate) fn record_if_unsupported(&self, mark: &LevelMark) -> bool {
        if mark.is_supported(self.max_level) {
            return false;
        }
        self.unsupported.modify(|highest| {
            let is_higher = highest.as_ref().is_none_or(|highest| *highest < *mark);
            if is_higher {
                tracing::error!(known = %self.max_level, "this program is too old for {mark}");
                *highest = Some(mark.clone());
            }
            is_higher
        });
        true
    }

    /// Waits until this node encounters an unsupported level. Cancel safe.
    pub(crate) async fn wait_for_unsupported(&self) -> LevelMark {
        loop {
            self.unsupported.wait_for(Option::is_some).await;
            if let Some(mark) = self.unsupported.borrow().clone() {
                return mark;
            }
        }
    }
}
