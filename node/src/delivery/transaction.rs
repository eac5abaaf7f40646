//! One message on its way, from an accepted sender to its last answer: the steps in their order.

use std::collections::BTreeSet;

use mail_model::{AccountId, ForwardPath, GroupId, ReversePath};
use mailstore::DeliveryId;
use mailstore::front::{BodyWriter, DeliverRecipient, Delivery};
use tokio::time::{Instant, timeout_at};

use super::check::{Room, rooms};
use super::limits::{ACCOUNTS_MAX, STORED_WITHIN};
use super::outcome::{AccountResult, Failure};
use super::place::place;
use super::record::{Facts, text_of};
use super::resolve::{Destination, resolve};
use super::sender::check_authors;
use super::submission::Submission;
use super::{Answer, Message, OpenDeliveries, Refusal};
use crate::clock::now_ms;
use crate::connection::Peer;
use crate::delivery_log;
use crate::services::SharedServices;

/// How a message comes in.
pub(crate) struct Origin {
    /// What metrics call it, such as `submission`.
    pub(crate) service: &'static str,
    /// As a Received field names it (RFC 3848), such as `ESMTPS`.
    pub(crate) protocol: String,
    /// Whoever hands it over.
    pub(crate) peer: Peer,
    /// The account that has logged in. Its messages are completed, and their From fields checked.
    pub(crate) submitter: Option<AccountId>,
    /// Whether nobody between can read along.
    pub(crate) is_secure: bool,
    /// What the client calls itself.
    pub(crate) hello: Option<String>,
    /// Whether the sender hears of each recipient by itself. If not, one answer stands for all of them, and those whose groups are
    /// out of reach may be queued.
    pub(crate) answers_each: bool,
    /// The words for a refusal there, as the delivery log has them.
    pub(crate) words: fn(Refusal) -> delivery_log::LoggedOutcome,
}

/// See the module.
pub(crate) struct Transaction {
    pub(super) services: SharedServices,
    pub(super) origin: Origin,
    pub(super) id: DeliveryId,
    /// The id as traces, replies and the delivery log have it: 32 hexadecimal digits.
    pub(super) id_text: String,
    /// In milliseconds since 1970.
    began_ms: u64,
    pub(super) sender: ReversePath,
    declared_bytes: Option<u64>,
    pub(super) recipients: Vec<Taken>,
    /// Some of its accounts are members of an alias, and have no room.
    has_full_members: bool,
    /// Groups that could not say in time how full their accounts are.
    mute: BTreeSet<GroupId>,
}

/// A recipient that was accepted.
pub(super) struct Taken {
    /// As the client gave it.
    pub(super) given: ForwardPath,
    /// Where its mail goes; never empty.
    pub(super) destinations: Vec<Destination>,
}

/// What became of a message.
pub(crate) struct Delivered {
    /// One for all recipients, or one for each in their order: see [`Origin::answers_each`].
    pub(crate) answers: Vec<Answer>,
    /// To be closed once the client is known to have heard that the message was taken; dropped if it never is (DESIGN M14).
    pub(crate) open: Option<OpenDeliveries>,
    /// Without a Message-ID of the client's own, the answer counts as heard as soon as it is sent.
    pub(crate) has_message_id: bool,
}

impl Transaction {
    /// For a message from `sender`, who may send it; the client may have said how large it is.
    pub(crate) fn new(
        services: SharedServices,
        origin: Origin,
        sender: ReversePath,
        declared_bytes: Option<u64>,
    ) -> Self {
        let id = DeliveryId::random();
        Self {
            services,
            origin,
            id,
            id_text: id.to_string(),
            began_ms: now_ms(),
            sender,
            declared_bytes,
            recipients: Vec::new(),
            has_full_members: false,
            mute: BTreeSet::new(),
        }
    }

    /// Adds a recipient.
    ///
    /// # Errors
    /// Why the message cannot go there; the others stay.
    pub(crate) async fn take(&mut self, given: ForwardPath) -> Result<(), Refusal> {
        let (admitted, destinations) = match resolve(&self.services.directory, &given).await {
            Ok(destinations) => (self.admit(&destinations).await, destinations),
            Err(refusal) => (Err(refusal), Vec::new()),
        };
        match admitted {
            Ok(()) => self.recipients.push(Taken { given, destinations }),
            Err(refusal) => self.record(&Facts::default(), &given, &destinations, (self.origin.words)(refusal)),
        }
        admitted
    }

    async fn admit(&mut self, destinations: &[Destination]) -> Result<(), Refusal> {
        if self.addressees().count() + destinations.len() > ACCOUNTS_MAX {
            return Err(Refusal::TooManyRecipients);
        }
        // Without a word about its size a message still has one byte.
        let bytes = self.declared_bytes.unwrap_or(1);
        let rooms = rooms(&self.services.store, destinations, bytes, &mut self.mute).await;
        // Of an alias, those with room have the mail at once; for the others it waits until they have, too.
        if rooms.contains(&Room::Left) {
            self.has_full_members |= rooms.iter().any(|room| *room != Room::Left);
            return Ok(());
        }
        Err(match rooms.contains(&Room::Full) {
            true => Refusal::Full,
            false => Refusal::TooLarge,
        })
    }

