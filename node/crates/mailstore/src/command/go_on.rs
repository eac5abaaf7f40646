//! GoOn: the group has lost most of its replicas for good, and goes on from one that may lack what was acknowledged last. The first
//! command that it applies then, before any message comes.
//!
//! Clients may remember UIDs, changes and mailboxes that are lost now. So that none of these numbers gets another meaning (DESIGN
//! P2, M4), all counters go on far above; and whoever asks what has changed is told of what is not there any more.

use mail_model::{AccountId, MailboxId, ModSeq};
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::key;
use crate::limits::NUMBERS_SKIPPED;
use crate::rows::{Failure, Rows, Work};
use crate::state::AccountWork;

/// See the module.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GoOn;

impl GroupCommand for GoOn {
    type Reply = ();

    fn apply(&self, work: &mut Work<'_, '_>) -> Result<(), Failure> {
        skip_numbers(work, NUMBERS_SKIPPED, Skip::Now)
    }
}

/// When UIDNEXT shows that UIDs are left out.
#[derive(Clone, Copy)]
pub(super) enum Skip {
    Now,
    WithNextMessage,
}

/// Leaves out so many numbers of each kind in every account.
pub(super) fn skip_numbers(work: &mut Work<'_, '_>, count: u32, when: Skip) -> Result<(), Failure> {
    let accounts = work.rows(&key::accounts(), usize::MAX)?;
    let mut accounts = accounts.iter().filter_map(|(key, _)| key::account_of(key));
    accounts.try_for_each(|account| skip_in(work, account, count, when))
}

fn skip_in(work: &mut Work<'_, '_>, account: AccountId, count: u32, when: Skip) -> Result<(), Failure> {
    let mailboxes = work.rows(&key::mailboxes(account), usize::MAX)?;
    let mut account = AccountWork::begin(work, account)?;
    let skipped = u64::from(count);
    account.modseq = ModSeq(account.modseq.0 + skipped);
    account.row.mailbox_id = MailboxId(account.row.mailbox_id.0 + skipped);
    account.row.uid_validity = account.row.uid_validity.saturating_add(count);
    for mailbox in mailboxes.iter().filter_map(|(key, _)| key::mailbox_of(key)) {
        let modseq = account.modseq;
        let row = account.touch_messages(mailbox)?;
        // Past the last one there is, it takes no more, as ever.
        let next = (row.next_uid() + skipped).min(u64::from(u32::MAX) + 1);
        match when {
            Skip::Now => (row.uid_next, row.uid_floor) = (next, None),
            Skip::WithNextMessage => row.uid_floor = Some(next),
        }
        row.tombstone_floor = modseq;
    }
    account.finish();
    Ok(())
}
