//! Reads the sums of incoming DMARC and TLS reports.

use std::ops::ControlFlow;

use mail_model::Domain;
use replication::{KeyRange, ShelfError};

use super::Page;
use crate::key;
use crate::limits::PAGE_BYTES_MAX;
use crate::record::ReportRow;
use crate::rows::{self, Rows};

/// The rows of a domain from `day` on. Of that day, only those of the reporters after `after`.
pub(crate) fn report_rows(
    rows: &dyn Rows,
    domain: &Domain,
    day: u64,
    after: Option<&Domain>,
) -> Result<Page<ReportRow>, ShelfError> {
    let mut range = KeyRange::prefix(&key::domain_prefix(key::REPORT_SUMS, domain));
    let first = after.map(|reporter| format!("{reporter}\0")).unwrap_or_default();
    range.from = key::report_sums(domain, day, &first);
    let (mut decoded, mut bytes, mut has_more) = (Vec::new(), 0, false);
    rows.scan_rows(&range, &mut |row_key, row| {
        has_more = bytes >= PAGE_BYTES_MAX;
        if has_more {
            return ControlFlow::Break(());
        }
        bytes += row.len();
        decoded.push(rows::decode::<ReportRow>(row_key, row));
        ControlFlow::Continue(())
    })?;
    let rows = decoded.into_iter().collect::<Result<_, _>>()?;
    Ok(Page { rows, has_more })
}

/// The oldest day that has rows.
pub(super) fn oldest_day(rows: &dyn Rows) -> Result<Option<u64>, ShelfError> {
    let mut oldest = rows::list::<u64>(rows, &KeyRange::prefix(key::REPORT_EXPIRY), 1)?;
    Ok(oldest.pop().map(|(_, day)| day))
}
