//! FETCH (RFC 3501, section 6.4.5), in pages of rows, message by message.
//!
//! | what is asked for | what is read |
//! |---|---|
//! | FLAGS, UID | the view |
//! | INTERNALDATE, RFC822.SIZE, MODSEQ | hot rows |
//! | EMAILID, THREADID, SAVEDATE | cold rows |
//! | ENVELOPE, BODY, BODYSTRUCTURE | structure rows |
//! | HEADER.FIELDS and PREVIEW of an indexed message | the index and hot rows |
//! | other octets, BINARY.SIZE | structure rows where a part is named, and the message |
//!
//! `\Seen` is set on all messages at once after everything was sent, and is committed before OK (DESIGN M8). If the client
//! disconnects before that, the messages stay unseen.
//!
//! A client without UTF8=ACCEPT or IMAP4rev2 gets the downgraded form of a message that has one, in every item (RFC 6858).
//!
//! Messages that another session expunged are sent as long as the store retains them. Otherwise the command sends all other
//! messages and ends with `NO [EXPUNGEISSUED]` (DESIGN M11).

mod binary;
mod indexed;
pub mod message;
mod preview;
mod rev2;
pub mod section;

use crate::decoder::Checkpoints;
use mailbox::limits::MESSAGES_PER_YIELD;
use std::collections::VecDeque;
use std::slice;

use crate::octets::Octets;
use futures::future::join_all;
use futures::join;
use futures::stream::{self, StreamExt as _};
use imap_wire::command::{Fetch, FetchItem};
use imap_wire::response::Code;
use imap_wire::{Encoding, Numbering};
use indexed::IndexedFetch;
use mail_model::{Rights, SystemFlags, Uid};
use mail_session::channel::Channel;
use mailstore::command::StoreMode;
use mailstore::front::MailboxView;
use mailstore::query::{Details, Summary};
use mailstore::record::ColdRow;
use mailstore::{Rejection, StoreError};
use message::{Indexed, MessageData, RequiredData};

use super::error::Failure;
use super::limits::BATCH_BYTES;
use super::limits::BATCH_CONCURRENCY;
use super::limits::BATCH_MESSAGES;
use super::limits::MESSAGES_READ_AHEAD;
use super::outcome::{CommandResult, Done, DoneCode};
use super::selected::{Selected, UpdateMode};
use super::session::Session;
use super::unreadable;
use mailbox::rows::{Page, Pages};

/// The outcome of one FETCH, by message.
#[derive(Default)]
pub(super) struct FetchOutcome {
    /// Sent messages that lack `\Seen`.
    unseen: Vec<Uid>,
    /// Messages that were sent in their downgraded form.
    downgraded: Vec<Uid>,
    /// Some messages are permanently gone.
    has_expunged: bool,
    /// Some messages have no intact copy. The others are still sent.
    has_damaged: bool,
}

impl Session {
    pub(super) async fn fetch(&mut self, mut command: Fetch) -> CommandResult {
        require_uid(&mut command);
        let positions = self.requested_positions(&command).await?;
        let outcome = self.send_fetch_responses(&command.items, &positions).await?;
        let selected = self.selected()?;
        if command.sets_seen() && selected.is_writable() && selected.rights().contains(Rights::SEEN) {
            self.set_seen(&outcome.unseen, UpdateMode::during(command.numbering))
                .await?;
        }
        if outcome.has_damaged {
            let text = "some of the messages are damaged, the administrator has been told";
            return Err(Failure::no(Code::Corruption, text));
        }
        if outcome.has_expunged {
            return Err(Failure::no(Code::ExpungeIssued, "some of the messages were expunged"));
        }
        if !outcome.downgraded.is_empty() {
            return Ok(Done::with_code(DoneCode::Downgraded(outcome.downgraded), "that is all"));
        }
        Ok(Done::new("that is all"))
    }

    /// The positions that the set and the modifiers select. PARTIAL applies before CHANGEDSINCE (RFC 9394, section 3.4).
    async fn requested_positions(&mut self, command: &Fetch) -> Result<Vec<usize>, Failure> {
        let selected = self.selected()?;
        let mut positions = selected.positions(command.numbering, &command.set)?;
        if let Some(window) = command.window {
            positions = window.slice(&positions).to_vec();
        }
        if let Some(since) = command.changed_since {
            // For VANISHED, `*` also covers UIDs that were expunged from the end of the mailbox.
            let requested = if command.set.is_saved() {
                selected.saved.clone()
            } else {
                command.set.resolve(u32::MAX)
            };
            let changed = Box::pin(self.changed_since(since, command.vanished.then_some(&requested))).await?;
            let entries = self.selected()?.view.entries();
            positions.retain(|position| {
                entries
                    .get(*position)
                    .is_some_and(|entry| changed.contains(entry.uid.get()))
            });
        }
        Ok(positions)
    }