    /// Everybody who gets the message, once for each recipient that leads there.
    pub(super) fn addressees(&self) -> impl Iterator<Item = (&ForwardPath, &Destination)> {
        let taken = self.recipients.iter();
        taken.flat_map(|taken| {
            taken
                .destinations
                .iter()
                .map(move |destination| (&taken.given, destination))
        })
    }

    /// Takes the message of these recipients; no others come.
    pub(crate) fn start_message(&self) -> Message {
        let groups = self
            .addressees()
            .map(|(_, Destination::Account(account))| account.group);
        let is_utf8 = mail_message::Received::is_utf8(&self.origin.protocol);
        let submission = self.origin.submitter.map(|_| Box::new(Submission::new(self)));
        Message::new(self.services.store.body_writer(groups).with_utf8(is_utf8), submission)
    }

    /// The message was refused for its form, with `words`.
    pub(crate) fn refuse(self, mut message: Option<Message>, words: &delivery_log::LoggedOutcome) {
        let message_id = message.as_mut().and_then(Message::message_id);
        let facts = Facts { message_id, bytes: 0 };
        for taken in &self.recipients {
            self.record(&facts, &taken.given, &taken.destinations, words.clone());
        }
        if let Some(message) = message {
            message.abort();
        }
    }

    /// The message is whole: it has so many bytes.
    pub(crate) async fn deliver(mut self, mut message: Message, bytes: u64) -> Delivered {
        let deadline = Instant::now() + STORED_WITHIN;
        if let Some(account) = self.origin.submitter {
            let checked = Box::pin(timeout_at(deadline, self.end_submission(account, &mut message)));
            if let Err(refusal) = checked.await.unwrap_or(Err(Refusal::Later)) {
                return self.refuse_submission(message, refusal);
            }
        }
        // Completing changes the size.
        let bytes = message.body.as_ref().map_or(bytes, BodyWriter::size);
        let message_id = message.message_id();
        let facts = Facts { message_id, bytes };
        let (outcomes, open) = match message.body {
            Ok(body) => self.settle(body, &facts, deadline).await,
            Err(error) => {
                let failed = Err(Failure::Store(error));
                (vec![failed; self.addressees().count()], None)
            }
        };
        if let Some(failure) = outcomes.iter().find_map(|outcome| outcome.as_ref().err()) {
            failure.trace(&self.id_text);
        }
        self.record_settled(&facts, &outcomes);
        let answers = self.answers(&outcomes);
        let open = open.map(|mut open| {
            let told = self.told(&answers);
            open.retain(|account| told.contains(&account));
            open
        });
        Delivered {
            answers,
            open,
            // One that submission has added begins with the id of the transaction.
            has_message_id: facts.message_id.is_some_and(|id| !id.starts_with(&*self.id_text)),
        }
    }

    async fn end_submission(&self, account: AccountId, message: &mut Message) -> Result<(), Refusal> {
        let authors = message.end_submission().await?;
        check_authors(&self.services.directory, account, self.origin.peer.ip(), authors).await
    }

    fn refuse_submission(self, message: Message, refusal: Refusal) -> Delivered {
        let words = (self.origin.words)(refusal);
        self.refuse(Some(message), &words);
        Delivered {
            answers: vec![Answer::Refused(refusal)],
            open: None,
            has_message_id: true,
        }
    }

    /// What becomes of a message that is whole, and in no mailbox yet. The outcomes are those of the addressees, in their order.
    async fn settle(
        &mut self,
        body: BodyWriter,
        facts: &Facts,
        deadline: Instant,
    ) -> (Vec<AccountResult>, Option<OpenDeliveries>) {
        let rooms = self.rooms_for(facts.bytes).await;
        if !rooms.contains(&Room::Left) {
            tokio::spawn(body.abort());
            let failures = rooms.into_iter().map(|room| match room {
                Room::TooSmall => Err(Failure::TooSmall),
                Room::Left | Room::Full => Err(Failure::Full),
            });
            return (failures.collect(), None);
        }
        let (delivery, recipients) = self.delivery(&rooms, facts);
        place(self.services.store.clone(), body, delivery, recipients, deadline).await
    }

    /// What each addressee can take, now that the size is known. It was asked for already where the client declared as much.
    async fn rooms_for(&mut self, bytes: u64) -> Vec<Room> {
        let destinations: Vec<_> = self.addressees().map(|(_, destination)| destination.clone()).collect();
        let was_asked = self.declared_bytes.is_some_and(|declared| declared >= bytes);
        if was_asked && !self.has_full_members {
            return vec![Room::Left; destinations.len()];
        }
        rooms(&self.services.store, &destinations, bytes, &mut self.mute).await
    }

    /// The delivery to all addressees, each of whom has room or not.
    fn delivery(&self, rooms: &[Room], facts: &Facts) -> (Delivery, Vec<DeliverRecipient>) {
        let date = self.services.zone.now();
        let received = self.received(date);
        let recipients = self.addressees().zip(rooms).map(|((given, destination), room)| {
            let Destination::Account(account) = destination;
            DeliverRecipient {
                account: account.account,
                group: account.group,
                prefix: self.prefix(&received, account),
                path: given.to_string(),
                has_room: *room == Room::Left,
            }
        });
        let delivery = Delivery {
            id: self.id,
            date,
            received_ms: self.began_ms,
            sender: Some(text_of(&self.sender)),
            message_id: facts.message_id.clone(),
            may_queue: !self.origin.answers_each,
            outgoing: None,
        };
        (delivery, recipients.collect())
    }
}
