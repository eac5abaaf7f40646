//! The worker that creates and withdraws keys, and selects the signing keys, while this node leads the system group.
//!
//! Invariant: each round derives its step from the directory and the DNS alone, so the next leader continues where this one
//! stopped.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use cluster_config::sending::Algorithm;
use cluster_directory::{AdvanceDkim, Directory, DkimDomain, DkimPair, DkimStep, Read, Subject};
use futures::future::{BoxFuture, join, join_all};
use mail_model::{Domain, GroupId};
use membership::contact::limits::CONTACT_TTL;
use membership::context::NodeContext;
use net::resolver::Resolver;
use node_base::clock::now_ms;
use node_base::events::EventKind;
use node_base::worker::Worker;
use replication::GroupClient;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, sleep_until, timeout};

use super::limits::{
    DKIM_DOMAIN_BATCH_MAX, DKIM_MISSING_CHECK_INTERVAL_MAX, DKIM_POLL_INTERVAL, DKIM_SIGNING_CHECK_INTERVAL,
};
use super::plan::{self, KeyAction, Presence};
use super::report::selectors;
use super::{Dkim, KeyState, key, published};

/// Rotates the DKIM keys and checks their DNS records.
pub struct DkimRotator {
    /// This node. It rotates keys only while it leads the system group.
    pub local: Arc<NodeContext>,
    /// The keys in use.
    pub dkim: Dkim,
    /// Lists the domains whose records are checked.
    pub directory: Directory,
    /// Looks up the DKIM records of the domains.
    pub resolver: Resolver,
}

/// When to check each domain again. This is only an optimization: a new leader or a new key pair starts with an empty schedule.
#[derive(Default)]
struct Schedule {
    last_number: u64,
    /// The next check time of each domain, and the interval that led to it.
    due: BTreeMap<Domain, (Instant, Duration)>,
}

impl Worker for DkimRotator {
    const NAME: &'static str = "dkim-keys";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let (mut updates, mut schedule) = (self.dkim.0.subscribe(), Schedule::default());
            loop {
                let state = updates.borrow_and_update().clone();
                match state.filter(|_| self.local.replicator.leads(GroupId::SYSTEM)) {
                    Some(state) => match self.round(&state, &mut schedule).await {
                        Ok(()) => {}
                        Err(error) => tracing::debug!(%error, "failed to update the DKIM keys, will retry"),
                    },
                    None => schedule = Schedule::default(),
                }
                let _ = timeout(DKIM_POLL_INTERVAL, updates.changed()).await;
            }
        })
    }
}

impl DkimRotator {
    /// Takes at most one step.
    async fn round(&self, state: &KeyState, schedule: &mut Schedule) -> anyhow::Result<()> {
        let wrapping_keys = state
            .wrapping_keys
            .clone()
            .context("the cluster secret is not available yet")?;
        let has_zone = self.local.config.service.zone.is_some();
        let text = match plan::next_action(&state.keys, |pair| state.is_secret(pair), has_zone, now_ms()) {
            None => return self.check_domains(state, schedule).await,
            Some(KeyAction::Generate) => {
                let keys = spawn_blocking(move || key::generate(&wrapping_keys)).await??;
                self.step(state, DkimStep::AddPair(keys)).await?;
                "the cluster has made new DKIM keys; they sign for a domain once its name servers have their records"
                    .to_owned()
            }
            Some(KeyAction::Withdraw(number)) => {
                self.step(state, DkimStep::Withdraw(number)).await?;
                let [rsa, ed25519] = Algorithm::ALL.map(|algorithm| algorithm.selector(number));
                format!("the DKIM keys {rsa} and {ed25519} are withdrawn: no mail needs them any more")
            }
        };
        let subject = Subject::Node(self.local.id);
        self.local.journal.record(EventKind::DkimChanged, subject, text);
        Ok(())
    }

