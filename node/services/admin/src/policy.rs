//! Cluster-wide and per-domain policy.

use accounts::undelete_days;
use admin_api::{
    Done, ForeignFromRule, GetPolicy, PolicyChange, PolicyRow, SecondFactorRule, SetPolicy, SetSubaddressing,
};
use cluster_config::limits::{UNDELETE_DAYS_MAX, UNDELIVERABLE_DAYS_MAX};
use cluster_config::{Network, Networks};
use cluster_directory::{
    DirectoryCommand, PolicyChange as Change, Read, SecondFactorRule as Rule, SetPolicy as SetInDirectory,
};
use delivery::undeliverable::Retention;
use mail_model::Level;
use node_base::time_zone::look_up;

use super::CallContext;
use super::aliases::{format_target, new_target, parse_target};
use super::failure::{ApiError, domain};
use super::level::ensure_level;
use super::passkeys;

pub(super) async fn get(node: CallContext, _: GetPolicy) -> Result<PolicyRow, ApiError> {
    let policy = node.directory.policy(Read::Fresh).await?;
    let postmaster = match &policy.postmaster {
        Some(target) => Some(format_target(&node, target).await?),
        None => None,
    };
    let level = node.directory.level(Read::Fresh).await?;
    let retention = (level >= Level::FORWARDING).then(|| Retention::from_policy(&policy));
    let passkey_domain = policy.passkeys.as_ref().map(|settings| &settings.domain);
    let names_outside = passkey_domain.map(|domain| passkeys::names_outside(&node.local.config.service, domain));
    Ok(PolicyRow {
        passkeys: policy.enabled_passkeys().is_some(),
        passkey_domain: passkey_domain.map(ToString::to_string),
        names_without_passkeys: names_outside.unwrap_or_default(),
        undelete_days: (level >= Level::UNDELETE).then(|| undelete_days(&policy)),
        undeliverable_days: retention.map(|retention| retention.days),
        undeliverable_bytes: retention.and_then(|retention| retention.bytes),
        junk_days: policy.junk_days,
        trash_days: policy.trash_days,
        second_factor: match policy.second_factor {
            None => SecondFactorRule::Optional,
            Some(Rule::Web) => SecondFactorRule::Web,
            Some(Rule::Required) => SecondFactorRule::Required,
        },
        password_reset: policy.allows_password_reset,
        default_quota_bytes: policy.default_quota_bytes,
        default_domain: policy.default_domain.as_ref().map(ToString::to_string),
        postmaster,
        time_zone: policy.time_zone,
        foreign_from: if policy.refuses_foreign_from {
            ForeignFromRule::Refuse
        } else {
            ForeignFromRule::Warn
        },
        send_as_hosts: policy.send_as_hosts,
    })
}

pub(super) async fn set(node: CallContext, call: SetPolicy) -> Result<Done, ApiError> {
    let mut changes = Vec::with_capacity(call.changes.len());
    for change in &call.changes {
        changes.push(match change {
            PolicyChange::DefaultQuotaBytes(quota) => Change::DefaultQuotaBytes(quota.filter(|bytes| *bytes > 0)),
            PolicyChange::DefaultDomain(name) => Change::DefaultDomain(Some(domain(name)?)),
            PolicyChange::Postmaster(None) => Change::Postmaster(None),
            PolicyChange::Postmaster(Some(text)) => {
                Change::Postmaster(Some(parse_target(&node, &new_target(&node, text).await?).await?))
            }
            PolicyChange::TimeZone(name) => Change::TimeZone(time_zone(&node, name).await?),
            PolicyChange::ForeignFrom(rule) => Change::RefusesForeignFrom(*rule == ForeignFromRule::Refuse),
            PolicyChange::SendAsHosts(hosts) => Change::SendAsHosts(networks(hosts)?),
            PolicyChange::JunkDays(days) => Change::JunkDays(Some(*days).filter(|days| *days > 0)),
            PolicyChange::TrashDays(days) => Change::TrashDays(Some(*days).filter(|days| *days > 0)),
            PolicyChange::SecondFactor(rule) => Change::SecondFactor(match rule {
                SecondFactorRule::Optional => None,
                SecondFactorRule::Web => Some(Rule::Web),
                SecondFactorRule::Required => Some(Rule::Required),
            }),
            PolicyChange::PasswordReset(true)
                if !node
                    .delivery
                    .relay_policy
                    .is_enabled(&node.directory, Read::Fresh)
                    .await? =>
            {
                return Err(ApiError::refused(
                    "a password reset sends mail to other sites, and the cluster file has no [outbound]",
                ));
            }
            PolicyChange::PasswordReset(allows) => Change::PasswordReset(*allows),
            PolicyChange::Passkeys(None) => Change::DisablePasskeys,
            PolicyChange::Passkeys(Some(name)) => passkeys::enabling(&node.local.config.service, name, false)?,
            PolicyChange::ReplacePasskeyDomain(name) => passkeys::enabling(&node.local.config.service, name, true)?,
            PolicyChange::UndeliverableBytes(bytes) => Change::UndeliverableBytes(bytes.unwrap_or(0)),
            PolicyChange::UndeliverableDays(days @ ..=UNDELIVERABLE_DAYS_MAX) => Change::UndeliverableDays(*days),
            PolicyChange::UndeliverableDays(_) => {
                return Err(ApiError::refused(format_args!(
                    "undeliverable mail is kept for at most {UNDELIVERABLE_DAYS_MAX} days"
                )));
            }
            PolicyChange::UndeleteDays(days @ ..=UNDELETE_DAYS_MAX) => Change::UndeleteDays(*days),
            PolicyChange::UndeleteDays(_) => {
                return Err(ApiError::refused(format_args!(
                    "deleted mail is kept for at most {UNDELETE_DAYS_MAX} days"
                )));
            }
        });
    }
    let command = DirectoryCommand::from(SetInDirectory { changes });
    ensure_level(&node, command.level()).await?;
    node.directory.change(command).await?;
    tracing::info!(changes = ?call.changes, "policy changed");
    Ok(Done {})
}

/// Returns the name as tzdata spells it, or `None` for UTC, which needs no tzdata.
async fn time_zone(node: &CallContext, name: &str) -> Result<Option<String>, ApiError> {
    if name.eq_ignore_ascii_case("UTC") {
        return Ok(None);
    }
    match look_up(name).await {
        Some(zone) => Ok(Some(zone.iana_name().unwrap_or(name).to_owned())),
        None => Err(ApiError::refused(format_args!(
            "node {} knows no time zone {name:?}: write it as in Europe/Berlin, or install tzdata there",
            node.delivery.settings.node
        ))),
    }
}

fn networks(hosts: &[String]) -> Result<Vec<String>, ApiError> {
    let parsed: Result<Vec<Network>, _> = hosts.iter().map(|host| host.trim().parse()).collect();
    let networks = parsed.and_then(Networks::new).map_err(ApiError::refused)?;
    Ok(networks.iter().map(Network::to_string).collect())
}

pub(super) async fn set_detail(node: CallContext, call: SetSubaddressing) -> Result<Done, ApiError> {
    let change = Change::Detail {
        domain: domain(&call.domain)?,
        on: call.enabled,
    };
    let changes = vec![change];
    node.directory.change(SetInDirectory { changes }).await?;
    tracing::info!(domain = call.domain, enabled = call.enabled, "plus addressing changed");
    Ok(Done {})
}
