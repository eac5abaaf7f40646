//! Undelete and PurgeMessages: an administrator recovers or purges mail that is retained for undelete (DESIGN M15).
//!
//! Invariant: the entry that recovers a message also removes it from the retained mail. Both commands skip messages that are no
//! longer retained, so they are idempotent.

use std::collections::BTreeMap;

use mail_model::{AccountId, Level, MailboxName, ModSeq};
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::command::create_mailbox::{check_name, find_or_create};
use crate::limits::MESSAGES_PER_COMMAND;
use crate::record::{Amount, DeletedItemId};
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, WriteBuffer};
use crate::state::{AccountTxn, Deletion, Keeper, account_row, check_counts, release};

/// Recovers deleted messages and replies with their count and size. Ignores the quota, because the proposing node asks the
/// administrator first.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Undelete {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// At most [`MESSAGES_PER_COMMAND`]. They get new UIDs in this order.
    #[n(1)]
    pub ids: Vec<DeletedItemId>,
    /// The target mailbox. If it is missing, it is created and subscribed, with its parents.
    #[n(2)]
    pub to: MailboxName,
}

/// Purges deleted messages and replies with their count and size. A hold keeps those that it covers, out of the owner's sight.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct PurgeMessages {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// At most [`MESSAGES_PER_COMMAND`]. A deleted mailbox is purged only if it has no message left.
    #[n(1)]
    pub ids: Vec<DeletedItemId>,
}

impl GroupCommand for Undelete {
    type Reply = Amount;

    fn level(&self) -> Level {
        Level::UNDELETE
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Amount, Failure> {
        check_name(&self.to)?;
        let mut deletions = open_deletions(buffer, self.account, &self.ids)?;
        let mut recovered = Amount::default();
        if deletions.is_empty() {
            return Ok(recovered);
        }
        let mut account = AccountTxn::begin(buffer, self.account)?;
        let to = find_or_create(&mut account, &self.to, true)?;
        for id in &self.ids {
            if let Some((deletion, uid)) = deletions.get_mut(&id.deletion).zip(id.uid)
                && let Some((hot, cold)) = deletion.message(account.buffer, uid)?
            {
                account.recover_message(to, &hot, cold, &deletion.keywords(&hot))?;
                deletion.remove(account.buffer, uid, &hot);
                release(account.buffer, hot.body)?;
                recovered = recovered.plus(Amount::of(&hot));
            }
        }
        let in_mailbox = account.mailbox(to)?.messages.into();
        check_counts(account.buffer.level(), account.row.messages, in_mailbox)?;
        account.finish();
        deletions
            .into_values()
            .try_for_each(|deletion| deletion.close(buffer))?;
        Ok(recovered)
    }
}

impl GroupCommand for PurgeMessages {
    type Reply = Amount;

    fn level(&self) -> Level {
        Level::UNDELETE
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Amount, Failure> {
        let mut deletions = open_deletions(buffer, self.account, &self.ids)?;
        let (keeper, mut purged) = (Keeper::read(buffer, self.account)?, Amount::default());
        for id in &self.ids {
            if let Some((deletion, uid)) = deletions.get_mut(&id.deletion).zip(id.uid)
                && let Some((hot, _)) = deletion.message(buffer, uid)?
            {
                deletion.purge(buffer, keeper, (uid, &hot))?;
                purged = purged.plus(Amount::of(&hot));
            }
        }
        deletions
            .into_values()
            .try_for_each(|deletion| deletion.close(buffer))?;
        Ok(purged)
    }
}

/// Opens those of the named deletions that are still retained.
fn open_deletions(
    buffer: &WriteBuffer<'_, '_>,
    account: AccountId,
    ids: &[DeletedItemId],
) -> Result<BTreeMap<ModSeq, Deletion>, Failure> {
    if ids.len() > MESSAGES_PER_COMMAND {
        return Err(Rejection::Limit(LimitKind::Messages).into());
    }
    account_row(buffer, account)?;
    let mut deletions = BTreeMap::new();
    for id in ids {
        if !deletions.contains_key(&id.deletion)
            && let Some(deletion) = Deletion::open(buffer, account, id.deletion)?
        {
            deletions.insert(id.deletion, deletion);
        }
    }
    Ok(deletions)
}
