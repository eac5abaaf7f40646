//! The queries for the sums of DMARC and TLS reports. They need [`mail_model::Level::MAIL_REPORTS`].

use mail_model::Domain;

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::query::{Reply, Request};
use crate::record::{ReportIntake, ReportRow};

impl Directory {
    /// How far the account for reports has been read, and with what result.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn report_intake(&self, read: Read) -> Result<ReportIntake, Unavailable> {
        match self.query(&Request::ReportIntake, read).await? {
            Reply::ReportIntake(intake) => Ok(intake),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// The oldest day since 1970 that has not been deleted yet.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn oldest_report_day(&self, read: Read) -> Result<Option<u64>, Unavailable> {
        match self.query(&Request::OldestReportDay, read).await? {
            Reply::OldestReportDay(day) => Ok(day),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// Visits the rows of a domain from `first_day` on, the oldest first. They are read in pages.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn visit_report_rows(
        &self,
        domain: &Domain,
        first_day: u64,
        read: Read,
        visit: &mut (dyn FnMut(ReportRow) + Send),
    ) -> Result<(), Unavailable> {
        let mut request = Request::ReportRows(domain.clone(), first_day, None);
        loop {
            let page = match self.query(&request, read).await? {
                Reply::ReportRows(page) => page,
                other => return Err(unexpected_reply(&other)),
            };
            let last = page.rows.last().filter(|_| page.has_more);
            let next = last.map(|last| Request::ReportRows(domain.clone(), last.day, Some(last.reporter.clone())));
            for row in page.rows {
                visit(row);
            }
            let Some(next) = next else { return Ok(()) };
            request = next;
        }
    }
}
