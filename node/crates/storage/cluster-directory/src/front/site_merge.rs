//! The query about the merge of a former site's replicas.

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::query::{Reply, Request, SiteMerge};

impl Directory {
    /// How far the replicas of a former site are merged. Needs level 29.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub async fn site_merge(&self, read: Read) -> Result<SiteMerge, Unavailable> {
        match self.query(&Request::SiteMerge, read).await? {
            Reply::SiteMerge(merge) => Ok(merge),
            other => Err(unexpected_reply(&other)),
        }
    }
}
