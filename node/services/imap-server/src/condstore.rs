//! CONDSTORE and QRESYNC (RFC 7162): enabling them, and resynchronizing a client's cached mailbox.
//!
//! Invariant: a client may store the highest MODSEQ in a command's response, unless the response has a HIGHESTMODSEQ. Every
//! change up to the stored value has been reported, so the client can resume from it on any node.

use imap_wire::command::{FetchItem, Qresync};
use imap_wire::response::{Code, Status, write_untagged};
use imap_wire::{Command, Numbering};
use mail_model::{ModSeq, NumberRanges, Uid};
use mailbox::limits::MESSAGES_PER_YIELD;
use mailstore::front::Resync;
use mailstore::{Account, UidSet};

use super::error::Failure;
use super::outcome::{CommandResult, Done, DoneCode};
use super::selected::{ChangeTracking, Selected, send_vanished};
use super::selection::positions_in;
use super::session::Session;

impl Session {
    pub(super) fn offers_condstore(&self) -> bool {
        self.account().is_ok_and(Account::supports_conditional_store)
    }

    /// Enables CONDSTORE for a command that uses it. Rejects a command that needs an extension that is not enabled.
    pub(super) fn enable_tracking_for(&mut self, command: &Command) -> Result<(), Failure> {
        if self.tracking < ChangeTracking::Qresync && command.uses_qresync() {
            return Err(Failure::Bad("this needs ENABLE QRESYNC first"));
        }
        if self.tracking == ChangeTracking::Off && command.uses_condstore() {
            if !self.offers_condstore() {
                return Err(Failure::Bad("CONDSTORE needs an upgrade of the server"));
            }
            if matches!(command, Command::Select(_) | Command::Examine(_)) {
                // Report no HIGHESTMODSEQ here: the client would mistake the old mailbox's value for the new mailbox's.
                self.tracking = ChangeTracking::Condstore;
            } else {
                self.enable_tracking(ChangeTracking::Condstore);
            }
        }
        Ok(())
    }

    /// Enables change tracking, including for the selected mailbox (section 3.1).
    pub(super) fn enable_tracking(&mut self, tracking: ChangeTracking) {
        let was_off = self.tracking == ChangeTracking::Off;
        self.tracking = self.tracking.max(tracking);
        if let Some(selected) = &mut self.selected {
            selected.set_tracking(self.tracking);
        }
        if was_off {
            self.write_highest_modseq();
        }
    }

    pub(super) fn write_highest_modseq(&mut self) {
        if let Some(selected) = &self.selected {
            let code = Code::HighestModSeq(selected.view.highest_modseq());
            write_untagged(&mut self.channel.out, Status::Ok, Some(&code), "the last change");
        }
    }

    /// While an expunge is held back, a higher MODSEQ may have been sent. The client must not store that value (section 3.2).
    pub(super) fn lower_highest_modseq(&mut self, outcome: &mut CommandResult) {
        let tracked_mailbox = self
            .selected
            .as_deref()
            .filter(|selected| selected.tracking != ChangeTracking::Off);
        let Some(Selected { view, .. }) =
            tracked_mailbox.filter(|it| it.view.highest_modseq() < it.view.synced_modseq())
        else {
            return;
        };
        match outcome {
            Ok(Done {
                code: code @ DoneCode::None,
                ..
            }) => *code = DoneCode::HighestModSeq(view.highest_modseq()),
            // The session may end in the middle of a reply.
            Err(Failure::End(_)) => {}
            _ => self.write_highest_modseq(),
        }
    }

    /// The part of SELECT that brings a client's cached copy of the mailbox up to date (section 3.2.5).
    pub(super) async fn resync(&mut self, client_state: &Qresync) -> Result<(), Failure> {
        if self.selected()?.view.selected().info.uid_validity != client_state.uid_validity {
            return Ok(());
        }
        let requested = match &client_state.uids {
            Some(uids) => uids.resolve(u32::MAX),
            None => NumberRanges::from_iter([1..=u32::MAX]),
        };
        let resync = self.resync_since(client_state.modseq, Some(&requested)).await?;
        if let Some(modseqs) = &resync.modseqs {
            return self.send_changed_flags(modseqs, &requested).await;
        }
        let positions = positions_in(
            self.selected()?.view.entries(),
            Numbering::Uid,
            &to_number_ranges(&resync.changed).intersection(&requested),
        );
        let items = [FetchItem::Uid, FetchItem::Flags, FetchItem::ModSeq];
        // The next command reports messages that were expunged in the meantime.
        self.send_fetch_responses(&items, &positions).await.map(drop)
    }

    /// Sends the flags that the view has for the `requested` ones of these messages. Reads no rows.
    async fn send_changed_flags(&mut self, modseqs: &[(Uid, ModSeq)], requested: &NumberRanges) -> Result<(), Failure> {
        let selected = self.selected.as_ref().ok_or(Failure::NOT_SELECTED)?;
        for chunk in modseqs.chunks(MESSAGES_PER_YIELD) {
            self.channel.check()?;
            for (uid, modseq) in chunk {
                let Some(seq) = selected.view.seq_of(*uid).filter(|_| requested.contains(uid.get())) else {
                    continue;
                };
                selected.write_flags_of(&mut self.channel.out, seq, true, Some(selected.view.modseq(*modseq)));
                self.channel.flush_if_full().await?;
            }
            if chunk.len() == MESSAGES_PER_YIELD {
                tokio::task::yield_now().await;
            }
        }
        Ok(())
    }

    /// Returns the UIDs that have changed, and sends VANISHED for the UIDs in `vanished_among` that were expunged (section
    /// 3.2.6).
    pub(super) async fn changed_since(
        &mut self,
        since: ModSeq,
        vanished_among: Option<&NumberRanges>,
    ) -> Result<NumberRanges, Failure> {
        let resync = self.resync_since(since, vanished_among).await?;
        Ok(to_number_ranges(&resync.changed))
    }

    /// Like [`Self::changed_since`], but returns all that the store knows about the changes.
    async fn resync_since(&mut self, since: ModSeq, vanished_among: Option<&NumberRanges>) -> Result<Resync, Failure> {
        let resync = self
            .selected()?
            .view
            .resync(since)
            .await
            .map_err(Failure::from_selected_error)?;
        if let Some(requested) = vanished_among {
            send_vanished(
                &mut self.channel,
                true,
                &to_number_ranges(&resync.vanished).intersection(requested),
            )
            .await?;
        }
        Ok(resync)
    }
}

fn to_number_ranges(uids: &UidSet) -> NumberRanges {
    let ranges = uids.ranges().iter();
    ranges.map(|range| range.first.get()..=range.last.get()).collect()
}

impl Selected {
    /// Completes EXPUNGE and MOVE. VANISHED has no MODSEQ, so the tagged reply carries it (section 3.2.7; RFC 6851, section 4.4).
    pub(super) fn expunge_done(&self, text: &'static str) -> Done {
        match self.tracking {
            ChangeTracking::Qresync => Done::with_code(DoneCode::HighestModSeq(self.view.highest_modseq()), text),
            ChangeTracking::Off | ChangeTracking::Condstore => Done::new(text),
        }
    }
}
