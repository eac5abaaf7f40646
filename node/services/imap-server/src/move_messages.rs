//! MOVE (RFC 6851): COPYUID first, then the messages go from here, then OK. Each message is in one of the two mailboxes
//! at every instant.

use imap_wire::Numbering;
use imap_wire::command::CopyCommand;
use imap_wire::response::{Status, write_untagged};

use super::copy::named;
use super::error::Failure;
use super::outcome::{CommandResult, CopyUid};
use super::selected::UpdateMode;
use super::session::Session;

impl Session {
    pub(super) async fn move_messages(&mut self, command: CopyCommand) -> CommandResult {
        let account = self.account()?.clone();
        let selected = self.selected.as_mut().ok_or(Failure::Bad("no mailbox is selected"))?;
        if !selected.is_writable() {
            return Err(Failure::read_only());
        }
        let telling = match command.numbering {
            Numbering::Sequence => UpdateMode::ALL,
            Numbering::Uid => UpdateMode::ALL_BY_UID,
        };
        let channel = &mut self.channel;
        let (uids, target) = named(selected, channel, command).await?;
        // Entries before a failed one have moved their messages, so report those too.
        let (moved, error) = match account.move_messages(selected.view.mailbox(), &uids, target).await {
            Ok(moved) => (moved, None),
            Err((moved, error)) => (moved, Some(error)),
        };
        self.context
            .screening
            .note_move(&account, selected.view.mailbox(), target, &moved);
        if let Some(copy) = CopyUid::new(&moved) {
            let text = "they are there now";
            write_untagged(&mut channel.out, Status::Ok, Some(&copy.code()), text);
        }
        // The mailbox that is missing may be the selected one: then this ends the session.
        selected.try_report_updates(channel, telling).await?;
        if let Some(error) = error {
            return Err(Failure::of_target(error));
        }
        Ok(selected.expunged("moved"))
    }
}
