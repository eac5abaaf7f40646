//! The changes of a mailbox that are not part of its operation: its grants, and a reader's subscription and order.
//!
//! Invariant: they follow the operation. So a change that is refused shares nothing.

use jmap_wire::{Object, SetError};
use mail_model::MailboxId;
use mailstore::StoreError;
use mailstore::command::{GrantUpdate, MailboxSettings};
use mailstore::record::ReaderChoices;

use super::Mailboxes;
use crate::call::Call;
use crate::error::{Refused, set_error};
use crate::share_with::{MAILBOX_RIGHTS, SHARE_WITH, grants_of};

#[derive(Default)]
pub(super) struct SharingChanges {
    grants: Option<GrantUpdate>,
    choices: ReaderChoices,
}

impl SharingChanges {
    /// Takes `shareWith` from the changed properties of the mailbox `id`, or from those of a new one.
    pub(super) fn take(all: &Mailboxes, id: Option<MailboxId>, properties: &mut Object) -> Result<Self, SetError> {
        let mut changes = Self::default();
        if let Some(grants) = &all.grants
            && let Some(new) = properties.remove(SHARE_WITH)
        {
            let old = id.map(|id| grants_of(grants, id)).unwrap_or_default();
            changes.grants = MAILBOX_RIGHTS.update(old, &new)?;
            // A new mailbox inherits the grants of its parent. They stay for the default `null`, and for a creator who needs them.
            if id.is_none() && new.is_object() && all.view.reads_all() {
                changes.grants.get_or_insert_default().removes_others = true;
            }
        }
        Ok(changes)
    }

    /// The store ignores these two settings of a reader.
    pub(super) fn with_choices(mut self, call: &Call<'_>, settings: &MailboxSettings) -> Self {
        if call.account.is_shared() {
            (self.choices.is_subscribed, self.choices.sort_order) = (settings.is_subscribed, settings.sort_order);
        }
        self
    }

    pub(super) fn changes_grants(&self) -> bool {
        self.grants.is_some()
    }

    pub(super) async fn apply(&self, call: &mut Call<'_>, id: MailboxId) -> Result<(), Refused> {
        if let Some(update) = &self.grants {
            call.change_grants(id.into(), update.clone()).await?;
        }
        if self.choices != ReaderChoices::default() {
            match call.account.set_reader_choices(id.into(), self.choices.clone()).await {
                Err(StoreError::Rejected(rejection)) => return Err(set_error(rejection).into()),
                stored => stored?,
            }
            call.has_changed = true;
        }
        Ok(())
    }
}
