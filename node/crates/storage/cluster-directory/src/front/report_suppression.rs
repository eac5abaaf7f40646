//! The query for the suppression list of DMARC and TLS reports. It needs [`mail_model::Level::MAIL_REPORTS`].

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::query::{Reply, Request};
use crate::record::ReportSuppression;

impl Directory {
    /// The entries that have not ended at `now_ms`, ordered by target. They are read in pages.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn report_suppressions(&self, now_ms: u64, read: Read) -> Result<Vec<ReportSuppression>, Unavailable> {
        let (mut entries, mut after) = (Vec::new(), None);
        loop {
            let page = match self.query(&Request::ReportSuppressions(after), read).await? {
                Reply::ReportSuppressions(page) => page,
                other => return Err(unexpected_reply(&other)),
            };
            after = page
                .rows
                .last()
                .filter(|_| page.has_more)
                .map(|last| last.target.clone());
            entries.extend(
                page.rows
                    .into_iter()
                    .filter(|entry| entry.until_ms.is_none_or(|until_ms| now_ms < until_ms)),
            );
            if after.is_none() {
                return Ok(entries);
            }
        }
    }
}