    /// Queries the name servers of the domains that are due, and removes the records of domains that the cluster no longer has.
    async fn check_domains(&self, state: &KeyState, schedule: &mut Schedule) -> anyhow::Result<()> {
        let domains = BTreeSet::from_iter(self.directory.domain_names(Read::Local).await?);
        let (read_at, no_keys) = (Instant::now(), DkimDomain::default());
        let old = |domain: &Domain| state.domains.get(domain).unwrap_or(&no_keys);
        let due = schedule.due(state.keys.last_number, &domains);
        let checks = due
            .iter()
            .map(|domain| self.select_keys(&state.keys.pairs, domain, old(domain)));
        let found = Vec::from_iter(due.iter().cloned().zip(join_all(checks).await));

        let removed_domains = state.domains.keys().filter(|domain| !domains.contains(domain));
        let removed_domains = removed_domains.map(|domain| (domain.clone(), no_keys.clone()));
        let changed = found.iter().filter(|(domain, new)| old(domain) != new).cloned();
        let changes = Vec::from_iter(changed.chain(removed_domains).take(DKIM_DOMAIN_BATCH_MAX));
        let switched = Vec::from_iter(changes.iter().filter(|(domain, new)| old(domain).pairs != new.pairs));
        if self.local.config.service.zone.is_some() && !switched.is_empty() {
            // After this delay, every node either serves the records or answers SERVFAIL.
            sleep_until(read_at + CONTACT_TTL).await;
        }
        if !changes.is_empty() {
            self.step(state, DkimStep::Sign(changes.clone())).await?;
        }
        for (domain, new) in switched {
            let line = match selectors(&state.keys, new).join(" and ") {
                no_keys if no_keys.is_empty() => format!("{domain}: unsigned"),
                selector_list => format!("{domain}: {selector_list}"),
            };
            let text = "other DKIM keys sign for some domains".to_owned();
            self.local.journal.record_in_series(EventKind::DkimChanged, text, line);
        }
        found
            .into_iter()
            .for_each(|(domain, new)| schedule.reschedule(domain, &new));
        Ok(())
    }

    async fn select_keys(&self, pairs: &[DkimPair], domain: &Domain, old: &DkimDomain) -> DkimDomain {
        let config = &self.local.config;
        let (zone, wanted) = (config.service.zone.as_ref(), config.signatures());
        let skipped = config
            .outbound
            .as_ref()
            .map_or(&[][..], |it| &it.dkim.skipped_name_servers);
        let mut presence = Vec::new();
        for pair in pairs {
            let [rsa, ed25519] = Algorithm::ALL.map(|algorithm| async move {
                if !wanted.includes(algorithm) {
                    return Presence::Nowhere(String::new());
                }
                let (selector, record) = (algorithm.selector(pair.number), key::record(pair, algorithm));
                published::presence(&self.resolver, skipped, zone, (&selector, domain), &record).await
            });
            presence.push(join(rsa, ed25519).await.into());
        }
        plan::select_keys(wanted, pairs, old, &presence)
    }

    async fn step(&self, state: &KeyState, step: DkimStep) -> anyhow::Result<()> {
        let after = state.keys.steps;
        self.directory
            .change(AdvanceDkim {
                expected_steps: after,
                step,
            })
            .await?;
        Ok(())
    }
}

impl Schedule {
    /// Returns the next batch of `domains` that are due, longest waiting first.
    fn due(&mut self, last_number: u64, domains: &BTreeSet<Domain>) -> Vec<Domain> {
        let is_current = std::mem::replace(&mut self.last_number, last_number) == last_number;
        self.due.retain(|domain, _| is_current && domains.contains(domain));
        let with_time = domains
            .iter()
            .map(|domain| (self.due.get(domain).map(|(due_at, _)| *due_at), domain));
        let due = BTreeSet::from_iter(with_time.filter(|(due_at, _)| *due_at <= Some(Instant::now())));
        let first = due.into_iter().take(DKIM_DOMAIN_BATCH_MAX);
        first.map(|(_, domain)| domain.clone()).collect()
    }

    fn reschedule(&mut self, domain: Domain, found: &DkimDomain) {
        let interval = match self.due.get(&domain) {
            _ if found.unused_key_reason.is_none() => DKIM_SIGNING_CHECK_INTERVAL,
            Some((_, interval)) if *interval < DKIM_SIGNING_CHECK_INTERVAL => {
                DKIM_MISSING_CHECK_INTERVAL_MAX.min(2 * *interval)
            }
            _ => DKIM_POLL_INTERVAL,
        };
        self.due.insert(domain, (Instant::now() + interval, interval));
    }
}
