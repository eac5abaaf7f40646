//! Keeps what was loaded from the directory until a person or a team changes.

use std::sync::Arc;

use cluster_directory::{AccountSummary, Directory, Read, TrackPeople, Unavailable};
use tokio::sync::Mutex;

/// A value with the directory's version from before it was loaded.
pub(crate) struct Cache<T>(Mutex<Option<(u64, Arc<T>)>>);

impl<T> Default for Cache<T> {
    fn default() -> Self {
        Self(Mutex::new(None))
    }
}

impl<T> Cache<T> {
    /// The cached value if it is current, or else the result of `load`. Cancel safe.
    pub(crate) async fn get(
        &self,
        directory: &Directory,
        load: impl Future<Output = Result<T, Unavailable>>,
    ) -> Result<Arc<T>, Unavailable> {
        // The directory counts changes only once somebody has asked for that. Until then nothing is cached. Without a quorum
        // the command times out, so it must not hold the lock.
        if directory.people_version(Read::Local).await? == 0 {
            directory.change(TrackPeople {}).await.ok();
        }
        // Concurrent requests wait for one load.
        let mut cache = self.0.lock().await;
        let version = directory.people_version(Read::Local).await?;
        if let Some((_, value)) = cache.as_ref().filter(|(cached, _)| *cached == version && version != 0) {
            return Ok(value.clone());
        }
        let value = Arc::new(load.await?);
        *cache = Some((version, value.clone()));
        Ok(value)
    }
}

/// Reads all accounts, and keeps those that `convert` accepts.
pub(crate) async fn load_accounts<T>(
    directory: &Directory,
    convert: fn(&AccountSummary) -> Option<T>,
) -> Result<Vec<T>, Unavailable> {
    let (mut converted, mut after) = (Vec::new(), None);
    loop {
        let page = directory.accounts(after, Read::Local).await?;
        after = page.rows.last().filter(|_| page.has_more).map(|row| row.account);
        converted.extend(page.rows.iter().filter_map(convert));
        if after.is_none() {
            return Ok(converted);
        }
        tokio::task::yield_now().await;
    }
}
