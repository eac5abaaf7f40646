//! `holdfast-node --check-backup`, which `holdfast backup check --key` runs: replays the latest state of each group, checks it as
//! `holdfast check` does, and reads every body that it refers to. It needs no cluster.

use std::path::Path;
use std::sync::Arc;

use anyhow::Context;
use backup_archive::destination::{Credential, connect};
use backup_archive::{Archive, Reader};
use cluster_config::admin::{BackupCheckInput, BackupCheckOutput};
use cluster_directory::Directory;
use mail_model::GroupId;
use mailstore::{Mailstore, Rejection};
use shelf::SharedPool;

use super::inventory::{DirectoryAccounts, directory_accounts};
use super::limits::REPLAY_CACHE_BYTES;
use super::missing::lost_bodies;
use super::offline::run_with_scratch_dir;
use super::{Past, PastGroup};

/// Checks an archive. The rows are stored in the temporary directory meanwhile. Blocks.
///
/// # Errors
/// The archive cannot be opened, or its storage or the scratch directory fails. Damage to the archive is in the report.
pub fn check_by_replay(input: &BackupCheckInput) -> anyhow::Result<BackupCheckOutput> {
    run_with_scratch_dir(async |scratch| check(input, scratch).await)
}

async fn check(input: &BackupCheckInput, scratch: &Path) -> anyhow::Result<BackupCheckOutput> {
    let credential = input.archive.place_password.as_ref();
    let credential = credential.map(|text| serde_json::from_str::<Credential>(&text.0).ok());
    let credential = credential.flatten().unwrap_or_default();
    let archive = Archive::open(connect(&input.archive.place.parse()?, &credential)?).await?;
    let mut groups = archive.groups().await?;
    let reader = Reader::new(archive, input.key_password.0.parse()?)?;
    let pool = SharedPool::new(1, REPLAY_CACHE_BYTES)?;
    let open = async |group, report: &mut BackupCheckOutput| match PastGroup::open(
        &reader,
        (group, u64::MAX),
        crate::Loading::Whole,
        (scratch, &pool),
        |_, _| (),
    )
    .await
    {
        Ok(past) => anyhow::Ok(Some(Arc::new(past))),
        Err(error) if error.is_archive_fault() => {
            report
                .findings
                .push(format!("group {group} cannot be restored: {error}"));
            Ok(None)
        }
        Err(error) => Err(error).with_context(|| format!("replay group {group} in {}", scratch.display())),
    };
    let mut report = BackupCheckOutput::default();
    let accounts = match open(GroupId::SYSTEM, &mut report).await? {
        Some(past) => directory_accounts(&Directory::new(Arc::new(Past::new([past])))).await?,
        None => DirectoryAccounts::new(),
    };
    groups.extend(accounts.values().map(|account| account.group));
    groups.sort_unstable();
    groups.dedup();
    for group in groups.into_iter().filter(|group| *group != GroupId::SYSTEM) {
        if let Some(past) = open(group, &mut report).await? {
            let (loss, _) = Box::pin(lost_bodies(group, &past, &accounts)).await?;
            if loss.missing_pieces > 0 {
                let text = format!("group {group} lacks pieces of message bodies: {}", loss.missing_pieces);
                report.findings.extend([text].into_iter().chain(loss.unreadable));
            }
            check_rows(group, past, &accounts, &mut report).await?;
        }
    }
    Ok(report)
}

async fn check_rows(
    group: GroupId,
    past: Arc<PastGroup>,
    accounts: &DirectoryAccounts,
    report: &mut BackupCheckOutput,
) -> anyhow::Result<()> {
    let store = Mailstore::of_backup(Arc::new(Past::new([past])));
    for (id, account) in accounts
        .iter()
        .filter(|(_, account)| account.group == group && !account.is_removed)
    {
        let checked = match store.account(*id, group).check().await {
            // The archive may hold a later state of the directory than of this group.
            Err(error) if error.rejection() == Some(Rejection::NoSuchAccount) => continue,
            checked => checked?,
        };
        report.accounts += 1;
        report.messages += checked.messages;
        let address = &account.address;
        let findings = checked.findings.iter();
        report
            .findings
            .extend(findings.map(|text| format!("{address}: {text}")));
    }
    let findings = store.check_bodies(group).await?.findings.into_iter();
    report
        .findings
        .extend(findings.map(|text| format!("group {group}: {text}")));
    Ok(())
}
