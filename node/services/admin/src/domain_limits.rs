//! The limits of a domain on accounts and quota. They bind the callers whose permission does not cover the whole cluster.
//!
//! Invariant: concurrent calls never exceed the limit on accounts. A node admits one account at a time, and leaves room for one
//! account of each other node that may be admitting one. The audit log says which those are, since a call is recorded before it runs.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use admin_api::{Call, DomainLimitsRow, Done, ImportAccounts, ListDomainLimits, SetDomainLimits};
use cluster_directory::{AuditKind, AuditRecord, ChangeRoles, DomainLimits, LimitedDomain, Read};
use inspect::amounts::bytes;
use mail_model::{Address, Domain};
use node_base::clock::now_ms;
use tokio::sync::OwnedMutexGuard;
use tokio::time::{Instant, sleep};

use crate::CallContext;
use crate::failure::{ApiError, domain};
use crate::limits::{
    DOMAIN_LIMIT_FIRST_WAIT, DOMAIN_LIMIT_LATER_WAIT, DOMAIN_LIMIT_POLL_INTERVAL, UNFINISHED_CALL_AGE_MS_MAX,
};

pub(crate) async fn set(node: CallContext, call: SetDomainLimits) -> Result<Done, ApiError> {
    if call.quota_bytes_max == Some(0) {
        return Err(ApiError::invalid(
            "the largest quota cannot be 0: leave it out for no limit",
        ));
    }
    let limits = DomainLimits {
        accounts_max: call.accounts_max,
        quota_bytes_max: call.quota_bytes_max,
    };
    let command = ChangeRoles::SetLimits(domain(&call.domain)?, limits);
    node.directory.change(command).await?;
    Ok(Done {})
}

pub(crate) async fn list(node: CallContext, call: ListDomainLimits) -> Result<Vec<DomainLimitsRow>, ApiError> {
    let mut domains = match call.domain.as_deref().map(domain).transpose()? {
        Some(name) => Vec::from_iter(node.directory.limited_domain(name, Read::Fresh).await?),
        None => node.directory.limited_domains(Read::Fresh).await?,
    };
    domains.retain(|limited| node.view.has_domain(&limited.domain));
    let row = |limited: LimitedDomain| DomainLimitsRow {
        domain: limited.domain.to_string(),
        accounts: limited.accounts,
        accounts_max: limited.limits.accounts_max,
        quota_bytes_max: limited.limits.quota_bytes_max,
    };
    Ok(domains.into_iter().map(row).collect())
}

/// Room for one more account. Keep it until the account has its addresses.
pub(crate) struct Reservation {
    _turn: Option<OwnedMutexGuard<()>>,
}

/// Room for a new account, and the quota to create it with.
pub(crate) struct Admission {
    pub(crate) quota_bytes: Option<u64>,
    _reservation: Reservation,
}

/// Checks both limits for a new account with one address.
pub(crate) async fn admit(
    node: &CallContext,
    address: &Address,
    quota_bytes: Option<u64>,
) -> Result<Admission, ApiError> {
    let addresses = std::slice::from_ref(address);
    Ok(Admission {
        quota_bytes: Box::pin(allowed_quota(node, addresses, quota_bytes)).await?,
        _reservation: Box::pin(reserve(node, &[], addresses)).await?,
    })
}

/// Refuses new addresses that would bring an account into a domain that is full. `current` are the addresses that it has.
pub(crate) async fn reserve(node: &CallContext, current: &[Address], new: &[Address]) -> Result<Reservation, ApiError> {
    let mut entered = new.to_vec();
    entered.retain(|address| current.iter().all(|own| own.domain() != address.domain()));
    if node.view.is_cluster() || entered.is_empty() {
        return Ok(Reservation { _turn: None });
    }
    let mut turn = None;
    for (domain, limits) in limits_of(node, &entered).await? {
        let Some(limit) = limits.accounts_max else {
            continue;
        };
        if turn.is_none() {
            turn = Some(node.account_creation.clone().lock_owned().await);
        }
        Box::pin(wait_for_room(node, &domain, limit)).await?;
    }
    Ok(Reservation { _turn: turn })
}

