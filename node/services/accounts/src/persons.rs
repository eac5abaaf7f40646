//! Gives a uid and a UUID to each account that has none, so that LDAP can list it.
//!
//! Invariant: a new account is left alone for [`PERSON_GRACE`], in which the command that creates it sets its own uid and UUID.

use std::collections::{BTreeMap, BTreeSet};

use cluster_directory::{AccountState, AccountStep, Directory, PersonChange, Read, Unavailable, UpdateAccount};
use futures::future::BoxFuture;
use mail_model::{AccountId, Level};
use mailstore::Mailstore;
use node_base::poll::next_poll;
use node_base::worker::Worker;
use tokio::time::Instant;
use uuid::Uuid;

use crate::bulk::change_each;
use crate::limits::{PERSON_CONCURRENCY, PERSON_GRACE, PERSON_POLL_INTERVAL, PERSON_RESCAN_INTERVAL};
use crate::scan_interval::scan_interval;

/// The worker that creates missing persons. It runs only if the cluster file has `[ldap]`.
pub struct PersonCreator {
    /// Tells which groups this node leads. It acts only on their accounts, so that the nodes share the work.
    pub store: Mailstore,
    /// Has the accounts.
    pub directory: Directory,
}

/// How far the accounts have been read.
#[derive(Default)]
struct Scan {
    last_read: Option<AccountId>,
    read_count: usize,
    /// The accounts without a person, and when each was first seen.
    lacking: BTreeMap<AccountId, Instant>,
}

impl Worker for PersonCreator {
    const NAME: &'static str = "persons";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            loop {
                // Only a scan from the start finds a restored account.
                let (mut scan, started) = (Scan::default(), Instant::now());
                while started.elapsed() < scan_interval(PERSON_RESCAN_INTERVAL, scan.read_count) {
                    next_poll(PERSON_POLL_INTERVAL).await;
                    if let Err(error) = self.round(&mut scan, Instant::now()).await {
                        tracing::debug!(%error, "failed to find the accounts without a uid, will retry");
                    }
                }
            }
        })
    }
}

impl PersonCreator {
    async fn round(&self, scan: &mut Scan, now: Instant) -> Result<(), Unavailable> {
        if self.directory.level(Read::Local).await? < Level::LDAP {
            return Ok(());
        }
        self.read_new_accounts(scan, now).await?;
        let is_due = |(account, seen): (&AccountId, &Instant)| (*seen + PERSON_GRACE <= now).then_some(*account);
        let due = Vec::from_iter(scan.lacking.iter().filter_map(is_due));
        let chunk_len = if self.directory.supports_batches() {
            cluster_directory::limits::PAGE_ROWS_MAX
        } else {
            PERSON_CONCURRENCY
        };
        for ids in due.chunks(chunk_len) {
            let summaries = self.directory.account_summaries(ids, Read::Local).await?;
            let (led_groups, mut settled) = (self.store.led_groups(), BTreeSet::from_iter(ids.iter().copied()));
            let (mut accounts, mut sequences) = (Vec::new(), Vec::new());
            for summary in summaries.into_iter().filter(|summary| summary.person.is_none()) {
                settled.remove(&summary.account);
                if summary.state != AccountState::Creating && led_groups.contains(&summary.group) {
                    accounts.push(summary.account);
                    sequences.push(vec![creation(summary.account)]);
                }
            }
            // These have a person now, or were removed.
            for account in settled {
                scan.lacking.remove(&account);
            }
            let results = change_each(&self.directory, sequences).await;
            for (account, result) in accounts.into_iter().zip(results) {
                if let Err(error) = result {
                    tracing::debug!(%account, %error, "failed to give an account a uid, will retry");
                }
            }
        }
        Ok(())
    }

    async fn read_new_accounts(&self, scan: &mut Scan, now: Instant) -> Result<(), Unavailable> {
        loop {
            let page = self.directory.accounts(scan.last_read, Read::Local).await?;
            let lacking = page
                .rows
                .iter()
                .filter(|summary| summary.person.is_none() && !summary.kind.is_list());
            scan.lacking.extend(lacking.map(|summary| (summary.account, now)));
            scan.read_count += page.rows.len();
            scan.last_read = page.rows.last().map(|summary| summary.account).or(scan.last_read);
            if !page.has_more {
                return Ok(());
            }
        }
    }
}

/// Changes nothing if the account has got a person meanwhile.
fn creation(account: AccountId) -> AccountStep {
    AccountStep::Update(Box::new(UpdateAccount {
        account,
        login_changes: Vec::new(),
        person: Some(PersonChange {
            uuid: Uuid::new_v4().into_bytes(),
            ..PersonChange::default()
        }),
        first_password: None,
    }))
}

#[cfg(test)]
mod tests {
    use node_testing::node_at_ldap_level;

    use super::*;

    #[tokio::test]
    async fn accounts_get_their_uid_after_the_grace_period() {
        let node = node_at_ldap_level(2).await;
        let (store, directory) = (node.services.store.clone(), node.services.directory.clone());
        let (worker, mut scan, start) = (PersonCreator { store, directory }, Scan::default(), Instant::now());
        for (now, expected) in [(start, &[][..]), (start + PERSON_GRACE, &["user1", "user2"])] {
            worker.round(&mut scan, now).await.unwrap();
            let accounts = worker.directory.accounts(None, Read::Fresh).await.unwrap().rows;
            let uids = accounts.into_iter().filter_map(|summary| Some(summary.person?.uid));
            assert_eq!(Vec::from_iter(uids), expected);
        }
    }
}
