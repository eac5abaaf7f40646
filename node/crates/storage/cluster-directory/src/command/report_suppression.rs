//! SuppressReports: changes the list of addresses and domains that get no DMARC or TLS reports.
//!
//! Invariant: a bounce never replaces or displaces an administrator's entry.

use minicbor::{Decode, Encode};
use replication::{AppliedAt, KeyRange, StateTxn};

use super::ChangeReply;
use crate::limits::{BOUNCE_SUPPRESSION_MS, SUPPRESSION_TEXT_BYTES_MAX, SUPPRESSIONS_MAX};
use crate::record::ReportSuppression;
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Changes the entry of one target. See [`ReportSuppression`].
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum SuppressReports {
    /// An administrator adds a target, with a reason. It stays until it is removed.
    #[n(0)]
    Add(#[n(0)] String, #[n(1)] String),
    /// A report to this address has failed, for this reason. The entry ends after a time.
    #[n(1)]
    Bounced(#[n(0)] String, #[n(1)] String),
    /// Removes a target, if it is listed.
    #[n(2)]
    Remove(#[n(0)] String),
}

impl SuppressReports {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let since_ms = applied.log_time_ms;
        let (target, reason, until_ms) = match self {
            Self::Add(target, reason) => (target, reason, None),
            Self::Bounced(target, reason) => (target, reason, Some(since_ms.saturating_add(BOUNCE_SUPPRESSION_MS))),
            Self::Remove(target) => {
                txn.delete(key::report_suppression(target));
                return Ok(ChangeReply::Done);
            }
        };
        if target.len().max(reason.len()) > SUPPRESSION_TEXT_BYTES_MAX {
            return Err(Rejection::too_many("bytes of an address or a reason", SUPPRESSION_TEXT_BYTES_MAX).into());
        }
        let row_key = key::report_suppression(target);
        let may_write = match rows::read::<ReportSuppression>(txn, &row_key)? {
            Some(old) => until_ms.is_none() || old.until_ms.is_some(),
            None if make_room(txn, since_ms)? => true,
            None if until_ms.is_some() => false,
            None => return Err(Rejection::too_many("entries of the suppression list", SUPPRESSIONS_MAX).into()),
        };
        if may_write {
            let entry = ReportSuppression {
                target: target.clone(),
                reason: reason.clone(),
                since_ms,
                until_ms,
            };
            rows::write(txn, row_key, &entry);
        }
        Ok(ChangeReply::Done)
    }
}

/// Deletes the bounces that have ended, and the oldest one of a full list. Returns whether another entry fits.
fn make_room(txn: &mut StateTxn<'_>, now_ms: u64) -> Result<bool, CommandError> {
    let entries = rows::list::<ReportSuppression>(txn, &KeyRange::prefix(key::REPORT_SUPPRESSIONS), SUPPRESSIONS_MAX)?;
    let mut count = entries.len();
    let mut bounces = Vec::from_iter(
        entries
            .into_iter()
            .filter_map(|(row_key, entry)| Some((entry.until_ms?, row_key))),
    );
    bounces.sort();
    for (until_ms, row_key) in bounces {
        if until_ms > now_ms && count < SUPPRESSIONS_MAX {
            break;
        }
        txn.delete(row_key);
        count -= 1;
    }
    Ok(count < SUPPRESSIONS_MAX)
}

#[cfg(test)]
mod tests {
    use mail_model::Level;

    use super::*;
    use crate::testing::Replica;

    fn listed(replica: &Replica) -> Vec<(String, bool)> {
        let entries = rows::list::<ReportSuppression>(&replica.view(), &KeyRange::prefix(key::REPORT_SUPPRESSIONS), 9);
        let row = |(_, entry): (Vec<u8>, ReportSuppression)| (entry.target, entry.until_ms.is_some());
        entries.unwrap().into_iter().map(row).collect()
    }

    #[test]
    fn bounce_ends_by_itself_and_does_not_shorten_the_entry_of_an_administrator() {
        let mut replica = Replica::with_domain("a.org").at_level(Level::MAIL_REPORTS);
        let bounced = |target: &str| SuppressReports::Bounced(target.to_owned(), "550".to_owned());
        replica.apply_ok(SuppressReports::Add("a@b.org".to_owned(), String::new()));
        replica.apply_ok(bounced("a@b.org"));
        replica.apply_ok(bounced("c@b.org"));
        assert_eq!(
            listed(&replica),
            [("a@b.org".to_owned(), false), ("c@b.org".to_owned(), true)]
        );
        replica.memory.now_ms += 2 * BOUNCE_SUPPRESSION_MS;
        replica.apply_ok(bounced("d@b.org"));
        assert_eq!(
            listed(&replica),
            [("a@b.org".to_owned(), false), ("d@b.org".to_owned(), true)]
        );
    }
}
