//! Whether SCRAM may be offered: only while every active account has keys for it (incident i20).
//!
//! From [`Level::APP_PASSWORDS`] on, every release creates such keys with each password. So a node reads all accounts once, and
//! then tracks only those that lacked keys, are new or have changed: an import or a migration brings accounts without keys. It reads
//! no further while one of them prevents the offer. A connection reads one flag.

use std::collections::BTreeSet;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

use cluster_directory::{Account, AccountState, AccountSummary, Directory, Read, Stage, Unavailable};
use mail_model::{AccountId, Level};

use super::scram::{Salt, lacks_keys};

/// Tracks whether this node may offer SCRAM.
#[derive(Default)]
pub(super) struct ScramOffer {
    /// A secret shared by all nodes and unknown to clients. Set once the cluster has reached [`Level::APP_PASSWORDS`].
    secret: OnceLock<String>,
    is_enabled: AtomicBool,
}

/// What a node knows about the accounts without keys.
#[derive(Default)]
#[allow(unreachable_pub, reason = "public only with the feature `testing`")]
pub struct Lacking {
    /// Those that lacked keys, have changed, or were still being created.
    pub(super) accounts: BTreeSet<AccountId>,
    /// Accounts with higher ids are yet to be read.
    last_read: Option<AccountId>,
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
        lacking: &mut Option<Lacking>,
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
        }
        let is_blocked = finds_blocker(directory, lacking.get_or_insert_default()).await?;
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
        match directory.account(id, Read::Local).await?.filter(is_tracked) {
            Some(account) if account.allows_sessions(node_base::clock::now_ms()) => return Ok(true),
            Some(_) => {}
            None => drop(lacking.remove(&id)),
        }
        next = lacking.range(..id).next_back().copied();
    }
    Ok(false)
}

/// An account that is being created may still get a password without keys, and no event reports that.
fn is_tracked(account: &Account) -> bool {
    account.state == AccountState::Creating || cannot_use_scram(account)
}

/// Whether any account may log in and lacks keys.
async fn finds_blocker(directory: &Directory, lacking: &mut Lacking) -> Result<bool, Unavailable> {
    if any_active_lacks_keys(directory, &mut lacking.accounts).await? {
        return Ok(true);
    }
    loop {
        let page = directory.account_records(lacking.last_read, Read::Local).await?;
        let (now_ms, mut is_found) = (node_base::clock::now_ms(), false);
        for (id, account) in &page.rows {
            lacking.last_read = Some(*id);
            if is_tracked(account) {
                lacking.accounts.insert(*id);
                is_found |= account.allows_sessions(now_ms);
            }
        }
        if is_found || !page.has_more {
            return Ok(is_found);
        }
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

#[cfg(test)]
mod tests {
    use cluster_directory::testing::{Replica, address, credential, update_account};
    use cluster_directory::{ActivateAccount, AddAccount, FirstPassword};

    use super::*;

    #[tokio::test]
    async fn imported_password_without_keys_ends_the_offer_without_an_event() {
        let directory = Directory::new(Replica::with_domain_at("a.org", Level::ACCOUNT_BATCHES).into_group());
        let mut lacking = Lacking::default();
        assert_eq!(finds_blocker(&directory, &mut lacking).await, Ok(false));
        let added = directory.add_account(AddAccount {
            address: address("ann@a.org"),
            credentials: Vec::new(),
            quota_bytes: None,
        });
        let account = added.await.unwrap().account;
        assert_eq!(finds_blocker(&directory, &mut lacking).await, Ok(false));
        let mut update = update_account(account, &[]);
        update.first_password = Some(FirstPassword {
            credentials: vec![credential("old hash")],
            must_change: false,
        });
        directory.change(update).await.unwrap();
        directory.change(ActivateAccount { account }).await.unwrap();
        assert_eq!(finds_blocker(&directory, &mut lacking).await, Ok(true));
    }
}
