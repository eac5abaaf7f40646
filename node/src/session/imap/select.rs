//! SELECT and EXAMINE (RFC 3501, sections 6.3.1 and 6.3.2; MAILBOXID, RFC 8474; RFC 7162).

use imap_wire::SessionState;
use imap_wire::command::Select;
use imap_wire::response::{self, Code, MailboxObjectId, Status};
use mail_model::Uid;
use mailstore::front::SelectMode;

use super::condstore::Tracking;
use super::error::Failure;
use super::outcome::{CommandResult, Done, DoneCode};
use super::selected::Selected;
use super::session::Session;

impl Session {
    pub(super) async fn select(&mut self, command: Select) -> CommandResult {
        self.open(command, SelectMode::ReadWrite).await?;
        Ok(Done::with(DoneCode::ReadWrite, "selected"))
    }

    pub(super) async fn examine(&mut self, command: Select) -> CommandResult {
        self.open(command, SelectMode::ReadOnly).await?;
        Ok(Done::with(DoneCode::ReadOnly, "open for reading"))
    }

    /// The mailbox selected before is left in any case.
    async fn open(&mut self, command: Select, mode: SelectMode) -> Result<(), Failure> {
        if self.selected.is_some() && self.tracking != Tracking::Off {
            response::write_untagged(
                &mut self.channel.out,
                Status::Ok,
                Some(&Code::Closed),
                "the last mailbox is closed",
            );
        }
        self.leave();
        let zone = self.services.zone.clone();
        let mut selected = Selected::open(self.account()?, command.mailbox, mode, zone).await?;
        selected.track(self.tracking);
        let out = &mut self.channel.out;
        let view = &selected.view;
        selected.write_flags(out);
        response::write_exists(out, view.exists());
        response::write_recent(out, view.recent());
        if let Some(first) = view.first_unseen() {
            response::write_untagged(out, Status::Ok, Some(&Code::Unseen(first)), "the first one not seen");
        }
        let validity = Code::UidValidity(view.selected().info.uid_validity);
        response::write_untagged(out, Status::Ok, Some(&validity), "UIDs hold as long as this");
        // There is none once all UIDs are given.
        if let Some(next) = u32::try_from(view.uid_next()).ok().and_then(Uid::new) {
            response::write_untagged(out, Status::Ok, Some(&Code::UidNext(next)), "the next UID");
        }
        let id = Code::MailboxId(MailboxObjectId(view.account().id(), view.mailbox()));
        response::write_untagged(out, Status::Ok, Some(&id), "it stays through RENAME");
        self.selected = Some(Box::new(selected));
        self.machine.set_state(SessionState::Selected);
        if let Some(known) = &command.qresync {
            Box::pin(self.resync(known)).await.inspect_err(|_| self.leave())?;
        }
        // It comes last, so that a client that loses its connection before has nothing wrong to keep.
        self.write_highest_modseq();
        Ok(())
    }
}
