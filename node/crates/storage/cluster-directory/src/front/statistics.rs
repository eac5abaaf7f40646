//! The query for the history of traffic and space. It needs [`mail_model::Level::STATISTICS`].

use std::collections::BTreeMap;

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::query::{Reply, Request};
use crate::record::HourStatistics;

impl Directory {
    /// The retained hours, by their number since 1970. An hour in which no node has reported is missing.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn statistics(&self, read: Read) -> Result<BTreeMap<u64, HourStatistics>, Unavailable> {
        match self.query(&Request::Statistics, read).await? {
            Reply::Statistics(hours) => Ok(hours.into_iter().collect()),
            other => Err(unexpected_reply(&other)),
        }
    }
}
