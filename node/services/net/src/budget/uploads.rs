//! Limits the memory, disk space and time of unfinished messages.
//!
//! Invariants
//! - A message is charged for the resources that it holds, not for the size that its client announces. Dropping the [`Upload`]
//!   releases the charge.
//! - A message may grow while the other messages under each of its limit keys stay below that key's share. Hence a share is
//!   exceeded by at most one message, and no message is so large that it can never be accepted.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use mail_model::Footprint;
use parking_lot::{Mutex, MutexGuard};
// Tests can pause this clock.
use tokio::time::Instant;

use super::limits::{
    CROWDED_DIVISOR, CROWDED_PERCENT, HOST_PERCENT, PROVIDER_PERCENT, SITE_PERCENT, UNAUTHENTICATED_PERCENT,
    UPLOAD_BUFFER_BYTES, UPLOAD_BYTES_PER_SECOND_MIN, UPLOAD_DISK_BYTES_MAX, UPLOAD_DISK_BYTES_MIN,
    UPLOAD_FREE_SPACE_DIVISOR, UPLOAD_LAG_MAX, UPLOAD_MEMORY_BYTES,
};
use super::{Client, LimitKey, ReachedLimit};
use crate::client_network::NetworkSize;

/// The unfinished messages of a node. Clones share the counts.
#[derive(Clone)]
pub struct Uploads(Arc<Mutex<Pools>>);

struct Pools {
    memory: Pool,
    disk: Pool,
}

/// One budget: either memory or disk.
struct Pool {
    bytes_max: u64,
    /// The bytes charged to each key. Has no zero entries.
    charged: HashMap<LimitKey, u64>,
}

/// The charge and the deadline of one unfinished message, or of all messages of a MULTIAPPEND.
pub struct Upload {
    uploads: Uploads,
    client: Client,
    /// The charge for the message that is arriving.
    current_charge: Footprint,
    /// The charge for the earlier messages.
    earlier_charge: Footprint,
    /// The time at which the upload falls too far behind the minimum rate.
    rate_deadline: Instant,
    overall_deadline: Instant,
}

impl Default for Uploads {
    fn default() -> Self {
        let [memory, disk] = [UPLOAD_MEMORY_BYTES, UPLOAD_DISK_BYTES_MAX].map(|bytes_max| Pool {
            bytes_max,
            charged: HashMap::new(),
        });
        Self(Arc::new(Mutex::new(Pools { memory, disk })))
    }
}

impl Uploads {
    /// Begins a message that must be complete within `time_limit`, or refuses it.
    pub fn begin(&self, client: Client, time_limit: Duration) -> Result<Upload, ReachedLimit> {
        let now = Instant::now();
        let mut upload = Upload {
            uploads: self.clone(),
            client,
            current_charge: Footprint::default(),
            earlier_charge: Footprint::default(),
            rate_deadline: now + UPLOAD_LAG_MAX,
            overall_deadline: now + time_limit,
        };
        upload.charge(Footprint::default())?;
        Ok(upload)
    }

    /// Sets the disk budget from the bytes that the node's shelves can take before they count as full.
    pub fn set_free_space(&self, free_bytes: u64) {
        let bytes = free_bytes / UPLOAD_FREE_SPACE_DIVISOR;
        self.pools().disk.bytes_max = bytes.clamp(UPLOAD_DISK_BYTES_MIN, UPLOAD_DISK_BYTES_MAX);
    }

    /// Returns the total charge of all messages.
    pub fn total_charge(&self) -> Footprint {
        let pools = self.pools();
        Footprint {
            memory_bytes: pools.memory.charged_to(LimitKey::Node),
            disk_bytes: pools.disk.charged_to(LimitKey::Node),
        }
    }

    fn pools(&self) -> MutexGuard<'_, Pools> {
        self.0.lock()
    }
}

impl Upload {
    /// Records received bytes, which extends the deadline.
    pub fn record_received(&mut self, bytes: usize) {
        let time_credit = Duration::from_secs(bytes as u64) / UPLOAD_BYTES_PER_SECOND_MIN;
        self.rate_deadline = (self.rate_deadline + time_credit).min(Instant::now() + UPLOAD_LAG_MAX);
    }

