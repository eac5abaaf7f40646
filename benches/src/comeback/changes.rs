//! The changes to a mailbox while its clients are offline. They affect 5% of the messages, spread over the mailbox: 40% of the
//! changes are new messages, 40% mark a message as read, and 20% are expunges.
//!
//! Invariant: changes address messages by UID, and UIDs start at 1 without gaps. Messages with odd UIDs are unseen (`fill`).

use crate::imap::Client;
use crate::limits::FILL_BATCH;
use crate::message::MessageGenerator;

/// For each `STRIDE` messages, one is expunged, two are read, and two arrive.
pub(super) const STRIDE: usize = 100;

/// The message counts of a mailbox, or of a client's copy of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Counts {
    pub(super) messages: usize,
    pub(super) unseen: usize,
}

/// The changes to a mailbox with `messages`, a multiple of [`STRIDE`].
#[derive(Clone, Copy)]
pub(super) struct Changes {
    pub(super) messages: usize,
}

impl Changes {
    pub(super) fn expunged(self) -> usize {
        self.messages / STRIDE
    }

    pub(super) fn read(self) -> usize {
        2 * self.expunged()
    }

    pub(super) fn new_messages(self) -> usize {
        2 * self.expunged()
    }

    pub(super) fn count(self) -> usize {
        self.expunged() + self.read() + self.new_messages()
    }

    /// Returns the counts after all changes. The expunged messages were `\Seen`, and so is every second new message.
    pub(super) fn expected_counts(self) -> Counts {
        Counts {
            messages: self.messages - self.expunged() + self.new_messages(),
            unseen: (self.messages + self.new_messages()) / 2 - self.read(),
        }
    }

    /// Reads and expunges, a few messages with each command, as another client of the same person would.
    pub(super) async fn read_and_expunge(self, client: &mut Client) -> anyhow::Result<()> {
        client.run("SELECT INBOX").await?;
        for start in (0..self.messages).step_by(STRIDE) {
            let (first, second, expunged_uid) = (start + 11, start + 61, start + 40);
            for command in [
                format!("UID STORE {first},{second} +FLAGS.SILENT (\\Seen)"),
                format!("UID STORE {expunged_uid} +FLAGS.SILENT (\\Deleted)"),
                format!("UID EXPUNGE {expunged_uid}"),
            ] {
                client.run(&command).await?;
            }
        }
        Ok(())
    }

    pub(super) async fn append(self, client: &mut Client, generator: &MessageGenerator) -> anyhow::Result<()> {
        let end = self.messages + self.new_messages();
        for from in (self.messages..end).step_by(FILL_BATCH) {
            client.append(generator, from..end.min(from + FILL_BATCH), true).await?;
        }
        Ok(())
    }
}
