//! TrackVersions: starts to count the changes to each part of the directory. `versions.rs` has the rules.

use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, require_cluster};
use crate::rejection::CommandError;
use crate::rows::Rows;
use crate::versions::Counts;
use crate::{key, rows};

/// Starts counting changes. A repeated command changes nothing. From level 27 on.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct TrackVersions {}

impl TrackVersions {
    pub(super) fn apply(txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        require_cluster(txn)?;
        if txn.row(key::VERSIONS)?.is_none() {
            rows::write(txn, key::VERSIONS.to_vec(), &Counts::new());
        }
        Ok(ChangeReply::Done)
    }
}
