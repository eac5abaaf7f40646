//! `holdfast mailbox`: the mailboxes of an account.

pub(super) mod deleted;
mod merge;

use std::process::ExitCode;

use admin_api::{ListMailboxes, MailboxRow, SetSpecialUse};
use clap::Subcommand;
use mail_model::SpecialUse;

use super::{Changed, Global, account};
use crate::admin_client::AdminClient;
use crate::output::{self, Cell, Rows};

/// Show the mailboxes (folders) of an account, set their special uses, restore deleted mail, and merge mail into them
#[derive(Subcommand)]
#[command(after_help = "Example:\n  holdfast mailbox list ann@example.org")]
pub(super) enum Mailbox {
    /// List the mailboxes of an account, with their sizes and numbers of messages
    #[command(after_help = "Example:\n  holdfast mailbox list ann@example.org\n\n\
        Messages marked as deleted count for the quota until a mail client expunges them.\n\
        Many mail clients hide a mailbox that is not subscribed.")]
    List {
        /// An address of the account
        address: String,
    },
    /// Choose the mailbox in which mail clients keep drafts, sent mail, junk, deleted mail or the archive
    #[command(
        after_help = "Examples:\n  holdfast mailbox use ann@example.org sent 'Sent Items'\n  \
        holdfast mailbox use ann@example.org sent --by-name\n\n\
        Each use has one mailbox, and a mailbox may have several uses. No mailbox below Trash has one.\n\
        Without a choice the name decides: Sent, else a usual name such as Sent Items or Gesendet.\n\
        No message is moved. Mail clients notice the change when they next list the mailboxes."
    )]
    Use {
        /// An address of the account
        address: String,
        /// What the mailbox is for
        #[arg(value_name = "USE", ignore_case = true, value_parser = SpecialUse::DEFAULTS.map(SpecialUse::mailbox))]
        special: String,
        /// The name of the mailbox, as `mailbox list` shows it
        #[arg(required_unless_present = "by_name")]
        mailbox: Option<String>,
        /// Clear the choice, and select the mailbox by its name
        #[arg(long, conflicts_with = "mailbox")]
        by_name: bool,
    },
    Deleted(deleted::Deleted),
    Undelete(deleted::Undelete),
    Forget(deleted::Forget),
    Merge(Box<merge::Merge>),
}

pub(super) fn run(global: &Global, command: &Mailbox) -> anyhow::Result<ExitCode> {
    let client = global.strict_client()?;
    match command {
        Mailbox::List { address } => list(global, &client, address.clone())?,
        Mailbox::Use {
            address,
            special,
            mailbox,
            ..
        } => set_special_use(global, &client, address, special, mailbox.as_deref())?,
        Mailbox::Deleted(arguments) => deleted::list(global, &client, arguments)?,
        Mailbox::Undelete(arguments) => return deleted::undelete(global, &client, arguments),
        Mailbox::Forget(arguments) => return deleted::forget(global, &client, arguments),
        Mailbox::Merge(arguments) => return merge::run(global, &client, arguments),
    }
    Ok(ExitCode::SUCCESS)
}

fn set_special_use(
    global: &Global,
    client: &AdminClient,
    address: &str,
    special_use: &str,
    mailbox: Option<&str>,
) -> anyhow::Result<()> {
    let call = SetSpecialUse {
        address: address.to_owned(),
        special_use: format!("\\{special_use}"),
        mailbox: mailbox.map(str::to_owned),
    };
    let answer = global.block_on(client.call_any(&call))?;
    answer.map_err(|error| error.with_advice("holdfast mailbox list shows the mailboxes of an account"))?;
    let text = match mailbox {
        Some(name) => format!("{address} uses {name} as the {special_use} mailbox"),
        None => format!("{address} gets the {special_use} mailbox by its name"),
    };
    global.report_done(
        &text,
        &Changed {
            what: address,
            done: "use set",
        },
    )
}

fn list(global: &Global, client: &AdminClient, address: String) -> anyhow::Result<()> {
    let mut mailboxes = account::call_for_account(global, client, &ListMailboxes { address })?;
    for mailbox in mailboxes.iter_mut().filter(|mailbox| mailbox.special_uses.is_empty()) {
        mailbox.special_uses.extend(mailbox.special_use.clone());
    }
    if global.json {
        return output::json(&mailboxes);
    }
    Ok(output::rows(&Rows {
        kind: None,
        header: &["MAILBOX", "SIZE", "MESSAGES", "UNSEEN", "DELETED", "SUBSCRIBED", "USE"],
        rows: &mailboxes.iter().map(row).collect::<Vec<_>>(),
        empty_text: "the account has no mailbox",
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
        mailbox.special_uses.join(" "),
    ];
    fields.map(Cell::from).into()
}
