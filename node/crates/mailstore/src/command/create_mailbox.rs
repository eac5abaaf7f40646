//! CreateMailbox: CREATE (RFC 3501, section 6.3.3), with the mailboxes above that are missing.

use mail_model::{AccountId, MailboxId, MailboxName};
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::rejection::Rejection;
use crate::rows::{Failure, Work};
use crate::state::{AccountWork, TOP, child, find};

/// See the module. Answers the id of the new mailbox: MAILBOXID (RFC 8474).
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CreateMailbox {
    /// Whose.
    #[n(0)]
    pub account: AccountId,
    /// Its name.
    #[n(1)]
    pub name: MailboxName,
}

impl GroupCommand for CreateMailbox {
    type Reply = MailboxId;

    fn apply(&self, work: &mut Work<'_, '_>) -> Result<MailboxId, Failure> {
        check_name(&self.name)?;
        let mut account = AccountWork::begin(work, self.account)?;
        let id = make(&mut account, &self.name)?;
        account.finish();
        Ok(id)
    }
}

/// Makes a mailbox that can hold messages, with everything above it.
pub(super) fn make(account: &mut AccountWork<'_, '_, '_>, name: &MailboxName) -> Result<MailboxId, Failure> {
    let parent = make_parents(account, name)?;
    let special_use = account.use_of_name(parent, name.leaf())?;
    match child(account.work, account.account, parent, name.leaf())? {
        None => account.create(parent, name.leaf(), special_use),
        // It was deleted while mailboxes lay below it; its id and UIDVALIDITY are new since then.
        Some(id) if account.mailbox(id)?.no_select => {
            account.check_open(id)?;
            let row = account.touch(id)?;
            (row.no_select, row.special_use) = (false, special_use);
            Ok(id)
        }
        Some(_) => Err(Rejection::MailboxExists.into()),
    }
}

/// The mailbox for mail that comes back, made if it is not there. Many mail programs show only what is subscribed.
pub(super) fn find_or_make(
    account: &mut AccountWork<'_, '_, '_>,
    to: &MailboxName,
    subscribes: bool,
) -> Result<MailboxId, Failure> {
    let mut new = Vec::new();
    for name in std::iter::successors(Some(to.clone()), MailboxName::parent) {
        match find(account.work, account.account, &name) {
            Ok(id) if name == *to && !account.mailbox(id)?.no_select => return account.check_open(id).map(|()| id),
            Ok(_) if name != *to => break,
            Ok(_) | Err(Failure::Rejected(Rejection::NoSuchMailbox)) => new.push(name),
            Err(failure) => return Err(failure),
        }
    }
    for name in new.iter().filter(|_| subscribes) {
        account.subscribe_if_it_can(name.as_str())?;
    }
    make(account, to)
}

/// A name that was decoded was not checked by that.
pub(super) fn check_name(name: &MailboxName) -> Result<(), Rejection> {
    match MailboxName::new(name.as_str()) {
        Ok(checked) if checked == *name => Ok(()),
        _ => Err(Rejection::Malformed),
    }
}

/// The mailbox above `name`, made with everything above it if need be.
pub(super) fn make_parents(account: &mut AccountWork<'_, '_, '_>, name: &MailboxName) -> Result<MailboxId, Failure> {
    let mut at = TOP;
    let leaves: Vec<_> = name.leaves().collect();
    for leaf in &leaves[..leaves.len().saturating_sub(1)] {
        at = match child(account.work, account.account, at, leaf)? {
            Some(id) => {
                account.check_open(id)?;
                id
            }
            None => {
                let special_use = account.use_of_name(at, leaf)?;
                account.create(at, leaf, special_use)?
            }
        };
    }
    Ok(at)
}
