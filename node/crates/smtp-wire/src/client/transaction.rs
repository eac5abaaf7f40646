//! One message on an open connection: MAIL, RCPT, and DATA or BDAT (RFC 3030), pipelined if the server can (RFC 2920).
//!
//! Invariant: only [`Client::end_content`] writes the end of a message, and only the reply to that end marks a recipient as
//! accepted.

use std::collections::VecDeque;

use bytes::BufMut;

use super::body::Body;
use super::envelope::{self, Envelope};
use super::{Client, Due, Failure, Outcome, Phase, Reply};
use crate::limits::{CHUNKS_UNANSWERED_MAX, RECIPIENTS_SENT_MAX, SENT_AT_ONCE_BYTES};

/// The command that a reply belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Command {
    Reset,
    Mail,
    /// With the recipient's index in the envelope.
    Rcpt(usize),
    Data,
    Chunk,
    End,
}

#[derive(Debug)]
pub(super) struct Transaction {
    /// Commands that are not written yet.
    lines: VecDeque<(String, Command)>,
    /// The outcome for each recipient. `None` while the recipient may still get the message.
    outcomes: Vec<Option<Outcome>>,
    has_accepted: bool,
    /// Whether the server waits for the message.
    is_streaming: bool,
    /// Whether the end of the message is written.
    pub(super) is_complete: bool,
    body: Body,
}

impl Transaction {
    fn is_settled(&self) -> bool {
        self.outcomes.iter().all(Option::is_some)
    }

    /// Sets `outcome` for all recipients that have none yet.
    fn settle(&mut self, outcome: &Outcome) {
        for open in self.outcomes.iter_mut().filter(|outcome| outcome.is_none()) {
            *open = Some(outcome.clone());
        }
    }

    pub(super) fn cut_off(mut self, failure: &Failure) -> Vec<Outcome> {
        // A server that refuses has not accepted the message.
        let is_in_doubt = self.is_complete && !matches!(failure, Failure::Refused(_));
        let failure = failure.clone();
        self.settle(&Outcome::CutOff { failure, is_in_doubt });
        self.outcomes.into_iter().flatten().collect()
    }

    fn answer_rcpt(&mut self, at: usize, reply: Reply) {
        // RFC 5321 4.5.3.1.10: old servers send 552 instead of 452. Without an enhanced code, a full mailbox looks the same.
        // Retrying in another transaction distinguishes the two.
        let status = reply.status();
        let is_too_many = matches!(reply.code(), 452 | 552) && matches!((status.1, status.2), (0, 0) | (5, 3));
        let outcome = match is_too_many && self.has_accepted {
            true => Outcome::Left,
            false => Outcome::Refused(reply),
        };
        self.outcomes[at].get_or_insert(outcome);
    }
}

impl Client {
    /// Begins a transaction.
    ///
    /// # Panics
    /// Panics unless the client [is ready](Self::is_ready).
    pub fn begin(&mut self, envelope: &Envelope<'_>) {
        assert!(self.is_ready(), "a transaction needs a connection that is ready");
        let mail = envelope.mail(&self.extensions);
        let mut lines = VecDeque::new();
        let mut outcomes = Vec::with_capacity(envelope.recipients.len());
        for (at, recipient) in envelope.recipients.iter().enumerate() {
            let fit = mail.as_ref().map_err(|lack| *lack);
            outcomes.push(match fit.and_then(|_| envelope::rcpt(recipient, &self.extensions)) {
                Err(lack) => Some(Outcome::Unfit(lack)),
                Ok(_) if lines.len() == RECIPIENTS_SENT_MAX => Some(Outcome::Left),
                Ok(line) => {
                    lines.push_back((line, Command::Rcpt(at)));
                    None
                }
            });
        }
        lines.push_front((mail.unwrap_or_default(), Command::Mail));
        if self.needs_reset {
            lines.push_front(("RSET".to_owned(), Command::Reset));
        }
        if !self.extensions.chunking {
            lines.push_back(("DATA".to_owned(), Command::Data));
        }
        self.go_on(Box::new(Transaction {
            lines,
            outcomes,
            has_accepted: false,
            is_streaming: false,
            is_complete: false,
            body: Body::new(&self.extensions, envelope.is_utf8),
        }));
    }

