//! The events that a client has subscribed to with NOTIFY.

use imap_wire::command::Notify;
use mail_model::{MailboxId, MailboxName, ModSeq};
use mailstore::front::AccountWatch;
use mailstore::query::MailboxInfo;

use super::selected::UpdateMode;

/// The subscription of the last NOTIFY. The default is NOTIFY NONE.
#[derive(Default)]
pub(super) struct NotifyState {
    pub(super) request: Notify,
    /// Present if the subscription covers more than the selected mailbox.
    pub(super) watched: Option<AccountWatchState>,
}

impl NotifyState {
    /// The updates that may be sent between commands (section 6.1).
    pub(super) fn update_mode_between_commands(&self) -> UpdateMode {
        match &self.request.selected {
            Some(events) if events.is_delayed => UpdateMode::NO_EXPUNGES,
            _ => UpdateMode::ALL,
        }
    }

    /// Narrows `update_mode` to the subscribed events.
    pub(super) fn narrow(&self, update_mode: UpdateMode) -> Option<UpdateMode> {
        let flags = self.request.selected.as_ref()?.flags;
        Some(UpdateMode {
            reports_flags: flags,
            ..update_mode
        })
    }

    pub(super) fn watch(&mut self) -> Option<&mut AccountWatch> {
        self.watched.as_mut().map(|watched| &mut watched.watch)
    }
}

/// The state of a NOTIFY that covers more than the selected mailbox.
pub(super) struct AccountWatchState {
    pub(super) watch: AccountWatch,
    /// The change made by the last command, and the account's modseq before it.
    pub(super) own_change: Option<(OwnChange, ModSeq)>,
    /// The selected mailbox's state before it changed. The client gets a STATUS for that mailbox when it deselects it, because it
    /// may have missed a change.
    pub(super) deferred_status: Option<(MailboxId, Option<MailboxInfo>)>,
}
/// A change that the client makes itself.
pub(super) enum OwnChange {
    Names,
    Subscription(MailboxName, bool),
    Entries(Option<MailboxName>),
}
