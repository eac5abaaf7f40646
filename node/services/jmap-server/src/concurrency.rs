//! Limits what one account has running at this node.

use std::collections::HashMap;
use std::sync::Arc;

use jmap_wire::{Meter, Problem};
use mail_model::{AccountId, Footprint};
use net::budget::{Client, Upload, Uploads};
use node_base::lock;
use parking_lot::Mutex;

use crate::limits::{
    JMAP_CONCURRENT_DOWNLOADS_MAX, JMAP_CONCURRENT_PUSHES_MAX, JMAP_CONCURRENT_REQUESTS_MAX,
    JMAP_CONCURRENT_UPLOADS_MAX, JMAP_MEMORY_UNIT_BYTES, JMAP_UPLOAD_TIMEOUT,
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

/// Counts the memory of a request against its account's share of the node's memory for messages, until it is dropped.
pub(crate) struct RequestMemory {
    uploads: Uploads,
    client: Client,
    /// The charge with its bytes, once the request has reached a unit.
    charge: Mutex<Option<(Upload, usize)>>,
}

impl RequestMemory {
    pub(crate) fn new(jmap: &Jmap, user: &User) -> Self {
        Self {
            uploads: jmap.mail.budgets.uploads.clone(),
            client: Client::Account(user.account),
            charge: Mutex::default(),
        }
    }
}

impl Meter for RequestMemory {
    fn allows(&self, bytes: usize) -> bool {
        let (bytes, mut charge) = (bytes - bytes % JMAP_MEMORY_UNIT_BYTES, lock(&self.charge));
        if bytes <= charge.as_ref().map_or(0, |(_, charged)| *charged) {
            return true;
        }
        if charge.is_none() {
            *charge = self.uploads.begin(self.client, JMAP_UPLOAD_TIMEOUT).ok().zip(Some(0));
        }
        let footprint = Footprint {
            memory_bytes: bytes as u64,
            disk_bytes: 0,
        };
        let Some((upload, charged)) = charge.as_mut() else {
            return false;
        };
        upload.charge(footprint).map(|()| *charged = bytes).is_ok()
    }
}
