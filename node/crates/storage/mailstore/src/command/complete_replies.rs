//! CompleteReplies: removes pending replies that were sent or given up.

use mail_model::Level;
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::key;
use crate::limits::QUEUED_PER_COMMAND;
use crate::record::PendingReplyId;
use crate::rejection::Rejection;
use crate::rows::{Failure, WriteBuffer};

/// Removes pending replies.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CompleteReplies {
    /// At most [`QUEUED_PER_COMMAND`]. Those that are already gone are skipped.
    #[n(0)]
    pub ids: Vec<PendingReplyId>,
}

impl GroupCommand for CompleteReplies {
    type Reply = ();

    fn level(&self) -> Level {
        Level::SIEVE
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        if self.ids.len() > QUEUED_PER_COMMAND {
            return Err(Rejection::Malformed.into());
        }
        self.ids.iter().for_each(|id| buffer.delete(key::pending_reply(*id)));
        Ok(())
    }
}
