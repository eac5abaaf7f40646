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
use crate::state::{AccountTxn, Deletion, account_row, check_counts, release};

/// Recovers deleted messages and replies with their count and size. Ignores the quota, because the proposing node asks the
/// administrator first.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Undelete {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// At most [`MESSAGES_PER_COMMAND`]. They get new UIDs in this order.
    #[n(1)]
    pub names: Vec<DeletedItemId>,
    /// The target mailbox. If it is missing, it is created and subscribed, with its parents.
    #[n(2)]
    pub to: MailboxName,
}

/// Purges deleted messages and replies with their count and size.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ForgetDeleted {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// At most [`MESSAGES_PER_COMMAND`]. A deleted mailbox is purged only if it has no message left.
    #[n(1)]
    pub names: Vec<DeletedItemId>,
}

impl GroupCommand for Undelete {
    type Reply = Amount;

    fn level(&self) -> Level {
        Level::UNDELETE
    }

    fn apply(&self, work: &mut WriteBuffer<'_, '_>) -> Result<Amount, Failure> {
        check_name(&self.to)?;
        let mut deletions = open(work, self.account, &self.names)?;
        let mut recovered = Amount::default();
        if deletions.is_empty() {
            return Ok(recovered);
        }
        let mut account = AccountTxn::begin(work, self.account)?;
        let to = find_or_create(&mut account, &self.to, true)?;
        for name in &self.names {
            if let Some((deletion, uid)) = deletions.get_mut(&name.deletion).zip(name.uid)
                && let Some((hot, cold)) = deletion.message(account.work, uid)?
            {
                account.recover_message(to, &hot, cold, &deletion.keywords(&hot))?;
                deletion.remove(account.work, uid, &hot);
                release(account.work, hot.body)?;
                recovered = recovered.plus(Amount::of(&hot));
            }
        }
        let in_mailbox = account.mailbox(to)?.messages.into();
        check_counts(account.work.level(), account.row.messages, in_mailbox)?;
        account.finish();
        deletions.into_values().try_for_each(|deletion| deletion.close(work))?;
        Ok(recovered)
    }
}

impl GroupCommand for ForgetDeleted {
    type Reply = Amount;

    fn level(&self) -> Level {
        Level::UNDELETE
    }

    fn apply(&self, work: &mut WriteBuffer<'_, '_>) -> Result<Amount, Failure> {
        let mut deletions = open(work, self.account, &self.names)?;
        let mut purged = Amount::default();
        for name in &self.names {
            if let Some((deletion, uid)) = deletions.get_mut(&name.deletion).zip(name.uid)
                && let Some((hot, _)) = deletion.message(work, uid)?
            {
                deletion.remove(work, uid, &hot);
                release(work, hot.body)?;
                purged = purged.plus(Amount::of(&hot));
            }
        }
        deletions.into_values().try_for_each(|deletion| deletion.close(work))?;
        Ok(purged)
    }
}

/// Opens those of the named deletions that are still retained.
fn open(
    work: &WriteBuffer<'_, '_>,
    account: AccountId,
    names: &[DeletedItemId],
) -> Result<BTreeMap<ModSeq, Deletion>, Failure> {
    if names.len() > MESSAGES_PER_COMMAND {
        return Err(Rejection::Limit(LimitKind::Messages).into());
    }
    account_row(work, account)?;
    let mut deletions = BTreeMap::new();
    for name in names {
        if !deletions.contains_key(&name.deletion)
            && let Some(deletion) = Deletion::open(work, account, name.deletion)?
        {
            deletions.insert(name.deletion, deletion);
        }
    }
    Ok(deletions)
}
