//! Queries that a restore sends to its target group, from level 10 on.

use mail_model::{AccountId, Level, LogIndex};
use minicbor::{Decode, Encode};

use crate::key;
use crate::limits::DETAILS_PER_QUERY;
use crate::query::GroupQuery;
use crate::record::{BodyFacts, BodyRow, Restores};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows};
use crate::state::account_row;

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
