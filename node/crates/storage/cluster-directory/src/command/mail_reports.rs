//! ChangeReports: adds an incoming DMARC or TLS report to the sums, and deletes old sums.
//!
//! Invariants
//! - One command records a message's position, its outcome, the report's id and its numbers. So a message counts once, whichever
//!   nodes read it, and so does a report that arrives again.
//! - An id is kept as long as the sums of its day. After that, the day refuses the report.
//! - Each reporter has rows of its own, so none can displace the sources that another has listed.
//! - The reports that arrive on one day take a bounded number of bytes, and new reporters cannot use those of established ones.
//! - Every row but `REPORT_INTAKE` has a row in `REPORT_EXPIRY`.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use mail_model::Domain;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, KeyRange, ShelfError, StateTxn};

use super::ChangeReply;
use crate::limits::{
    NEW_REPORTERS_DAILY_BYTES_MAX, REPORT_DAILY_BYTES_MAX, REPORT_DAYS, REPORT_DELETIONS_MAX,
    REPORT_ROW_OVERHEAD_BYTES, REPORT_SOURCES_MAX, REPORT_TLS_FAILURES_MAX, REPORTER_PROBATION_DAYS,
};
use crate::record::{
    self, DailyIntake, ReportFolder, ReportIntake, ReportOutcome, ReportPosition, ReportRow, ReportSums, Reporter,
    report_day,
};
use crate::rejection::CommandError;
use crate::rows::Rows;
use crate::{key, rows};

/// Changes the sums of reports. The reply is [`ChangeReply::Report`], or `Done` if no message was recorded.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum ChangeReports {
    /// Records the next message of a folder. Changes nothing if the folder has been read up to there.
    #[n(0)]
    Record(#[n(0)] ReportFolder, #[n(1)] ReportPosition, #[n(2)] ReportContent),
    /// Deletes some of the rows whose time has ended.
    #[n(1)]
    Expire,
}

/// What a node has found in a message.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum ReportContent {
    /// Nothing that may count.
    #[n(0)]
    Refused(#[n(0)] ReportOutcome),
    /// A report from a confirmed sender.
    #[n(1)]
    Report(#[n(0)] IncomingReport),
}

/// The numbers of one report.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct IncomingReport {
    /// A hash of what identifies the report.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub id: [u8; 16],
    /// See [`ReportRow::reporter`].
    #[n(1)]
    pub reporter: Domain,
    /// The day since 1970 that it is about.
    #[n(2)]
    pub day: u64,
    /// The numbers for each domain. Those of unknown domains are dropped.
    #[n(3)]
    pub sums: BTreeMap<Domain, ReportSums>,
}

impl ChangeReports {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let today = report_day(applied.log_time_ms);
        let first_day = today.saturating_sub(REPORT_DAYS);
        let Self::Record(folder, position, content) = self else {
            expire(txn, first_day)?;
            return Ok(ChangeReply::Done);
        };
        let mut intake: ReportIntake = rows::read(txn, key::REPORT_INTAKE)?.unwrap_or_default();
        if position.uid <= intake.last_uid(*folder, *position) {
            return Ok(ChangeReply::Done);
        }
        intake.positions.insert(*folder, *position);
        intake.days.retain(|day, _| *day >= first_day);
        let daily = intake.days.entry(today).or_default();
        let outcome = match content {
            ReportContent::Refused(outcome) => *outcome,
            // A reporter's clock may be a little ahead.
            ReportContent::Report(report) if !(first_day..=today + 1).contains(&report.day) => ReportOutcome::WrongDate,
            ReportContent::Report(report) => report.count(txn, today, daily)?,
        };
        *daily.outcomes.entry(outcome).or_default() += 1;
        rows::write(txn, key::REPORT_INTAKE.to_vec(), &intake);
        Ok(ChangeReply::Report(outcome))
    }
}

