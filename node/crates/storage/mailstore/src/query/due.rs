//! GetDue: checks for due work, so that an idle group is not swept needlessly.

use mail_model::Level;
use minicbor::{Decode, Encode};

use crate::key;
use crate::query::GroupQuery;
use crate::rows::{Failure, Rows};
use crate::state::live_rows;

/// Whether something is due by a time.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetDue {
    /// The cutoff in milliseconds since 1970, by the clock of the querying node, which also stamps log time.
    #[n(0)]
    pub due_by_ms: u64,
}

impl GroupQuery for GetDue {
    type Reply = bool;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<bool, Failure> {
        Ok(!live_rows(rows, key::due_by(self.due_by_ms), 1)?.is_empty())
    }
}
