//! The mail that a cluster has before its campaign. It fills the shelves, and belongs to accounts that no client uses. Some of them
//! are erased and purged just before a fault, so that faults also hit the freeing of space.

use std::collections::BTreeMap;
use std::thread;
use std::time::Duration;

use rand::rngs::StdRng;
use rand::seq::IteratorRandom;
use rand::{RngExt, SeedableRng};

use super::Violation;
use super::limits::{
    OLD_ACCOUNTS, OLD_FILL_PERCENT, OLD_KEPT_ACCOUNTS, OLD_LARGE_LINES_MAX, OLD_SMALL_LINES_MAX, PURGE_WAIT_S_MAX,
    SHELVES,
};
use super::world::user;
use crate::process::client::{ClientError, Imap, retry_while_temporary};
use crate::process::{Cluster, wait_until};

const LINE_BYTES: usize = 78;
const BASE64: &[u8] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
/// The messages that one FETCH reads.
const FETCH_MESSAGES: u32 = 40;

/// The old mail of one cluster. It is the same for every seed.
#[derive(Clone)]
pub(super) struct OldMail {
    /// Random lines. Each body is a part of them.
    lines: Vec<u8>,
    /// The number of messages of each account that is not erased.
    accounts: BTreeMap<u32, u32>,
    /// The shelves, by node and number.
    shelves: Vec<(u16, u16)>,
    shelf_bytes_min: u64,
}

impl OldMail {
    /// Fills the [`OLD_ACCOUNTS`] accounts after `last_used_account`, until the average shelf has its share of `shelf_bytes`.
    pub(super) fn store(cluster: &Cluster, last_used_account: u32, shelf_bytes: u64) -> Self {
        let (mut rng, mut lines) = (StdRng::seed_from_u64(0), Vec::new());
        for _ in 0..2 * OLD_LARGE_LINES_MAX {
            lines.extend((2..LINE_BYTES).map(|_| BASE64[rng.random_range(0..BASE64.len())]));
            lines.extend_from_slice(b"\r\n");
        }
        let shelves = cluster
            .nodes()
            .flat_map(|node| (1..=SHELVES).map(move |shelf| (node, shelf)));
        let mut mail = Self {
            lines,
            accounts: BTreeMap::new(),
            shelves: shelves.collect(),
            shelf_bytes_min: shelf_bytes,
        };
        // Each message has three replicas, and base64 is stored in three quarters of its size.
        let stored_bytes = mail.shelves.len() as u64 * shelf_bytes / 100 * OLD_FILL_PERCENT;
        let account_bytes = stored_bytes * 4 / 9 / u64::from(OLD_KEPT_ACCOUNTS);
        let counts = thread::scope(|scope| {
            let (mail, port) = (&mail, cluster.port(1, 143));
            let fill = |number| {
                let (account, divisor) = (
                    last_used_account + number,
                    if number > OLD_KEPT_ACCOUNTS { 5 } else { 1 },
                );
                (
                    account,
                    scope.spawn(move || mail.fill(port, account, account_bytes / divisor)),
                )
            };
            let fills = Vec::from_iter((1..=OLD_ACCOUNTS).map(fill));
            let join = |(account, fill): (u32, thread::ScopedJoinHandle<'_, u32>)| {
                (account, fill.join().expect("it is stored"))
            };
            fills.into_iter().map(join).collect()
        });
        mail.accounts = counts;
        // Old mail has left the logs long ago. A successor would otherwise replay them, and store all bodies a second time.
        wait_until("the logs are purged", || {
            cluster.tool(&["shelf", "purge"]).status.success()
        });
        mail
    }

    /// Gives the shelves their sizes, and has the cluster measure them. The planner would otherwise learn them only after ten
    /// minutes.
    pub(super) fn size_and_measure_shelves(&self, cluster: &Cluster) {
        self.size_shelves(cluster);
        thread::sleep(2 * membership::limits::SPACE_CHECK_INTERVAL);
        let _plan = cluster.tool_json(&["rebalance", "--pace", "slow"]);
        let _plan = cluster.tool_json(&["plan", "stop"]);
    }

    /// Returns the number of messages.
    fn fill(&self, port: u16, account: u32, bytes: u64) -> u32 {
        let mut session = Imap::log_in(port, &user(account), "demo").expect("the account exists");
        let (mut count, mut stored) = (0, 0);
        while stored < bytes {
            count += 1;
            let message = self.message(account, count);
            session
                .append("INBOX", "", &message, false)
                .expect("the cluster has no fault yet");
            stored += message.len() as u64;
        }
        count
    }