/// Of calls that compete for the last accounts, the one that was recorded first waits longest, and so gets its account.
async fn wait_for_room(node: &CallContext, domain: &Domain, limit: u32) -> Result<(), ApiError> {
    if room(node, domain, limit).await? >= node.local.cluster().nodes.len() {
        return Ok(());
    }
    // So that this node's earlier calls do not look unfinished.
    Box::pin(node.audit.flush_briefly()).await;
    let began = Instant::now();
    loop {
        // The accounts are counted last, so that those of the calls that have finished are among them.
        let busy = nodes_changing(node, domain).await?;
        let others = BTreeSet::from_iter(busy.iter().filter(|name| **name != node.local.name)).len();
        if room(node, domain, limit).await? > others {
            return Ok(());
        }
        let is_first = busy.last() == Some(&node.local.name);
        let wait = if is_first {
            DOMAIN_LIMIT_FIRST_WAIT
        } else {
            DOMAIN_LIMIT_LATER_WAIT
        };
        if began.elapsed() >= wait {
            return Err(ApiError::unavailable(format_args!(
                "{domain} is close to its limit of {limit} accounts, and another change to it has not finished: try again"
            )));
        }
        sleep(DOMAIN_LIMIT_POLL_INTERVAL).await;
    }
}

/// How many more accounts the domain may have. Fails if that is none.
async fn room(node: &CallContext, domain: &Domain, limit: u32) -> Result<usize, ApiError> {
    let counted = node.directory.limited_domain(domain.clone(), Read::Fresh).await?;
    match limit.saturating_sub(counted.map_or(0, |counted| counted.accounts)) {
        0 => Err(ApiError::forbidden(format_args!(
            "{domain} has reached its limit of {limit} accounts: remove one, or ask an administrator"
        ))),
        room => Ok(room as usize),
    }
}

/// The node of each change to `domain` that has no outcome yet, newest first. A fresh read must precede this.
async fn nodes_changing(node: &CallContext, domain: &Domain) -> Result<Vec<String>, ApiError> {
    let is_changing = |record: &AuditRecord| {
        // The record of an import into very many domains names none.
        let is_wide_import = record.domains.is_empty() && ImportAccounts::PATH.ends_with(record.call.as_str());
        record.kind == AuditKind::Change
            && record.outcome.is_none()
            && (record.domains.contains(domain) || is_wide_import)
    };
    let since_ms = now_ms().saturating_sub(UNFINISHED_CALL_AGE_MS_MAX);
    let (mut nodes, mut before) = (Vec::new(), None);
    loop {
        let page = node.directory.audit_records(None, before).await?;
        for summary in page.rows {
            if summary.logged_ms < since_ms {
                return Ok(nodes);
            }
            if is_changing(&summary.record) {
                nodes.push(summary.record.node);
            }
        }
        before = page.next;
        if before.is_none() {
            return Ok(nodes);
        }
    }
}

/// The quota to store for an account with these addresses. Where the default quota is above the limit, the limit takes its place.
pub(crate) async fn allowed_quota(
    node: &CallContext,
    addresses: &[Address],
    wanted: Option<u64>,
) -> Result<Option<u64>, ApiError> {
    if node.view.is_cluster() {
        return Ok(wanted);
    }
    let limits = limits_of(node, addresses).await?;
    let Some(limit) = limits.values().filter_map(|limits| limits.quota_bytes_max).min() else {
        return Ok(wanted);
    };
    // 0 is no quota at all.
    let is_allowed = |quota: u64| (1..=limit).contains(&quota);
    match wanted {
        Some(quota) if is_allowed(quota) => Ok(wanted),
        Some(_) => Err(ApiError::forbidden(format_args!(
            "a quota in this domain is at most {}",
            bytes(limit)
        ))),
        None => {
            let default = node.directory.policy(Read::Local).await?.default_quota_bytes;
            Ok((!default.is_some_and(is_allowed)).then_some(limit))
        }
    }
}

async fn limits_of(node: &CallContext, addresses: &[Address]) -> Result<BTreeMap<Domain, DomainLimits>, ApiError> {
    let mut limits = BTreeMap::new();
    for address in addresses {
        if let Entry::Vacant(entry) = limits.entry(address.domain().clone()) {
            entry.insert(
                node.directory
                    .domain_limits(address.domain().clone(), Read::Local)
                    .await?,
            );
        }
    }
    Ok(limits)
}
