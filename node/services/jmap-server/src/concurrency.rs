//! Limits what one account has running at this node.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use jmap_wire::Problem;
use mail_model::AccountId;
use node_base::lock;

use crate::limits::{
    JMAP_CONCURRENT_DOWNLOADS_MAX, JMAP_CONCURRENT_PUSHES_MAX, JMAP_CONCURRENT_REQUESTS_MAX,
    JMAP_CONCURRENT_UPLOADS_MAX,
};
use crate::{Jmap, User};

/// What a client does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Activity {
    /// An API request, from its first byte to the end of its response.
    Request,
    /// An upload.
    Upload,
    /// A download.
    Download,
    /// An event source.
    Push,
}

/// How many of each activity each account has.
#[derive(Clone, Default)]
pub(crate) struct Activities(Arc<Mutex<HashMap<(AccountId, Activity), usize>>>);

/// Counts one activity until it is dropped.
pub struct Permit(Activities, (AccountId, Activity));

impl Jmap {
    /// Admits an activity. Uploads, downloads and event sources take their permits themselves.
    ///
    /// # Errors
    /// When the account has too many of them.
    pub fn admit(&self, user: &User, activity: Activity) -> Result<Permit, Problem> {
        let (max, limit) = match activity {
            Activity::Request => (JMAP_CONCURRENT_REQUESTS_MAX, Some("maxConcurrentRequests")),
            Activity::Upload => (JMAP_CONCURRENT_UPLOADS_MAX, Some("maxConcurrentUpload")),
            Activity::Download => (JMAP_CONCURRENT_DOWNLOADS_MAX, None),
            Activity::Push => (JMAP_CONCURRENT_PUSHES_MAX, None),
        };
        let (mut counts, key) = (lock(&self.activities.0), (user.account, activity));
        let count = counts.entry(key).or_default();
        if *count >= max {
            let detail = format!("an account can have {max} requests of this kind at a time");
            return Err(limit.map_or(Problem::status(429, &detail), |limit| Problem::limit(limit, &detail)));
        }
        *count += 1;
        Ok(Permit(self.activities.clone(), key))
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        let mut counts = lock(&self.0.0);
        match counts.get_mut(&self.1) {
            Some(count @ 2..) => *count -= 1,
            _ => drop(counts.remove(&self.1)),
        }
    }
}
