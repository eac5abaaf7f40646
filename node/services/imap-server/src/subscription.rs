//! The events that a client has subscribed to with NOTIFY.

use mail_model::{MailboxId, MailboxName, ModSeq};
use mailstore::query::MailboxInfo;
use imap_wire::command::Notify;
use mailstore::front::AccountWatch;

use super::selected::UpdateMode;

/// The subscription of the last NOTIFY. The default is NOTIFY NONE.
#[derive(Default)]
pub(super) struct Notifying {
    pub(super) wishes: Notify,
    /// Present if the subscription covers more than the selected mailbox.
    pub(super) watched: Option<Watched>,
}

impl Notifying {
    /// The updates that may be sent between commands (section 6.1).
    pub(super) fn between_commands(&self) -> UpdateMode {
        match &self.wishes.selected {
            Some(events) if events.is_delayed => UpdateMode::NO_EXPUNGES,
            _ => UpdateMode::ALL,
        }
    }

    /// Narrows `update_mode` to the subscribed events.
    pub(super) fn narrow(&self, telling: UpdateMode) -> Option<UpdateMode> {
        let flags = self.wishes.selected.as_ref()?.flags;
        Some(UpdateMode { flags, ..telling })
    }

    pub(super) fn watch(&mut self) -> Option<&mut AccountWatch> {
        self.watched.as_mut().map(|watched| &mut watched.watch)
    }
}

/// The state of a NOTIFY that covers more than the selected mailbox.
pub(super) struct Watched {
    pub(super) watch: AccountWatch,
    /// The change made by the last command, and the account's modseq before it.
    pub(super) own: Option<(Own, ModSeq)>,
    /// The selected mailbox before it changed. The client gets its STATUS when it leaves it, since it may have missed something.
    pub(super) passed_over: Option<(MailboxId, Option<MailboxInfo>)>,
}
/// A change that the client makes itself.
pub(super) enum Own {
    Names,
    Subscription(MailboxName, bool),
    Entries(Option<MailboxName>),
}

