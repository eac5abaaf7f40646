//! The message of a transaction, by DATA (RFC 5321 4.1.1.4) or in BDAT chunks (RFC 3030).
//!
//! A failed message is read and discarded to its end, because only then do client and server agree again on what is a command. A
//! failed chunk is answered immediately, and chunks already in flight after it get the same reply (RFC 3030 2). After the end of
//! the message, LMTP sends one reply per accepted recipient, even for a failure (RFC 2033 4.2).

use bytes::{Buf, Bytes};
use line_wire::Mode;

use super::{Body, Chunk, Question, Server};
use crate::config::Profile;
use crate::dots::DotDecoder;
use crate::event::{CloseReason, Event};
use crate::intake::{Fault, MessageValidator};
use crate::limits::{CHUNK_BYTES_MAX, DISCARDED_BYTES_MAX};
use crate::replies;
use crate::reply::Reply;

impl Server {
    pub(super) fn handle_data(&mut self) {
        let Some(transaction) = &self.transaction else {
            return self.reply_with_error(&replies::mail_required());
        };
        if transaction.validator.is_some() || transaction.failure.is_some() {
            return self.reply_with_error(&replies::bdat_in_progress());
        }
        if transaction.recipients == 0 {
            return self.write_reply(&replies::recipient_required());
        }
        self.lines.ask(Question::StartData, Event::DataStart);
    }

    pub(super) fn begin_data(&mut self) {
        self.open_message();
        self.write_reply(&replies::send_data());
        self.lines.begin_body(Body::Data(DotDecoder::default()));
    }

    fn open_message(&mut self) {
        if let Some(transaction) = &mut self.transaction {
            transaction.validator = Some(MessageValidator::new(self.config.message_bytes_max));
        }
    }

    pub(super) fn handle_bdat(&mut self, bytes: u64, is_last: bool) {
        let mut chunk = Chunk {
            bytes,
            bytes_left: bytes,
            is_last,
            refusal: None,
        };
        chunk.refusal = self.chunk_refusal(bytes);
        let is_first = self
            .transaction
            .as_ref()
            .is_some_and(|transaction| transaction.validator.is_none());
        if chunk.refusal.is_none() && is_first {
            self.lines.ask(Question::StartChunk(chunk), Event::DataStart);
        } else {
            self.lines.begin_body(Body::Chunk(chunk));
        }
    }

    /// Returns the error reply if the chunk must be discarded.
    fn chunk_refusal(&mut self, bytes: u64) -> Option<Reply> {
        let Some(transaction) = &self.transaction else {
            return Some(replies::mail_required());
        };
        if let Some(failure) = &transaction.failure {
            return Some(failure.clone());
        }
        if transaction.recipients == 0 {
            return Some(replies::recipient_required());
        }
        let received_bytes = transaction.validator.as_ref().map_or(0, MessageValidator::bytes);
        if bytes > self.config.message_bytes_max.saturating_sub(received_bytes) {
            self.fail_message(Fault::TooLarge);
            return Some(Fault::TooLarge.reply());
        }
        None
    }

    pub(super) fn begin_chunks(&mut self, chunk: Chunk) {
        self.open_message();
        self.lines.begin_body(Body::Chunk(chunk));
    }

    pub(super) fn refuse_chunks(&mut self, mut chunk: Chunk, reply: Reply) {
        if let Some(transaction) = &mut self.transaction {
            transaction.failure = Some(reply.clone());
        }
        chunk.refusal = Some(reply);
        self.lines.begin_body(Body::Chunk(chunk));
    }

    /// Processes buffered input as message data. Returns whether it made progress.
    pub(super) fn step_body(&mut self) -> bool {
        self.step_data() || self.step_chunk()
    }

    fn step_data(&mut self) -> bool {
        let Mode::Body(Body::Data(decoder)) = &mut self.lines.mode else {
            return false;
        };
        let input = &mut self.lines.input;
        if input.is_empty() {
            return false;
        }
        let mut message = Vec::with_capacity(input.len());
        let decoded = decoder.decode(input, &mut message);
        input.advance(decoded.consumed);
        self.push_message_bytes(Bytes::from(message));
        if decoded.has_ended && self.lines.is_in_body() {
            self.end_message();
        }
        true
    }

