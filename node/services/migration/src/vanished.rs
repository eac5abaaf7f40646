//! Folders that the old server had, and no longer lists. It is asked for them by name, and a hidden folder keeps those that are gone.

use mail_model::MailboxName;
use mail_transfer::source::LiveSource;
use mail_transfer::{BackupFolder, Error};
use mailstore::front::Freshness;

use crate::endpoint::LocalEndpoint;
use crate::limits::LOST_MAIL_LIFETIME_MS;
use crate::old_server::temporary;

/// How the name of the hidden folder begins.
const BACKUP_PREFIX: &str = "Before switch ";

/// Tells the source which folders were copied from it.
pub(crate) async fn expect_copied_folders(source: &mut dyn LiveSource, endpoint: &LocalEndpoint) -> Result<(), Error> {
    let folders = endpoint.describe().await.map_err(temporary)?.folders;
    let copies = folders.iter().filter(|folder| folder.is_imported);
    let names = copies.map(|copy| copy.name.leaves().map(str::to_owned).collect());
    source.expect_folders(names.collect());
    Ok(())
}

/// A new hidden folder. Its name has no dot or colon, which some mail clients take for a separator.
pub(crate) fn backup_folder() -> Result<BackupFolder, Error> {
    let name = format!("{BACKUP_PREFIX}{}", jiff::Timestamp::now().strftime("%Y-%m-%d %H%M%S"));
    Ok(BackupFolder {
        name: MailboxName::new(&name).map_err(temporary)?,
        lifetime_ms: LOST_MAIL_LIFETIME_MS,
    })
}

/// Names the hidden copies. They are read from the account, because an earlier attempt on another node may have made them.
pub(crate) async fn note_on_backups(endpoint: &LocalEndpoint) -> Result<Option<String>, Error> {
    let list = endpoint.account.list(Freshness::Latest).await.map_err(temporary)?;
    let is_backup = |name: &str| list.hidden_top(name).is_some_and(|top| top.starts_with(BACKUP_PREFIX));
    let copies = list
        .mailboxes
        .iter()
        .filter(|info| info.messages > 0 && is_backup(&info.name));
    let names = Vec::from_iter(copies.map(|info| format!("{:?} ({})", info.name, info.messages)));
    let days = LOST_MAIL_LIFETIME_MS / 86_400_000;
    let note = format!(
        "mail has vanished from the old server, and hidden folders keep it for at least {days} days: {}",
        names.join(", ")
    );
    Ok((!names.is_empty()).then_some(note))
}