    /// Sends `items` of the messages at `positions`, which ascend.
    pub(super) async fn send_fetch_responses(
        &mut self,
        items: &[FetchItem],
        positions: &[usize],
    ) -> Result<FetchOutcome, Failure> {
        let selected = self.selected.as_ref().ok_or(Failure::NOT_SELECTED)?;
        let downgrades = self.machine.encoding() == Encoding::Ascii;
        let mut writer = FetchWriter {
            channel: &mut self.channel,
            selected,
            items,
            needs: RequiredData::for_items(items),
            checkpoints: &mut self.checkpoints,
            downgrades,
            outcome: FetchOutcome::default(),
        };
        match IndexedFetch::of(items) {
            Some(fetch) => Box::pin(writer.write_indexed(positions, &self.context.mail.index, &fetch)).await?,
            None => writer.write(positions).await?,
        }
        Ok(writer.outcome)
    }

    async fn set_seen(&mut self, uids: &[Uid], update_mode: UpdateMode) -> Result<(), Failure> {
        let Some(selected) = self.selected.as_mut().filter(|_| !uids.is_empty()) else {
            return Ok(());
        };
        let view = &selected.view;
        let seen = SystemFlags::SEEN.into();
        let stored = view
            .account()
            .store_flags(view.mailbox(), uids, StoreMode::Add, &seen)
            .await;
        match stored {
            // The right was lost after SELECT, and the messages have been sent.
            Err(StoreError::Rejected(Rejection::Forbidden)) => return Ok(()),
            stored => stored.map_err(Failure::from_selected_error)?,
        };
        let channel = &mut self.channel;
        Ok(selected.try_report_updates(channel, update_mode).await?)
    }
}

/// Writes the responses of one FETCH.
struct FetchWriter<'a> {
    channel: &'a mut Channel,
    selected: &'a Selected,
    items: &'a [FetchItem],
    needs: RequiredData,
    checkpoints: &'a mut Checkpoints,
    /// Whether to send downgraded messages, because the client expects ASCII in headers.
    downgrades: bool,
    outcome: FetchOutcome,
}

