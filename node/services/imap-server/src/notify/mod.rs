//! NOTIFY (RFC 5465): a client subscribes to events, which are also sent between commands.
//!
//! Invariants
//! - A NOTIFY that fails leaves the previous one in force. A NOTIFY that succeeds loses no event that both the old and the new
//!   request ask for.
//! - A command that changes the selected mailbox reports all changes to that mailbox, whatever NOTIFY has asked for, because
//!   sequence numbers depend on them.
//! - Events of other mailboxes are sent between commands, and in NOOP, IDLE and NOTIFY. So a client never mistakes them for the
//!   response to a LIST, STATUS or GETMETADATA.

mod accounts;
mod watched;

use imap_wire::command::{FetchItem, Notify};
use imap_wire::response::{Code, Status, write_untagged};
use mail_model::Uid;
use mailstore::front::Freshness;

use super::error::Failure;
use super::limits::NOTIFIED_MESSAGES_MAX;
use super::outcome::{CommandResult, Done};
use super::selected::{ChangeTracking, UpdateMode};
use super::session::Session;
use crate::subscription::NotifyState;

impl Session {
    pub(super) async fn notify(&mut self, request: Notify) -> CommandResult {
        let offers_metadata = self.offers_metadata();
        if request.has_unknown_event {
            return Err(Failure::no(
                Code::BadEvent {
                    metadata: offers_metadata,
                },
                "only these events are known here",
            ));
        }
        if request.wants_metadata() && !offers_metadata {
            let text = "events of METADATA need an upgrade of the server: holdfast upgrade finish";
            return Err(Failure::no(
                Code::BadEvent {
                    metadata: offers_metadata,
                },
                text,
            ));
        }
        let mut watches = None;
        if request.wants_other_mailboxes() {
            let started = self.start_watches(&request).await?;
            // The new watch starts before the old one ends, so no event is lost.
            self.report_watched(Freshness::Latest).await?;
            for watched in &started.accounts {
                self.report_unreadable(&request, watched).await?;
                if request.status {
                    self.report_initial_status(&request, watched).await?;
                }
            }
            watches = Some(Box::new(started));
        }
        if let Some(selected) = &mut self.selected {
            selected.always_sends_uid = true;
            selected.unfetched_from = selected.view.uid_next();
            if request.is_set {
                selected
                    .report_updates(&mut self.channel, Freshness::Latest, UpdateMode::ALL)
                    .await?;
            }
        }
        self.notify_state = Some(Box::new(NotifyState { request, watches }));
        Ok(Done::new("as you wish"))
    }

    /// Whether notifications are pending that no feed will announce.
    pub(super) fn has_pending_notifications(&self) -> bool {
        let watches = self.notify_state.iter().filter_map(|state| state.watches.as_deref());
        let mut accounts = watches.flat_map(|watches| &watches.accounts);
        self.has_unfetched() || accounts.any(|watched| watched.has_pending(self.selected_in(watched)))
    }

    /// Behaves as after NOTIFY NONE, and says so (section 5.8).
    fn end_notifications(&mut self, reason: &str) {
        self.notify_state = Some(Box::default());
        write_untagged(
            &mut self.channel.out,
            Status::Ok,
            Some(&Code::NotificationOverflow),
            reason,
        );
    }

    /// The FETCH items that the client wants for each new message.
    fn new_message_items(&self) -> &[FetchItem] {
        let events = self.notify_state.as_ref().and_then(|it| it.request.selected.as_ref());
        events.map_or(&[], |events| &events.items)
    }

    pub(super) fn has_unfetched(&self) -> bool {
        let has_grown = self
            .selected
            .as_ref()
            .is_some_and(|it| it.unfetched_from < it.view.uid_next());
        has_grown && !self.new_message_items().is_empty()
    }

    /// Sends the items of each new message that is not in `added_uids` (section 5.2). No item sets `\Seen`, because the user has
    /// not read the message.
    pub(super) async fn fetch_new(&mut self, added_uids: &[Uid]) -> Result<(), Failure> {
        let selected = self.selected()?;
        let (entries, uid_next) = (selected.view.entries(), selected.view.uid_next());
        let is_from_other_session = |position: &usize| {
            entries
                .get(*position)
                .is_some_and(|entry| added_uids.binary_search(&entry.uid).is_err())
        };
        let positions: Vec<_> = (entries.count_below(selected.unfetched_from)..entries.len())
            .filter(is_from_other_session)
            .collect();
        if positions.len() > NOTIFIED_MESSAGES_MAX {
            self.end_notifications("too many new messages at once");
            return Ok(());
        }
        let mut items = self.new_message_items().to_vec();
        if !items.contains(&FetchItem::Uid) {
            items.insert(0, FetchItem::Uid);
        }
        if self.tracking != ChangeTracking::Off
            && items.contains(&FetchItem::Flags)
            && !items.contains(&FetchItem::ModSeq)
        {
            items.push(FetchItem::ModSeq);
        }
        let sent = self.send_fetch_responses(&items, &positions).await;
        if matches!(sent, Err(Failure::No(..))) {
            // BINARY can never decode one of the parts. The client gets the reason when it fetches that part itself.
            self.send_fetch_responses(&[FetchItem::Uid], &positions).await?;
        } else {
            sent?;
        }
        if let Some(selected) = &mut self.selected {
            selected.unfetched_from = uid_next;
        }
        Ok(())
    }
}
