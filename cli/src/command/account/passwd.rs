//! `holdfast account passwd`: sets a password, and lists what a new password does not undo.

use std::process::ExitCode;

use admin_api::{AccountItem, AccountSettings, SetPassword};
use anyhow::Context;
use serde::Serialize;

use super::password::PasswordSource;
use super::{call_for_account, items, settings};
use crate::admin_client::AdminClient;
use crate::command::{Changed, Global, note};
use crate::exit::NEEDS_ATTENTION;
use crate::{output, shell};

/// The kinds of items that act for an account, or guard it, whatever its password.
const REMAINING_KINDS: [&str; 11] = [
    "passkey",
    "ssh_key",
    "second_factor",
    "calendar_link",
    "scheduled_mail",
    "queued_mail",
    "admin_forwarding",
    "own_forwarding",
    "script",
    "vacation",
    "identity",
];

#[derive(Serialize)]
struct PasswordSet<'a> {
    #[serde(flatten)]
    changed: Changed<'a>,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    remaining: &'a [AccountItem],
}

pub(super) fn run(
    global: &Global,
    client: &AdminClient,
    address: &str,
    password: &PasswordSource,
    must_change: bool,
) -> anyhow::Result<ExitCode> {
    let call = SetPassword {
        address: address.to_owned(),
        password: password.read(client.config(), address)?,
    };
    call_for_account(global, client, &call)?;
    let settings = AccountSettings {
        must_change: must_change.then_some(true),
        ..AccountSettings::default()
    };
    settings::change(global, client, address, settings)
        .context("the password is set, but --must-change-password could not be applied")?;
    let (remaining, status) = if global.quiet && !global.json {
        (Vec::new(), ExitCode::SUCCESS)
    } else {
        global.block_on(fetch_remaining(client, address))?
    };
    let (what, done) = (address, "password set");
    let report = PasswordSet {
        changed: Changed { what, done },
        remaining: &remaining,
    };
    global.report_done(&format!("{address} has a new password"), &report)?;
    if !global.json && !remaining.is_empty() {
        for item in &remaining {
            let line = format!(
                "unchanged: {} {}: {}",
                items::kind_cell(&item.kind).text,
                item.name,
                item.detail
            );
            note(&output::escaped(&line).replace('\n', " "));
        }
        note(&format!(
            "if the old password was stolen, run holdfast account secure {}",
            shell::quote(address)
        ));
    }
    Ok(status)
}

/// Returns the items with the exit status. The password is set by now, so a failure is no error, but needs attention.
async fn fetch_remaining(client: &AdminClient, address: &str) -> (Vec<AccountItem>, ExitCode) {
    let mut reply = match items::fetch(client, address).await {
        Ok(reply) => reply.unwrap_or_default(),
        Err(error) => {
            note(&format!("failed to list the settings that stay: {error}"));
            return (Vec::new(), NEEDS_ATTENTION.into());
        }
    };
    let is_relevant = |kind: &str| REMAINING_KINDS.contains(&kind);
    reply.missing_kinds.retain(|missing| is_relevant(&missing.kind));
    reply.items.retain(|item| is_relevant(&item.kind));
    (reply.items, items::report_missing(&reply.missing_kinds))
}