    /// Charges the message's current footprint. After a refusal the caller aborts the message.
    pub fn charge(&mut self, footprint: Footprint) -> Result<(), ReachedLimit> {
        let mut pools = self.uploads.pools();
        let memory_bytes = footprint.memory_bytes + UPLOAD_BUFFER_BYTES;
        if !pools
            .memory
            .grow(self.client, &mut self.current_charge.memory_bytes, memory_bytes)
        {
            return Err(ReachedLimit::UploadMemory);
        }
        if !pools
            .disk
            .grow(self.client, &mut self.current_charge.disk_bytes, footprint.disk_bytes)
        {
            return Err(ReachedLimit::UploadDisk);
        }
        Ok(())
    }

    /// Completes the current message when more messages follow. The completed message remains charged with `retained`.
    pub fn next_message(&mut self, retained: Footprint) -> Result<(), ReachedLimit> {
        self.charge(retained)?;
        let current = std::mem::take(&mut self.current_charge);
        let freed = current.memory_bytes - retained.memory_bytes;
        self.uploads.pools().memory.release(self.client, freed);
        self.earlier_charge.memory_bytes += retained.memory_bytes;
        self.earlier_charge.disk_bytes += current.disk_bytes;
        Ok(())
    }

    /// Releases the charge of the current message, which was aborted. Earlier messages stay charged.
    pub fn release_message(&mut self) {
        let charged = std::mem::take(&mut self.current_charge);
        self.uploads.pools().release(self.client, charged);
    }

    /// Shortens the overall deadline.
    pub fn shorten_deadline(&mut self, time_limit: Duration) {
        self.overall_deadline = self.overall_deadline.min(Instant::now() + time_limit);
    }

    /// Returns the time at which the session times out, unless more of the message arrives.
    pub fn deadline(&self) -> Instant {
        self.rate_deadline.min(self.overall_deadline)
    }
}

impl Drop for Upload {
    fn drop(&mut self) {
        let mut pools = self.uploads.pools();
        pools.release(self.client, self.current_charge);
        pools.release(self.client, self.earlier_charge);
    }
}

impl Pools {
    fn release(&mut self, client: Client, charged: Footprint) {
        self.memory.release(client, charged.memory_bytes);
        self.disk.release(client, charged.disk_bytes);
    }
}

impl Pool {
    fn charged_to(&self, key: LimitKey) -> u64 {
        self.charged.get(&key).copied().unwrap_or(0)
    }

    fn percent_of_max(&self, percent: u64) -> u64 {
        self.bytes_max * percent / 100
    }

    fn share(&self, key: LimitKey, is_crowded: bool) -> u64 {
        let percent = match key {
            LimitKey::Node => return self.bytes_max,
            LimitKey::Unauthenticated => return self.percent_of_max(UNAUTHENTICATED_PERCENT),
            LimitKey::Account(_) => HOST_PERCENT,
            LimitKey::Network(network) => match network.size() {
                NetworkSize::Host => HOST_PERCENT,
                NetworkSize::Site => SITE_PERCENT,
                NetworkSize::Provider => PROVIDER_PERCENT,
            },
        };
        self.percent_of_max(percent) / if is_crowded { CROWDED_DIVISOR } else { 1 }
    }

    /// Raises the charge of one message to `new_charge`. Returns whether the budget allowed the increase.
    fn grow(&mut self, client: Client, charged: &mut u64, new_charge: u64) -> bool {
        if new_charge <= *charged {
            return true;
        }
        let charged_by_others = |key| self.charged_to(key) - *charged;
        let is_crowded = charged_by_others(LimitKey::Node) >= self.percent_of_max(CROWDED_PERCENT);
        let is_full = |key| charged_by_others(key) >= self.share(key, is_crowded);
        if client.limit_keys_and_totals().any(is_full) {
            return false;
        }
        for key in client.limit_keys_and_totals() {
            *self.charged.entry(key).or_default() += new_charge - *charged;
        }
        *charged = new_charge;
        true
    }

    fn release(&mut self, client: Client, bytes: u64) {
        if bytes == 0 {
            return;
        }
        for key in client.limit_keys_and_totals() {
            match self.charged_to(key) - bytes {
                0 => self.charged.remove(&key),
                remaining => self.charged.insert(key, remaining),
            };
        }
    }
}

#[cfg(any(test, feature = "testing"))]
impl Uploads {
    /// Creates an upload of `client` with the given charge.
    pub fn occupy(&self, client: Client, memory_bytes: u64, disk_bytes: u64) -> Upload {
        let mut upload = self.begin(client, Duration::ZERO).unwrap();
        upload
            .charge(Footprint {
                memory_bytes,
                disk_bytes,
            })
            .unwrap();
        upload
    }
}

#[cfg(test)]
mod tests {
    use mail_model::AccountId;
    use smtp_wire::limits::MESSAGE_TIMEOUT;
    use tokio::time::advance;

