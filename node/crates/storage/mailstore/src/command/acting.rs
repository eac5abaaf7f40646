//! Acting: a command from somebody who does not own its account. [`super::permissions`] decides what that person may do.

use std::sync::Arc;

use mail_model::AccountId;
use minicbor::{Decode, Encode};

use crate::actor::Actor;
use crate::codec;
use crate::command::AnyCommand;
use crate::rejection::Rejection;
use crate::rows::{Failure, WriteBuffer};
use crate::state::Visitor;

/// Wraps a command. The reply is that of the plain command.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Acting {
    /// The account that the command has to be for.
    #[n(0)]
    pub account: AccountId,
    /// Who asks.
    #[n(1)]
    pub actor: Actor,
    /// The encoded command. As bytes, it cannot make the decoder recurse.
    #[cbor(n(2), with = "minicbor::bytes")]
    pub command: Vec<u8>,
}

impl Acting {
    pub(crate) fn inner(&self) -> Option<AnyCommand> {
        let command = codec::decode::<AnyCommand>("command", &self.command).ok();
        command.filter(|command| !matches!(command, AnyCommand::Acting(_)))
    }

    /// See [`AnyCommand::uses_more_space`].
    pub(super) fn adds_data(&self) -> bool {
        self.inner().is_none_or(|command| command.uses_more_space())
    }

    /// Returns the encoded answer.
    pub(super) fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Vec<u8>, Failure> {
        let command = self.inner().filter(|command| command.level() <= buffer.level());
        let command = command.ok_or(Rejection::Malformed)?;
        // The id of a stored body could name anybody's mail.
        if command.account() != Some(self.account) || command.is_bound_to_group() {
            return Err(Rejection::Forbidden.into());
        }
        let command = command.permitted_for(&Visitor::new(&*buffer, self.account, &self.actor))?;
        buffer.act_as(Arc::new(self.actor.clone()));
        command.apply(buffer)
    }
}
