//! CLOSE (RFC 3501, section 6.4.2), which expunges silently, and UNSELECT (RFC 3691), which does not expunge.

use mailstore::Rejection;
use mailstore::front::{Expunges, Freshness};

use super::error::Failure;
use super::expunge::deleted_uids;
use super::outcome::{CommandResult, Done};
use super::selected::UpdateMode;
use super::session::Session;

impl Session {
    pub(super) async fn close(&mut self) -> CommandResult {
        if let Some(selected) = self.selected.as_mut().filter(|selected| selected.is_writable()) {
            // The updates are sent only if CLOSE fails and the mailbox stays selected.
            let updates = selected.sync(Freshness::Latest, Expunges::HoldBack).await?;
            let view = &selected.view;
            let uids = deleted_uids(selected, None);
            // A client without the right to expunge closes the mailbox all the same (RFC 4314, section 4).
            if let Err(error) = view.account().expunge(view.mailbox(), &uids).await
                && error.rejection() != Some(Rejection::Forbidden)
            {
                selected
                    .send(&mut self.channel, &updates, UpdateMode::NO_EXPUNGES)
                    .await?;
                return Err(Failure::from_selected_error(error));
            }
        }
        self.deselect();
        Ok(Done::new("closed"))
    }

    pub(super) fn unselect(&mut self) -> CommandResult {
        self.deselect();
        Ok(Done::new("no longer selected"))
    }
}
