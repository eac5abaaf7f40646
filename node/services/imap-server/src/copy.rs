//! COPY (RFC 3501, section 6.4.7; COPYUID, RFC 4315): all messages or none.

use imap_wire::Numbering;
use imap_wire::command::CopyCommand;
use imap_wire::response::Code;
use mail_model::{MailboxId, MailboxName, Uid};
use mail_session::channel::Channel;
use mailbox::rows::uids;
use mailbox::{Transfer, TransferPermit};
use mailstore::front::Freshness;
use mailstore::{Account, Rejection};

use super::error::Failure;
use super::outcome::{CommandResult, CopyUid, Done, DoneCode};
use super::progress::ProgressLines;
use super::selected::{Selected, UpdateMode};
use super::session::Session;

impl Session {
    pub(super) async fn copy(&mut self, command: CopyCommand) -> CommandResult {
        let permit = self.transfer_permit(&command).await?;
        let account = self.account()?.clone();
        let selected = self.selected.as_mut().ok_or(Failure::NOT_SELECTED)?;
        let channel = &mut self.channel;
        let update_mode = UpdateMode::during(command.numbering);
        let (uids, target) = resolve_transfer(selected, channel, command).await?;
        let transfer = Transfer {
            account: &account,
            source: selected.view.mailbox(),
            uids: &uids,
            target,
            permit: &permit,
        };
        match self.context.mail.copy(transfer).await {
            Ok(copied) => {
                selected.mark_changed(target);
                let code = CopyUid::new(&copied).map_or(DoneCode::None, DoneCode::CopyUid);
                Ok(Done::with_code(code, "copied"))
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
}

/// Resolves the messages and the target of COPY or MOVE. With sequence numbers, an expunged message fails the command, because a
/// copy is atomic. Expunged UIDs are skipped, like UIDs that never existed.
pub(super) async fn resolve_transfer(
    selected: &mut Selected,
    channel: &mut Channel,
    command: CopyCommand,
) -> Result<(Vec<Uid>, MailboxId), Failure> {
    let target = resolve_target(selected.view.account(), command.mailbox).await?;
    if command.numbering == Numbering::Sequence {
        // Looking up the target fetched the group's latest position. The feed may lag behind it.
        selected
            .report_updates(channel, Freshness::Seen, UpdateMode::NO_EXPUNGES)
            .await?;
    }
    let view = &selected.view;
    let uids = uids(view, &selected.positions(command.numbering, &command.set)?);
    if command.numbering == Numbering::Sequence && uids.iter().any(|uid| view.is_held_back(*uid)) {
        return Err(Failure::no(Code::ExpungeIssued, "some of the messages were expunged"));
    }
    Ok((uids, target))
}

/// Looks up the target mailbox.
async fn resolve_target(account: &Account, name: MailboxName) -> Result<MailboxId, Failure> {
    let found = account.mailbox(name, Freshness::Latest).await;
    let info = found.map_err(Failure::from_target_error)?.info;
    if info.no_select {
        return Err(Failure::from_target_error(Rejection::NotSelectable.into()));
    }
    Ok(info.id)
}
