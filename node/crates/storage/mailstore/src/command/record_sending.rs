//! RecordSending: reports an observation about an account's mail to other sites, and replies whether the account is suspected.

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::key;
use crate::limits::RECIPIENT_HASHES_PER_COMMAND;
use crate::record::{RecipientHash, SendingActivity, SendingReset, SuspicionReason};
use crate::rejection::Rejection;
use crate::rows::{Failure, WriteBuffer};
use crate::state::{account_row, remember_recipients, sending_activity, unknown_recipients};

/// Reports an observation. Only [`Observation::Spam`] counts again if it is repeated.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RecordSending {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The latest reset that the sender of the command knows.
    #[n(1)]
    pub reset: SendingReset,
    /// What was observed.
    #[n(2)]
    pub observation: Observation,
    /// The recipients that it is about; at most [`RECIPIENT_HASHES_PER_COMMAND`].
    #[n(3)]
    pub recipients: Vec<RecipientHash>,
}

/// What a node has observed about some recipients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum Observation {
    /// A message to them is about to be queued. They become known, unless the account is suspected.
    #[n(0)]
    Addressed,
    /// Their servers have refused them.
    #[n(1)]
    Refused,
    /// A message to them is spam.
    #[n(2)]
    Spam,
    /// They are the recipients of the Sent folder. They become known.
    #[n(3)]
    InSent,
    /// Mail to them leaves despite a suspicion. They become known.
    #[n(4)]
    Released,
}

/// A group's finding that an account is probably stolen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Detection {
    /// The signal that has reached its limit.
    #[n(0)]
    pub reason: SuspicionReason,
    /// The time of the reset since which the group has counted.
    #[n(1)]
    pub reset_ms: u64,
}

impl Detection {
    /// The finding in an account's counts, if any.
    #[must_use]
    pub fn of(activity: &SendingActivity) -> Option<Self> {
        let reset_ms = activity.reset.at_ms;
        activity.suspicion.map(|reason| Self { reason, reset_ms })
    }
}

impl GroupCommand for RecordSending {
    type Reply = Option<Detection>;

    fn level(&self) -> Level {
        Level::THEFT_DETECTION
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Option<Detection>, Failure> {
        if self.recipients.len() > RECIPIENT_HASHES_PER_COMMAND {
            return Err(Rejection::Malformed.into());
        }
        let import_steps = account_row(buffer, self.account)?.import_steps.unwrap_or(0);
        let (stored, now_ms) = (sending_activity(buffer, self.account)?, buffer.now_ms());
        let unknown = unknown_recipients(buffer, self.account, &self.recipients)?;
        let mut activity = stored.clone();
        activity.apply_reset(self.reset);
        match self.observation {
            Observation::Addressed => activity.count_first_time(&unknown, now_ms),
            Observation::Refused => activity.count_refused(&self.recipients, now_ms),
            Observation::Spam => activity.count_spam(&self.recipients, now_ms),
            Observation::InSent => activity.seeded_at_import_step = Some(import_steps),
            Observation::Released => {}
        }
        let become_known = match self.observation {
            Observation::Addressed => activity.suspicion.is_none(),
            Observation::InSent | Observation::Released => true,
            Observation::Refused | Observation::Spam => false,
        };
        if become_known {
            remember_recipients(buffer, self.account, &unknown)?;
        }
        if activity != stored {
            buffer.put(key::sending::activity(self.account), &activity);
        }
        Ok(Detection::of(&activity))
    }
}
