//! The messages that SORT or THREAD has found, one after the other. Only rows are read, and one page of them is held.

use mail_message::{Envelope, Structure, StructureRow};
use mailstore::StoreError;
use mailstore::record::HotRow;
use tokio::task::{spawn_blocking, yield_now};

use super::super::error::Failure;
use super::super::rows::Pages;
use super::super::session::Session;
use super::Clock;

/// What is known of one message.
pub(super) struct Message<'a> {
    pub(super) position: usize,
    pub(super) hot: &'a HotRow,
    /// If it was asked for, and is not damaged.
    pub(super) structure: Option<&'a Structure>,
}

impl Message<'_> {
    pub(super) fn envelope(&self) -> Option<&Envelope> {
        self.structure?.envelope()
    }

    /// In seconds since 1970. INTERNALDATE stands in for a Date field that is missing or makes no sense (RFC 5256, section 2.2).
    pub(super) fn sent(&self) -> i64 {
        let sent = self.structure.and_then(Structure::sent_date);
        sent.map_or(self.hot.date.utc_seconds, |sent| sent.utc_seconds)
    }

    pub(super) fn base_subject(&self) -> &str {
        self.structure.map_or("", |structure| &structure.base_subject)
    }
}

impl Session {
    /// Calls `visit` for each message at `positions`, which ascend. Those that are gone for good are left out.
    pub(super) async fn visit_found(
        &mut self,
        positions: &[usize],
        with_structure: bool,
        clock: &mut Clock,
        mut visit: impl FnMut(&Message<'_>) -> Result<(), Failure>,
    ) -> Result<(), Failure> {
        let Some(selected) = &self.selected else { return Ok(()) };
        let mut pages = Pages::new(&selected.view, positions);
        while !pages.is_over() {
            self.channel.check()?;
            clock.check(&mut self.channel).await?;
            for (position, summary) in pages.summaries(with_structure).await? {
                let Some(summary) = summary else { continue };
                let mut structure = None;
                if with_structure {
                    match selected.view.account().structure(&summary).await {
                        Ok(row) => structure = Some(StructureRow::decode(&row).map_err(StoreError::from)?.structure),
                        // It still has its place in the answer. FETCH says what is wrong with it.
                        Err(StoreError::Expunged | StoreError::Damaged(_)) => {}
                        Err(error) => return Err(error.into()),
                    }
                }
                let (hot, structure) = (&summary.hot, structure.as_ref());
                visit(&Message {
                    position,
                    hot,
                    structure,
                })?;
            }
            yield_now().await;
        }
        Ok(())
    }
}

/// Runs `work` where it holds up no other session.
pub(super) async fn aside<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, Failure> {
    let done = spawn_blocking(work).await;
    done.map_err(|error| StoreError::Broken(format!("put messages in order: {error}")).into())
}
