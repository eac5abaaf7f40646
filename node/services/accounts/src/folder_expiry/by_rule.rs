//! Deletes old mail in all folders, as the rules for teams and domains say.
//!
//! Invariants
//! - Age counts from the date of arrival, so moving a message does not renew it.
//! - Of several rules for one account, the one with the most days applies. Mailing lists keep their archives.

use std::collections::BTreeMap;

use cluster_directory::{AccountSummary, Directory, ExpiryRule, ExpiryScope, Read, Unavailable};
use mail_model::{AccountId, Domain, MailboxId};
use mailstore::front::{ErrorClass, Freshness};
use mailstore::limits::SWEEP_INTERVAL;
use mailstore::{Account, Mailstore, StoreError};
use node_base::clock::now_ms;
use tokio::time::{Instant, sleep};

use super::{Eligible, FolderExpiry, delete};
use crate::limits::{RULE_EXPIRY_BATCH_MAX, RULE_EXPIRY_INTERVAL};
use crate::teams::members;

/// Runs a round each interval, and soon after the rules change.
pub(super) async fn work(worker: &FolderExpiry) {
    let mut next_round: Option<(Vec<ExpiryRule>, Instant)> = None;
    loop {
        sleep(SWEEP_INTERVAL).await;
        let rules = worker.directory.expiry_rules(Read::Local).await.unwrap_or_default();
        let is_due = (next_round.as_ref()).is_none_or(|(used, at)| *used != rules || Instant::now() >= *at);
        if rules.is_empty() || !is_due || worker.local.clock_warning().is_some() {
            continue;
        }
        match Box::pin(run_round(&worker.store, &worker.directory, now_ms())).await {
            Ok(()) => next_round = Some((rules, Instant::now() + RULE_EXPIRY_INTERVAL)),
            Err(error) => tracing::debug!(%error, "failed to delete old mail, will retry"),
        }
    }
}

/// The rules, with their teams resolved.
struct Rules {
    of_domains: BTreeMap<Domain, u32>,
    of_members: BTreeMap<AccountId, u32>,
    read_at: Instant,
}

impl Rules {
    async fn read(directory: &Directory) -> Result<Self, Unavailable> {
        let (mut of_domains, mut of_members) = (BTreeMap::new(), BTreeMap::<AccountId, u32>::new());
        for ExpiryRule { scope, days } in directory.expiry_rules(Read::Fresh).await? {
            match scope {
                ExpiryScope::Domain(domain) => {
                    of_domains.insert(domain, days);
                }
                ExpiryScope::Team(name) => {
                    for member in members(directory, vec![name]).await? {
                        let longest = of_members.entry(member).or_default();
                        *longest = days.max(*longest);
                    }
                }
            }
        }
        Ok(Self {
            of_domains,
            of_members,
            read_at: Instant::now(),
        })
    }

    fn days_of(&self, summary: &AccountSummary) -> Option<u32> {
        let primary = summary.addresses.first().filter(|_| !summary.kind.is_list())?;
        let days = self.of_domains.get(primary.domain());
        days.max(self.of_members.get(&summary.account)).copied()
    }
}

pub(super) async fn run_round(store: &Mailstore, directory: &Directory, now_ms: u64) -> Result<(), Unavailable> {
    let eligible = Eligible::read(store, directory).await?;
    let (mut rules, mut after) = (Rules::read(directory).await?, None);
    loop {
        let page = directory.accounts(after, Read::Local).await?;
        // Nothing deletes the copies of a case, whose dates are those of the originals.
        let of_cases = directory.case_auditors(Read::Local).await?;
        for summary in &page.rows {
            if rules.read_at.elapsed() >= SWEEP_INTERVAL {
                rules = Rules::read(directory).await?;
            }
            let Some(days) = rules.days_of(summary) else {
                continue;
            };
            if of_cases.contains_key(&summary.account) || !eligible.has(store, directory, summary).await? {
                continue;
            }
            let (account, cutoff_ms) = (summary.account, now_ms.saturating_sub(u64::from(days) * 86_400_000));
            match Box::pin(expire_account(&store.account(account, summary.group), cutoff_ms)).await {
                Ok(0) => {}
                Ok(messages) => tracing::info!(%account, messages, days, "deleted old mail by a rule"),
                Err(error) => tracing::debug!(%account, %error, "failed to delete old mail, will retry"),
            }
        }
        after = page.rows.last().map(|summary| summary.account);
        if !page.has_more {
            return Ok(());
        }
    }
}

