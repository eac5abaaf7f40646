//! `holdfast calendar publish` and `unpublish`: the secret links by which anybody can read a calendar.

use admin_api::{PublishCalendar, RevokeCalendarLinks};
use anyhow::ensure;
use clap::ArgGroup;
use serde_json::json;

use crate::admin_client::AdminClient;
use crate::command::account::call_for_account;
use crate::command::mailbox::deleted::counted;
use crate::command::{Global, note};
use crate::{output, shell};

/// Create a secret link by which anybody can read a calendar of a room or a shared account
#[derive(clap::Args)]
#[command(after_help = "Examples:\n  holdfast calendar publish room4@example.org\n  \
    holdfast calendar publish office@example.org --calendar Seminars --details\n\n\
    The link is shown only once. People publish their own calendars in webmail.")]
pub(in crate::command) struct Publish {
    /// An address of the account
    address: String,
    /// The calendar [default: the account's first]
    #[arg(long, value_name = "TITLE")]
    calendar: Option<String>,
    /// Show the events, and not only when the calendar is busy
    #[arg(long)]
    details: bool,
}

/// Revoke the secret links to the calendars of an account
#[derive(clap::Args)]
#[command(
    group(ArgGroup::new("which").args(["link", "calendar", "all"]).required(true)),
    after_help = "Examples:\n  holdfast calendar unpublish ann@example.org --link 3fa85f6457174562\n  \
    holdfast calendar unpublish ann@example.org --all\n\n\
    It fails if no link matches."
)]
pub(in crate::command) struct Unpublish {
    /// An address of the account
    address: String,
    /// The link with this ID, which holdfast account show lists
    #[arg(long, value_name = "ID")]
    link: Option<String>,
    /// All links to this calendar
    #[arg(long, value_name = "TITLE")]
    calendar: Option<String>,
    /// All links to all its calendars
    #[arg(long)]
    all: bool,
}

pub(super) fn publish(global: &Global, client: &AdminClient, publish: &Publish) -> anyhow::Result<()> {
    let call = PublishCalendar {
        account: publish.address.clone(),
        calendar: publish.calendar.clone(),
        shows_details: publish.details,
    };
    let reply = call_for_account(global, client, &call)?;
    if global.json {
        return output::json(&reply);
    }
    output::line(&reply.url)?;
    if !global.quiet {
        let (address, id) = (shell::quote(&publish.address), &reply.id);
        note(&format!(
            "the link is shown only this once; to revoke it: holdfast calendar unpublish {address} --link {id}"
        ));
    }
    Ok(())
}

pub(super) fn unpublish(global: &Global, client: &AdminClient, unpublish: &Unpublish) -> anyhow::Result<()> {
    let call = RevokeCalendarLinks {
        account: unpublish.address.clone(),
        calendar: unpublish.calendar.clone(),
        link: unpublish.link.clone(),
    };
    let (links, address) = (call_for_account(global, client, &call)?, &unpublish.address);
    ensure!(
        links > 0,
        "no link matches, and nothing changed: holdfast account show {} lists them",
        shell::quote(address)
    );
    let text = format!("revoked {} of {address}", counted(links as u64, "link"));
    global.report_done(&text, &json!({ "what": address, "done": "revoked", "links": links }))
}