impl FetchWriter<'_> {
    /// In another's account, THREADID may come from the structure.
    fn reads_structure(&self, needs: RequiredData) -> bool {
        let has_thread = || self.items.iter().any(|item| matches!(item, FetchItem::ThreadId));
        needs.needs_structure() || (self.selected.view.account().is_shared() && has_thread())
    }

    async fn write(&mut self, positions: &[usize]) -> Result<(), Failure> {
        if self.needs.octets {
            self.write_messages(positions).await
        } else if self.needs.row || self.needs.cold_row || self.needs.needs_structure() {
            self.write_without_bodies(positions, self.needs, &[]).await
        } else {
            self.write_from_view(positions).await
        }
    }

    async fn write_from_view(&mut self, positions: &[usize]) -> Result<(), Failure> {
        for chunk in positions.chunks(MESSAGES_PER_YIELD) {
            self.channel.check()?;
            for position in chunk {
                message::write_without_body(self.selected, &mut self.channel.out, *position, self.items, None);
                self.channel.flush_if_full().await?;
            }
            if chunk.len() == MESSAGES_PER_YIELD {
                tokio::task::yield_now().await;
            }
        }
        Ok(())
    }

    /// `indexed` has the records for each position, or is empty if the command needs none.
    async fn write_without_bodies(
        &mut self,
        positions: &[usize],
        needs: RequiredData,
        indexed: &[Option<Indexed<'_>>],
    ) -> Result<(), Failure> {
        if needs.cold_row {
            return Box::pin(self.write_cold_rows(positions, needs, indexed)).await;
        }
        let (structure, mut indexed) = (needs.needs_structure(), indexed.iter());
        let mut pages = Pages::new(&self.selected.view, positions);
        let mut page = pages.summaries(structure).await.map_err(Failure::from_selected_error)?;
        while !page.is_empty() {
            // Prefetch the next page while this one is sent. The read is polled first, so that it starts before a write blocks.
            let (next, written) = join!(
                pages.summaries(structure),
                self.write_page(page, needs, &mut indexed, &[])
            );
            written?;
            page = next.map_err(Failure::from_selected_error)?;
        }
        Ok(())
    }

    async fn write_cold_rows(
        &mut self,
        positions: &[usize],
        needs: RequiredData,
        indexed: &[Option<Indexed<'_>>],
    ) -> Result<(), Failure> {
        let (mut pages, mut indexed) = (Pages::new(&self.selected.view, positions), indexed.iter());
        while !pages.is_done() {
            let page = pages
                .details(self.reads_structure(needs))
                .await
                .map_err(Failure::from_selected_error)?
                .into_iter();
            let (page, cold): (Vec<_>, Vec<_>) = page
                .map(|(position, details)| {
                    let (summary, cold) = details.map(|details| (details.summary, details.cold)).unzip();
                    ((position, summary), cold)
                })
                .unzip();
            self.write_page(page, needs, &mut indexed, &cold).await?;
        }
        Ok(())
    }

    /// `cold` has a row for each message of the page, or is empty if the command needs none.
    async fn write_page(
        &mut self,
        page: Page<Summary>,
        needs: RequiredData,
        indexed: &mut slice::Iter<'_, Option<Indexed<'_>>>,
        cold: &[Option<ColdRow>],
    ) -> Result<(), Failure> {
        for (index, (position, summary)) in page.into_iter().enumerate() {
            // A slow client takes long to read a page.
            self.channel.check()?;
            let indexed = indexed.next().copied().flatten();
            let Some(mut summary) = summary else {
                self.outcome.has_expunged = true;
                continue;
            };
            if self.downgrades && summary.hot.has_downgrade {
                // The index has the original header.
                if indexed.is_some() {
                    Box::pin(self.write_messages(&[position])).await?;
                    continue;
                }
                match read_downgraded(&self.selected.view, summary.uid).await {
                    Ok(details) => summary = details.summary,
                    Err(error) => {
                        self.skip_message(position, error).await?;
                        continue;
                    }
                }
                self.outcome.downgraded.push(summary.uid);
            }
            match MessageData::read_for(self.selected, self.items, &summary, needs).await {
                Ok(mut data) => {
                    data.indexed = indexed;
                    data.cold = cold.get(index).and_then(Option::as_ref);
                    let items = self.items;
                    message::write_without_body(self.selected, &mut self.channel.out, position, items, Some(&data));
                    if indexed.is_some() {
                        self.record_sent(position);
                    }
                    self.channel.flush_if_full().await?;
                }
                Err(error) => self.skip_message(position, error).await?,
            }
        }
        Ok(())
    }

    async fn write_messages(&mut self, positions: &[usize]) -> Result<(), Failure> {
        let mut reader = Reader {
            pages: Pages::new(&self.selected.view, positions),
            view: &self.selected.view,
            downgrades: self.downgrades,
            needs_structure: self.reads_structure(self.needs),
            batches: VecDeque::new(),
        };
        let mut messages = reader.next().await?;
        while !messages.is_empty() {
            // Prefetch the next messages while these are sent.
            let (next, written) = join!(reader.next(), self.write_batch(messages));
            written?;
            messages = next?;
        }
        Ok(())
    }

    async fn write_batch(&mut self, messages: Vec<Message>) -> Result<(), Failure> {
        for (position, octets) in messages {
            self.channel.check()?;
            let written = match octets {
                Ok(octets) => {
                    if self.downgrades && octets.summary().hot.has_downgrade {
                        self.outcome.downgraded.push(octets.summary().uid);
                    }
                    let items = self.items;
                    message::write(
                        self.channel,
                        self.selected,
                        position,
                        items,
                        self.needs,
                        &octets,
                        self.checkpoints,
                    )
                    .await
                }
                Err(error) => Err(error.into()),
            };
            match written {
                Ok(()) => {
                    self.record_sent(position);
                    self.channel.flush_if_full().await?;
                }
                Err(Failure::Store(error)) => self.skip_message(position, error).await?,
                Err(failure) => return Err(failure),
            }
        }
        Ok(())
    }

    /// Records that a section of this message was sent.
    fn record_sent(&mut self, position: usize) {
        let entry = self.selected.view.entries().get(position);
        let unseen = entry.filter(|entry| !entry.flags.contains(SystemFlags::SEEN));
        self.outcome.unseen.extend(unseen.map(|entry| entry.uid));
    }

    /// Skips a message that is expunged or unreadable. Returns any other error.
    async fn skip_message(&mut self, position: usize, error: StoreError) -> Result<(), Failure> {
        match error {
            StoreError::Expunged => self.outcome.has_expunged = true,
            error if error.is_unreadable() => {
                Box::pin(unreadable::report(self.channel, &self.selected.view, position, &error)).await?;
                self.outcome.has_damaged = true;
            }
            error => return Err(error.into()),
        }
        Ok(())
    }
}

/// A position and its message. A message that is permanently gone is [`StoreError::Expunged`].
type Message = (usize, Result<Octets, StoreError>);

/// Reads messages, a few at a time. It finishes every read before it returns, so no read times out because of a slow client.
struct Reader<'a> {
    pages: Pages<'a>,
    view: &'a MailboxView,
    downgrades: bool,
    needs_structure: bool,
    /// The unread batches of the last page.
    batches: VecDeque<Page<Details>>,
}

