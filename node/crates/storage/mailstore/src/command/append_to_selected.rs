//! AppendToSelected: APPEND by a session that has selected the mailbox. It claims `\Recent` in the same entry (DESIGN M8).

use mail_model::Level;
use minicbor::{Decode, Encode};

use crate::command::{AdvanceRecent, AppendMessages, Appended, ClaimedRecent, GroupCommand};
use crate::rows::{Failure, WriteBuffer};

/// [`AppendMessages`] followed by [`AdvanceRecent`].
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AppendToSelected(#[n(0)] pub AppendMessages);

impl GroupCommand for AppendToSelected {
    type Reply = (Appended, ClaimedRecent);

    fn level(&self) -> Level {
        self.0.level().max(Level::SHARED_FRAMES)
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Self::Reply, Failure> {
        let AppendMessages { account, mailbox, .. } = self.0;
        Ok((self.0.apply(buffer)?, AdvanceRecent { account, mailbox }.apply(buffer)?))
    }
}
