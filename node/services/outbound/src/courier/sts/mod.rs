//! MTA-STS (RFC 8461): fetches the policies of domains, and caches them in the node's state directory.
//!
//! Invariant: a policy stays valid until its `max_age` expires or a newer one is fetched. It survives DNS failures, fetch
//! failures and restarts.

mod fetch;
mod policy;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::{fs, io};

use anyhow::Context;
use hickory_proto::rr::RecordType;
use mail_model::Domain;
use membership::keys::write_private;
use net::resolver::{NoAnswer, Resolver};
use node_base::clock::now_ms;
use tokio::sync::Semaphore;
use tokio::time::timeout;

pub(super) use self::policy::Policy;
use super::limits::{POLICIES_KEPT_MAX, POLICY_FETCHES_MAX, POLICY_RETRY_AFTER, POLICY_WITHIN};
use super::memo::TtlCache;
use super::routes::{addresses_of, in_turns, is_elsewhere};
use super::tls::Tls;

const FILE: &str = "mta-sts.json";

/// By domain.
type PolicyMap = BTreeMap<String, Policy>;

/// The persistent cache of MTA-STS policies.
pub(super) struct Policies {
    state_dir: PathBuf,
    resolver: Resolver,
    tls: Tls,
    kept: Mutex<PolicyMap>,
    is_saved: AtomicBool,
    /// The result of the last fetch for a domain and policy id.
    fetched: TtlCache<(Domain, String), Result<Option<Policy>, NoAnswer>>,
    fetches: Semaphore,
}

impl Policies {
    /// A file that cannot be read counts as empty. Blocks.
    pub(super) fn open(state_dir: PathBuf, resolver: Resolver, tls: Tls) -> Self {
        let path = state_dir.join(FILE);
        let read = fs::read(&path).and_then(|text| Ok(serde_json::from_slice(&text)?));
        let kept = read.unwrap_or_else(|error| {
            if error.kind() != io::ErrorKind::NotFound {
                tracing::warn!(path = %path.display(), %error, "failed to read the MTA-STS cache, will fetch all policies again");
            }
            PolicyMap::new()
        });
        Self {
            state_dir,
            resolver,
            tls,
            kept: Mutex::new(kept),
            is_saved: true.into(),
            fetched: TtlCache::new(),
            fetches: Semaphore::new(POLICY_FETCHES_MAX),
        }
    }

    /// Returns the policy of `domain`, if it has one in mode `enforce`. If none is cached and the fetch fails for any reason, the
    /// domain counts as having none (RFC 8461 3.3).
    pub(super) async fn enforced_by(&self, domain: &Domain) -> Option<Arc<Policy>> {
        let kept = self
            .kept()
            .get(domain.as_str())
            .filter(|kept| kept.holds(now_ms()))
            .cloned();
        let policy = match self.newer(domain, kept.as_ref()).await {
            Ok(Some(newer)) => Some(newer),
            Ok(None) => kept,
            Err(error) => {
                note_failure(domain, &error.into());
                kept
            }
        };
        policy.filter(|policy| policy.is_enforced).map(Arc::new)
    }

    /// Writes the cache file if a policy was fetched since the last write.
    pub(super) async fn tidy(&self) {
        self.fetched.tidy();
        if self.is_saved.swap(true, Ordering::Relaxed) {
            return;
        }
        self.kept().retain(|_, policy| policy.holds(now_ms()));
        let (dir, kept) = (self.state_dir.clone(), self.kept().clone());
        let write = move || write_private(&dir, FILE, &serde_json::to_string(&kept)?);
        if let Ok(Err(error)) = tokio::task::spawn_blocking(write).await {
            tracing::warn!("failed to write the MTA-STS cache, a restart would lose new policies: {error:#}");
        }
    }

    async fn newer(&self, domain: &Domain, kept: Option<&Policy>) -> Result<Option<Policy>, NoAnswer> {
        let answer = self
            .resolver
            .ask(&format!("_mta-sts.{domain}"), RecordType::TXT)
            .await?;
        match policy::id_in(answer.texts()) {
            Some(id) if !kept.is_some_and(|kept| kept.id == id && kept.is_fresh(now_ms())) => {
                let fetch = async || {
                    let fetched = self.fetch(domain, &id).await;
                    let kept = if fetched.is_ok() {
                        POLICY_RETRY_AFTER
                    } else {
                        Default::default()
                    };
                    (fetched, kept)
                };
                self.fetched.get(&(domain.clone(), id.clone()), fetch).await
            }
            _ => Ok(None),
        }
    }

    async fn fetch(&self, domain: &Domain, id: &str) -> Result<Option<Policy>, NoAnswer> {
        let host = format!("mta-sts.{domain}");
        let mut addresses = in_turns(&addresses_of(&self.resolver, &host, &[RecordType::A, RecordType::AAAA]).await?);
        addresses.retain(|address| is_elsewhere(*address));
        let _permit = self.fetches.acquire().await;
        let text = timeout(POLICY_WITHIN, fetch::fetch(&self.tls, &host, &addresses)).await;
        let text = text.context("it takes too long").flatten();
        match text.and_then(|text| Policy::parse(&text, id, now_ms()).context("it is no policy")) {
            Ok(policy) => {
                self.keep(domain, policy.clone());
                Ok(Some(policy))
            }
            Err(error) => {
                note_failure(domain, &error);
                Ok(None)
            }
        }
    }

    fn keep(&self, domain: &Domain, policy: Policy) {
        let mut kept = self.kept();
        kept.insert(domain.to_string(), policy);
        if kept.len() > POLICIES_KEPT_MAX
            && let Some((oldest, _)) = kept.iter().min_by_key(|(_, policy)| policy.fetched_ms)
        {
            let oldest = oldest.clone();
            kept.remove(&oldest);
        }
        self.is_saved.store(false, Ordering::Relaxed);
    }

    fn kept(&self) -> MutexGuard<'_, PolicyMap> {
        self.kept.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn note_failure(domain: &Domain, error: &anyhow::Error) {
    metrics::counter!("holdfast_outbound_sts_failures_total").increment(1);
    tracing::info!(%domain, error = ?format!("{error:#}"), "failed to fetch the MTA-STS policy");
}
