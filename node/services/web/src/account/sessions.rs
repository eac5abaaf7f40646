//! The list of the browsers that are signed in, and the forms that sign them out.

use accounts::web_sessions;
use mailstore::command::WebSessionChange;

use super::notice::{Notice, Outcome};
use super::owner::Owner;
use crate::visitor::device_name;

/// One browser on the page.
pub(super) struct SessionRow {
    pub(super) id: String,
    pub(super) is_current: bool,
    pub(super) device: String,
    pub(super) client: String,
    pub(super) created: String,
    pub(super) used: String,
}

impl Owner {
    /// Returns `None` without a session, or if the account's group does not answer.
    pub(super) async fn session_rows(&self) -> Option<Vec<SessionRow>> {
        let current = self.session.as_ref()?.id();
        let directory = &self.state.context.directory;
        let sessions = web_sessions::list(directory, &self.mail_account(), self.user.credential_version).await;
        let rows = sessions.ok()?.into_iter().map(|(id, session)| SessionRow {
            is_current: id == current,
            id,
            device: device_name(&session.device, self.state.language),
            client: session.client,
            created: self.state.minute(session.created_ms),
            used: self.state.minute(session.used_ms),
        });
        let mut rows = Vec::from_iter(rows);
        rows.sort_by_key(|row| !row.is_current);
        Some(rows)
    }

    pub(super) async fn end_session(&mut self, id: String) -> Outcome {
        let is_current = self.require_session()?.id() == id;
        self.change_sessions(WebSessionChange::End(id)).await?;
        self.is_signed_out = is_current;
        Ok(Notice::done(if is_current {
            "account-signed-out"
        } else {
            "account-sessions-ended"
        }))
    }

    pub(super) async fn end_other_sessions(&self) -> Outcome {
        let current = self.require_session()?.id();
        self.change_sessions(WebSessionChange::EndAll(Some(current))).await?;
        Ok(Notice::done("account-sessions-others-ended"))
    }

    async fn change_sessions(&self, change: WebSessionChange) -> Result<(), Notice> {
        let outcome = self.state.sessions.change(&self.user, change).await;
        outcome.map_err(|_| Notice::uncertain())
    }
}
