//! Accepts, holds or drops a post, or a message to the owners.
//!
//! Invariant: one entry takes an accepted post out of the incoming queue, and adds it to the archive, the digest and the outgoing
//! queue.

use dkim::Signing;
use mail_message::limits::OUTPUT_LINE_BYTES_MAX;
use mail_message::{HeaderFilter, MessageRewriter, rfc5322_date};
use mail_model::{Address, InternalDate, ListFacts, ListRole};
use mailing_list::archive::{post_id, post_id_without_message_id};
use mailing_list::digest::DigestItem;
use mailing_list::{
    ArchiveAccess, Authentication, Automation, CopyFrame, DigestInterval, MemberKey, Reason, RequestText, Treatment,
    Verdict,
};
use mailstore::DeliveryId;
use mailstore::command::ListMessage;
use mailstore::front::{BodyReader, BodyWriter};
use mailstore::limits::PATH_BYTES_MAX;
use mailstore::record::{ListFolder, ObjectValue, TaskQueue};
use node_base::clock::now_ms;

use super::incoming::{Handled, Message};
use crate::limits::{
    HELD_POSTS_MAX, MESSAGE_ID_TTL_MS, RELAY_POSTS_PER_HOUR_MAX, RELAY_REPLIES_PER_HOUR_MAX, SIGNATURE_TTL_MIN_MS,
};
use crate::lists::Arrival;
use crate::records::{Audience, DAY_MS, Held, Job, encode};
use crate::txn::Txn;
use crate::{List, ListError};

/// Writes the message that all copies share, and digests it for their signatures.
pub(super) struct OutgoingWriter {
    body: BodyWriter,
    signing: Option<Signing>,
}

impl OutgoingWriter {
    pub(super) fn new(list: &List) -> Self {
        Self {
            body: list.context().store.body_writer([list.account.group()]),
            signing: list.context().dkim.begin(),
        }
    }

    pub(super) async fn push(&mut self, bytes: &[u8]) -> Result<(), ListError> {
        self.signing.iter_mut().for_each(|signing| signing.push(bytes));
        Ok(self.body.push(bytes).await?)
    }

    /// Writes a post between `head` and `tail`. Its long lines are encoded, since the next server would break our signature by folding them.
    async fn push_post(&mut self, head: &[u8], mut post: BodyReader, tail: &[u8]) -> Result<(), ListError> {
        let (mut rewriter, mut out) = (MessageRewriter::for_short_lines(), Vec::new());
        rewriter.push(head, &mut out);
        while let Some(bytes) = post.next().await? {
            rewriter.push(&bytes, &mut out);
            self.push(&std::mem::take(&mut out)).await?;
        }
        rewriter.push(tail, &mut out);
        let finished = rewriter.finish(&mut out);
        finished.map_err(|error| ListError::refused(error.to_string()))?;
        self.push(&out).await
    }

    /// Makes the message the new body of `txn`, and returns its job.
    pub(super) async fn finish(
        self,
        txn: &mut Txn,
        audience: Audience,
        delivery: DeliveryId,
    ) -> Result<Job, ListError> {
        txn.new_body = Some(self.body.finish().await?);
        let parts = self.signing.and_then(Signing::into_parts);
        Ok(Job {
            audience,
            id: rand::random(),
            delivery,
            message_id: None,
            is_utf8: false,
            signed_parts: parts.map(|parts| (ObjectValue(parts.header), ObjectValue(parts.body_hash))),
            author_signatures: String::new(),
            facts: String::new(),
        })
    }
}

/// Adds the new body of `txn` to the outgoing queue.
pub(super) fn add_job(txn: &mut Txn, job: &Job, date: InternalDate) {
    txn.step.added.push(ListMessage {
        folder: ListFolder::Outgoing,
        body: None,
        prefix: Vec::new(),
        date,
        task: Some((TaskQueue::Outgoing, encode(job))),
    });
}

/// Adds an incoming message to another folder.
fn file(txn: &mut Txn, message: &Message, folder: ListFolder, task: Option<(TaskQueue, ObjectValue)>) {
    let hot = &message.details.summary.hot;
    txn.step.added.push(ListMessage {
        folder,
        body: Some(hot.body),
        // A held post needs its facts again.
        prefix: if folder == ListFolder::Held {
            message.details.cold.prefix.clone()
        } else {
            Vec::new()
        },
        date: hot.date,
        task,
    });
}

