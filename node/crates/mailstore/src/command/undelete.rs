//! Undelete and ForgetDeleted: an administrator brings kept mail back, or drops it (DESIGN M15).
//!
//! Invariant: a message leaves what is kept in the entry that brings it back. Both commands pass over what is no longer kept, so
//! a repetition changes nothing.

use std::collections::BTreeMap;

use mail_model::{AccountId, Level, MailboxId, MailboxName, ModSeq};
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::command::create_mailbox::{check_name, make};
use crate::limits::{MESSAGES_PER_COMMAND, SUBSCRIPTIONS_MAX};
use crate::record::{Amount, DeletedName};
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, Work};
use crate::state::{AccountWork, Deletion, account_row, check_counts, find, release};

/// See the module. Answers what came back. No quota refuses it: the front node asks the administrator before.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Undelete {
    /// Whose mail.
    #[n(0)]
    pub account: AccountId,
    /// At most [`MESSAGES_PER_COMMAND`]. They get new UIDs in this order.
    #[n(1)]
    pub names: Vec<DeletedName>,
    /// Where to. A mailbox that is not there is made and subscribed, with those above it.
    #[n(2)]
    pub to: MailboxName,
}

/// See the module. Answers what went.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ForgetDeleted {
    /// Whose mail.
    #[n(0)]
    pub account: AccountId,
    /// At most [`MESSAGES_PER_COMMAND`]. A deleted mailbox goes only if it has no message left.
    #[n(1)]
    pub names: Vec<DeletedName>,
}

impl GroupCommand for Undelete {
    type Reply = Amount;

    fn level(&self) -> Level {
        Level::UNDELETE
    }

    fn apply(&self, work: &mut Work<'_, '_>) -> Result<Amount, Failure> {
        check_name(&self.to)?;
        let mut deletions = open(work, self.account, &self.names)?;
        let mut back = Amount::default();
        if deletions.is_empty() {
            return Ok(back);
        }
        let mut account = AccountWork::begin(work, self.account)?;
        let to = self.target(&mut account)?;
        for name in &self.names {
            if let Some((deletion, uid)) = deletions.get_mut(&name.deletion).zip(name.uid)
                && let Some((hot, cold)) = deletion.message(account.work, uid)?
            {
                account.bring_back(to, &hot, cold, &deletion.keywords(&hot))?;
                deletion.remove(account.work, uid, &hot);
                release(account.work, hot.body)?;
                back = back.plus(Amount::of(&hot));
            }
        }
        let in_mailbox = account.mailbox(to)?.messages.into();
        check_counts(account.work.level(), account.row.messages, in_mailbox)?;
        account.finish();
        deletions.into_values().try_for_each(|deletion| deletion.close(work))?;
        Ok(back)
    }
}

impl Undelete {
    fn target(&self, account: &mut AccountWork<'_, '_, '_>) -> Result<MailboxId, Failure> {
        let mut new = Vec::new();
        for name in std::iter::successors(Some(self.to.clone()), MailboxName::parent) {
            match find(account.work, self.account, &name) {
                Ok(id) if name == self.to && !account.mailbox(id)?.no_select => return Ok(id),
                Ok(_) if name != self.to => break,
                Ok(_) | Err(Failure::Rejected(Rejection::NoSuchMailbox)) => new.push(name),
                Err(failure) => return Err(failure),
            }
        }
        // Many mail programs show only what is subscribed.
        for name in new {
            if !account.is_subscribed(name.as_str())? && (account.row.subscriptions as usize) < SUBSCRIPTIONS_MAX {
                account.subscribe(name.as_str());
            }
        }
        make(account, &self.to)
    }
}

impl GroupCommand for ForgetDeleted {
    type Reply = Amount;

    fn level(&self) -> Level {
        Level::UNDELETE
    }

    fn apply(&self, work: &mut Work<'_, '_>) -> Result<Amount, Failure> {
        let mut deletions = open(work, self.account, &self.names)?;
        let mut gone = Amount::default();
        for name in &self.names {
            if let Some((deletion, uid)) = deletions.get_mut(&name.deletion).zip(name.uid)
                && let Some((hot, _)) = deletion.message(work, uid)?
            {
                deletion.remove(work, uid, &hot);
                release(work, hot.body)?;
                gone = gone.plus(Amount::of(&hot));
            }
        }
        deletions.into_values().try_for_each(|deletion| deletion.close(work))?;
        Ok(gone)
    }
}

/// The deletions that a command names, as far as they are kept.
fn open(work: &Work<'_, '_>, account: AccountId, names: &[DeletedName]) -> Result<BTreeMap<ModSeq, Deletion>, Failure> {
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
