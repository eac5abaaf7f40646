//! SELECT and EXAMINE (RFC 3501, sections 6.3.1 and 6.3.2; MAILBOXID, RFC 8474; RFC 7162; RFC 9051, section 6.3.2).

use imap_wire::command::Select;
use imap_wire::response::{self, Code, MailboxObjectId, Status};
use imap_wire::{GivenName, MailboxPath, SessionState};
use mail_model::Uid;
use mailstore::front::SelectMode;
use mailstore::query::Listing;

use super::decoder::Checkpoints;
use super::error::Failure;
use super::list::write_listing;
use super::outcome::{CommandResult, Done, DoneCode};
use super::prefix::Prefix;
use super::selected::{ChangeTracking, Selected, SharedSelection};
use super::session::Session;

impl Session {
    pub(super) async fn select(&mut self, command: Select) -> CommandResult {
        self.open(command, SelectMode::ReadWrite).await?;
        if !self.selected()?.is_writable() {
            return Ok(Done::with_code(DoneCode::ReadOnly, "open for reading"));
        }
        Ok(Done::with_code(DoneCode::ReadWrite, "selected"))
    }

    pub(super) async fn examine(&mut self, command: Select) -> CommandResult {
        self.open(command, SelectMode::ReadOnly).await?;
        Ok(Done::with_code(DoneCode::ReadOnly, "open for reading"))
    }

    /// Closes the selected mailbox before another is opened, even if opening the other one then fails.
    pub(super) fn close_before_select(&mut self) {
        if self.selected.is_some() && (self.is_rev2 || self.tracking != ChangeTracking::Off) {
            response::write_untagged(
                &mut self.channel.out,
                Status::Ok,
                Some(&Code::Closed),
                "the last mailbox is closed",
            );
        }
        self.deselect();
    }

    /// Closes the selected mailbox and opens another. An IMAP4rev2 client also needs its attributes.
    async fn open_selected(
        &mut self,
        path: &MailboxPath,
        mode: SelectMode,
    ) -> Result<(Selected, Option<Listing>), Failure> {
        // A new watch would have to read all shares of the person again.
        let last_watch = self.selected.as_mut().and_then(|selected| selected.take_share_watch());
        self.close_before_select();
        // They are kept by mailbox id and UID, which a message of another account may have too.
        self.checkpoints = Checkpoints::default();
        let (account, name) = self.resolve(path).await?;
        let shares = match last_watch {
            _ if !account.is_shared() => None,
            Some(watch) => Some(watch),
            None => Some(self.watch_shares()?),
        };
        let zone = self.context.mail.zone.clone();
        let mut selected = Selected::open(&account, name, mode, zone, self.is_rev2).await?;
        let listing = if self.is_rev2 {
            Some(Box::pin(self.listing_of(path)).await?)
        } else {
            None
        };
        if let Some(shares) = shares {
            let prefix = Prefix::of_path(self.machine.shared_root(), path);
            selected.shared = Some(Box::new(SharedSelection::new(prefix, shares)));
        }
        selected.set_tracking(self.tracking);
        selected.always_sends_uid |= self.notify_state.is_some();
        Ok((selected, listing))
    }

    async fn open(&mut self, command: Select, mode: SelectMode) -> Result<(), Failure> {
        let GivenName { name, spelling } = command.mailbox;
        let (selected, listing) = self.open_selected(&name, mode).await?;
        let out = &mut self.channel.out;
        let view = &selected.view;
        selected.write_flags(out);
        response::write_exists(out, view.exists());
        if let Some(listing) = listing {
            write_listing(out, &listing, &name, spelling.as_deref(), self.machine.encoding());
        } else {
            response::write_recent(out, view.recent());
            if let Some(first) = view.first_unseen() {
                response::write_untagged(out, Status::Ok, Some(&Code::Unseen(first)), "the first one not seen");
            }
        }
        let validity = Code::UidValidity(view.selected().info.uid_validity);
        response::write_untagged(out, Status::Ok, Some(&validity), "UIDs hold as long as this");
        // There is no UIDNEXT once all UIDs have been assigned.
        if let Some(next) = u32::try_from(view.uid_next()).ok().and_then(Uid::new) {
            response::write_untagged(out, Status::Ok, Some(&Code::UidNext(next)), "the next UID");
        }
        let id = Code::MailboxId(MailboxObjectId(view.account().id(), view.mailbox()));
        response::write_untagged(out, Status::Ok, Some(&id), "it stays through RENAME");
        self.selected = Some(Box::new(selected));
        self.machine.set_state(SessionState::Selected);
        if let Some(client_state) = &command.qresync {
            Box::pin(self.resync(client_state))
                .await
                .inspect_err(|_| self.deselect())?;
        }
        // Sent last, so that a client that disconnects earlier does not store a wrong value. Clients that have not asked get it
        // too: Thunderbird uses CONDSTORE only after it has seen this code.
        if self.offers_condstore() {
            self.write_highest_modseq();
        }
        Ok(())
    }
}
