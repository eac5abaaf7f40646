//! Retaining: EXPUNGE, QUIT or DELETE that retains the deleted mail for undelete (DESIGN M15). The node that serves the session
//! knows the policy, and chooses between this wrapper and the plain command.

use mail_model::Level;
use minicbor::{Decode, Encode};

use crate::command::{AnyCommand, DeleteMailbox, Expunge, GroupCommand, Pop3Quit};
use crate::rows::{Failure, WriteBuffer};
use crate::state::DeletedMailFate;

/// Wraps a deleting command so that it retains the mail. The reply is that of the plain command.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Retaining<C>(#[n(0)] pub C);

pub(super) type ExpungeRetaining = Retaining<Expunge>;
pub(super) type Pop3QuitRetaining = Retaining<Pop3Quit>;
pub(super) type DeleteMailboxRetaining = Retaining<DeleteMailbox>;

/// A command that deletes mail.
pub trait DeleteCommand: GroupCommand {
    /// Applies the deletion. `fate` determines whether the mail is retained for undelete.
    fn delete(&self, buffer: &mut WriteBuffer<'_, '_>, fate: DeletedMailFate) -> Result<Self::Reply, Failure>;
}

impl<C: DeleteCommand> GroupCommand for Retaining<C>
where
    Self: Into<AnyCommand>,
{
    type Reply = C::Reply;

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<C::Reply, Failure> {
        self.0.delete(buffer, DeletedMailFate::Retained)
    }

    fn level(&self) -> Level {
        Level::UNDELETE
    }
}
