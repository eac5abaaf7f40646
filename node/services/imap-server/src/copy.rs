//! COPY (RFC 3501, section 6.4.7; COPYUID, RFC 4315): all messages or none, also between accounts.

use imap_wire::Numbering;
use imap_wire::command::CopyCommand;
use imap_wire::response::Code;
use mail_model::Uid;
use mailbox::rows::uids;
use mailbox::{Transfer, TransferPermit};
use mailstore::front::{Freshness, MailboxView};

use super::error::Failure;
use super::handle::MailboxHandle;
use super::outcome::{CommandResult, CopyUid, Done, DoneCode};
use super::progress::ProgressLines;
use super::selected::UpdateMode;
use super::session::Session;

impl Session {
    pub(super) async fn copy(&mut self, command: CopyCommand) -> CommandResult {
        let permit = self.transfer_permit(&command).await?;
        let update_mode = UpdateMode::during(command.numbering);
        let (uids, target) = self.resolve_transfer(command).await?;
        let selected = self.selected.as_mut().ok_or(Failure::NOT_SELECTED)?;
        let channel = &mut self.channel;
        let transfer = transfer_of(&selected.view, &uids, &target, &permit);
        match self.context.mail.copy(transfer).await {
            Ok(copied) => {
                selected.mark_changed(target.key());
                let code = CopyUid::new(&copied).map_or(DoneCode::None, DoneCode::CopyUid);
                Ok(Done::added_to(&target, code, "copied"))
            }
            Err(error) => {
                // The missing mailbox may be the selected one.
                selected.try_report_updates(channel, update_mode).await?;
                Err(Failure::from_target_error(error))
            }
        }
    }

    /// Waits for the permit of a COPY or MOVE.
    pub(super) async fn transfer_permit(&mut self, command: &CopyCommand) -> Result<TransferPermit, Failure> {
        let selected = self.selected.as_ref().ok_or(Failure::NOT_SELECTED)?;
        // An invalid set fails later, when it is resolved.
        let count = selected
            .positions(command.numbering, &command.set)
            .map_or(0, |positions| positions.len());
        let mut progress = ProgressLines::new(&mut self.channel, &selected.view, &self.context);
        let permit = self
            .context
            .mail
            .transfer_permit(selected.view.account(), count, &mut progress)
            .await;
        permit.map_err(|error| progress.failure(error))
    }

    /// Resolves the messages and the target of COPY or MOVE. With sequence numbers, an expunged message fails the command, because
    /// a copy is atomic. Expunged UIDs are skipped, like UIDs that never existed.
    pub(super) async fn resolve_transfer(
        &mut self,
        command: CopyCommand,
    ) -> Result<(Vec<Uid>, MailboxHandle), Failure> {
        let target = self.find_target(&command.mailbox).await?;
        let selected = self.selected.as_mut().ok_or(Failure::NOT_SELECTED)?;
        if command.numbering == Numbering::Sequence {
            // Looking up the target fetched the latest position of its group. The feed may lag behind it.
            let freshness = if target.account.id() == selected.view.account().id() {
                Freshness::Seen
            } else {
                Freshness::Latest
            };
            selected
                .report_updates(&mut self.channel, freshness, UpdateMode::NO_EXPUNGES)
                .await?;
        }
        let view = &selected.view;
        let uids = uids(view, &selected.positions(command.numbering, &command.set)?);
        if command.numbering == Numbering::Sequence && uids.iter().any(|uid| view.is_held_back(*uid)) {
            return Err(Failure::no(Code::ExpungeIssued, "some of the messages were expunged"));
        }
        Ok((uids, target))
    }
}

/// The source's account is that of the view. The account of the login may have a mailbox with the same id and UIDs.
pub(super) fn transfer_of<'a>(
    source: &'a MailboxView,
    uids: &'a [Uid],
    target: &'a MailboxHandle,
    permit: &'a TransferPermit,
) -> Transfer<'a> {
    Transfer {
        account: source.account(),
        source: source.mailbox(),
        uids,
        target_account: &target.account,
        target: target.info.id,
        permit,
    }
}
