//! One state of a group, to be read page by page.

use std::ops::ControlFlow;
use std::sync::Arc;

use bytes::Bytes;
use mail_model::{LevelMark, LogIndex, LogPosition};
use shelf::{KeyRange, ShelfError, StateView};

use super::{BlobIndexes, position_of};
use crate::limits::{COPY_BYTES_MAX, COPY_ROWS_MAX};
use crate::raft::level::level_of;
use crate::raft::machine::Machine;
use crate::raft::pace::run_throttled;
use crate::types::TokioTypes;

/// A consistent snapshot of a group's state. Reads share the shelf's transfer throttle and yield to user traffic.
pub struct StateSnapshot {
    /// The log position of the state.
    pub position: LogPosition,
    /// The level of the state.
    pub level: LevelMark,
    machine: Machine,
    /// Dropped once the rows are read, because a view blocks garbage collection for all groups on its shelf.
    view: Option<StateView>,
    next_row: Vec<u8>,
    /// Empty while there is a view.
    blobs: BlobIndexes,
    /// Pins the log, and with it the blobs of this state.
    pub(super) log_pin: Option<Arc<LogIndex>>,
}

impl StateSnapshot {
    /// Snapshots the applied state. Returns `None` before the first entry.
    pub(super) async fn capture(machine: &Machine) -> Result<Option<Self>, ShelfError> {
        let (shelf, machine) = (machine.store().shelf(), machine.clone());
        let take_snapshot = move || {
            let view = machine.store().state_view()?;
            let level = level_of(&view).map_err(|error| error.into_shelf_error(machine.store()))?;
            Ok(position_of(&machine, &view)?.map(|position| Self {
                position,
                level,
                machine,
                view: Some(view),
                next_row: Vec::new(),
                blobs: BlobIndexes::default(),
                log_pin: None,
            }))
        };
        shelf.run_io(take_snapshot).await
    }

    /// The next page of keys and values, ascending, about 1 MiB. Returns `None` after the last page.
    ///
    /// # Errors
    /// Shelf errors.
    pub async fn next_rows(&mut self) -> Result<Option<Vec<(Bytes, Bytes)>>, ShelfError> {
        let Some(view) = self.view.clone() else { return Ok(None) };
        let range = KeyRange::starting_at(self.next_row.clone());
        let read = move || {
            let (mut rows, mut bytes, mut next) = (Vec::new(), 0, None);
            view.scan(&range, &mut |key, value| {
                if bytes >= COPY_BYTES_MAX {
                    next = Some(key.to_vec());
                    return ControlFlow::Break(());
                }
                bytes += key.len() + value.len();
                rows.push((Bytes::copy_from_slice(key), Bytes::copy_from_slice(value)));
                ControlFlow::Continue(())
            })?;
            Ok(((rows, next), bytes))
        };
        let (rows, next) = run_throttled::<TokioTypes, _>(self.machine.store().shelf(), read).await?;
        match next {
            Some(next) => self.next_row = next,
            None => self.release_view().await?,
        }
        Ok(Some(rows))
    }

    /// The blobs that the state refers to, ascending. No row can be read afterwards.
    ///
    /// # Errors
    /// Shelf errors.
    pub async fn blobs(&mut self) -> Result<BlobIndexes, ShelfError> {
        self.release_view().await?;
        Ok(self.blobs.clone())
    }

    async fn release_view(&mut self) -> Result<(), ShelfError> {
        let (mut gaps, mut last) = (Vec::new(), None);
        while let Some(view) = self.view.clone() {
            let from = LogIndex(last.map_or(0, |last| last + 1));
            let app = self.machine.app().clone();
            let page = move || app.live_blobs(&view, from, COPY_ROWS_MAX);
            let page = self.machine.store().shelf().run_io(page).await?;
            if page.is_empty() {
                (self.view, self.blobs) = (None, BlobIndexes::new(std::mem::take(&mut gaps)));
            }
            for LogIndex(index) in page {
                BlobIndexes::push_gap(&mut gaps, index - last.replace(index).unwrap_or(0));
            }
        }
        Ok(())
    }
}
