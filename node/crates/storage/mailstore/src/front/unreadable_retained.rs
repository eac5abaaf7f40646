//! Finds the damaged bodies that an account holds outside its mailboxes. A backup and a move have to read them too.

use futures::{StreamExt, TryStreamExt, stream};
use mail_model::{Level, LogIndex, ModSeq};
use minicbor::{Decode, Encode};

use super::{Account, Freshness, StoreError};
use crate::codec;
use crate::limits::{APPENDS_IN_FLIGHT, RESTORE_STEP_BYTES};
use crate::query::{BodyHolder, ListHeldBodies};
use crate::record::MoveCursor;
use crate::rejection::Rejection;

/// Why an account still has a body that is in none of its mailboxes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Retained {
    /// Undelete retains it.
    Deleted {
        /// The name that its folder had.
        folder: String,
        /// When it was deleted, in milliseconds since 1970.
        deleted_ms: u64,
    },
    /// Something else refers to it.
    Held(BodyHolder),
}

/// What one step of [`Account::find_unreadable_retained`] has found.
#[derive(Debug, Default)]
pub struct UnreadableRetained {
    /// The bodies that are intact on no replica.
    pub bodies: Vec<(Retained, LogIndex)>,
    /// The cursor of the next step. `None` after the last one.
    pub next: Option<Vec<u8>>,
}

#[derive(Encode, Decode)]
enum Cursor {
    #[n(0)]
    Deleted(#[n(0)] ModSeq, #[n(1)] u32),
    #[n(1)]
    Held(#[n(0)] MoveCursor),
}

type Page = (Vec<(Retained, LogIndex)>, Option<Cursor>);

impl Account {
    /// Reads about [`RESTORE_STEP_BYTES`] of such bodies. The first step has an empty cursor.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn find_unreadable_retained(&self, cursor: &[u8]) -> Result<UnreadableRetained, StoreError> {
        let cursor = match cursor {
            [] => Cursor::Deleted(ModSeq(0), 0),
            bytes => codec::decode("cursor", bytes).map_err(|_| Rejection::Malformed)?,
        };
        let level = self.store().client().level(self.group());
        let (candidates, next) = match cursor {
            Cursor::Deleted(deletion, uid) if level >= Level::UNDELETE => self.deleted_bodies((deletion, uid)).await?,
            Cursor::Held(after) if level >= Level::RETAINED_DATA_QUERIES => self.held_bodies(after).await?,
            _ => (Vec::new(), None),
        };
        let check = |(retained, body)| async move {
            // A body that is purged during the first read seems damaged. The second one finds that it is gone.
            let is_damaged = self.is_damaged(body).await? && self.is_damaged(body).await?;
            Ok::<_, StoreError>(is_damaged.then_some((retained, body)))
        };
        let checks = stream::iter(candidates).map(check).buffered(APPENDS_IN_FLIGHT);
        let checked: Vec<_> = checks.boxed().try_collect().await?;
        Ok(UnreadableRetained {
            bodies: checked.into_iter().flatten().collect(),
            next: next.map(|cursor| codec::encode(&cursor)),
        })
    }

    async fn deleted_bodies(&self, from: (ModSeq, u32)) -> Result<Page, StoreError> {
        let page = self.deleted_page(from, Freshness::Latest).await?;
        let (mut bodies, mut bytes) = (Vec::new(), 0);
        for part in page.parts {
            for message in part.messages {
                if bytes >= RESTORE_STEP_BYTES {
                    return Ok((bodies, Some(Cursor::Deleted(part.deletion, message.uid.get()))));
                }
                bytes += u64::from(message.size);
                let (folder, deleted_ms) = (part.location.name.clone(), part.deleted_ms);
                bodies.push((Retained::Deleted { folder, deleted_ms }, message.body));
            }
        }
        let next = page.next.map(|(deletion, uid)| Cursor::Deleted(deletion, uid));
        Ok((bodies, next.or(Some(Cursor::Held(MoveCursor::default())))))
    }

    async fn held_bodies(&self, after: MoveCursor) -> Result<Page, StoreError> {
        let account = self.id();
        let (bodies, next) = self.query(Freshness::Latest, ListHeldBodies { account, after }).await?;
        let bodies = bodies.into_iter().map(|(holder, body)| (Retained::Held(holder), body));
        Ok((bodies.collect(), next.map(Cursor::Held)))
    }

    async fn is_damaged(&self, body: LogIndex) -> Result<bool, StoreError> {
        let read = async {
            let mut reader = self.read_by_id(body).await?;
            while reader.next().await?.is_some() {}
            Ok(())
        };
        match read.await {
            Ok(()) | Err(StoreError::Expunged) => Ok(false),
            Err(error) if error.is_unreadable() => Ok(true),
            Err(error) => Err(error),
        }
    }
}
