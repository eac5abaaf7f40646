//! MOVE (RFC 6851) sends COPYUID, then the expunges, then OK. Each message is in one of the two mailboxes at all times.

use imap_wire::Numbering;
use imap_wire::command::CopyCommand;
use imap_wire::response::{Status, write_untagged};
use mailbox::Transfer;

use super::copy::resolve_transfer;
use super::error::Failure;
use super::outcome::{CommandResult, CopyUid};
use super::selected::UpdateMode;
use super::session::Session;

impl Session {
    pub(super) async fn move_messages(&mut self, command: CopyCommand) -> CommandResult {
        let permit = self.transfer_permit(&command).await?;
        let account = self.account()?.clone();
        let selected = self.selected.as_mut().ok_or(Failure::NOT_SELECTED)?;
        if !selected.is_writable() {
            return Err(Failure::read_only());
        }
        let update_mode = match command.numbering {
            Numbering::Sequence => UpdateMode::ALL,
            Numbering::Uid => UpdateMode::ALL_BY_UID,
        };
        let channel = &mut self.channel;
        let (uids, target) = resolve_transfer(selected, channel, command).await?;
        let transfer = Transfer {
            account: &account,
            source: selected.view.mailbox(),
            uids: &uids,
            target,
            permit: &permit,
        };
        // Batches before a failed one have moved their messages, so report those too.
        let (moved, error) = self.context.mail.move_messages(transfer).await;
        if let Some(copy) = CopyUid::new(&moved) {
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
