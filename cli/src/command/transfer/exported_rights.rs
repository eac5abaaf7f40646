//! Writes the grants on folders into an export, as Dovecot's files, and names all other access.

use std::collections::BTreeMap;
use std::path::Path;

use admin_api::{AccessRow, CollectionName, GetShares, GranteeName};
use mail_model::{AclGrantee, MailboxName, NamedGrant, SendRight};
use mail_transfer::source::Problem;
use mail_transfer::{Error, ExportFormat, Report, write_maildir_acl};

use super::accounts::Person;
use super::endpoint::from_call_error;
use crate::admin_client::AdminClient;

/// `report` is that of the finished export of the mail.
pub(in crate::command) async fn export_rights(
    client: &AdminClient,
    person: &Person,
    (directory, format): (&Path, ExportFormat),
    report: &mut Report,
) -> Result<(), Error> {
    let address = person.address.to_string();
    let shares = match client.call_with_retries(&GetShares::of(&address)).await {
        // Neither a mailing list nor a cluster of an earlier level has shares.
        Err(error) if error.is_refusal() || error.is_unknown_call() => return Ok(()),
        shares => shares.map_err(|error| from_call_error(&error))?,
    };
    if shares.unavailable.contains(&shares.address) {
        let text = "the rights on folders could not be read; repeat the command";
        report.record(Problem::Missing(text.to_owned()));
    }
    let mut folders = BTreeMap::<MailboxName, Vec<NamedGrant>>::new();
    let is_in_force = |row: &&AccessRow| !row.is_expired && (!row.rights.is_empty() || row.send != SendRight::None);
    for row in shares.given.iter().filter(is_in_force) {
        match written_folder(row, report).filter(|_| format == ExportFormat::Maildir) {
            Some(name) => folders.entry(name).or_default().push(named_grant(row)),
            None => report.record(Problem::Note(describe(row))),
        }
    }
    for (name, grants) in &folders {
        write_maildir_acl(directory, name, grants)
            .map_err(|error| Error::Permanent(format!("write the rights of {name}: {error}")))?;
    }
    if !folders.is_empty() {
        let text = format!("folders whose rights are in a file dovecot-acl: {}", folders.len());
        report.record(Problem::Note(text));
    }
    Ok(())
}

/// The exported folder that a row is about. A file has no end date, so access that has one is not written.
fn written_folder(row: &AccessRow, report: &Report) -> Option<MailboxName> {
    let Some(CollectionName::Folder(name)) = &row.collection else {
        return None;
    };
    let is_written = row.end_date.is_none() && report.folders.iter().any(|folder| folder.name == *name);
    MailboxName::new(name).ok().filter(|_| is_written)
}

fn named_grant(row: &AccessRow) -> NamedGrant {
    let grantee = match &row.grantee {
        GranteeName::Account(address) => AclGrantee::User(address.clone()),
        GranteeName::Team(name) => AclGrantee::Group(name.clone()),
        GranteeName::Everyone => AclGrantee::Everyone,
    };
    NamedGrant {
        grantee,
        rights: row.rights,
    }
}

fn describe(row: &AccessRow) -> String {
    let AccessRow { grantee, rights, .. } = row;
    let what = row
        .collection
        .as_ref()
        .map_or_else(|| "whole account".to_owned(), ToString::to_string);
    let rights = rights
        .preset()
        .map_or_else(|| format!("{:?}", rights.to_string()), str::to_owned);
    let send = match row.send {
        SendRight::None => "",
        SendRight::OnBehalf => ", may send on behalf",
        SendRight::As => ", may send as",
    };
    let end = row
        .end_date
        .as_ref()
        .map(|date| format!(", until {date}"))
        .unwrap_or_default();
    format!("access that the files do not hold: {grantee} has {rights} on the {what}{send}{end}")
}
