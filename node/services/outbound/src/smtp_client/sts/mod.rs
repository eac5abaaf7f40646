//! MTA-STS (RFC 8461): fetches the policies of domains, and caches them in the node's state directory.
//!
//! Invariant: a policy stays valid until its `max_age` expires or a newer policy is fetched. A cached policy survives DNS
//! failures, fetch failures and restarts.

mod fetch;
mod policy;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::{fs, io};

use anyhow::Context;
use hickory_proto::rr::RecordType;
use mail_auth::report::tlsrpt::ResultType;
use mail_model::Domain;
use membership::keys::write_private;
use net::resolver::{LookupError, Resolver};
use node_base::clock::now_ms;
use parking_lot::{Mutex, MutexGuard};
use tokio::sync::Semaphore;
use tokio::time::timeout;

pub(super) use self::policy::Policy;
use super::limits::{POLICIES_CACHED_MAX, POLICY_FETCH_TIMEOUT, POLICY_FETCHES_MAX, POLICY_RETRY_DELAY};
use super::routes::{interleave_families, is_remote_address, look_up_addresses};
use super::tls::{HandshakeError, Tls};
use super::ttl_cache::TtlCache;

const CACHE_FILE: &str = "mta-sts.json";

/// The policies, by domain.
type PolicyMap = BTreeMap<String, Policy>;

/// A fetched policy, or the cause of the failure as a TLS report names it.
type Fetched = Result<Policy, ResultType>;

/// What MTA-STS says about a domain.
#[derive(Debug)]
pub(super) enum Sts {
    /// There is no policy, or its mode is `none`.
    None,
    Enforced(Policy),
    Testing(Policy),
    /// The DNS announces a policy that cannot be fetched, and none is cached. Mail is sent as if there were none (RFC 8461 3.3).
    Unavailable(ResultType),
}

impl Sts {
    pub(super) fn enforced_policy(&self) -> Option<&Policy> {
        match self {
            Self::Enforced(policy) => Some(policy),
            Self::None | Self::Testing(_) | Self::Unavailable(_) => None,
        }
    }
}

/// The persistent cache of MTA-STS policies.
pub(super) struct Policies {
    state_dir: PathBuf,
    resolver: Resolver,
    tls: Tls,
    cache: Mutex<PolicyMap>,
    is_saved: AtomicBool,
    /// The result of the last fetch for a domain and policy id.
    fetch_results: TtlCache<(Domain, String), Result<Fetched, LookupError>>,
    fetch_permits: Semaphore,
}

impl Policies {
    /// Loads the cache. A file that cannot be read counts as empty. Blocks.
    pub(super) fn open(state_dir: PathBuf, resolver: Resolver, tls: Tls) -> Self {
        let path = state_dir.join(CACHE_FILE);
        let loaded = fs::read(&path).and_then(|text| Ok(serde_json::from_slice(&text)?));
        let cache = loaded.unwrap_or_else(|error| {
            if error.kind() != io::ErrorKind::NotFound {
                tracing::warn!(path = %path.display(), %error, "failed to read the MTA-STS cache, will fetch all policies again");
            }
            PolicyMap::new()
        });
        Self {
            state_dir,
            resolver,
            tls,
            cache: Mutex::new(cache),
            is_saved: true.into(),
            fetch_results: TtlCache::new(),
            fetch_permits: Semaphore::new(POLICY_FETCHES_MAX),
        }
    }

    /// Returns the policy of `domain`, from the cache unless a newer one can be fetched.
    pub(super) async fn policy(&self, domain: &Domain) -> Sts {
        let cached = self
            .cache()
            .get(domain.as_str())
            .filter(|cached| cached.is_valid(now_ms()))
            .cloned();
        let policy = match self.fetch_if_newer(domain, cached.as_ref()).await {
            Ok(Some(Ok(newer))) => Some(newer),
            Ok(Some(Err(failure))) if cached.is_none() => return Sts::Unavailable(failure),
            Ok(_) => cached,
            Err(error) => {
                report_failure(domain, &error.into());
                cached
            }
        };
        match policy {
            Some(policy) if policy.is_enforced => Sts::Enforced(policy),
            Some(policy) if policy.is_testing => Sts::Testing(policy),
            _ => Sts::None,
        }
    }