impl Reader<'_> {
    /// Returns the next messages, or an empty list at the end.
    async fn next(&mut self) -> Result<Vec<Message>, Failure> {
        if self.batches.is_empty() && !self.pages.is_done() {
            self.batches = batches(
                self.pages
                    .details(self.needs_structure)
                    .await
                    .map_err(Failure::from_selected_error)?,
            );
        }
        let count = self.batches.len().min(BATCH_CONCURRENCY);
        let loads = self
            .batches
            .drain(..count)
            .map(|batch| load(self.view, batch, self.downgrades));
        Ok(join_all(loads).await.into_iter().flatten().collect())
    }
}

/// Splits a page into batches for reading: one large message, or several small ones.
fn batches(page: Page<Details>) -> VecDeque<Page<Details>> {
    let mut batches: VecDeque<Page<Details>> = VecDeque::new();
    let mut bytes_left = 0;
    for (position, details) in page {
        let size = details.as_ref().map_or(0, |details| details.body.facts.size);
        match batches
            .back_mut()
            .filter(|batch| size <= bytes_left && batch.len() < BATCH_MESSAGES)
        {
            Some(batch) => batch.push((position, details)),
            None => {
                batches.push_back(vec![(position, details)]);
                bytes_left = BATCH_BYTES;
            }
        }
        bytes_left = bytes_left.saturating_sub(size);
    }
    batches
}

/// Reads the details of a message's downgraded form. Boxed to keep the future small for other messages.
async fn read_downgraded(view: &MailboxView, uid: Uid) -> Result<Details, StoreError> {
    Box::pin(view.account().downgraded(view.mailbox(), uid)).await
}

async fn load(view: &MailboxView, batch: Page<Details>, downgrades: bool) -> Vec<Message> {
    let account = view.account();
    let existing: Vec<&Details> = batch.iter().filter_map(|(_, details)| details.as_ref()).collect();
    let bodies = if existing.len() > 1 {
        account.read_bodies(&existing).await
    } else {
        Vec::new()
    };
    let all_in_memory = existing.len() > 1 && bodies.iter().all(Option::is_some);
    let mut bodies = bodies.into_iter();
    let loads = batch.into_iter().map(|(position, details)| {
        let body = details.as_ref().and_then(|_| bodies.next().flatten());
        (position, details, body)
    });
    let load = |(position, details, body): (_, Option<Details>, _)| async move {
        let octets = match details {
            Some(details) if downgrades && details.summary.hot.has_downgrade => {
                match read_downgraded(view, details.summary.uid).await {
                    Ok(details) => Octets::load(account.clone(), details, None).await,
                    Err(error) => Err(error),
                }
            }
            Some(details) => Octets::load(account.clone(), details, body).await,
            None => Err(StoreError::Expunged),
        };
        (position, octets)
    };
    if !all_in_memory {
        let loads: Vec<_> = loads.collect();
        return stream::iter(loads)
            .map(load)
            .buffered(MESSAGES_READ_AHEAD)
            .collect()
            .await;
    }
    // All bodies are in memory, so no load waits.
    let mut loaded = Vec::with_capacity(loads.len());
    for message in loads {
        loaded.push(load(message).await);
    }
    loaded
}

/// Adds UID to the items of a UID FETCH, which must always return it (RFC 3501, section 6.4.8).
fn require_uid(command: &mut Fetch) {
    if command.numbering == Numbering::Uid && !command.items.contains(&FetchItem::Uid) {
        command.items.insert(0, FetchItem::Uid);
    }
}
