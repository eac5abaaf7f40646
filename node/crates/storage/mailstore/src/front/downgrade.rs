//! The downgraded form of a message (RFC 6858), for clients that expect ASCII headers. It is computed on arrival.
//!
//! | message | the hot row | such a client gets |
//! |---|---|---|
//! | came with SMTPUTF8 or `APPEND … UTF8`, at level 3, and has UTF-8 in a header | has the mark, and the POP3 size of that form | that form |
//! | the same, but that form does not fit into the structure row | has no mark | the stored bytes |
//! | any other | has no mark | the stored bytes |
//!
//! Invariants
//! - The entry that creates a message sets its downgrade flag (the "mark" in the table). Nothing changes the flag later, and COPY
//!   and MOVE keep it.
//! - The message is stored as received, and the quota counts those bytes.

use std::sync::Arc;

use mail_message::{Downgrader, StructureRow, downgraded};
use mail_model::{MailboxId, Uid};

use super::{Account, Body, Pop3Counter, StoreError};
use crate::limits::STRUCTURE_BYTES_MAX;
use crate::query::Details;

/// Computes the downgraded form of a streamed body.
#[derive(Default)]
pub(super) struct DowngradeBuilder {
    downgrader: Downgrader,
    pop3: Pop3Counter,
}

/// The properties of the downgraded form that commands need.
#[derive(Clone, Copy)]
pub(super) struct DowngradeFacts {
    pop3_size: u64,
    has_edits: bool,
}

impl DowngradeBuilder {
    pub(super) fn state_bytes(&self) -> usize {
        self.downgrader.state_bytes()
    }

    pub(super) fn push(&mut self, bytes: &[u8]) {
        self.downgrader.push(bytes, &mut |bytes| self.pop3.push(bytes));
    }

    /// Adds the form to the body's structure `row`; `None` if it does not fit.
    pub(super) fn finish(mut self, row: &mut Vec<u8>) -> Option<DowngradeFacts> {
        let (edits, structure) = self.downgrader.finish(&mut |bytes| self.pop3.push(bytes));
        let has_edits = !edits.is_empty();
        if has_edits {
            // The row is empty if the structure was too large even without the downgraded form.
            let combined_row = StructureRow::decode(row).ok()?.encode_with_downgrade(&edits, structure);
            *row = (combined_row.len() <= STRUCTURE_BYTES_MAX).then_some(combined_row)?;
        }
        let pop3_size = self.pop3.finish();
        Some(DowngradeFacts { pop3_size, has_edits })
    }
}

impl Body {
    /// The POP3 size of the downgraded form of `prefix` and this body, in bytes; `None` if the message has no such form.
    pub(super) fn downgraded_size(&self, prefix: &[u8]) -> Option<u32> {
        let facts = self.downgrade.filter(|facts| facts.has_edits || !prefix.is_ascii())?;
        u32::try_from(facts.pop3_size + downgraded(prefix).len() as u64).ok()
    }
}

impl Account {
    /// Returns the downgraded form of a message whose hot row has the downgrade flag: sizes, structure, and what
    /// [`Account::read`] needs.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn downgraded(&self, mailbox: MailboxId, uid: Uid) -> Result<Details, StoreError> {
        let (mut found, _) = self.details(mailbox, &[uid], true).await?;
        let mut details = found.pop().ok_or(StoreError::Expunged)?;
        if let Some(row) = details.summary.structure.as_mut().filter(|row| !row.bytes.is_empty()) {
            let (edits, bytes) = StructureRow::downgraded(&row.bytes)?;
            row.bytes = bytes.to_vec();
            details.body.facts.size = edits.position(details.body.facts.size);
            details.edits = Some(Arc::new(edits));
        }
        details.cold.prefix = downgraded(&details.cold.prefix);
        let size = details.cold.prefix.len() as u64 + details.body.facts.size;
        details.summary.hot.size = u32::try_from(size).unwrap_or(u32::MAX);
        Ok(details)
    }
}
