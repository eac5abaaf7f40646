//! StoreFlags: STORE (RFC 3501, section 6.4.6), and the `\Seen` of one FETCH (DESIGN M8). All messages or none.

use mail_model::{AccountId, FlagSet, MailboxId, ModSeq, SystemFlags, Uid};
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::limits::{KEYWORDS_PER_MESSAGE, MESSAGES_PER_COMMAND};
use crate::record::{HotRow, KeywordBits};
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, WriteBuffer};
use crate::state::{AccountTxn, hot_rows, registered_bits};
use crate::uid_set::UidSet;

/// What to do with the flags named.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum StoreMode {
    /// Set them and leave the others unchanged.
    #[n(0)]
    Add,
    /// Clear them and leave the others unchanged.
    #[n(1)]
    Remove,
    /// Set them and clear all others.
    #[n(2)]
    Replace,
}

/// Changes the flags of messages atomically.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct StoreFlags {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The mailbox.
    #[n(1)]
    pub mailbox: MailboxId,
    /// The messages, at most [`MESSAGES_PER_COMMAND`]. Those that no longer exist are skipped.
    #[n(2)]
    pub uids: UidSet,
    /// See [`StoreMode`].
    #[n(3)]
    pub mode: StoreMode,
    /// The flags.
    #[n(4)]
    pub flags: FlagSet,
}

/// What STORE changed.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Stored {
    /// Messages whose flags changed.
    #[n(0)]
    pub changed: UidSet,
    /// Their modseq.
    #[n(1)]
    pub modseq: ModSeq,
}

impl GroupCommand for StoreFlags {
    type Reply = Stored;

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Stored, Failure> {
        let messages = self.find(buffer)?;
        self.apply_to(buffer, &messages)
    }
}

impl StoreFlags {
    /// Returns those of the requested messages that exist.
    pub(super) fn find(&self, buffer: &WriteBuffer<'_, '_>) -> Result<Vec<(Uid, HotRow)>, Failure> {
        hot_rows(buffer, self.account, self.mailbox, &self.uids, MESSAGES_PER_COMMAND)
    }

    pub(super) fn apply_to(
        &self,
        buffer: &mut WriteBuffer<'_, '_>,
        messages: &[(Uid, HotRow)],
    ) -> Result<Stored, Failure> {
        let mut account = AccountTxn::begin(buffer, self.account)?;
        account.selectable_mailbox(self.mailbox)?;
        let keywords = &self.flags.keywords;
        let requested_keywords = match self.mode {
            StoreMode::Remove => registered_bits(account.buffer, self.account, self.mailbox, keywords)?,
            _ if messages.is_empty() => KeywordBits::default(),
            _ => account.keyword_bits(self.mailbox, keywords)?,
        };
        let mut changed = Vec::new();
        for (uid, hot) in messages {
            let (flags, keywords) = self.new_flags(hot, &requested_keywords);
            if keywords.len() > KEYWORDS_PER_MESSAGE {
                return Err(Rejection::Limit(LimitKind::KeywordsOfMessage).into());
            }
            if account.set_flags(self.mailbox, *uid, hot, flags, keywords)? {
                changed.push(*uid);
            }
        }
        let modseq = account.modseq;
        if !changed.is_empty() {
            account.finish();
        }
        Ok(Stored {
            changed: changed.into_iter().collect(),
            modseq,
        })
    }

    fn new_flags(&self, hot: &HotRow, requested_keywords: &KeywordBits) -> (SystemFlags, KeywordBits) {
        let mut keywords = hot.keywords.clone();
        let system = self.flags.system;
        match self.mode {
            StoreMode::Add => {
                requested_keywords.iter().for_each(|number| keywords.insert(number));
                (hot.flags | system, keywords)
            }
            StoreMode::Remove => {
                requested_keywords.iter().for_each(|number| keywords.remove(number));
                (hot.flags.without(system), keywords)
            }
            StoreMode::Replace => (system, requested_keywords.clone()),
        }
    }
}
