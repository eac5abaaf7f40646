//! DrainShelf: an administrator starts or cancels the drain of a shelf.

use mail_model::{Level, ShelfId};
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, require_cluster};
use crate::key;
use crate::rejection::{CommandError, Rejection};
use crate::rows;

/// Sets whether the replicas on a shelf must move to other shelves. The shelf serves them until they have moved.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct DrainShelf {
    /// The shelf.
    #[n(0)]
    pub shelf: ShelfId,
    /// `true` starts the drain, `false` cancels it.
    #[n(1)]
    pub drained: bool,
    /// Whether the shelf's replicas may move to shelves where they are less safe. Needs [`Level::RISKY_DRAINS`].
    #[cbor(n(2), skip_if = "std::ops::Not::not")]
    pub accept_risk: bool,
}

impl DrainShelf {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        require_cluster(txn)?;
        let shelf = self.shelf;
        let Some(mut record) = rows::shelf(txn, shelf)? else {
            return Err(Rejection::NoSuchShelf { shelf }.into());
        };
        // Releases that support only lower levels ignore this field.
        let accepts_risk = self.drained && self.accept_risk && applied.level >= Level::RISKY_DRAINS;
        if (record.drained, record.accepts_risk) != (self.drained, accepts_risk) {
            (record.drained, record.accepts_risk) = (self.drained, accepts_risk);
            rows::write(txn, key::shelf(shelf), &record);
        }
        Ok(ChangeReply::Done)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::Replica;

    #[test]
    fn only_a_drain_that_accepts_risk_needs_a_level() {
        let level = |accept_risk| {
            let (shelf, drained) = (ShelfId([1; 16]), true);
            crate::DirectoryCommand::from(DrainShelf {
                shelf,
                drained,
                accept_risk,
            })
            .level()
        };
        assert_eq!([false, true].map(level), [Level(0), Level(2)]);
    }

    #[test]
    fn shelf_stays_drained_until_the_drain_is_cancelled() {
        let mut directory = Replica::bootstrapped();
        let drain = |number: u8, drained| DrainShelf {
            shelf: ShelfId([0x10 + number; 16]),
            drained,
            accept_risk: false,
        };
        directory.apply_ok(drain(2, true));
        directory.apply_ok(drain(2, true));
        let drained = |directory: &Replica| {
            directory
                .topology()
                .shelves
                .iter()
                .map(|info| info.record.drained)
                .collect()
        };
        let drained_flags: Vec<bool> = drained(&directory);
        assert_eq!(drained_flags, [false, true, false]);
        directory.apply_ok(drain(2, false));
        let drained_flags: Vec<bool> = drained(&directory);
        assert_eq!(drained_flags, [false; 3]);
        let shelf = ShelfId([0x19; 16]);
        assert_eq!(
            directory.apply_rejected(drain(9, true)),
            Rejection::NoSuchShelf { shelf }
        );
    }
}