impl IncomingReport {
    fn count(&self, txn: &mut StateTxn<'_>, today: u64, daily: &mut DailyIntake) -> Result<ReportOutcome, ShelfError> {
        let is_repeated = txn.row(&key::report_id(&self.id))?.is_some();
        if is_repeated {
            return Ok(ReportOutcome::Repeated);
        }
        let mut own_sums = Vec::new();
        for (domain, sums) in &self.sums {
            if rows::domain(txn, domain)?.is_some() {
                own_sums.push((domain, sums));
            }
        }
        if own_sums.is_empty() {
            return Ok(ReportOutcome::OtherDomain);
        }
        let reporter: Option<Reporter> = rows::read(txn, &key::reporter(&self.reporter))?;
        let first_day = reporter.map_or(today, |reporter| reporter.first_day);
        let is_established = first_day + REPORTER_PROBATION_DAYS <= today;
        let (used_bytes, bytes_max) = if is_established {
            (&mut daily.established_bytes, REPORT_DAILY_BYTES_MAX)
        } else {
            (&mut daily.new_bytes, NEW_REPORTERS_DAILY_BYTES_MAX)
        };
        let bytes = record::encode(self).len() as u64 + REPORT_ROW_OVERHEAD_BYTES * (own_sums.len() as u64 + 1);
        if *used_bytes + bytes > bytes_max {
            return Ok(ReportOutcome::NoSpace);
        }
        *used_bytes += bytes;
        for (domain, sums) in own_sums {
            self.add_to_row(txn, domain, sums, is_established)?;
        }
        write_expiring(txn, key::report_id(&self.id), self.day, &self.day);
        let reporter_key = key::reporter(&self.reporter);
        if let Some(reporter) = reporter {
            txn.delete(key::report_expiry(reporter.last_day, &reporter_key));
        }
        let last_day = today;
        write_expiring(txn, reporter_key, last_day, &Reporter { first_day, last_day });
        Ok(ReportOutcome::Counted)
    }

    fn add_to_row(
        &self,
        txn: &mut StateTxn<'_>,
        domain: &Domain,
        sums: &ReportSums,
        is_established: bool,
    ) -> Result<(), ShelfError> {
        let row_key = key::report_sums(domain, self.day, self.reporter.as_str());
        let mut row = rows::read(txn, &row_key)?.unwrap_or_else(|| ReportRow {
            day: self.day,
            reporter: self.reporter.clone(),
            is_established,
            sums: ReportSums::default(),
        });
        row.sums.add(sums.clone());
        row.sums.trim(REPORT_SOURCES_MAX, REPORT_TLS_FAILURES_MAX);
        write_expiring(txn, row_key, self.day, &row);
        Ok(())
    }
}

fn write_expiring<T: Encode<()>>(txn: &mut StateTxn<'_>, row: Vec<u8>, day: u64, value: &T) {
    rows::write(txn, key::report_expiry(day, &row), &day);
    rows::write(txn, row, value);
}

fn expire(txn: &mut StateTxn<'_>, first_day: u64) -> Result<(), ShelfError> {
    let end = key::report_expiry(first_day, &[]);
    let prefix_len = end.len();
    for entry in first_keys(txn, &KeyRange::new(key::REPORT_EXPIRY, end))? {
        txn.delete(entry.get(prefix_len..).unwrap_or_default().to_vec());
        txn.delete(entry);
    }
    Ok(())
}

/// Deletes the sums of a domain that is being removed. If it has very many, the rest expires.
pub(super) fn forget_domain(txn: &mut StateTxn<'_>, domain: &Domain) -> Result<(), ShelfError> {
    let range = KeyRange::prefix(&key::domain_prefix(key::REPORT_SUMS, domain));
    for (row_key, row) in rows::list::<ReportRow>(txn, &range, REPORT_DELETIONS_MAX)? {
        txn.delete(key::report_expiry(row.day, &row_key));
        txn.delete(row_key);
    }
    Ok(())
}

fn first_keys(rows: &dyn Rows, range: &KeyRange) -> Result<Vec<Vec<u8>>, ShelfError> {
    let mut keys = Vec::new();
    rows.scan_rows(range, &mut |row, _| {
        keys.push(row.to_vec());
        if keys.len() < REPORT_DELETIONS_MAX {
            ControlFlow::Continue(())
        } else {
            ControlFlow::Break(())
        }
    })?;
    Ok(keys)
}

#[cfg(test)]
mod tests {
    use std::net::Ipv6Addr;

    use mail_model::{AccountId, Level, MailboxId};

    use super::*;
    use crate::record::{DmarcCounts, SourceSums};
    use crate::testing::{Replica, domain};
    use crate::{RemoveDomain, query};

    const DAY_MS: u64 = 86_400_000;

    fn directory() -> Replica {
        let mut replica = Replica::with_domain("a.org").at_level(Level::MAIL_REPORTS);
        replica.memory.now_ms += 1_000 * DAY_MS;
        replica
    }

