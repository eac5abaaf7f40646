//! `holdfast policy`: cluster-wide settings that can change at run time. Startup settings are in the cluster file.

use admin_api::{
    ApplyDefaultQuota, ForeignFromRule, GetPolicy, PolicyChange, PolicyRow, SecondFactorRule, SetPolicy, SetQuota,
};
use anyhow::{anyhow, ensure};
use clap::{Args, Subcommand};
use cluster_config::limits::{UNDELETE_DAYS_MAX, UNDELIVERABLE_DAYS_MAX};
use futures::future;
use futures::stream::{self, StreamExt};
use mail_model::Level;

use super::size::{self, Size};
use super::{Changed, Global, account, level};
use crate::admin_client::{AdminClient, CallError};
use crate::limits::QUOTA_UPDATE_CONCURRENCY;
use crate::output::{self, Rows};

/// Show and set the default quota and domain, the postmaster, the time zone, rules for senders, second factors, passkeys and password resets, and how long deleted, undeliverable, Junk and Trash mail is kept
#[derive(Subcommand)]
#[command(after_help = "Examples:\n  holdfast policy show\n  holdfast policy set --default-quota 5G")]
pub(super) enum Policy {
    /// Show the cluster-wide settings
    #[command(after_help = "Example:\n  holdfast policy show")]
    Show,
    /// Change cluster-wide settings; either all given options are applied, or none
    #[command(after_help = "Example:\n  holdfast policy set --default-quota 5G --postmaster ann@example.org")]
    Set(Box<Set>),
}

#[derive(Args)]
#[group(required = true, multiple = true)]
pub(super) struct Set {
    /// The quota of accounts that have none of their own, such as 500M or 5G; none for no limit
    #[arg(long, value_name = "SIZE")]
    default_quota: Option<Size>,
    /// The domain for logins without a domain
    #[arg(long, value_name = "DOMAIN")]
    default_domain: Option<String>,
    /// The recipient of mail for postmaster@ in domains without that address; the value first selects the oldest account
    #[arg(long, value_name = "ADDRESS")]
    postmaster: Option<String>,
    /// The time zone in which new mail is dated, such as Europe/Berlin or UTC
    #[arg(long, value_name = "ZONE")]
    time_zone: Option<String>,
    /// What happens to submitted mail with a From address that the account may not send as; warn only lists the address in
    /// account send-as missing
    #[arg(long, value_name = "RULE", value_parser = ["refuse", "warn"])]
    foreign_from: Option<String>,
    /// All IP addresses and networks from which an account may send as anybody, separated by commas; or none
    #[arg(long, value_name = "NETWORKS", value_delimiter = ',')]
    send_as_hosts: Option<Vec<String>>,
    /// Days for which mailbox undelete can restore deleted mail; 0 keeps none. Older retained mail is dropped within minutes
    #[arg(long, value_name = "DAYS", value_parser = clap::value_parser!(u32).range(..=i64::from(UNDELETE_DAYS_MAX)))]
    undelete_days: Option<u32>,
    /// Days for which undeliverable forwarded mail is kept; 0 keeps none. Older retained mail is dropped within seconds
    #[arg(long, value_name = "DAYS", value_parser = clap::value_parser!(u32).range(..=i64::from(UNDELIVERABLE_DAYS_MAX)))]
    undeliverable_days: Option<u32>,
    /// How much undeliverable forwarded mail is kept, such as 500M or 5G; none for no limit. Beyond that, the oldest mail is
    /// dropped
    #[arg(long, value_name = "SIZE")]
    undeliverable_size: Option<Size>,
    /// Delete mail that has been in Junk for this many days; 0 never does. mailbox undelete can restore it
    #[arg(long, value_name = "DAYS")]
    junk_days: Option<u32>,
    /// Delete mail that has been in Trash for this many days; 0 never does. mailbox undelete can restore it
    #[arg(long, value_name = "DAYS")]
    trash_days: Option<u32>,
    /// Whether people need a second factor. With web, they set one up at their next web sign-in. With required, mail clients and
    /// LDAP also take only app passwords from now on
    #[arg(long, value_name = "RULE", value_parser = ["optional", "web", "required"])]
    second_factor: Option<String>,
    /// Whether people can set a recovery address in an external domain, and reset a forgotten password by a link to it
    #[arg(long, value_name = "SWITCH", value_parser = ["on", "off"])]
    password_reset: Option<String>,
    /// Let people sign in with passkeys at the host names in this domain, such as example.org; or off. A passkey works only for
    /// the domain that it was made for
    #[arg(long, value_name = "DOMAIN")]
    passkeys: Option<String>,
    /// Confirms that --passkeys names another domain than before, so that no existing passkey works
    #[arg(long, requires = "passkeys")]
    replace_passkey_domain: bool,
}

