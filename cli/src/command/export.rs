//! `holdfast export`: writes the mail of accounts to Maildir or mbox files, with its numbers.

use std::path::Path;
use std::process::ExitCode;

use admin_api::{AddressBook, CalendarRow};
use mail_model::CollectionKind;
use mail_transfer::{Error, ExportFormat, Progress, Report};

use super::collections::files::{self, directory_name};
use super::transfer::accounts::{Person, ensure_distinct};
use super::transfer::endpoint::RemoteEndpoint;
use super::transfer::exported_rights::export_rights;
use super::transfer::{self, ACCOUNTS_HELP, Jobs, Kind};
use super::{Global, hold};
use crate::admin_client::AdminClient;

/// Write the mail of accounts to files that Dovecot can serve
///
/// Keeps dates, flags, keywords, subscriptions, UIDVALIDITY, UIDs, UIDLs, Sieve scripts, address books, calendars and the
/// rights on folders, and says what the format cannot hold. The accounts stay in use meanwhile.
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
    let client = global.strict_client()?;
    let people = transfer::select_accounts_and_lists(global, &client, std::slice::from_ref(&export.accounts))?;
    ensure_distinct(&people, |person| person.fill(&export.directory))?;
    let format = match export.format {
        Format::Maildir => ExportFormat::Maildir,
        Format::Mbox => ExportFormat::Mbox,
    };
    let only_account = match people.as_slice() {
        [person] => Some(person.address.to_string()),
        _ => None,
    };
    let consequence = "an export lacks the deleted and sent data that a hold keeps; holdfast case reads it";
    hold::note_holds(global, &client, only_account.as_deref(), consequence);
    transfer::run_all(
        global,
        (Kind::Export, false),
        (&people, &export.jobs),
        async |person, progress| {
            let directory = person
                .fill(&export.directory)
                .map_err(|error| Error::Permanent(error.to_string()))?;
            let directory = Path::new(&directory);
            if export.superseded_in.is_none() {
                return export_account(&client, person, (directory, format), progress).await;
            }
            let copy = RemoteEndpoint::new(&client, &person.address).of_superseded_copy(export.superseded_in);
            let mut report = mail_transfer::export(&copy, directory, format, progress).await?;
            let left_out = "the Sieve scripts, address books and calendars of a superseded copy are not exported";
            report.notes.push(left_out.to_owned());
            Ok(report)
        },
    )
}

/// Writes the mail, its rights, the Sieve scripts, the address books and the calendars of one account.
pub(super) async fn export_account(
    client: &AdminClient,
    person: &Person,
    (directory, format): (&Path, ExportFormat),
    progress: &Progress,
) -> Result<Report, Error> {
    let account = RemoteEndpoint::new(client, &person.address);
    let mut report = mail_transfer::export(&account, directory, format, progress).await?;
    // Under any other name, Dovecot would list such a directory as a folder.
    let prefix = match format {
        ExportFormat::Maildir => "",
        ExportFormat::Mbox => ".",
    };
    let names = [
        "sieve",
        directory_name(CollectionKind::Books),
        directory_name(CollectionKind::Calendars),
    ];
    let [scripts, contacts, calendars] = names.map(|name| directory.join(format!("{prefix}{name}")));
    export_rights(client, person, (directory, format), &mut report).await?;
    let notes = &mut report.notes;
    notes.extend(super::sieve::files::export(client, &person.address.to_string(), &scripts).await?);
    notes.extend(Box::pin(files::export::<AddressBook>(client, person, &contacts)).await?);
    notes.extend(Box::pin(files::export::<CalendarRow>(client, person, &calendars)).await?);
    Ok(report)
}
