//! `holdfast sign-in`: a link that opens the administrator's part of the service page.

use std::time::UNIX_EPOCH;

use anyhow::Context;
use cluster_config::limits::SIGN_IN_TOKEN_MINUTES_MAX;
use serde_json::json;

use super::Global;
use crate::{admin_client, output};

/// Print a link that shows nodes, shelves, groups and queues in a browser
///
/// Anyone with the link has read-only access to that page, on any node, until the link expires. The link is signed with your
/// administrator key; no node is contacted.
#[derive(clap::Args)]
#[command(after_help = "Examples:\n  holdfast sign-in\n  holdfast sign-in --minutes 480")]
pub(super) struct SignIn {
    /// Minutes for which the link is valid, up to 720
    #[arg(long, default_value_t = 30, value_parser = clap::value_parser!(u64).range(1..=SIGN_IN_TOKEN_MINUTES_MAX))]
    minutes: u64,
}

pub(super) fn run(global: &Global, sign_in: &SignIn) -> anyhow::Result<()> {
    let config = global.cluster()?;
    let origin = config.page_origin();
    let origin = origin.context("no node serves the page: set web = true in [service] of the cluster file")?;
    let expires_s = UNIX_EPOCH.elapsed()?.as_secs() + sign_in.minutes * 60;
    let (credentials, _) = admin_client::credentials(&config)?;
    let token = credentials.sign_in_token(expires_s)?;
    let link = format!("{origin}/admin/sign-in?pass={token}");
    if global.json {
        output::json(&json!({ "link": link, "until_ms": expires_s * 1_000 }))
    } else {
        Ok(output::line(&link)?)
    }
}