impl List {
    pub(super) async fn handle_post(&self, txn: &mut Txn, message: &Message) -> Result<Handled, ListError> {
        let (arrival, subject) = (&message.arrival, message.arrival.header.subject());
        let verdict = self.verdict(arrival).await?;
        let is_request = verdict != Verdict::AcceptFromRelayHost && self.is_administrivia(message);
        let (treatment, reason) = match verdict {
            Verdict::Stop(treatment, reason) => (treatment, reason),
            _ if is_request => (Treatment::Hold, Reason::Administrivia),
            Verdict::AcceptFromRelayHost if !count_relay_post(txn, arrival).await? => {
                (Treatment::Hold, Reason::RelayLimit)
            }
            _ if self.is_repeat(txn, arrival).await? => (Treatment::Hold, Reason::Repeated),
            Verdict::Accept | Verdict::AcceptFromRelayHost => {
                return self
                    .accept_or_hold(txn, message, Audience::All, "the author may post")
                    .await;
            }
        };
        if treatment == Treatment::Discard {
            return Ok(("discarded", reason.to_string()));
        }
        let is_person = !arrival.is_junk && arrival.header.is_personal();
        if let Some(author) = arrival
            .proven
            .as_ref()
            .filter(|_| is_person && arrival.facts.parent_list.is_none())
        {
            self.notify_sparingly(txn, ("post", DAY_MS), (author, None), |notices| match treatment {
                Treatment::Hold if is_request => notices.held_request(&subject),
                Treatment::Hold => notices.held(&subject, &reason),
                _ => notices.rejected(&subject, &reason.text(notices.language)),
            })
            .await?;
        }
        match treatment {
            Treatment::Hold => self.hold(txn, message, Audience::All, reason).await,
            _ => Ok(("rejected", reason.to_string())),
        }
    }

    /// Whether the post is held as a request to the list itself. A parent list has decided that already.
    fn is_administrivia(&self, message: &Message) -> bool {
        let (arrival, is_on) = (&message.arrival, self.settings.get("administrivia") == "hold");
        is_on
            && self.has_relay_posts_level()
            && arrival.facts.parent_list.is_none()
            && RequestText::read(self.address(), &arrival.header.subject(), &message.head).is_administrivia()
    }

    /// Whether somebody may have sent a signed post again. Remembers its Message-ID for a while, since it may not be archived.
    async fn is_repeat(&self, txn: &mut Txn, arrival: &Arrival) -> Result<bool, ListError> {
        let Some(id) = arrival.header.message_id().as_deref().map(post_id) else {
            return Ok(false);
        };
        let is_recent = !txn.count(&format!("message-id/{id}"), 1, MESSAGE_ID_TTL_MS).await?;
        Ok(arrival.facts.submitter.is_none() && (is_recent || !self.posts(&[id]).await?.is_empty()))
    }

    pub(super) async fn handle_mail_to_owners(&self, txn: &mut Txn, message: &Message) -> Result<Handled, ListError> {
        let arrival = &message.arrival;
        let is_loop = arrival.header.has_been_at(&self.links.address(ListRole::Owner, None));
        if is_loop || arrival.has_null_sender || arrival.header.automation() == Automation::Reply {
            Ok(("discarded", "it is a bounce, an automatic reply or a loop".to_owned()))
        } else if arrival.is_junk {
            self.hold(txn, message, Audience::Owners, Reason::Spam).await
        } else {
            self.accept_or_hold(txn, message, Audience::Owners, "for the owners")
                .await
        }
    }

    /// Holds a message that can never be sent, so that somebody learns of it.
    pub(super) async fn accept_or_hold(
        &self,
        txn: &mut Txn,
        message: &Message,
        audience: Audience,
        reason: &str,
    ) -> Result<Handled, ListError> {
        match Box::pin(self.accept(txn, message, audience)).await {
            Ok(()) => Ok(("accepted", reason.to_owned())),
            Err(error) if error.is_temporary() => Err(error),
            Err(error) => {
                self.hold(txn, message, audience, Reason::Unsendable(error.to_string()))
                    .await
            }
        }
    }

