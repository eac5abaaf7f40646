//! Reads the suppression list for DMARC and TLS reports.

use replication::{KeyRange, ShelfError};

use super::Page;
use crate::key;
use crate::limits::SUPPRESSION_PAGE_ROWS;
use crate::record::ReportSuppression;
use crate::rows::{self, Rows};

/// The entries after the target `after`, also those that have ended.
pub(super) fn page(view: &dyn Rows, after: Option<&str>) -> Result<Page<ReportSuppression>, ShelfError> {
    let mut range = KeyRange::prefix(key::REPORT_SUPPRESSIONS);
    if let Some(after) = after {
        range.from = key::report_suppression(&format!("{after}\0"));
    }
    let found = rows::list::<ReportSuppression>(view, &range, SUPPRESSION_PAGE_ROWS + 1)?;
    Ok(Page {
        has_more: found.len() > SUPPRESSION_PAGE_ROWS,
        rows: found
            .into_iter()
            .take(SUPPRESSION_PAGE_ROWS)
            .map(|(_, entry)| entry)
            .collect(),
    })
}