    fn step_chunk(&mut self) -> bool {
        let Mode::Body(Body::Chunk(chunk)) = &mut self.lines.mode else {
            return false;
        };
        let available = self.lines.input.len().min(CHUNK_BYTES_MAX);
        let consumed = usize::try_from(chunk.bytes_left).map_or(available, |left| left.min(available));
        if consumed == 0 && chunk.bytes_left > 0 {
            return false;
        }
        chunk.bytes_left -= consumed as u64;
        let is_chunk_complete = chunk.bytes_left == 0;
        let is_refused = chunk.refusal.is_some();
        let bytes = self.lines.input.split_to(consumed).freeze();
        if is_refused {
            self.discard(consumed);
        } else {
            self.push_message_bytes(bytes);
        }
        if is_chunk_complete && self.lines.is_in_body() {
            self.end_chunk();
        }
        true
    }

    fn end_chunk(&mut self) {
        let Some(Body::Chunk(chunk)) = self.lines.end_body() else {
            return;
        };
        let failure = self
            .transaction
            .as_ref()
            .and_then(|transaction| transaction.failure.clone());
        match failure.or(chunk.refusal) {
            _ if chunk.is_last && self.has_message() => self.end_message(),
            Some(reply) if self.transaction.is_none() => self.reply_with_error(&reply),
            Some(reply) => self.write_reply(&reply),
            None => self.write_reply(&replies::chunk_ok(chunk.bytes)),
        }
    }

    /// Whether the open transaction has a message, even a failed one.
    fn has_message(&self) -> bool {
        self.transaction
            .as_ref()
            .is_some_and(|transaction| transaction.validator.is_some() || transaction.failure.is_some())
    }

    /// Validates the next bytes of the message and passes them to the session.
    fn push_message_bytes(&mut self, bytes: Bytes) {
        let Some(transaction) = &mut self.transaction else {
            return;
        };
        let Some(validator) = transaction.validator.as_mut().filter(|_| transaction.failure.is_none()) else {
            return self.discard(bytes.len());
        };
        match validator.push(bytes) {
            Ok(output) => self.emit_chunk(output),
            Err(fault) => self.fail_message(fault),
        }
    }

    fn emit_chunk(&mut self, bytes: Bytes) {
        if !bytes.is_empty() {
            self.lines.events.push_back(Event::Chunk(bytes));
        }
    }

    fn fail_message(&mut self, fault: Fault) {
        if let Some(transaction) = &mut self.transaction {
            transaction.failure = Some(fault.reply());
        }
        self.lines.events.push_back(Event::DataRefused(fault));
    }

    /// Handles the end of the message: asks the session for the result, or replies with the failure.
    fn end_message(&mut self) {
        self.lines.end_body();
        let Some(transaction) = &mut self.transaction else {
            return;
        };
        let reply_count = match self.config.profile {
            Profile::Lmtp => transaction.recipients,
            Profile::Smtp | Profile::Submission => 1,
        };
        if transaction.failure.is_none() {
            match transaction.validator.as_mut().map(MessageValidator::finish) {
                Some(Ok((last, facts))) => {
                    self.emit_chunk(last);
                    return self.lines.ask(Question::Final(reply_count), Event::DataEnd(facts));
                }
                Some(Err(fault)) => self.fail_message(fault),
                None => {}
            }
        }
        if let Some(failure) = self.transaction.take().and_then(|transaction| transaction.failure) {
            (0..reply_count).for_each(|_| self.write_reply(&failure));
        }
    }

    /// Counts discarded bytes.
    pub(super) fn discard(&mut self, bytes: usize) {
        self.counters.discarded_bytes += bytes as u64;
        if self.counters.discarded_bytes > DISCARDED_BYTES_MAX {
            self.close(&replies::too_much_discarded(), CloseReason::TooMuchDiscarded);
        }
    }
}