    async fn hold(
        &self,
        txn: &mut Txn,
        message: &Message,
        audience: Audience,
        reason: Reason,
    ) -> Result<Handled, ListError> {
        let arrival = &message.arrival;
        let is_doubtful = arrival.is_junk || arrival.proven.is_none();
        if is_doubtful && self.tasks(TaskQueue::Held, HELD_POSTS_MAX).await?.len() == HELD_POSTS_MAX {
            return Ok((
                "discarded",
                format!("{reason}, and {HELD_POSTS_MAX} posts are held already"),
            ));
        }
        let held = Held {
            held_ms: txn.now_ms,
            audience,
            reason: reason.to_string(),
            author: arrival.header.author.clone(),
            is_proven: arrival.proven.is_some(),
            subject: arrival.header.subject(),
            bytes: arrival.bytes,
            cause: self.has_languages_level().then_some(reason),
        };
        file(txn, message, ListFolder::Held, Some((TaskQueue::Held, encode(&held))));
        txn.alert_moderators().await?;
        Ok(("held", held.reason))
    }

    async fn accept(&self, txn: &mut Txn, message: &Message, audience: Audience) -> Result<(), ListError> {
        let header_len = message
            .header_len
            .ok_or_else(|| ListError::refused("its header is too large"))?;
        let (arrival, details) = (&message.arrival, &message.details);
        let (raw, known) = (&message.head[..header_len], self.authentication(message).await?);
        let message_id = arrival.header.message_id();
        let frame = if audience == Audience::Owners {
            CopyFrame::for_owners((&self.links, self.language()), raw, known)
        } else {
            let id = message_id
                .as_deref()
                .map_or_else(|| post_id_without_message_id(raw), post_id);
            let boundary = format!("list{:032x}", rand::random::<u128>());
            let list = (&self.links, &self.settings, self.language());
            CopyFrame::for_members(list, raw, known, (&id, &boundary))
        };
        let mut head = [own_trace(&message.trace), frame.head.clone()].concat();
        head.extend(self.missing_fields(message).bytes());
        if header_len as u64 == arrival.bytes {
            head.extend(b"\r\n");
        }
        let body_start = (details.cold.prefix.len() + header_len) as u64;
        let (mut writer, body) = (
            OutgoingWriter::new(self),
            self.account.read(details, body_start..u64::MAX),
        );
        writer.push_post(&head, body, &frame.tail).await?;
        let has_digests = self.settings.digest() != DigestInterval::Off;
        let own_audience = if audience == Audience::All && has_digests {
            Audience::SinglePosts
        } else {
            audience
        };
        let mut job = writer.finish(txn, own_audience, message.delivery()).await?;
        job.message_id = message_id.filter(|id| id.len() <= PATH_BYTES_MAX);
        job.is_utf8 = !frame.head.is_ascii()
            && mail_message::Received::protocol_in(&message.trace).is_some_and(mail_message::Received::is_utf8);
        job.facts = self.facts_for_other_lists(message, &frame).fields();
        if let Some(author) = arrival
            .proven
            .as_ref()
            .filter(|_| known.is_signed_here && !frame.is_from_rewritten)
            && author.domain() != self.address().domain()
        {
            job.author_signatures = self.sign(&job, author.domain(), vec![String::new()]).await?.concat();
        }
        add_job(txn, &job, details.summary.hot.date);
        if audience != Audience::Owners {
            self.keep(txn, message);
        }
        Ok(())
    }

    /// Date and Message-ID, if a device on a host of `relay_from` has left them out. Large providers refuse mail without them.
    fn missing_fields(&self, message: &Message) -> String {
        let (header, mut fields) = (&message.arrival.header, String::new());
        if message.arrival.facts.relay_author.is_none() || header.has_field("DKIM-Signature") {
            return fields;
        }
        if !header.has_field("Date") {
            fields += &format!("Date: {}\r\n", rfc5322_date(message.details.summary.hot.date));
        }
        if !header.has_field("Message-ID") {
            fields += &format!("Message-ID: <{}@{}>\r\n", message.delivery(), self.address().domain());
        }
        fields
    }