pub(super) fn run(global: &Global, policy: &Policy) -> anyhow::Result<()> {
    let client = global.client()?;
    match policy {
        Policy::Show => show(global, &client),
        Policy::Set(set) => {
            size::warn_if_no_unit(set.default_quota);
            size::warn_if_no_unit(set.undeliverable_size);
            global.block_on(apply_changes(&client, set))??;
            let what = "policy";
            global.report_done("the policy is set", &Changed { what, done: "set" })
        }
    }
}

fn show(global: &Global, client: &AdminClient) -> anyhow::Result<()> {
    let policy = global.block_on(client.call_any(&GetPolicy {}))??;
    if global.json {
        return output::json(&policy);
    }
    let PolicyRow {
        default_quota_bytes,
        default_domain,
        postmaster,
        time_zone,
        foreign_from,
        send_as_hosts,
        undelete_days,
        undeliverable_days,
        undeliverable_bytes,
        junk_days,
        trash_days,
        second_factor,
        password_reset,
        passkeys,
        passkey_domain,
        names_without_passkeys,
    } = policy;
    let passkeys = match (passkeys, passkey_domain) {
        (_, None) => "off".to_owned(),
        (false, Some(domain)) => format!("off, were for {domain}"),
        (true, Some(domain)) if names_without_passkeys.is_empty() => domain,
        (true, Some(domain)) => format!("{domain}, not at {}", names_without_passkeys.join(",")),
    };
    let days_or_never = |days: Option<u32>| days.map_or("never".to_owned(), |days| days.to_string());
    let rows = [
        (
            "default quota",
            default_quota_bytes.map_or("none".to_owned(), output::bytes),
        ),
        ("default domain", default_domain.unwrap_or_else(|| "none".to_owned())),
        (
            "postmaster",
            postmaster.unwrap_or_else(|| "the first account".to_owned()),
        ),
        ("time zone", time_zone.unwrap_or_else(|| "UTC".to_owned())),
        (
            "foreign From",
            match foreign_from {
                ForeignFromRule::Warn => "warn".to_owned(),
                ForeignFromRule::Refuse => "refuse".to_owned(),
            },
        ),
        (
            "send-as hosts",
            if send_as_hosts.is_empty() {
                "none".to_owned()
            } else {
                send_as_hosts.join(",")
            },
        ),
        ("undelete days", undelete_days.unwrap_or(0).to_string()),
        ("undeliverable days", undeliverable_days.unwrap_or(0).to_string()),
        (
            "undeliverable size",
            undeliverable_bytes.map_or("none".to_owned(), output::bytes),
        ),
        ("junk days", days_or_never(junk_days)),
        ("trash days", days_or_never(trash_days)),
        (
            "second factor",
            match second_factor {
                SecondFactorRule::Optional => "optional".to_owned(),
                SecondFactorRule::Web => "web".to_owned(),
                SecondFactorRule::Required => "required".to_owned(),
            },
        ),
        ("password reset", if password_reset { "on" } else { "off" }.to_owned()),
        ("passkeys", passkeys),
    ];
    output::rows(&Rows {
        kind: None,
        header: &["WHAT", "VALUE"],
        rows: &rows.map(|(what, value)| vec![what.into(), value.into()]),
        empty_text: "",
    })?;
    Ok(())
}

