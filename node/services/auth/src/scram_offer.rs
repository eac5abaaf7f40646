//! Whether SCRAM may be offered: only while every active account has keys for it (incident i20).
//!
//! From [`Level::APP_PASSWORDS`] on, every release creates such keys with each password. So a node reads all accounts once, and
//! then tracks only those that lacked keys or have changed: an import or a migration brings accounts without keys. A connection reads
//! one flag.

use std::collections::BTreeSet;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

use cluster_directory::{Account, AccountSummary, Directory, Read, Stage, Unavailable};
use mail_model::{AccountId, Level};

use super::scram::{Salt, lacks_keys};

/// Tracks whether this node may offer SCRAM.
#[derive(Default)]
pub(super) struct ScramOffer {
    /// A secret shared by all nodes and unknown to clients. Set once the cluster has reached [`Level::APP_PASSWORDS`].
    secret: OnceLock<String>,
    is_enabled: AtomicBool,
}

impl ScramOffer {
    pub(super) fn is_enabled(&self) -> bool {
        self.is_enabled.load(Ordering::Relaxed)
    }

    /// Whether the cluster's level allows storing new keys for an existing password.
    pub(super) fn is_at_level(&self) -> bool {
        self.secret.get().is_some()
    }

    /// A fake salt for a name without keys. Like a real one, it is stable and the same on every node.
    pub(super) fn fake_salt(&self, name: &str) -> Salt {
        let secret = self.secret.get().map_or("", String::as_str);
        Salt::derived(format!("{secret}\0{name}").as_bytes())
    }

    /// Updates the flag. `lacking` carries the accounts without keys between calls. Returns whether the cluster is bootstrapped.
    pub(super) async fn refresh(
        &self,
        directory: &Directory,
        lacking: &mut Option<BTreeSet<AccountId>>,
    ) -> Result<bool, Unavailable> {
        if lacking.is_none() {
            let Some(cluster) = directory.cluster(Read::Local).await? else {
                return Ok(false);
            };
            if cluster.level < Level::APP_PASSWORDS {
                return Ok(true);
            }
            // The authority key is sealed with random bytes, and never changes.
            let sealed = directory.sealed_authority_key(Read::Local).await?.unwrap_or_default();
            self.secret.get_or_init(|| format!("{}{sealed}", cluster.id));
            *lacking = Some(all_without_scram(directory).await?);
        }
        let is_blocked = any_active_lacks_keys(directory, lacking.get_or_insert_default()).await?;
        self.is_enabled.store(!is_blocked, Ordering::Relaxed);
        Ok(true)
    }
}

/// Whether the account has a password without keys. One that migrates may have such a password at the old server, and a
/// source shows its passwords to nobody.
fn cannot_use_scram(account: &Account) -> bool {
    let is_migrating = account.stage.is_some_and(|stage| stage != Stage::Importing);
    lacks_keys(&account.credentials) || is_migrating || account.source.is_some()
}

/// Whether an account in `lacking` may log in and still lacks keys. Removes visited accounts that now have keys or no longer
/// exist.
async fn any_active_lacks_keys(directory: &Directory, lacking: &mut BTreeSet<AccountId>) -> Result<bool, Unavailable> {
    let mut next = lacking.last().copied();
    while let Some(id) = next {
        match directory.account(id, Read::Local).await?.filter(cannot_use_scram) {
            Some(account) if account.allows_sessions(node_base::clock::now_ms()) => return Ok(true),
            Some(_) => {}
            None => drop(lacking.remove(&id)),
        }
        next = lacking.range(..id).next_back().copied();
    }
    Ok(false)
}

async fn all_without_scram(directory: &Directory) -> Result<BTreeSet<AccountId>, Unavailable> {
    let (mut accounts, mut after) = (BTreeSet::new(), None);
    loop {
        let page = directory.account_records(after, Read::Local).await?;
        let found = page.rows.iter().filter(|(_, account)| cannot_use_scram(account));
        accounts.extend(found.map(|(id, _)| *id));
        after = page.rows.last().map(|(id, _)| *id);
        if !page.has_more {
            return Ok(accounts);
        }
        // Reading cached rows never yields.
        tokio::task::yield_now().await;
    }
}

/// Returns the accounts without keys in the page after `after`, and the cursor for the next page.
pub async fn without_scram(
    directory: &Directory,
    after: Option<AccountId>,
    read: Read,
) -> Result<(Vec<AccountSummary>, Option<AccountId>), Unavailable> {
    let page = directory.accounts(after, read).await?;
    let next = page.rows.last().filter(|_| page.has_more).map(|last| last.account);
    let mut found = Vec::new();
    for summary in page.rows {
        let account = directory.account(summary.account, Read::Local).await?;
        if account.as_ref().is_some_and(cannot_use_scram) {
            found.push(summary);
        }
    }
    Ok((found, next))
}
