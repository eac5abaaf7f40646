//! Collects the messages for one folder into batches, and adds them to the account.

use mail_model::MailboxId;

use crate::account::Account;
use crate::error::Error;
use crate::limits::{BATCH_BYTES, BATCH_MESSAGES};
use crate::protocol::Message;
use crate::report::Report;

/// Messages on their way into one folder. Nothing is certain to be stored before [`BatchWriter::finish`].
pub(crate) struct BatchWriter {
    folder: MailboxId,
    keeps_numbers: bool,
    batch: Vec<Message>,
    batch_bytes: usize,
    dropped_uidls: u32,
    with_dropped_keywords: u32,
}

impl BatchWriter {
    pub(crate) fn new(folder: MailboxId, keeps_numbers: bool) -> Self {
        Self {
            folder,
            keeps_numbers,
            batch: Vec::new(),
            batch_bytes: 0,
            dropped_uidls: 0,
            with_dropped_keywords: 0,
        }
    }

    pub(crate) async fn push(&mut self, account: &mut Account<'_>, message: Message) -> Result<(), Error> {
        self.batch_bytes += message.bytes.len();
        self.batch.push(message);
        if self.batch_bytes >= BATCH_BYTES || self.batch.len() >= BATCH_MESSAGES {
            self.flush(account).await?;
        }
        Ok(())
    }

    /// Adds the remaining messages, and notes what the folder `name` could not keep.
    pub(crate) async fn finish(
        mut self,
        account: &mut Account<'_>,
        name: &str,
        report: &mut Report,
    ) -> Result<(), Error> {
        self.flush(account).await?;
        if self.dropped_uidls > 0 {
            let count = self.dropped_uidls;
            report.note(format!("{name}: invalid or repeated UIDLs were replaced, so POP3 clients download those messages again: {count}"));
        }
        if self.with_dropped_keywords > 0 {
            let count = self.with_dropped_keywords;
            report.note(format!(
                "{name}: messages that lost keywords, because there are too many: {count}"
            ));
        }
        Ok(())
    }

    async fn flush(&mut self, account: &mut Account<'_>) -> Result<(), Error> {
        if !self.batch.is_empty() {
            let added = account
                .add(self.folder, self.keeps_numbers, std::mem::take(&mut self.batch))
                .await?;
            self.batch_bytes = 0;
            self.dropped_uidls += added.dropped_uidls;
            self.with_dropped_keywords += added.with_dropped_keywords;
        }
        Ok(())
    }
}
