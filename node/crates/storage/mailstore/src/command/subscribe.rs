//! SetSubscription: SUBSCRIBE and UNSUBSCRIBE (RFC 3501, sections 6.3.6 and 6.3.7). Subscriptions are names and survive
//! DELETE (DESIGN M6).

use mail_model::{AccountId, MailboxName};
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::command::create_mailbox::check_name;
use crate::limits::SUBSCRIPTIONS_MAX;
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, WriteBuffer};
use crate::state::AccountTxn;

/// Subscribes or unsubscribes a name. Subscribing twice, or to a name without a mailbox, is not an error.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetSubscription {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The name.
    #[n(1)]
    pub name: MailboxName,
    /// Whether it is to be subscribed.
    #[n(2)]
    pub subscribed: bool,
}

impl GroupCommand for SetSubscription {
    type Reply = ();

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        check_name(&self.name)?;
        let mut account = AccountTxn::begin(buffer, self.account)?;
        if account.is_subscribed(self.name.as_str())? == self.subscribed {
            return Ok(());
        }
        if self.subscribed {
            if account.row.subscriptions as usize >= SUBSCRIPTIONS_MAX {
                return Err(Rejection::Limit(LimitKind::Subscriptions).into());
            }
            account.subscribe(self.name.as_str());
        } else {
            account.unsubscribe(self.name.as_str());
        }
        account.finish();
        Ok(())
    }
}
