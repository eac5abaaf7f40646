//! COPY (RFC 3501, section 6.4.7; COPYUID, RFC 4315): all messages or none.

use imap_wire::Numbering;
use imap_wire::command::CopyCommand;
use imap_wire::response::Code;
use mail_model::{MailboxId, MailboxName, Uid};
use mail_session::channel::Channel;
use mailbox::Transfer;
use mailbox::rows::uids;
use mailstore::front::Freshness;
use mailstore::{Account, Rejection};

use super::error::Failure;
use super::outcome::{CommandResult, CopyUid, Done, DoneCode};
use super::progress::ProgressLines;
use super::selected::{Selected, UpdateMode};
use super::session::Session;

impl Session {
    pub(super) async fn copy(&mut self, command: CopyCommand) -> CommandResult {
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
        };
        let mut progress = ProgressLines::new(channel, &selected.view, &self.context);
        match self.context.mail.copy(transfer, &mut progress).await {
            Ok(copied) => {
                selected.mark_changed(target);
                let code = CopyUid::new(&copied).map_or(DoneCode::None, DoneCode::CopyUid);
                Ok(Done::with(code, "copied"))
            }
            Err(error) => {
                let failure = progress.failure(error, Failure::from_target_error);
                // The mailbox that is missing may be the selected one.
                selected.try_report_updates(channel, update_mode).await?;
                Err(failure)
            }
        }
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
