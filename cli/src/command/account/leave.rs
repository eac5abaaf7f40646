//! `holdfast account leave`: closes the account of a person who leaves, and hands the mail to a colleague.

use std::process::ExitCode;

use admin_api::{AccountRow, EventReport, GetShares, LeaveAccount, MissingKind, PreviewLeave, StepEffect, StepRow};
use mail_model::{Address, MailboxName};
use mail_transfer::{CopyOptions, FolderMap, Progress};

use super::{call_for_account, find, steps};
use crate::admin_client::AdminClient;
use crate::command::transfer::accounts::Person;
use crate::command::transfer::show_findings;
use crate::command::transfer::source::Sources;
use crate::command::{Changed, Global};

/// The kind of the step that copies the existing mail.
const MAIL_KIND: &str = "mail";

/// Close the account of a person who leaves: lock it, end its forwarding and roles, and set an automatic reply
///
/// Sessions, app passwords and SSH keys end. A Sieve script that redirects mail, notifies or replies is deactivated. The account keeps its mail and its
/// addresses, and new mail still arrives, until holdfast account remove.
#[derive(clap::Args)]
#[command(after_help = "Examples:\n  holdfast account leave dora@example.org --dry-run\n  \
    holdfast account leave dora@example.org --to carl@example.org --into Dora\n  \
    holdfast account leave dora@example.org --hand-over carl@example.org --until 2030-03-31\n  \
    holdfast account leave dora@example.org --reply 'Dora has left. Please write to office@example.org.'\n\n\
    Exits with status 3 if it is done in part. Repeat it with the same options to do the rest: each run replaces the reply and \
    the colleague.")]
pub(in crate::command) struct Leave {
    /// An address of the account
    address: String,
    /// The text of the automatic reply [default: says that the person has left, and names the colleague]
    #[arg(long, value_name = "TEXT")]
    reply: Option<String>,
    /// Send no automatic reply, and switch off one that is on
    #[arg(long, conflicts_with = "reply")]
    no_reply: bool,
    /// Forward new mail to this account, too
    #[arg(long, value_name = "COLLEAGUE")]
    to: Option<String>,
    /// Also copy all existing mail below this folder of the colleague, and compare the copy
    #[arg(long, value_name = "FOLDER", requires = "to", value_parser = MailboxName::new)]
    into: Option<MailboxName>,
    /// Let this person open the mailbox with their own password, and file and delete its mail; holdfast shared revoke ends that
    #[arg(long, value_name = "SUCCESSOR")]
    hand_over: Option<String>,
    /// The last day of that access, such as 2026-03-31
    #[arg(long, value_name = "DAY", requires = "hand_over")]
    until: Option<String>,
    /// Show the steps, and change nothing
    #[arg(long)]
    dry_run: bool,
}

pub(super) fn run(global: &Global, client: &AdminClient, leave: &Leave) -> anyhow::Result<ExitCode> {
    let address = leave.address.as_str();
    let reply = match &leave.reply {
        None if !leave.no_reply => Some(default_reply(&find(global, client, address)?, leave)),
        text => text.clone(),
    };
    if leave.hand_over.is_some() {
        // An older node would ignore the successor. This call fails there, and says why.
        global.block_on(client.call_any(&GetShares::of(address)))??;
    }
    let call = LeaveAccount {
        address: address.to_owned(),
        reply,
        colleague: leave.to.clone(),
        successor: leave.hand_over.clone(),
        successor_end_date: leave.until.clone(),
    };
    let mut report = if leave.dry_run {
        call_for_account(global, client, &PreviewLeave(call))?
    } else {
        global.block_on(client.call_any(&call))??
    };
    let is_blocked = report.steps.iter().any(|step| step.effect == StepEffect::Blocker);
    if let Some(target) = leave.to.as_deref().zip(leave.into.as_ref()).filter(|_| !is_blocked) {
        copy_mail(global, client, leave, target, &mut report)?;
    }
    if leave.dry_run {
        return steps::print_preview(global, address, &report);
    }
    let text = format!("{address} is closed, and still takes mail; holdfast account remove frees its addresses");
    let (what, done) = (address, "left");
    steps::print_result(global, Changed { what, done }, &text, &report)
}

fn default_reply(account: &AccountRow, leave: &Leave) -> String {
    let name = account.details.name.as_deref().unwrap_or("The owner of this address");
    match (&leave.to, &leave.hand_over) {
        (Some(colleague), _) => {
            format!("{name} has left. Your message was forwarded to {colleague}. Please use that address from now on.")
        }
        (None, Some(successor)) => format!("{name} has left. Please write to {successor} from now on."),
        (None, None) => {
            format!("{name} has left, and nobody reads mail to this address. Your message was not forwarded.")
        }
    }
}

/// Copies the mail as `mailbox merge --into` does, and adds the outcome to `report`.
fn copy_mail(
    global: &Global,
    client: &AdminClient,
    leave: &Leave,
    (colleague, folder): (&str, &MailboxName),
    report: &mut EventReport,
) -> anyhow::Result<()> {
    let options = CopyOptions {
        is_dry_run: leave.dry_run,
        map: FolderMap {
            into: Some(folder.clone()),
            ..FolderMap::default()
        },
        ..CopyOptions::default()
    };
    let (source, target) = (Sources::Account(&leave.address), Person::from(Address::new(colleague)?));
    let progress = Progress::default();
    let outcome = global.block_on(Box::pin(source.copy(client, &target, &options, &progress)))?;
    let mut text = format!("copy the mail to the folder {folder} of {colleague}");
    let error = match outcome {
        Ok(copied) => {
            show_findings(colleague, &copied.notes, (&copied.missing, copied.missing_count));
            let (read, added) = (copied.sum(|folder| folder.messages), copied.sum(|folder| folder.added));
            text += &format!(" (messages: {read}, new there: {added})");
            (copied.missing_count > 0).then(|| format!("messages or folders missing: {}", copied.missing_count))
        }
        Err(error) => Some(error.to_string()),
    };
    let kind = MAIL_KIND.to_owned();
    match error {
        Some(error) if leave.dry_run => report.missing_kinds.push(MissingKind { kind, error }),
        error => report.steps.push(StepRow {
            kind,
            effect: StepEffect::Change,
            text,
            error,
        }),
    }
    Ok(())
}
