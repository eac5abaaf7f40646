//! RETR and TOP (RFC 1939 5, 7): sends a message to the client.
//!
//! Invariant: all bytes of a reply have been read from the store once before `+OK` is sent, since POP3 cannot report an error
//! after `+OK`.

use bytes::Bytes;
use mail_session::limits::TOP_BYTES;
use mailstore::StoreError;
use mailstore::front::BodyReader;
use pop3_wire::{Flow, Refusal, TopEnd};

use super::lock::LockedMaildrop;
use super::session::{End, Session};

impl Session {
    pub(super) async fn retrieve(&mut self, index: usize, lines: Option<u64>) -> Result<(), End> {
        let locked = self.maildrop.as_ref().ok_or(End)?;
        let message = match self.read_ahead.get(locked, index).await {
            Some(bytes) => Ok(OutgoingMessage::in_memory(bytes)),
            None => OutgoingMessage::begin(locked, index, lines).await,
        };
        let mut message = match message {
            Ok(message) => message,
            Err(error) => return Ok(self.pump.machine.refuse(refusal(locked, index, &error))?),
        };
        self.pump.machine.begin_message()?;
        loop {
            let bytes = match message.next().await {
                Ok(Some(bytes)) => bytes,
                Ok(None) => break,
                Err(error) => {
                    tracing::warn!(%error, "failed to read a message while sending it to a POP3 client");
                    self.pump.machine.hang_up();
                    return Ok(());
                }
            };
            let flow = self.pump.machine.push_message(&bytes)?;
            self.pump.buffer_output().await?;
            if flow == Flow::Enough {
                break;
            }
        }
        let octets = self.pump.machine.end_message()?;
        metrics::counter!("holdfast_pop3_sent_bytes_total").increment(octets);
        Ok(())
    }
}

/// A message that is being sent.
struct OutgoingMessage {
    /// The first bytes of the message, if they are in memory.
    head: Option<Bytes>,
    /// `None` if the whole message is in memory.
    remainder: Option<BodyReader>,
}

impl OutgoingMessage {
    fn in_memory(bytes: Bytes) -> Self {
        Self {
            head: Some(bytes),
            remainder: None,
        }
    }

    /// Fails if a part of the message that the reply needs cannot be read.
    async fn begin(locked: &LockedMaildrop, index: usize, lines: Option<u64>) -> Result<Self, StoreError> {
        let (maildrop, account) = (locked.maildrop(), &locked.account);
        let item = maildrop.items().get(index).ok_or(StoreError::Expunged)?;
        let (all_details, _) = account.details(maildrop.mailbox(), &[item.uid], false).await?;
        let mut details = all_details.into_iter().next().ok_or(StoreError::Expunged)?;
        if details.summary.hot.has_downgrade {
            details = account.downgraded(maildrop.mailbox(), item.uid).await?;
        }
        let Some(mut top_end) = lines.map(TopEnd::new) else {
            let rest = account.read_checked(&details, 0..u64::MAX).await?;
            return Ok(Self {
                head: None,
                remainder: Some(rest),
            });
        };
        let start = account.read(&details, 0..TOP_BYTES).read_head(usize::MAX).await?;
        let mut rest = start.len() as u64..start.len() as u64;
        let (mut reader, mut is_enough) = (
            account.read(&details, rest.start..u64::MAX),
            top_end.is_reached_in(&start),
        );
        while !is_enough && let Some(bytes) = reader.next().await? {
            rest.end += bytes.len() as u64;
            is_enough = top_end.is_reached_in(&bytes);
        }
        Ok(Self {
            head: Some(start.into()),
            remainder: Some(account.read(&details, rest)),
        })
    }

    async fn next(&mut self) -> Result<Option<Bytes>, StoreError> {
        match (self.head.take(), &mut self.remainder) {
            (None, Some(remainder)) => remainder.next().await,
            (head, _) => Ok(head),
        }
    }
}

fn refusal(locked: &LockedMaildrop, index: usize, error: &StoreError) -> Refusal {
    match error {
        StoreError::Expunged => Refusal::Gone,
        error if error.is_unreadable() => {
            let maildrop = locked.maildrop();
            let uid = maildrop.items().get(index).map_or(0, |item| item.uid.get());
            let account = locked.account.id();
            tracing::error!(%account, mailbox = %maildrop.mailbox(), uid, %error, "failed to read a message");
            Refusal::Damaged
        }
        error => {
            tracing::warn!(%error, "a message cannot be sent to a POP3 client");
            Refusal::Temporary
        }
    }
}