/// Returns the number of deleted messages.
async fn expire_account(account: &Account, cutoff_ms: u64) -> Result<usize, StoreError> {
    let list = account.list(Freshness::Latest).await?;
    let mut deleted = 0;
    for info in &list.mailboxes {
        if info.messages == 0 {
            continue;
        }
        match expire_mailbox(account, info.id, cutoff_ms).await {
            Ok(messages) => deleted += messages,
            // The folder is gone, or cannot be changed.
            Err(error) if matches!(error.class(), ErrorClass::User) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(deleted)
}

async fn expire_mailbox(account: &Account, mailbox: MailboxId, cutoff_ms: u64) -> Result<usize, StoreError> {
    let cutoff_s = i64::try_from(cutoff_ms / 1_000).unwrap_or(0);
    let (mut deleted, mut next) = (0, Some(1));
    while let Some(from) = next {
        let page = account.hot_page(mailbox, from, u32::MAX).await?;
        let mut old = Vec::new();
        for row in page.messages() {
            let (uid, hot) = row?;
            // Programs that lack a date store the start of 1970, which says nothing about the age.
            if (86_400..=cutoff_s).contains(&hot.date.utc_seconds) {
                old.push(uid);
            }
        }
        for batch in old.chunks(RULE_EXPIRY_BATCH_MAX) {
            delete(account, mailbox, batch).await?;
        }
        deleted += old.len();
        next = page.next;
    }
    Ok(deleted)
}

#[cfg(test)]
mod tests {
    use cluster_directory::testing::{Replica, domain};
    use cluster_directory::{AddHold, ChangeHolds, ChangeTeam, HoldScope, Members};
    use mail_model::Level;
    use mailstore::testing::{Cluster, DATE, ONE, TWO, name};

    use super::*;

    #[tokio::test]
    async fn hold_that_is_added_during_a_round_reaches_the_group_first() {
        let mut replica = Replica::with_domain_at("a.org", Level::HOLDS);
        let (cluster, id) = (Cluster::new(&[ONE, TWO]), replica.add_active_account("ann@a.org"));
        let store = cluster.mailstore();
        let ann = store.account(id, replica.account(id).group);
        ann.ensure(None).await.unwrap();
        let directory = Directory::new(replica.into_group());
        let eligible = Eligible::read(store, &directory).await.unwrap();
        let hold = AddHold::legal("case", HoldScope::Account(id));
        directory.change(hold).await.unwrap();
        let page = directory.accounts(None, Read::Local).await.unwrap();
        assert!(eligible.has(store, &directory, &page.rows[0]).await.unwrap());
        assert!(ann.has_hold().await.unwrap());
    }

    #[tokio::test]
    async fn longest_rule_deletes_old_mail_and_a_hold_keeps_it() {
        let mut replica = Replica::with_domain_at("a.org", Level::HOLDS);
        let cluster = Cluster::new(&[ONE, TWO]);
        cluster.mailstore().set_retain_deleted(false);
        let [ann, bob] = ["ann@a.org", "bob@a.org"].map(|address| {
            let id = replica.add_active_account(address);
            cluster.mailstore().account(id, replica.account(id).group)
        });
        let inbox = async |account: &Account| account.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info;
        for account in [&ann, &bob] {
            account.ensure(None).await.unwrap();
            // They differ, because a hold keeps identical copies once.
            for bytes in [100, 101, 102] {
                cluster.fill(account, inbox(account).await.id, 1, bytes);
            }
        }
        let directory = Directory::new(replica.into_group());
        let team = ChangeTeam {
            name: "lab".to_owned(),
            new_uuid: Some([1; 16]),
            add: Members {
                accounts: [bob.id()].into(),
                ..Members::default()
            },
            ..ChangeTeam::default()
        };
        directory.change(team).await.unwrap();
        // Only the directory has the hold so far.
        for change in [
            ChangeHolds::SetExpiry(ExpiryScope::Domain(domain("a.org")), Some(30)),
            ChangeHolds::SetExpiry(ExpiryScope::Team("lab".to_owned()), Some(60)),
            ChangeHolds::Add(AddHold::legal("case", HoldScope::Account(ann.id()))),
        ] {
            directory.change(change).await.unwrap();
        }
        for (days, expected) in [(29, [3, 3]), (30, [0, 3]), (60, [0, 0])] {
            let now_ms = (DATE.utc_seconds.unsigned_abs() + days * 86_400) * 1_000;
            Box::pin(run_round(cluster.mailstore(), &directory, now_ms))
                .await
                .unwrap();
            assert_eq!([inbox(&ann).await.messages, inbox(&bob).await.messages], expected);
        }
        for (account, held) in [(&ann, 3), (&bob, 0)] {
            let status = account.hold_status(Freshness::Latest).await.unwrap();
            assert_eq!(status.messages.messages, held);
        }
    }
}
