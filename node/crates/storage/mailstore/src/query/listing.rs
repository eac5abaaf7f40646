//! GetListing: the LIST attributes of one name. It reads all mailboxes only if this one may have a special use. From level 9 on.

use mail_model::{AccountId, Level, MailboxName, SpecialUse};
use minicbor::{Decode, Encode};

use crate::key;
use crate::query::GroupQuery;
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows};
use crate::state::{account_row, find, mailbox_row, uses_of};

/// Reads the attributes of one name.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetListing {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The name; it need not have a mailbox.
    #[n(1)]
    pub name: MailboxName,
}

/// The attributes of a name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Listing {
    /// A mailbox has this name.
    #[n(0)]
    pub exists: bool,
    /// It only holds other mailboxes.
    #[n(1)]
    pub no_select: bool,
    /// It has child mailboxes.
    #[n(2)]
    pub has_children: bool,
    /// Its special uses, ascending.
    #[n(3)]
    pub uses: Vec<SpecialUse>,
    /// The name is subscribed.
    #[n(4)]
    pub is_subscribed: bool,
}

impl GroupQuery for GetListing {
    type Reply = Listing;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Listing, Failure> {
        let Self { account, name } = self;
        account_row(rows, *account)?;
        let is_subscribed = rows.bytes(&key::subscription(*account, name.as_str()))?.is_some();
        let row = match find(rows, *account, name) {
            Err(Failure::Rejected(Rejection::NoSuchMailbox)) => {
                return Ok(Listing {
                    is_subscribed,
                    ..Listing::default()
                });
            }
            found => mailbox_row(rows, *account, found?)?,
        };
        Ok(Listing {
            exists: true,
            no_select: row.no_select,
            has_children: !rows.is_empty(&key::children(*account, row.id))?,
            uses: uses_of(rows, *account, &row)?,
            is_subscribed,
        })
    }
}