    use super::*;

    const ANN: Client = Client::Account(AccountId(1));

    /// Begins an upload that holds 1 MiB in memory.
    fn open(uploads: &Uploads, client: Client, disk_bytes: u64) -> Result<Upload, ReachedLimit> {
        let mut upload = uploads.begin(client, MESSAGE_TIMEOUT)?;
        let memory_bytes = (1 << 20) - UPLOAD_BUFFER_BYTES;
        upload.charge(Footprint {
            memory_bytes,
            disk_bytes,
        })?;
        Ok(upload)
    }

    fn fill(uploads: &Uploads, client: impl Fn(u16) -> Client) -> Vec<Upload> {
        (0..2_000)
            .map_while(|number| open(uploads, client(number), 0).ok())
            .collect()
    }

    #[test]
    fn memory_share_is_enforced_per_key_and_released() {
        let uploads = Uploads::default();
        assert_eq!(fill(&uploads, |_| ANN).len(), 154);
        assert_eq!(fill(&uploads, |_| Client::numbered(0, 0, 0)).len(), 154);
        assert_eq!(fill(&uploads, |host| Client::numbered(0, 0, host)).len(), 205);
        assert_eq!(fill(&uploads, |site| Client::numbered(0, site, 0)).len(), 256);
        assert_eq!(fill(&uploads, |provider| Client::numbered(provider, 0, 0)).len(), 768);
        assert_eq!(fill(&uploads, |_| Client::Trusted).len(), 1_024);
        assert!(uploads.pools().memory.charged.is_empty());
    }

    #[test]
    fn crowded_budget_leaves_space_for_other_senders_and_accounts() {
        let uploads = Uploads::default();
        let fill_provider = |provider| fill(&uploads, |site| Client::numbered(provider, site, 0));
        let _held: Vec<_> = (0..30).map(fill_provider).collect();
        let others = fill(&uploads, |provider| Client::numbered(30 + provider, 0, 0));
        assert_eq!(others.len(), 32);
        let account_uploads = fill(&uploads, |number| Client::Account(AccountId(number.into())));
        assert_eq!(account_uploads.len(), 256);
    }

    #[test]
    fn disk_budget_tracks_free_space_and_admits_one_message_of_any_size() {
        let (uploads, client) = (Uploads::default(), Client::numbered(0, 0, 0));
        let mut broadcast = open(&uploads, client, 1 << 30).unwrap();
        assert!(open(&uploads, client, 1).is_ok());
        uploads.set_free_space(20 << 30);
        assert_eq!(open(&uploads, client, 1).err(), Some(ReachedLimit::UploadDisk));
        assert!(open(&uploads, Client::numbered(1, 0, 0), 1).is_ok());
        let huge = Footprint {
            memory_bytes: 0,
            disk_bytes: 64 << 30,
        };
        assert_eq!(broadcast.charge(huge), Ok(()));
        assert!(open(&uploads, client, 0).is_ok(), "a small message needs no upload");
    }

    #[test]
    fn the_messages_of_one_command_add_up() {
        let uploads = Uploads::default();
        let mut upload = open(&uploads, ANN, 0).unwrap();
        let retained = Footprint {
            memory_bytes: 100,
            disk_bytes: 64 << 20,
        };
        assert_eq!(
            (0..500).take_while(|_| upload.next_message(retained).is_ok()).count(),
            77
        );
        drop(upload);
        assert_eq!(uploads.total_charge(), Footprint::default());
    }

    /// Returns the minutes until a message times out, if `bytes(minute)` bytes arrive in each minute.
    async fn minutes_until_timeout(bytes: fn(usize) -> usize) -> usize {
        let mut upload = open(&Uploads::default(), ANN, 0).unwrap();
        let mut minute = 0;
        while Instant::now() < upload.deadline() {
            upload.record_received(bytes(minute));
            advance(Duration::from_mins(1)).await;
            minute += 1;
        }
        minute
    }

    #[tokio::test(start_paused = true)]
    async fn minimum_rate_allows_a_throttled_phone_but_not_a_trickle() {
        // 32 kbit/s, and five minutes of each hour in a tunnel.
        let phone = |minute| if minute % 60 < 5 { 0 } else { 60 * 4_000 };
        assert_eq!(minutes_until_timeout(phone).await, 360);
        assert!((0..360).map(phone).sum::<usize>() > 64 << 20);
        assert_eq!(
            minutes_until_timeout(|minute| if minute == 0 { 60 << 20 } else { 60 }).await,
            11
        );
    }
}
