//! DATA and BDAT (RFC 5321 4.1.1.4, RFC 3030): the message on its way in, and the answer when it is whole.
//!
//! Invariants
//! - A message that fails on its way is still taken to its end, since the client listens only then.
//! - What the client was told to be delivered is closed once it has heard so, and what has no Message-ID with our reply; all else
//!   stays open, and is found again when the client sends it again (DESIGN M14).

use bytes::Bytes;
use delivery::Answer;
use smtp_wire::{Fault, MessageFacts};

use super::budget::Charge;
use super::session::{End, Session};
use super::words;

impl Session {
    pub(super) async fn data_start(&mut self) -> Result<(), End> {
        self.charge_start();
        if let Some(reply) = self.charge.refusal() {
            return Ok(self.pump.machine.refuse(reply)?);
        }
        let transaction = self.transaction.as_mut().ok_or(End)?;
        self.message = Some(transaction.start_message().await);
        Ok(self.pump.machine.accept()?)
    }

    pub(super) async fn chunk(&mut self, bytes: &Bytes) {
        if let Some(message) = &mut self.message {
            message.push(bytes).await;
            self.charge_chunk(bytes.len());
        }
    }

    /// The machine answers for every recipient, once the rest of the message is swallowed.
    pub(super) fn data_refused(&mut self, fault: Fault) {
        self.charge = Charge::None;
        if let Some(transaction) = self.transaction.take() {
            transaction.refuse(self.message.take(), &words::logged(&fault.reply()));
        }
    }

    pub(super) async fn data_end(&mut self, facts: MessageFacts) -> Result<(), End> {
        // The message stays charged until it is delivered.
        let charge = std::mem::take(&mut self.charge);
        if let Some(reply) = charge.refusal() {
            while self.pump.machine.conclude(&reply)? > 0 {}
            return Ok(());
        }
        // Replies to what the client sent ahead do not wait for this one.
        self.pump.flush().await?;
        let (transaction, message) = self.transaction.take().zip(self.message.take()).ok_or(End)?;
        let delivered = transaction.deliver(message, facts.bytes).await;
        self.acknowledge(&delivered.answers)?;
        let Some(open) = delivered.open else { return Ok(()) };
        if delivered.has_message_id {
            self.unheard.push(open);
        } else {
            // Machines say the same thing again, and hang up without a word: the reply alone has to tell two such messages apart.
            let has_left = self.pump.flush().await;
            open.close();
            has_left?;
        }
        Ok(())
    }

    /// Answers the end of a message. The only place where a message is acknowledged (DESIGN P1): everything that a `250`
    /// stands for was committed and applied by the group that answered for it.
    fn acknowledge(&mut self, answers: &[Answer]) -> Result<(), End> {
        for answer in answers {
            self.pump.machine.conclude(&words::answer(answer))?;
        }
        Ok(())
    }
}
