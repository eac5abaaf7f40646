//! `holdfast export`: writes the mail of accounts to Maildir or mbox files, with its numbers.

use std::path::Path;
use std::process::ExitCode;

use mail_transfer::{Error, ExportFormat};

use super::Global;
use super::transfer::accounts::ensure_distinct;
use super::transfer::endpoint::RemoteEndpoint;
use super::transfer::{self, ACCOUNTS_HELP, Jobs, Kind};
use crate::admin_client::AdminClient;

/// Write the mail of accounts to files that Dovecot can serve
///
/// Keeps dates, flags, keywords, subscriptions, UIDVALIDITY, UIDs, UIDLs, Sieve scripts and address books, and says what the format
/// cannot hold. The accounts stay in use meanwhile.
#[derive(clap::Args)]
#[command(after_help = format!("Examples:\n  holdfast export ann@example.org Maildir\n  \
holdfast export '*' 'export/{{address}}' --format mbox\n\n{ACCOUNTS_HELP}\n\n\
Exits with status 3 if any mail is missing."))]
pub(super) struct Export {
    /// The accounts
    accounts: String,
    /// A directory that is empty or does not exist
    directory: String,
    /// The format of the files
    #[arg(long, default_value = "maildir", ignore_case = true)]
    format: Format,
    /// Read the copy that this group keeps since a restore or recovery; holdfast account move --superseded lists them
    #[arg(long, value_name = "GROUP")]
    superseded_in: Option<u32>,
    #[command(flatten)]
    jobs: Jobs,
}

#[derive(Clone, Copy, clap::ValueEnum)]
enum Format {
    Maildir,
    Mbox,
}

pub(super) fn run(global: &Global, export: &Export) -> anyhow::Result<ExitCode> {
    let client = AdminClient::new(global.cluster()?)?;
    let people = transfer::select_accounts_and_lists(global, &client, std::slice::from_ref(&export.accounts))?;
    ensure_distinct(&people, |person| person.fill(&export.directory))?;
    let format = match export.format {
        Format::Maildir => ExportFormat::Maildir,
        Format::Mbox => ExportFormat::Mbox,
    };
    transfer::run_all(
        global,
        (Kind::Export, false),
        (&people, &export.jobs),
        async |person, progress| {
            let directory = person
                .fill(&export.directory)
                .map_err(|error| Error::Permanent(error.to_string()))?;
            let mut report = mail_transfer::export(
                &RemoteEndpoint::new(&client, &person.address).of_superseded_copy(export.superseded_in),
                Path::new(&directory),
                format,
                progress,
            )
            .await?;
            if export.superseded_in.is_some() {
                let left_out = "the Sieve scripts and address books of a superseded copy are not exported";
                report.notes.extend([left_out.to_owned()]);
                return Ok(report);
            }
            // Under any other name, Dovecot would list such a directory as a folder.
            let [scripts, contacts] = match export.format {
                Format::Maildir => ["sieve", "contacts"],
                Format::Mbox => [".sieve", ".contacts"],
            }
            .map(|name| Path::new(&directory).join(name));
            report
                .notes
                .extend(super::sieve::files::export(&client, &person.address.to_string(), &scripts).await?);
            report
                .notes
                .extend(super::contacts::files::export(&client, person, &contacts).await?);
            Ok(report)
        },
    )
}