    /// Whether each line of a post is short enough for SMTP and ends with CRLF. Otherwise we or the next server change it.
    async fn has_valid_lines(&self, message: &Message) -> Result<bool, ListError> {
        let start = message.details.cold.prefix.len() as u64;
        let mut reader = self.account.read(&message.details, start..u64::MAX);
        let (mut line_bytes, mut last) = (0, 0);
        while let Some(bytes) = reader.next().await? {
            for &byte in &bytes[..] {
                line_bytes = if byte == b'\n' { 0 } else { line_bytes + 1 };
                if (byte == b'\n') != (last == b'\r') || line_bytes > OUTPUT_LINE_BYTES_MAX + "\r".len() {
                    return Ok(false);
                }
                last = byte;
            }
        }
        Ok(true)
    }

    /// Adds an accepted post to the archive and the next digest.
    fn keep(&self, txn: &mut Txn, message: &Message) {
        if self.settings.archive() != ArchiveAccess::Off && !message.arrival.header.refuses_archive() {
            file(txn, message, ListFolder::Archive, None);
        }
        if self.settings.digest() != DigestInterval::Off {
            let (header, name) = (&message.arrival.header, message.arrival.header.author_name());
            let item = DigestItem {
                accepted_ms: txn.now_ms,
                author: header
                    .author
                    .as_ref()
                    .filter(|_| name.is_empty())
                    .map_or(name, Address::to_string),
                subject: header.subject(),
            };
            file(
                txn,
                message,
                ListFolder::Outgoing,
                Some((TaskQueue::Digest, encode(&item))),
            );
        }
    }

    async fn authentication(&self, message: &Message) -> Result<Authentication, ListError> {
        let (facts, proven) = (&message.arrival.facts, &message.arrival.proven);
        // A post may have been held for days, and nobody knows when a pause ends.
        let arrival_s = if self.settings.is_on("paused") {
            u64::MAX
        } else {
            (now_ms() + SIGNATURE_TTL_MIN_MS) / 1_000
        };
        Ok(Authentication {
            is_proven: proven.is_some(),
            has_lenient_policy: facts.has_lenient_policy,
            has_lasting_signature: facts.has_lasting_signature
                && !message.arrival.header.has_signature_expiring_before(arrival_s)
                && Box::pin(self.has_valid_lines(message)).await?,
            is_from_parent_list: facts.parent_list.is_some(),
            is_signed_here: match proven.as_ref().filter(|_| facts.submitter.is_some()) {
                Some(author) => self.context().dkim.signs_for(author.domain().clone()).await?,
                None => false,
            },
        })
    }

    fn facts_for_other_lists(&self, message: &Message, frame: &CopyFrame) -> ListFacts {
        let own = ListFacts {
            transaction: Some(message.delivery().0),
            parent_list: Some(self.address().clone()),
            ..ListFacts::default()
        };
        let original = &message.arrival.facts;
        if frame.is_from_rewritten {
            ListFacts {
                confirmed_author: own.parent_list.clone(),
                ..own
            }
        } else {
            ListFacts {
                submitter: original.submitter,
                confirmed_author: original.confirmed_author.clone(),
                has_lenient_policy: original.has_lenient_policy,
                has_lasting_signature: original.has_lasting_signature && !frame.breaks_signature,
                ..own
            }
        }
    }
}

/// Counts a post that is accepted on the word of a `relay_from` host. Returns false if its author is over the limit.
async fn count_relay_post(txn: &mut Txn, arrival: &Arrival) -> Result<bool, ListError> {
    let Some(author) = arrival.facts.relay_author.as_ref().map(MemberKey::of) else {
        return Ok(true);
    };
    let (kind, limit) = if arrival.header.ancestors().is_empty() {
        ("relay-post", RELAY_POSTS_PER_HOUR_MAX)
    } else {
        ("relay-reply", RELAY_REPLIES_PER_HOUR_MAX)
    };
    txn.count(&format!("{kind}/{author}"), limit, DAY_MS / 24).await
}

/// The trace fields that the copies keep. The others are about one delivery, or tell what our filters think.
fn own_trace(trace: &[u8]) -> Vec<u8> {
    let mut kept = Vec::new();
    HeaderFilter::new(&["Received", "Authentication-Results"], false)
        .push(trace, &mut |bytes| kept.extend_from_slice(bytes));
    kept
}
