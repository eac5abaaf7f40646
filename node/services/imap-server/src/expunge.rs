//! EXPUNGE (RFC 3501, section 6.4.3) and UID EXPUNGE (RFC 4315, section 2.1).

use imap_wire::{Numbering, SequenceSet};
use mail_model::{SystemFlags, Uid};
use mailstore::front::Freshness;

use super::error::Failure;
use super::outcome::CommandResult;
use super::selected::{Selected, UpdateMode};
use super::session::Session;

impl Session {
    /// Expunges the messages with `\Deleted`, whichever session set it. `set` restricts this to some UIDs.
    pub(super) async fn expunge(&mut self, set: Option<&SequenceSet>) -> CommandResult {
        let selected = self.selected.as_mut().ok_or(Failure::NOT_SELECTED)?;
        if !selected.is_writable() {
            return Err(Failure::read_only());
        }
        let update_mode = match set {
            Some(_) => UpdateMode::ALL_BY_UID,
            None => UpdateMode::ALL,
        };
        let channel = &mut self.channel;
        selected.report_updates(channel, Freshness::Latest, update_mode).await?;
        let view = &selected.view;
        let uids = deleted_uids(selected, set);
        let expunged = view.account().expunge(view.mailbox(), &uids).await;
        expunged.map_err(Failure::from_selected_error)?;
        selected.try_report_updates(channel, update_mode).await?;
        Ok(selected.expunge_done("expunged"))
    }
}

/// The UIDs in the view that have `\Deleted`.
pub(super) fn deleted_uids(selected: &Selected, set: Option<&SequenceSet>) -> Vec<Uid> {
    let wanted = set.map(|set| selected.ranges(Numbering::Uid, set));
    let entries = selected.view.entries().iter().filter(|entry| {
        let is_wanted = wanted.as_ref().is_none_or(|wanted| wanted.contains(entry.uid.get()));
        is_wanted && entry.flags.contains(SystemFlags::DELETED)
    });
    entries.map(|entry| entry.uid).collect()
}
