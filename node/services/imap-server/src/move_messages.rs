//! MOVE (RFC 6851) sends COPYUID, then the expunges, then OK. Each message is in one of the two mailboxes at all times.
//! Between accounts it is in both for a moment, and stays in both after a crash.

use imap_wire::Numbering;
use imap_wire::command::CopyCommand;
use imap_wire::response::{Status, write_untagged};
use mail_model::Rights;

use super::copy::transfer_of;
use super::error::Failure;
use super::outcome::{CommandResult, CopyUid};
use super::selected::UpdateMode;
use super::session::Session;

impl Session {
    pub(super) async fn move_messages(&mut self, command: CopyCommand) -> CommandResult {
        let permit = self.transfer_permit(&command).await?;
        if !self.selected()?.is_writable() {
            return Err(Failure::read_only());
        }
        let update_mode = match command.numbering {
            Numbering::Sequence => UpdateMode::ALL,
            Numbering::Uid => UpdateMode::ALL_BY_UID,
        };
        let (uids, target) = self.resolve_transfer(command).await?;
        let selected = self.selected.as_mut().ok_or(Failure::NOT_SELECTED)?;
        let channel = &mut self.channel;
        let transfer = transfer_of(&selected.view, &uids, &target, &permit);
        // Batches before a failed one have moved their messages, so report those too.
        let (moved, error) = self.context.mail.move_messages(transfer).await;
        if let Some(copy) = CopyUid::new(&moved).filter(|_| target.info.rights().contains(Rights::READ)) {
            let text = "they are there now";
            write_untagged(&mut channel.out, Status::Ok, Some(&copy.code()), text);
        }
        // If the missing mailbox is the selected one, this ends the session.
        selected.try_report_updates(channel, update_mode).await?;
        if let Some(error) = error {
            return Err(Failure::from_target_error(error));
        }
        Ok(selected.expunge_done("moved"))
    }
}
