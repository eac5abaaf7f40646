//! NOTIFY (RFC 5465): a client subscribes to events, which are also sent between commands.
//!
//! Invariants
//! - A NOTIFY that fails leaves the previous one in force. One that succeeds loses no event that both ask for.
//! - A command that changes the selected mailbox reports all changes there, whatever NOTIFY has asked for, because sequence
//!   numbers depend on it.
//! - Events of other mailboxes are sent between commands, and in NOOP, IDLE and NOTIFY. So a client never mistakes them for the
//!   response to a LIST, STATUS or GETMETADATA.

mod watched;

use crate::subscription::{Notifying, Watched};
use imap_wire::command::{FetchItem, Notify};
use imap_wire::response::{Code, Status, write_untagged};
use mail_model::Uid;
use mailstore::front::Freshness;

use super::error::Failure;
use super::limits::NOTIFIED_MESSAGES_MAX;
use super::outcome::{CommandResult, Done};
use super::selected::Tracking;
use super::selected::UpdateMode;
use super::session::Session;

impl Session {
    pub(super) async fn notify(&mut self, wishes: Notify) -> CommandResult {
        let metadata = self.offers_metadata();
        if wishes.has_unknown_event {
            return Err(Failure::no(
                Code::BadEvent { metadata },
                "only these events are known here",
            ));
        }
        if wishes.wants_metadata() && !metadata {
            let text = "events of METADATA need an upgrade of the server: holdfast upgrade finish";
            return Err(Failure::no(Code::BadEvent { metadata }, text));
        }
        let mut watched = None;
        if wishes.wants_others() {
            let watch = self.account()?.watch(wishes.wants_metadata()).await?;
            // The new watch has begun before the old one ends.
            self.report_watched(Freshness::Latest).await?;
            if wishes.status {
                self.report_initial_status(&wishes, &watch).await?;
            }
            watched = Some(Watched::new(watch));
        }
        if let Some(selected) = &mut self.selected {
            selected.names_uids = true;
            selected.unfetched_from = selected.view.uid_next();
            if wishes.is_set {
                selected
                    .tell(&mut self.channel, Freshness::Latest, UpdateMode::ALL)
                    .await?;
            }
        }
        self.notifying = Some(Box::new(Notifying { wishes, watched }));
        Ok(Done::new("as you wish"))
    }

    /// Whether notifications are pending that no feed will announce.
    pub(super) fn owes_notifications(&self) -> bool {
        let watched = self.notifying.as_ref().and_then(|notifying| notifying.watched.as_ref());
        self.has_unfetched() || watched.is_some_and(|watched| watched.owes(self.selected_id()))
    }

    /// The FETCH items that the client wants for each new message.
    fn items_of_new(&self) -> &[FetchItem] {
        let events = self.notifying.as_ref().and_then(|it| it.wishes.selected.as_ref());
        events.map_or(&[], |events| &events.items)
    }

    pub(super) fn has_unfetched(&self) -> bool {
        let has_grown = self
            .selected
            .as_ref()
            .is_some_and(|it| it.unfetched_from < it.view.uid_next());
        has_grown && !self.items_of_new().is_empty()
    }

    /// Sends the items of each new message that is not in `own` (section 5.2). No item sets `\Seen`, since the user has not read
    /// it.
    pub(super) async fn fetch_new(&mut self, own: &[Uid]) -> Result<(), Failure> {
        let selected = self.selected()?;
        let (entries, uid_next) = (selected.view.entries(), selected.view.uid_next());
        let is_foreign = |at: &usize| {
            entries
                .get(*at)
                .is_some_and(|entry| own.binary_search(&entry.uid).is_err())
        };
        let positions: Vec<_> = (entries.count_below(selected.unfetched_from)..entries.len())
            .filter(is_foreign)
            .collect();
        if positions.len() > NOTIFIED_MESSAGES_MAX {
            self.notifying = Some(Box::default());
            let code = Code::NotificationOverflow;
            write_untagged(
                &mut self.channel.out,
                Status::Ok,
                Some(&code),
                "too many new messages at once",
            );
            return Ok(());
        }
        let mut items = self.items_of_new().to_vec();
        if !items.contains(&FetchItem::Uid) {
            items.insert(0, FetchItem::Uid);
        }
        if self.tracking != Tracking::Off && items.contains(&FetchItem::Flags) && !items.contains(&FetchItem::ModSeq) {
            items.push(FetchItem::ModSeq);
        }
        let sent = self.send_answers(&items, &positions).await;
        if matches!(sent, Err(Failure::No(..))) {
            // BINARY cannot decode some part, and never will. The client gets the reason when it asks.
            self.send_answers(&[FetchItem::Uid], &positions).await?;
        } else {
            sent?;
        }
        if let Some(selected) = &mut self.selected {
            selected.unfetched_from = uid_next;
        }
        Ok(())
    }
}