    /// About today, with one passed message from each source.
    fn report(replica: &Replica, id: u8, reporter: &str, sources: u128) -> IncomingReport {
        let mut sums = ReportSums::default();
        let counts = DmarcCounts {
            by_dkim: 1,
            ..DmarcCounts::default()
        };
        for number in 0..sources {
            let source = SourceSums {
                counts,
                ..SourceSums::default()
            };
            sums.add_source(Ipv6Addr::from(number).into(), source);
        }
        IncomingReport {
            id: [id; 16],
            reporter: domain(reporter),
            day: report_day(replica.memory.now_ms),
            sums: BTreeMap::from([(domain("a.org"), sums)]),
        }
    }

    fn record(replica: &mut Replica, uid: u32, report: &IncomingReport) -> Option<ReportOutcome> {
        let position = ReportPosition {
            account: AccountId(1),
            mailbox: MailboxId(1),
            uid_validity: 1,
            uid,
        };
        let content = ReportContent::Report(report.clone());
        match replica.apply(ChangeReports::Record(ReportFolder::Inbox, position, content)) {
            ChangeReply::Report(outcome) => Some(outcome),
            ChangeReply::Done => None,
            other => panic!("{other:?}"),
        }
    }

    fn stored(replica: &Replica) -> Vec<ReportRow> {
        let page = query::report_rows(&replica.view(), &domain("a.org"), 0, None);
        page.unwrap().rows
    }

    fn report_row_count(replica: &Replica) -> usize {
        let tables = [key::REPORT_SUMS, key::REPORT_IDS, key::REPORTERS, key::REPORT_EXPIRY];
        let count = |table: &[u8]| rows::count(&replica.view(), table).unwrap();
        tables.into_iter().map(count).sum()
    }

    #[test]
    fn report_counts_once_whether_it_is_read_or_sent_again() {
        let mut replica = directory();
        let first = report(&replica, 1, "b.org", 1);
        assert_eq!(record(&mut replica, 1, &first), Some(ReportOutcome::Counted));
        let (sums, all_rows) = (stored(&replica), replica.rows());
        assert_eq!(record(&mut replica, 1, &first), None);
        assert_eq!(replica.rows(), all_rows);
        assert_eq!(record(&mut replica, 2, &first), Some(ReportOutcome::Repeated));
        assert_eq!(stored(&replica), sums);
    }

    #[test]
    fn sums_expire_with_their_ids_and_the_report_then_stays_refused() {
        let mut replica = directory();
        let first = report(&replica, 1, "b.org", 1);
        record(&mut replica, 1, &first);
        replica.memory.now_ms += REPORT_DAYS * DAY_MS;
        replica.apply_ok(ChangeReports::Expire);
        assert_eq!(record(&mut replica, 2, &first), Some(ReportOutcome::Repeated));
        replica.memory.now_ms += DAY_MS;
        replica.apply_ok(ChangeReports::Expire);
        assert_eq!(record(&mut replica, 3, &first), Some(ReportOutcome::WrongDate));
        assert_eq!(report_row_count(&replica), 0);
    }

    #[test]
    fn new_reporters_cannot_use_up_the_space_of_established_ones() {
        let mut replica = directory();
        let first = report(&replica, 1, "b.org", 1);
        record(&mut replica, 1, &first);
        replica.memory.now_ms += REPORTER_PROBATION_DAYS * DAY_MS;
        let is_refused = |id: u8| {
            let flood = report(&replica, id, "c.org", 4_000);
            record(&mut replica, id.into(), &flood) == Some(ReportOutcome::NoSpace)
        };
        assert!((2..100).any(is_refused));
        let second = report(&replica, 100, "b.org", 4_000);
        assert_eq!(record(&mut replica, 100, &second), Some(ReportOutcome::Counted));
        let rows = stored(&replica);
        assert_eq!(
            Vec::from_iter(rows.iter().map(|row| row.is_established)),
            [false, true, false]
        );
        let sums = &rows[1].sums;
        assert_eq!(sums.sources.len(), REPORT_SOURCES_MAX);
        assert_eq!(sums.other_sources.total() as usize, 4_000 - REPORT_SOURCES_MAX);
    }

    #[test]
    fn removed_domain_loses_its_sums_and_gets_no_more() {
        let mut replica = directory();
        let [first, second] = [1, 2].map(|id| report(&replica, id, "b.org", 1));
        record(&mut replica, 1, &first);
        replica.apply_ok(RemoveDomain {
            domain: domain("a.org"),
        });
        assert_eq!(record(&mut replica, 2, &second), Some(ReportOutcome::OtherDomain));
        assert!(stored(&replica).is_empty());
    }
}
