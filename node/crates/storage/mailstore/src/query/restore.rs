//! Queries that a restore sends to its target group, from level 10 on.

use mail_model::{AccountId, EmailId, Level, LogIndex};
use minicbor::{Decode, Encode};

use crate::limits::{DETAILS_PER_QUERY, PAGE_ROWS};
use crate::query::GroupQuery;
use crate::record::{BodyFacts, BodyRow, Restores, TombstoneRow};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows};
use crate::state::account_row;
use crate::tables::AccountTable;
use crate::{codec, key};

/// Reads an account's restore state.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetRestores {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

impl GroupQuery for GetRestores {
    type Reply = Restores;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Restores, Failure> {
        Ok(account_row(rows, self.account)?.restores.unwrap_or_default())
    }
}

/// Checks for each body whether the group has it under the given log index.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct HasBodies {
    /// At most [`DETAILS_PER_QUERY`].
    #[n(0)]
    pub bodies: Vec<(LogIndex, BodyFacts)>,
}

impl GroupQuery for HasBodies {
    type Reply = Vec<bool>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Vec<bool>, Failure> {
        if self.bodies.len() > DETAILS_PER_QUERY {
            return Err(Rejection::Malformed.into());
        }
        let has_body = |(body, facts): &(LogIndex, BodyFacts)| {
            let row: Option<BodyRow> = rows.row("body row", &key::body(*body))?;
            Ok(row.is_some_and(|row| row.facts == *facts))
        };
        self.bodies.iter().map(has_body).collect()
    }
}

/// Lists the messages that have left a mailbox of the account since a time, as far as their tombstones exist. From level 29 on.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListExpunged {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// A log time, in milliseconds since 1970.
    #[n(1)]
    pub since_ms: u64,
    /// The key at which the page begins; empty for the first page.
    #[cbor(n(2), with = "minicbor::bytes")]
    pub from: Vec<u8>,
}

/// The reply to [`ListExpunged`], from up to [`PAGE_ROWS`] tombstones.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct ExpungedPage {
    /// Their EMAILIDs.
    #[n(0)]
    pub emails: Vec<EmailId>,
    /// The key at which the next page begins; empty after the last page.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub next: Vec<u8>,
}

impl GroupQuery for ListExpunged {
    type Reply = ExpungedPage;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<ExpungedPage, Failure> {
        let mut range = key::table_of_account(AccountTable::Tombstone, self.account);
        range.from = range.from.max(self.from.clone());
        let (mut page, tombstones) = (ExpungedPage::default(), rows.rows(&range, PAGE_ROWS)?);
        for (_, row) in &tombstones {
            let row: TombstoneRow = codec::decode("tombstone", row)?;
            page.emails
                .extend((row.expunged_ms >= self.since_ms).then_some(row.email));
        }
        if let Some((last, _)) = tombstones.get(PAGE_ROWS - 1) {
            page.next = [last.as_slice(), &[0]].concat();
        }
        Ok(page)
    }
}
