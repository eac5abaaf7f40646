//! APPEND (RFC 3501, section 6.3.11) of one message or several (MULTIAPPEND, RFC 3502; APPENDUID, RFC 4315): the messages
//! stream into the mail store while they come.
//!
//! Invariants
//! - What can be refused beforehand is refused before the message is sent: a mailbox that is not there, a full quota.
//! - All messages of the command are in the mailbox when OK is sent, or none of them is there at all.
//! - A message has a deadline and a least rate. The messages after the first one share one deadline.
//! - A failure while a message comes is told at its end, since the client cannot be stopped; the bytes are dropped until
//!   then.

use imap_wire::response::Code;
use imap_wire::{Append, AppendMessage, Tag};
use mail_model::{FlagSet, InternalDate, MailboxId, MailboxName, Uid};
use mailstore::front::{Appending, BodyWriter, Footprint, Freshness, MailboxView, NewMessage};
use mailstore::query::Quota;
use mailstore::record::Amount;
use mailstore::{Rejection, StoreError};
use net::budget::{Client, Reached, Upload};
use node_base::time_zone::ClusterZone;
use tokio::time::Instant;

use super::error::{End, Failure};
use super::limits::{APPEND_WITHIN, MULTIAPPEND_WITHIN};
use super::outcome::{CommandResult, Done, DoneCode};
use super::session::{Doing, Session};

/// Messages on their way into a mailbox.
pub(super) struct Incoming {
    mailbox: MailboxId,
    /// The name of that mailbox and the client's text for it, if they differ.
    spelling: Option<(MailboxName, Box<str>)>,
    /// For messages that come without a date.
    zone: ClusterZone,
    /// Those that are whole.
    appending: Appending,
    /// What the account may hold, as it was before the first of them.
    quota: Quota,
    /// Messages that the mailbox had then.
    in_mailbox: u32,
    /// All that were announced.
    announced: Amount,
    coming: Coming,
    /// What the command takes of the budgets, and when it has to be whole.
    upload: Upload,
}

/// The message that comes.
struct Coming {
    flags: FlagSet,
    date: InternalDate,
    /// What takes its bytes, or why they are dropped.
    writer: Result<BodyWriter, Failure>,
}

impl Session {
    /// The first message of a command is announced.
    pub(super) async fn append_offered(&mut self, append: Append) -> Result<(), End> {
        let Append {
            tag,
            mailbox,
            spelling,
            message,
        } = append;
        let mut outcome = self.prepare(mailbox.clone(), message).await;
        if let Ok(incoming) = &mut outcome {
            incoming.spelling = spelling.map(|spelling| (mailbox, spelling));
        }
        self.decide(&tag, outcome)
    }

    /// The message that came is whole, and another one is announced.
    pub(super) async fn append_next(&mut self, tag: &Tag, message: AppendMessage) -> Result<(), End> {
        let outcome = match std::mem::replace(&mut self.doing, Doing::Nothing) {
            Doing::Append(incoming) => incoming.next(message, |limit| self.refusal(limit, NO_BUDGET)).await,
            other => {
                self.doing = other;
                Err(NOTHING_COMES)
            }
        };
        self.decide(tag, outcome)
    }

    /// Has the client send the message, or refuses its command.
    fn decide(&mut self, tag: &Tag, outcome: Result<Box<Incoming>, Failure>) -> Result<(), End> {
        match outcome {
            Ok(incoming) => {
                self.doing = Doing::Append(incoming);
                self.machine.accept_append();
                Ok(())
            }
            Err(failure) => {
                self.machine.refuse_append();
                self.complete(tag, Err(failure))
            }
        }
    }

    async fn prepare(&mut self, mailbox: MailboxName, message: AppendMessage) -> Result<Box<Incoming>, Failure> {
        let account = self.account()?.clone();
        let mailbox = account.mailbox(mailbox, Freshness::Latest).await;
        let info = mailbox.map_err(Failure::of_target)?.info;
        if info.no_select {
            return Err(Failure::of_target(Rejection::NotSelectable.into()));
        }
        let quota = account.quota(Freshness::Seen).await?;
        let announced = Amount {
            messages: 1,
            bytes: message.size,
        };
        let appending = account.appending(info.id);
        appending.check_room(quota, info.messages, announced).await?;
        let upload = self
            .context
            .budgets
            .uploads
            .begin(Client::Account(account.id()), APPEND_WITHIN);
        let upload = upload.map_err(|limit| self.refusal(limit, NO_BUDGET))?;
        Ok(Box::new(Incoming {
            zone: self.context.zone.clone(),
            mailbox: info.id,
            spelling: None,
            quota,
            in_mailbox: info.messages,
            announced,
            coming: Coming::new(&appending, message, &self.context.zone),
            appending,
            upload,
        }))
    }

