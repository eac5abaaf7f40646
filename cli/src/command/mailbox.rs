//! `holdfast mailbox`: the mailboxes of an account.

use clap::Subcommand;
use cluster_config::admin::{ListMailboxes, MailboxRow};

use super::{Global, account};
use crate::admin_client::AdminClient;
use crate::output::{self, Cell, Rows};

/// Show the mailboxes (folders) of an account
#[derive(Subcommand)]
#[command(after_help = "Example:\n  holdfast mailbox list ann@example.org")]
pub(super) enum Mailbox {
    /// List the mailboxes of an account, with their sizes and numbers of messages
    #[command(after_help = "Example:\n  holdfast mailbox list ann@example.org\n\n\
        Messages marked as deleted count for the quota until a mail program expunges them.\n\
        Many mail programs hide a mailbox that is not subscribed.")]
    List {
        /// An address of the account
        address: String,
    },
}

pub(super) fn run(global: &Global, Mailbox::List { address }: &Mailbox) -> anyhow::Result<()> {
    let client = AdminClient::new(global.cluster()?)?;
    let address = address.clone();
    let mailboxes = account::ask(global, &client, &ListMailboxes { address })?;
    if global.json {
        return output::json(&mailboxes);
    }
    Ok(output::rows(&Rows {
        kind: None,
        header: &["MAILBOX", "SIZE", "MESSAGES", "UNSEEN", "DELETED", "SUBSCRIBED", "USE"],
        rows: &mailboxes.iter().map(row).collect::<Vec<_>>(),
        none: "the account has no mailbox",
    })?)
}

fn row(mailbox: &MailboxRow) -> Vec<Cell> {
    let fields = [
        mailbox.name.clone(),
        output::bytes(mailbox.bytes),
        mailbox.messages.to_string(),
        mailbox.unseen.to_string(),
        mailbox.deleted.to_string(),
        if mailbox.is_subscribed { "yes" } else { "no" }.to_owned(),
        mailbox.special_use.clone().unwrap_or_default(),
    ];
    fields.map(Cell::from).into()
}
