//! The numbers of all folders of a live source, to find out whether it has changed.
//!
//! Folders are read one after the other, so one state is no snapshot: a message that moves may be in none of them. But UIDNEXT only
//! rises. So if two states are equal, the source was like that during the whole time between them.

use std::collections::BTreeMap;

use mail_model::{Uid, UidValidity};

use super::{Catalog, LiveSource};
use crate::error::Error;
use crate::protocol::Numbers;

/// The numbers and the message count of each folder, by its name in the source. An unreadable folder has none.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SourceState(pub BTreeMap<Vec<String>, FolderStatus>);

type FolderStatus = Option<(Numbers, u32)>;

impl SourceState {
    /// Reads the state.
    ///
    /// # Errors
    /// If the source cannot be used.
    pub async fn read(source: &mut dyn LiveSource) -> Result<Self, Error> {
        let (catalog, mut state) = (source.catalog().await?, Self::default());
        for index in 0..catalog.folders.len() {
            match state.read_folder(source, &catalog, index).await {
                Ok(_) | Err(Error::UnreadableFolder(_)) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(state)
    }

    /// Adds one folder, and returns its numbers and its message count.
    pub(crate) async fn read_folder(
        &mut self,
        source: &mut dyn LiveSource,
        catalog: &Catalog,
        index: usize,
    ) -> Result<(Numbers, u32), Error> {
        let status = source.status(index).await;
        let name = catalog.folders[index].name.clone();
        self.0.insert(name, status.as_ref().ok().copied());
        status
    }

    /// Whether the folders are the same as in `earlier`, and none has lost a message.
    #[must_use]
    pub fn has_only_grown_since(&self, earlier: &Self) -> bool {
        let has_grown = |statuses: (&FolderStatus, &FolderStatus)| match statuses {
            // UW-IMAP gives an empty folder a new UIDVALIDITY every second.
            (Some((_, 0)), Some((_, 0))) => true,
            (Some((now, count)), Some((before, count_before))) => {
                let added = now.uid_next.get().checked_sub(before.uid_next.get());
                now.uid_validity == before.uid_validity && added.is_some() && added == count.checked_sub(*count_before)
            }
            (now, before) => now == before,
        };
        self.0.keys().eq(earlier.0.keys()) && self.0.values().zip(earlier.0.values()).all(has_grown)
    }

    /// Whether any folder has this UIDVALIDITY.
    #[must_use]
    pub fn has_uid_validity(&self, uid_validity: UidValidity) -> bool {
        let mut statuses = self.0.values().flatten();
        statuses.any(|(numbers, _)| numbers.uid_validity == uid_validity)
    }

    /// Whether the message with these numbers came into one of the folders after this state was read.
    #[must_use]
    pub fn precedes(&self, folder: &[String], uid_validity: Option<UidValidity>, uid: Uid) -> bool {
        let numbers = self.0.get(folder).copied().flatten();
        numbers.is_some_and(|(numbers, _)| Some(numbers.uid_validity) == uid_validity && uid >= numbers.uid_next)
    }
}