    /// Encodes the next bytes of the message.
    ///
    /// # Panics
    /// Panics unless the step is [`Content`](super::Step::Content).
    pub fn content(&mut self, bytes: &[u8]) {
        let transaction = self.streaming();
        if let Err(lack) = transaction.body.push(bytes) {
            transaction.settle(&Outcome::Unfit(lack));
            // Closing the connection is the only way to abort a message in progress.
            self.fail(Failure::Lost(lack.to_string()));
        } else if transaction.body.ready.len() >= SENT_AT_ONCE_BYTES {
            self.write_body(Command::Chunk);
        }
    }

    /// Ends the message. The next output completes it.
    ///
    /// # Panics
    /// Panics unless the step is [`Content`](super::Step::Content).
    pub fn end_content(&mut self) {
        self.streaming().body.finish();
        self.write_body(Command::End);
    }

    pub(super) fn wants_content(&self, transaction: &Transaction) -> bool {
        let unanswered_max = if self.extensions.pipelining {
            CHUNKS_UNANSWERED_MAX
        } else {
            1
        };
        transaction.is_streaming && !transaction.is_complete && self.due.len() < unanswered_max
    }

    fn streaming(&mut self) -> &mut Transaction {
        match &mut self.phase {
            Phase::Sending(transaction) if transaction.is_streaming && !transaction.is_complete => transaction,
            _ => panic!("the client is not waiting for content"),
        }
    }

    fn write_body(&mut self, command: Command) {
        let transaction = self.streaming();
        let (bytes, is_last) = (transaction.body.ready.split(), command == Command::End);
        transaction.is_complete = is_last;
        if self.extensions.chunking {
            let last = if is_last { " LAST" } else { "" };
            self.say(&format!("BDAT {}{last}", bytes.len()), Due::Transaction(command));
            self.output.put_slice(&bytes);
        } else {
            self.output.put_slice(&bytes);
            if is_last {
                self.say(".", Due::Transaction(command));
            }
        }
    }

    pub(super) fn send_on(&mut self, command: Command, reply: Reply) {
        let Phase::Sending(mut transaction) = std::mem::replace(&mut self.phase, Phase::Ready) else {
            unreachable!("a transaction ends when no reply is due");
        };
        match (command, reply.code()) {
            (Command::Reset, 200..300) => self.needs_reset = false,
            (Command::Mail, 200..300) => self.needs_reset = true,
            (Command::Rcpt(_), 200..300) => transaction.has_accepted = true,
            (Command::Rcpt(at), 400..) => transaction.answer_rcpt(at, reply),
            // RFC 2920 3.1: a server may accept a pipelined DATA without any recipient. Send only the final dot.
            (Command::Data, 354) if transaction.is_settled() => self.say(".", Due::Transaction(Command::End)),
            (Command::Data, 354) => transaction.is_streaming = true,
            (Command::Chunk, 200..300) => {}
            (Command::End, 200..300) => {
                self.needs_reset = false;
                transaction.settle(&Outcome::Taken(reply));
            }
            (Command::Mail | Command::Data | Command::Chunk | Command::End, 400..) => {
                transaction.is_streaming = false;
                transaction.settle(&Outcome::Refused(reply));
            }
            _ => {
                self.phase = Phase::Sending(transaction);
                return self.fail(Failure::OutOfTurn(reply));
            }
        }
        self.go_on(transaction);
    }

    /// Ends the transaction, or writes the commands that can be sent now.
    fn go_on(&mut self, mut transaction: Box<Transaction>) {
        if self.due.is_empty() {
            if transaction.is_settled() {
                self.done = Some(transaction.outcomes.into_iter().flatten().collect());
                return;
            }
            // BDAT does not wait for a 354 reply.
            transaction.is_streaming |= transaction.lines.is_empty();
            let together = if self.extensions.pipelining { usize::MAX } else { 1 };
            for (line, command) in transaction.lines.drain(..together.min(transaction.lines.len())) {
                self.say(&line, Due::Transaction(command));
            }
        }
        self.phase = Phase::Sending(transaction);
    }
}
