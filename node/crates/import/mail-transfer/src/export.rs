//! Writes an account to mailbox files, with its UIDVALIDITY, UIDs and UIDLs.
//!
//! Invariant: every message that the account had when the export began is written, or reported as missing.

use std::collections::BTreeSet;
use std::path::Path;

use mail_files::{ExportFormat, Exporter, FolderWriter};
use mail_model::Uid;
use tokio::task::spawn_blocking;

use crate::account::{Account, Endpoint};
use crate::error::Error;
use crate::progress::Progress;
use crate::protocol::{Folder, Message};
use crate::report::{FolderReport, Report};
use crate::source::{damaged, uid_next, vanished};

/// Exports all folders into the directory `path`, which must be empty or new.
///
/// # Errors
/// If the account cannot be read, or the files cannot be written. The directory is then incomplete.
pub async fn export(
    endpoint: &dyn Endpoint,
    path: &Path,
    format: ExportFormat,
    progress: &Progress,
) -> Result<Report, Error> {
    let (account, description) = Account::open(endpoint).await?;
    progress.restart(description.folders.iter().map(|folder| folder.bytes).sum());
    let write_error = |error| write_error(path, &error);
    let (mut exporter, mut report) = (Exporter::create(path, format).map_err(write_error)?, Report::default());
    for folder in &description.folders {
        let mut page = account.read(folder.id, Uid::MIN).await?;
        let writer = exporter.folder(&folder.name, folder.uid_validity, uid_next(folder), &page.keywords);
        let (mut writer, mut folder_report) = (writer.map_err(write_error)?, begin_report(folder));
        let mut seen = 0;
        loop {
            page.items
                .retain(|message| u64::from(message.entry.uid.get()) < folder.uid_next);
            seen += page.items.len() + page.unreadable.len();
            for message in &page.items {
                progress.count_message(message.bytes.len());
                folder_report.count_message(&message.bytes);
            }
            page.unreadable
                .iter()
                .for_each(|uid| report.record(damaged(folder, *uid)));
            let writing = spawn_blocking(move || write_messages(writer, &page.items));
            let next = match page.next {
                Some(from) => Some(account.read(folder.id, from).await?),
                None => None,
            };
            writer = writing.await?.map_err(write_error)?;
            let Some(next) = next else { break };
            page = next;
        }
        report
            .notes
            .extend(spawn_blocking(move || writer.finish()).await?.map_err(write_error)?);
        vanished(folder, seen)
            .into_iter()
            .for_each(|problem| report.record(problem));
        folder_report.added = folder_report.messages;
        folder_report.end(uid_next(folder).get());
        report.folders.push(folder_report);
    }
    let names = BTreeSet::from_iter(description.folders.iter().map(|folder| folder.name.as_str()));
    let ancestors = names
        .iter()
        .flat_map(|name| name.match_indices('/').map(|(end, _)| &name[..end]));
    let parents = BTreeSet::from_iter(
        ancestors.filter(|name| format == ExportFormat::Mbox && *name != "INBOX" && names.contains(name)),
    );
    for name in parents {
        report.note(format!(
            "{name}: it has subfolders, so its file is {name}.mbox; an import restores the name"
        ));
    }
    let finishing = spawn_blocking(move || exporter.finish(&description.subscriptions));
    report.notes.extend(finishing.await?.map_err(write_error)?);
    Ok(report)
}

fn begin_report(folder: &Folder) -> FolderReport {
    let mut report = FolderReport::new(folder.name.as_str(), folder.name.as_str());
    (report.uid_validity, report.has_source_numbers) = (Some(folder.uid_validity.get()), true);
    report
}

fn write_messages(mut writer: FolderWriter, messages: &[Message]) -> std::io::Result<FolderWriter> {
    for Message { entry, uidl, bytes } in messages {
        writer.add(entry.uid, &entry.flags, entry.date, uidl.as_deref(), &mut &bytes[..])?;
    }
    Ok(writer)
}

fn write_error(path: &Path, error: &std::io::Error) -> Error {
    Error::Permanent(format!("failed to write to {}: {error}", path.display()))
}