async fn apply_changes(client: &AdminClient, set: &Set) -> anyhow::Result<()> {
    let quota = set.default_quota.map(Size::limit);
    let changes = [
        quota.map(PolicyChange::DefaultQuotaBytes),
        set.default_domain.clone().map(PolicyChange::DefaultDomain),
        set.postmaster
            .clone()
            .map(|address| PolicyChange::Postmaster(Some(address).filter(|address| address != "first"))),
        set.time_zone.clone().map(PolicyChange::TimeZone),
        set.foreign_from.as_deref().map(|rule| match rule {
            "warn" => PolicyChange::ForeignFrom(ForeignFromRule::Warn),
            _ => PolicyChange::ForeignFrom(ForeignFromRule::Refuse),
        }),
        set.send_as_hosts
            .clone()
            .map(|hosts| PolicyChange::SendAsHosts(if hosts == ["none"] { Vec::new() } else { hosts })),
        set.undelete_days.map(PolicyChange::UndeleteDays),
        set.undeliverable_days.map(PolicyChange::UndeliverableDays),
        set.undeliverable_size
            .map(|size| PolicyChange::UndeliverableBytes(size.limit())),
        set.junk_days.map(PolicyChange::JunkDays),
        set.trash_days.map(PolicyChange::TrashDays),
        set.second_factor.as_deref().map(|rule| match rule {
            "optional" => PolicyChange::SecondFactor(SecondFactorRule::Optional),
            "web" => PolicyChange::SecondFactor(SecondFactorRule::Web),
            _ => PolicyChange::SecondFactor(SecondFactorRule::Required),
        }),
        set.password_reset
            .as_deref()
            .map(|switch| PolicyChange::PasswordReset(switch == "on")),
        set.passkeys.as_deref().map(|domain| match domain {
            "off" => PolicyChange::Passkeys(None),
            _ if set.replace_passkey_domain => PolicyChange::ReplacePasskeyDomain(domain.to_owned()),
            _ => PolicyChange::Passkeys(Some(domain.to_owned())),
        }),
    ];
    let changes = changes.into_iter().flatten().collect();
    client.call_any(&SetPolicy { changes }).await?;
    if quota.is_none() {
        return Ok(());
    }
    // The policy has changed for certain, so no later error is reported as an unknown outcome.
    let failures = apply_default_quota(client).await.map_err(|error| {
        anyhow!("the policy is set, and some accounts may not have the new quota; repeat the command: {error:#}")
    })?;
    ensure!(
        failures.is_empty(),
        "the policy is set, and {} accounts did not get the new quota; repeat the command:\n{}",
        failures.len(),
        failures.join("\n")
    );
    Ok(())
}

/// Switches passkeys on in a new cluster, unless they have been on before. Returns why `domain` does not fit its names, if so.
pub(crate) async fn introduce_passkeys(client: &AdminClient, domain: &str) -> Result<Option<String>, CallError> {
    if !level::has_reached(client, Level::PASSKEYS).await? {
        return Ok(None);
    }
    if client.call_any(&GetPolicy {}).await?.passkey_domain.is_some() {
        return Ok(None);
    }
    let changes = vec![PolicyChange::Passkeys(Some(domain.to_owned()))];
    match client.call_any(&SetPolicy { changes }).await {
        Err(error) if error.is_refusal() => Ok(Some(error.to_string())),
        outcome => outcome.map(|_| None),
    }
}

/// Returns a line for each account that did not get the quota.
async fn apply_default_quota(client: &AdminClient) -> anyhow::Result<Vec<String>> {
    let mut failures = Vec::new();
    let mut after = None;
    loop {
        let Some(progress) = client.call_if_known(&ApplyDefaultQuota { after }).await? else {
            return set_each_quota(client).await;
        };
        failures.extend(progress.failures);
        after = progress.next;
        if after.is_none() {
            return Ok(failures);
        }
    }
}

/// Does the work of [`ApplyDefaultQuota`] for nodes that lack that call.
async fn set_each_quota(client: &AdminClient) -> anyhow::Result<Vec<String>> {
    let accounts = account::fetch_accounts(client).await?.into_iter();
    let updates = accounts
        .filter(|account| account.quota_bytes.is_none() && account.state != "creating")
        .map(|account| async move {
            let address = account.addresses.into_iter().next().unwrap_or_default();
            let (quota_bytes, account_name) = (None, address.clone());
            let updates = client.call_any(&SetQuota { address, quota_bytes }).await;
            updates.err().map(|error| format!("{account_name}: {error:#}"))
        });
    let updates = stream::iter(updates).buffer_unordered(QUOTA_UPDATE_CONCURRENCY);
    Ok(updates.filter_map(future::ready).collect().await)
}
