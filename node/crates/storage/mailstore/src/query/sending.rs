//! GetSending: an account's counts of mail to other sites, and which of some recipients are new to it. From level 23 on.

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};

use crate::limits::RECIPIENT_HASHES_PER_COMMAND;
use crate::query::GroupQuery;
use crate::record::{RecipientHash, SendingActivity};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows};
use crate::state::{account_row, sending_activity, unknown_recipients};

/// Reads the counts, and looks up recipients.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetSending {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// At most [`RECIPIENT_HASHES_PER_COMMAND`].
    #[n(1)]
    pub recipients: Vec<RecipientHash>,
}

/// The reply to [`GetSending`].
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Sending {
    /// The counts, which may predate the latest reset.
    #[n(0)]
    pub activity: SendingActivity,
    /// The recipients that the account is not known to have written to, each once.
    #[n(1)]
    pub unknown: Vec<RecipientHash>,
    /// Whether the Sent folder was never read, or mail was imported since.
    #[n(2)]
    pub needs_seed: bool,
}

impl GroupQuery for GetSending {
    type Reply = Sending;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Sending, Failure> {
        if self.recipients.len() > RECIPIENT_HASHES_PER_COMMAND {
            return Err(Rejection::Malformed.into());
        }
        let import_steps = account_row(rows, self.account)?.import_steps.unwrap_or(0);
        let activity = sending_activity(rows, self.account)?;
        Ok(Sending {
            needs_seed: activity.seeded_at_import_step != Some(import_steps),
            unknown: unknown_recipients(rows, self.account, &self.recipients)?,
            activity,
        })
    }
}