    /// Writes the cache file if a policy was fetched since the last write.
    pub(super) async fn save(&self) {
        self.fetch_results.evict_expired();
        if self.is_saved.swap(true, Ordering::Relaxed) {
            return;
        }
        self.cache().retain(|_, policy| policy.is_valid(now_ms()));
        let (dir, cache) = (self.state_dir.clone(), self.cache().clone());
        let write = move || write_private(&dir, CACHE_FILE, &serde_json::to_string(&cache)?);
        if let Ok(Err(error)) = tokio::task::spawn_blocking(write).await {
            tracing::warn!("failed to write the MTA-STS cache, a restart would lose new policies: {error:#}");
        }
    }

    async fn fetch_if_newer(&self, domain: &Domain, cached: Option<&Policy>) -> Result<Option<Fetched>, LookupError> {
        let answer = self
            .resolver
            .lookup(&format!("_mta-sts.{domain}"), RecordType::TXT)
            .await?;
        match policy::policy_id(answer.texts()) {
            Some(id) if !cached.is_some_and(|cached| cached.id == id && cached.is_fresh(now_ms())) => {
                let fetch = async || {
                    let fetched = self.fetch(domain, &id).await;
                    let cached = if fetched.is_ok() {
                        POLICY_RETRY_DELAY
                    } else {
                        Default::default()
                    };
                    (fetched, cached)
                };
                self.fetch_results
                    .get(&(domain.clone(), id.clone()), fetch)
                    .await
                    .map(Some)
            }
            _ => Ok(None),
        }
    }

    async fn fetch(&self, domain: &Domain, id: &str) -> Result<Fetched, LookupError> {
        let host = format!("mta-sts.{domain}");
        let mut addresses =
            interleave_families(&look_up_addresses(&self.resolver, &host, &[RecordType::A, RecordType::AAAA]).await?);
        addresses.retain(|address| is_remote_address(*address));
        let _permit = self.fetch_permits.acquire().await;
        let text = timeout(POLICY_FETCH_TIMEOUT, fetch::fetch(&self.tls, &host, &addresses)).await;
        let text = text.context("the request timed out").flatten();
        let failure = match text.as_ref().map_err(|error| error.downcast_ref::<HandshakeError>()) {
            Ok(_) => ResultType::StsPolicyInvalid,
            Err(Some(error)) if error.kind != ResultType::ValidationFailure => ResultType::StsWebpkiInvalid,
            Err(_) => ResultType::StsPolicyFetchError,
        };
        match text.and_then(|text| Policy::parse(&text, id, now_ms()).context("the response is not a valid policy")) {
            Ok(policy) => {
                self.insert(domain, policy.clone());
                Ok(Ok(policy))
            }
            Err(error) => {
                report_failure(domain, &error);
                Ok(Err(failure))
            }
        }
    }

    fn insert(&self, domain: &Domain, policy: Policy) {
        let mut cache = self.cache();
        cache.insert(domain.to_string(), policy);
        if cache.len() > POLICIES_CACHED_MAX
            && let Some((oldest, _)) = cache.iter().min_by_key(|(_, policy)| policy.fetched_ms)
        {
            let oldest = oldest.clone();
            cache.remove(&oldest);
        }
        self.is_saved.store(false, Ordering::Relaxed);
    }

    fn cache(&self) -> MutexGuard<'_, PolicyMap> {
        self.cache.lock()
    }
}

fn report_failure(domain: &Domain, error: &anyhow::Error) {
    metrics::counter!("holdfast_outbound_sts_failures_total").increment(1);
    tracing::info!(%domain, error = ?format!("{error:#}"), "failed to fetch the MTA-STS policy");
}
