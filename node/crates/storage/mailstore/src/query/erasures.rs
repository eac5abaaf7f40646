//! ListErasures: the accounts that the group has begun to erase. From level 30 on.

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};

use crate::limits::ACCOUNT_SIZES_PER_PAGE;
use crate::query::GroupQuery;
use crate::record::ErasedRow;
use crate::rows::{Failure, Rows};
use crate::{codec, key};

/// Reads up to [`ACCOUNT_SIZES_PER_PAGE`] erased accounts, each with whether its erasure is complete.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListErasures {
    /// The lowest account of the page.
    #[n(0)]
    pub from: AccountId,
}

impl GroupQuery for ListErasures {
    type Reply = Vec<(AccountId, bool)>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let range = replication::KeyRange::new(key::erased(self.from), key::erased(AccountId(u64::MAX)));
        let mut erasures = Vec::new();
        for (key, row) in rows.rows(&range, ACCOUNT_SIZES_PER_PAGE)? {
            let row: ErasedRow = codec::decode("mark of an erased account", &row)?;
            erasures.extend(key::account_of(&key).map(|account| (account, row.last_removed_key.is_none())));
        }
        Ok(erasures)
    }
}
