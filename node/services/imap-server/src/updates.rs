//! Unsolicited responses: at the end of a command, during IDLE, and at any time after NOTIFY.
//!
//! Invariant: updates that could not be read stay pending. The session retries at `retry_at`, and no other update wakes the
//! session before then.

use std::future::pending;

use mail_model::Uid;
use mailstore::front::Freshness;
use tokio::time::{Instant, sleep_until};

use super::error::{End, Failure};
use super::limits::IDLE_RETRY_DELAY;
use super::selected::{ChangeTracking, Selected, UpdateMode};
use super::session::{InProgress, Session};
use super::subscription::Watches;

/// The wake-up condition of a session that waits for updates.
pub(super) enum WakeCondition {
    Never,
    Now,
    At(Instant),
    /// Wake on an update of the account, or of the selected mailbox if such updates may be reported or
    /// the access to it has to be verified.
    OnUpdate(Option<UpdateMode>),
}

impl WakeCondition {
    /// Cancel safe.
    pub(super) async fn wait(self, selected: Option<&mut Selected>, watch: Option<&mut Watches>) {
        let update_mode = match self {
            Self::Never => return pending().await,
            Self::Now => return,
            // Boxed to keep the session's future small.
            Self::At(retry_at) => return Box::pin(sleep_until(retry_at)).await,
            Self::OnUpdate(update_mode) => update_mode,
        };
        let selected = selected.filter(|selected| update_mode.is_some() || selected.shared.is_some());
        match (selected, watch) {
            (None, None) => pending().await,
            (Some(selected), None) => selected.wait_for_updates(update_mode).await,
            (None, Some(watch)) => watch.wait_for_event().await,
            (Some(selected), Some(watch)) => {
                tokio::select! {
                    () = selected.wait_for_updates(update_mode) => {}
                    () = watch.wait_for_event() => {}
                }
            }
        }
    }
}

impl Session {
    /// The updates that may be sent while the session waits. `None` if the client expects none now.
    fn waiting_update_mode(&self) -> Option<UpdateMode> {
        match self.in_progress {
            InProgress::Idle { .. } => Some(UpdateMode::ALL),
            InProgress::Nothing => self
                .notify_state
                .as_ref()
                .map(|state| state.update_mode_between_commands()),
            _ => None,
        }
    }

    /// Narrows `update_mode` to the updates of the selected mailbox that the client has asked for.
    fn subscribed_updates(&self, update_mode: UpdateMode) -> Option<UpdateMode> {
        match &self.notify_state {
            Some(state) => state.narrow(update_mode),
            None => Some(update_mode),
        }
    }

    pub(super) fn wake_condition(&self) -> WakeCondition {
        let has_shared_selection = self.selected.as_ref().is_some_and(|selected| selected.shared.is_some());
        let verifies_access = has_shared_selection && matches!(self.in_progress, InProgress::Nothing);
        match (self.waiting_update_mode(), self.retry_at) {
            (None, _) if !verifies_access => WakeCondition::Never,
            (_, Some(retry)) => WakeCondition::At(retry),
            (None, None) => WakeCondition::OnUpdate(None),
            _ if self.has_pending_notifications() => WakeCondition::Now,
            (Some(update_mode), None) => WakeCondition::OnUpdate(self.subscribed_updates(update_mode)),
        }
    }

    /// Handles an update from another session, or retries a failed read of updates.
    pub(super) async fn on_update(&mut self) -> Result<(), End> {
        let freshness = self.retry_at.map_or(Freshness::Seen, |_| Freshness::Latest);
        self.push_updates(freshness).await
    }

    pub(super) async fn push_updates(&mut self, freshness: Freshness) -> Result<(), End> {
        let bytes_written = |session: &Self| session.channel.bytes_sent() + session.channel.out.len() as u64;
        let bytes_before = bytes_written(self);
        self.retry_at = match self.report_while_waiting(freshness).await {
            Ok(()) => None,
            Err(failure) => failure
                .ignore_unless_fatal()
                .map(|()| Some(Instant::now() + IDLE_RETRY_DELAY))?,
        };
        if bytes_written(self) > bytes_before {
            self.reset_keep_alive();
            let tracked_mailbox = self.selected.as_ref().filter(|it| it.tracking != ChangeTracking::Off);
            if tracked_mailbox.is_some_and(|it| it.view.highest_modseq() < it.view.synced_modseq()) {
                // An expunge is held back, and a higher MODSEQ may have been sent.
                self.write_highest_modseq();
            }
        }
        Ok(())
    }

    async fn report_while_waiting(&mut self, freshness: Freshness) -> Result<(), Failure> {
        let update_mode = self.waiting_update_mode();
        if let Some(update_mode) = update_mode {
            self.report_selected(freshness, update_mode, &[]).await?;
        }
        if let Some(selected) = &mut self.selected {
            selected.verify_access().await?;
        }
        match update_mode {
            Some(_) => self.report_watched(freshness).await,
            None => Ok(()),
        }
    }

    /// Reports changes in the selected mailbox, and in those that NOTIFY names.
    pub(super) async fn report_all(&mut self, freshness: Freshness, update_mode: UpdateMode) -> Result<(), Failure> {
        self.report_selected(freshness, update_mode, &[]).await?;
        self.report_watched(freshness).await
    }

    /// Reports changes in the selected mailbox. `added_uids` are the messages that the client has just added to that mailbox,
    /// ascending.
    pub(super) async fn report_selected(
        &mut self,
        freshness: Freshness,
        update_mode: UpdateMode,
        added_uids: &[Uid],
    ) -> Result<(), Failure> {
        let (Some(update_mode), Some(selected)) = (self.subscribed_updates(update_mode), &mut self.selected) else {
            return Ok(());
        };
        if freshness == Freshness::Latest || selected.has_updates(update_mode) {
            selected
                .report_updates(&mut self.channel, freshness, update_mode)
                .await?;
        }
        if self.has_unfetched() {
            Box::pin(self.fetch_new(added_uids)).await?;
        }
        Ok(())
    }
}