    /// The next octets of the message. Waits while the mail store has too many in hand.
    pub(super) async fn append_octets(&mut self, octets: &[u8]) {
        let Doing::Append(incoming) = &mut self.doing else {
            return;
        };
        incoming.coming.push(octets).await;
        incoming.upload.count_arrived(octets.len());
        if let Ok(writer) = &incoming.coming.writer
            && let Err(limit) = incoming.upload.hold(writer.footprint())
        {
            self.context
                .session
                .refusals
                .report(limit, self.channel.connection.peer().ip());
            Box::pin(incoming.coming.fail(Failure::no(Code::Unavailable, NO_BUDGET))).await;
            incoming.upload.release_message();
        }
    }

    /// The last message is whole, and with it the command.
    pub(super) async fn append_end(&mut self) -> CommandResult {
        match std::mem::replace(&mut self.doing, Doing::Nothing) {
            Doing::Append(mut incoming) => {
                let (mailbox, spelling) = (incoming.mailbox, incoming.spelling.take());
                let view = self.selected.as_mut().map(|selected| &mut selected.view);
                let outcome = incoming.finish(view).await;
                if let Some(selected) = &mut self.selected {
                    selected.changed(mailbox);
                }
                if let Some((name, spelling)) = spelling.filter(|_| outcome.is_ok()) {
                    self.tell_normal_name(&name, Some(&spelling)).await;
                }
                outcome
            }
            other => {
                self.doing = other;
                Err(NOTHING_COMES)
            }
        }
    }
}

const NO_BUDGET: &str = "too many messages are arriving at once, try again later";
const NOTHING_COMES: Failure = Failure::Bad("no message is being appended");

impl Incoming {
    /// When the session ends, unless more arrives.
    pub(super) fn ends_at(&self) -> Instant {
        self.upload.deadline()
    }

    /// Goes on with the next message. If it is refused, everything is given up.
    async fn next(
        mut self: Box<Self>,
        message: AppendMessage,
        refusal: impl FnOnce(Reached) -> Failure,
    ) -> Result<Box<Self>, Failure> {
        let taken = self.take_next(message).await;
        match taken.and_then(|kept| self.upload.next_message(kept).map_err(refusal)) {
            Ok(()) => Ok(self),
            Err(error) => {
                self.abort().await;
                Err(error)
            }
        }
    }

    /// Returns what the message before still holds.
    async fn take_next(&mut self, message: AppendMessage) -> Result<Footprint, Failure> {
        self.announced.messages += 1;
        self.announced.bytes = self.announced.bytes.saturating_add(message.size);
        self.appending
            .check_room(self.quota, self.in_mailbox, self.announced)
            .await?;
        let next = Coming::new(&self.appending, message, &self.zone);
        let whole = std::mem::replace(&mut self.coming, next).finish().await?;
        let kept = Footprint {
            memory_bytes: whole.body.structure().bytes.len() as u64,
            disk_bytes: whole.body.facts().size,
        };
        self.appending.push(whole).await?;
        self.upload.end_within(MULTIAPPEND_WITHIN);
        Ok(kept)
    }

    async fn finish(self, view: Option<&mut MailboxView>) -> CommandResult {
        let last = match self.coming.finish().await {
            Ok(last) => last,
            Err(error) => {
                self.appending.abort().await;
                return Err(error);
            }
        };
        let appended = match view {
            Some(view) => self.appending.finish_in(view, last).await,
            None => self.appending.finish(last).await,
        };
        let appended = appended.map_err(Failure::of_target)?;
        let numbers = appended.uids.first.get()..=appended.uids.last.get();
        let uids = numbers.filter_map(Uid::new).collect();
        Ok(Done::with(DoneCode::AppendUid(appended.uid_validity, uids), "appended"))
    }

    /// Gives all messages up.
    pub(super) async fn abort(self) {
        if let Ok(writer) = self.coming.writer {
            writer.abort().await;
        }
        self.appending.abort().await;
    }
}

impl Coming {
    fn new(appending: &Appending, message: AppendMessage, zone: &ClusterZone) -> Self {
        Self {
            flags: message.flags.unwrap_or_default(),
            date: message.date.unwrap_or_else(|| zone.now()),
            writer: Ok(appending.writer().with_utf8(message.is_utf8)),
        }
    }

    async fn push(&mut self, octets: &[u8]) {
        let Ok(writer) = &mut self.writer else { return };
        if let Err(error) = writer.push(octets).await {
            Box::pin(self.fail(error.of_upload().into())).await;
        }
    }

    async fn fail(&mut self, failure: Failure) {
        if let Ok(writer) = std::mem::replace(&mut self.writer, Err(failure)) {
            writer.abort().await;
        }
    }

    async fn finish(self) -> Result<NewMessage, Failure> {
        Ok(NewMessage {
            body: self.writer?.finish().await.map_err(StoreError::of_upload)?,
            flags: self.flags,
            date: self.date,
            pop3: None,
        })
    }
}
