//! Reopen: the first command of a group that a new cluster has got from a backup. `docs/developer/backup.md` has the reasons.
//!
//! The former cluster may have gone on after that state. So numbers skip, as with [`super::GoOn`], and mail for other sites waits
//! for an administrator: it may have been sent.

use bytes::Bytes;
use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};

use super::go_on::{Skip, skip_numbers};
use crate::command::{Answer, AnyCommand, EnsureAccount, GroupCommand};
use crate::record::{Hold, OutboundRow, QueuedRow};
use crate::rows::{Failure, Rows, Work, missing};
use crate::state::OutboundWork;
use crate::{codec, key};

/// See the module.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Reopen {
    /// How many UIDs, changes, mailbox ids and UIDVALIDITYs are left out.
    #[n(0)]
    pub skipped: u32,
    /// The accounts that the directory has in this group. Its backup may end later than the group's.
    #[n(1)]
    pub accounts: Vec<EnsureAccount>,
}

/// Where the group and the directory differed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Reopened {
    /// The group lacked these accounts, and has them now, without mail.
    #[n(0)]
    pub made: Vec<AccountId>,
    /// The group has erased these for good.
    #[n(1)]
    pub erased: Vec<AccountId>,
}

impl Reopen {
    /// The command as a log holds it.
    #[must_use]
    pub fn into_payload(self) -> Bytes {
        codec::seal(&AnyCommand::from(self)).into()
    }
}

impl Reopened {
    /// Reads the reply to [`Reopen`]; `None` if that was not done.
    #[must_use]
    pub fn from_reply(reply: &[u8]) -> Option<Self> {
        match codec::open("reply", reply).ok()? {
            Answer::Done(reopened) => Some(reopened),
            Answer::Rejected(_) => None,
        }
    }
}

impl GroupCommand for Reopen {
    type Reply = Reopened;

    fn level(&self) -> Level {
        Level::BACKUP
    }

    fn apply(&self, work: &mut Work<'_, '_>) -> Result<Reopened, Failure> {
        let mut reopened = Reopened::default();
        for ensure in &self.accounts {
            match ensure.apply(work) {
                Ok(is_new) => reopened.made.extend(is_new.then_some(ensure.account)),
                Err(Failure::Rejected(_)) => reopened.erased.push(ensure.account),
                Err(failure) => return Err(failure),
            }
        }
        skip_numbers(work, self.skipped, Skip::WithNextMessage)?;
        for (name, bytes) in work.rows(&key::all_queued(), usize::MAX)? {
            let mut row: QueuedRow = codec::open("queued row", &bytes)?;
            // The time in the backup is no time of attempts.
            (row.is_restored, row.queued_ms) = (true, work.now_ms());
            work.put(name, &row);
        }
        let rows = work.rows(&key::outbound_rows_from(0), usize::MAX)?;
        let mut queue = OutboundWork::begin(work)?;
        for (row, _) in rows {
            let name = key::outbound_name_of(&row).ok_or_else(|| missing("name of an outbound row"))?;
            queue.change(name, hold)?;
        }
        queue.finish()?;
        Ok(reopened)
    }
}

fn hold(row: &mut OutboundRow) {
    (row.claim, row.node) = (None, None);
    // Spam that an allowance holds must not leave with the rest. But no other hold stops a notice.
    if row.hold.is_none() || row.owes_notice() {
        row.hold = Some(Hold::Restored);
    }
}
