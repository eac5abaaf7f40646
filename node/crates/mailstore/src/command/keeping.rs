//! Retaining: EXPUNGE, QUIT or DELETE that retains the deleted mail for undelete (DESIGN M15). The front node knows the policy, and
//! chooses between this and the plain command.

use mail_model::Level;
use minicbor::{Decode, Encode};

use crate::command::{AnyCommand, DeleteMailbox, Expunge, GroupCommand, Pop3Quit};
use crate::rows::{Failure, Work};
use crate::state::DeletedMailFate;

/// Wraps a deleting command so that it retains the mail. The reply is that of the plain command.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Keeping<C>(#[n(0)] pub C);

pub(super) type ExpungeKeeping = Keeping<Expunge>;
pub(super) type Pop3QuitKeeping = Keeping<Pop3Quit>;
pub(super) type DeleteMailboxKeeping = Keeping<DeleteMailbox>;

/// A command that deletes mail.
pub(crate) trait Deleting: GroupCommand {
    /// Applies the deletion. `fate` determines whether the mail is retained for undelete.
    fn delete(&self, work: &mut Work<'_, '_>, fate: DeletedMailFate) -> Result<Self::Reply, Failure>;
}

impl<C: Deleting> GroupCommand for Keeping<C>
where
    Self: Into<AnyCommand>,
{
    type Reply = C::Reply;

    fn apply(&self, work: &mut Work<'_, '_>) -> Result<C::Reply, Failure> {
        self.0.delete(work, DeletedMailFate::Kept)
    }

    fn level(&self) -> Level {
        Level::UNDELETE
    }
}