    /// Every other message is small, so that messages of different accounts share blocks.
    fn message(&self, account: u32, uid: u32) -> Vec<u8> {
        let mut rng = StdRng::seed_from_u64((u64::from(account) << 40) ^ (u64::from(uid) << 16));
        let lines_max = if uid.is_multiple_of(2) {
            OLD_LARGE_LINES_MAX
        } else {
            OLD_SMALL_LINES_MAX
        };
        let (first, count) = (rng.random_range(0..OLD_LARGE_LINES_MAX), rng.random_range(1..lines_max));
        let header = format!(
            "Message-ID: <{account}.{uid}@old.example>\r\nFrom: sender@old.example\r\nSubject: old mail\r\nMIME-Version: 1.0\r\n\
             Content-Type: application/zip\r\nContent-Transfer-Encoding: base64\r\n\r\n"
        );
        [
            header.as_bytes(),
            &self.lines[first * LINE_BYTES..][..count * LINE_BYTES],
        ]
        .concat()
    }

    /// Resizes each shelf so that it is [`OLD_FILL_PERCENT`] full again, but not below its first size. Returns the fill of the
    /// shelves, in percent.
    pub(super) fn size_shelves(&self, cluster: &Cluster) -> Vec<u64> {
        let size = |(node, shelf): &(u16, u16)| {
            let mount = cluster.shelf(*node, *shelf);
            let used_bytes = mount.used_bytes();
            let bytes = (used_bytes * 100).div_ceil(OLD_FILL_PERCENT).max(self.shelf_bytes_min);
            mount.set_capacity(bytes);
            (used_bytes * 100).div_ceil(bytes)
        };
        self.shelves.iter().map(size).collect()
    }

    /// Erases one of the small accounts, if any is left. Then starts a purge, and returns while that may still run.
    pub(super) fn erase_and_purge(&mut self, cluster: &Cluster, rng: &mut StdRng) {
        if let Some(account) = self
            .accounts
            .keys()
            .copied()
            .skip(OLD_KEPT_ACCOUNTS as usize)
            .choose(rng)
        {
            self.accounts.remove(&account);
            for verb in ["remove", "erase"] {
                let _outcome = cluster.tool_json(&["account", verb, &user(account)]);
            }
        }
        let wait = Duration::from_secs(rng.random_range(1..=PURGE_WAIT_S_MAX));
        let _interrupted = cluster.tool_with_timeout(wait, &["shelf", "purge"]);
    }

    /// Checks every byte of the remaining mail. With `must_be_undamaged`, also checks that no replica has needed a repair.
    pub(super) fn verify(&self, cluster: &Cluster, nodes: &[u16], must_be_undamaged: bool) -> Result<(), Violation> {
        for (node, (account, count)) in nodes.iter().copied().cycle().zip(&self.accounts) {
            let read = || self.first_wrong_uid(cluster.port(node, 143), *account, *count);
            match retry_while_temporary(ClientError::is_temporary, read) {
                Ok(None) => {}
                Ok(Some(uid)) => {
                    return Err(Violation(format!(
                        "{}: old message {uid} is wrong or missing",
                        user(*account)
                    )));
                }
                Err(error) => return Err(Violation(format!("reading {} at n{node}: {error}", user(*account)))),
            }
        }
        if !must_be_undamaged {
            return Ok(());
        }
        cluster.wait_until_all_scrubbed(&self.shelves);
        if cluster.events(&[]).iter().any(|kind| kind == "shelf-mended") {
            return Err(Violation(
                "a piece was repaired, though no fault has damaged one".to_owned(),
            ));
        }
        Ok(())
    }

    fn first_wrong_uid(&self, port: u16, account: u32, count: u32) -> Result<Option<u32>, ClientError> {
        let mut session = Imap::log_in_once(port, &user(account), "demo")?;
        session.select("INBOX")?;
        for first in (1..=count).step_by(FETCH_MESSAGES as usize) {
            let last = count.min(first + FETCH_MESSAGES - 1);
            let mut rows = session.fetch(&format!("{first}:{last}"), "BODY.PEEK[]")?.into_iter();
            let is_wrong = |uid: &u32| rows.next().is_none_or(|row| row.octets != self.message(account, *uid));
            if let Some(uid) = (first..=last).find(is_wrong) {
                return Ok(Some(uid));
            }
        }
        Ok(None)
    }
}
