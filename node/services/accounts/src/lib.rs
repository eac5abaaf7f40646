//! The life cycle of accounts. Creating an account requires an entry in the directory and mailboxes in its group. [`erase`]
//! erases the mail of removed accounts, [`deleted`] purges the mail that owners have deleted, and [`folder_expiry`] deletes old
//! mail. [`holds`] carries holds to the groups. [`web_sessions`] keeps owners signed in, and [`shares`] lets others in.
//!
//! The directory first assigns the id, in state Creating. The group then creates the mailboxes, and the account becomes active.
//! After a crash in between, mail to the account is deferred, and repeating the call completes the creation.

pub mod bulk;
pub mod calendar_links;
mod deleted;
mod erase;
mod folder_expiry;
pub mod holds;
pub mod limits;
mod persons;
pub mod reconcile;
mod scan_interval;
pub mod shares;
pub mod teams;
pub mod web_sessions;

use auth::{Authenticator, CredentialError};
use cluster_directory::{ActivateAccount, AddAccount, ChangeError, Directory, NewAccount, Read, Unavailable};
use mail_model::{AccountId, Address, GroupId, Secret};
use mailstore::{Mailstore, StoreError};

pub use self::deleted::{DROP_REASONS, DeletedMailWorker, deleter_names, undelete_days};
pub use self::erase::{EraseError, Eraser, ErasureCleanup};
pub use self::folder_expiry::{FolderExpiry, expire_mailbox};
pub use self::persons::PersonCreator;

/// Why an account was not created.
#[derive(Debug, thiserror::Error)]
pub enum CreateError {
    /// The account's password cannot be used.
    #[error(transparent)]
    Password(#[from] CredentialError),
    /// The directory refuses, or cannot be reached.
    #[error(transparent)]
    Directory(#[from] ChangeError),
    /// The directory is unavailable. Repeating the call resumes the creation.
    #[error(transparent)]
    Unavailable(#[from] Unavailable),
    /// The account's group cannot be reached. Repeating the call resumes the creation.
    #[error("the mailboxes of account {account} could not be made, try again: {source}")]
    Mailboxes {
        /// The account, in state Creating.
        account: AccountId,
        /// The cause.
        source: StoreError,
    },
}

impl CreateError {
    fn of_hold(account: AccountId, error: holds::HoldError) -> Self {
        match error {
            holds::HoldError::Unavailable(error) => error.into(),
            holds::HoldError::Directory(error) => error.into(),
            holds::HoldError::Group(source) => Self::Mailboxes { account, source },
        }
    }
}

/// Creates an account with its mailboxes. If `quota_bytes` is `None`, the policy's default applies.
///
/// # Errors
/// See [`CreateError`]. A partly created account cannot be used.
pub async fn create(
    directory: &Directory,
    store: &Mailstore,
    auth: &Authenticator,
    address: Address,
    password: &Secret,
    quota_bytes: Option<u64>,
) -> Result<(AccountId, GroupId), CreateError> {
    let credentials = auth.make_credentials(password).await?;
    let command = AddAccount {
        address,
        credentials,
        quota_bytes,
    };
    let NewAccount { account, group, .. } = directory.add_account(command).await?;
    activate(directory, store, account, group, quota_bytes).await?;
    Ok((account, group))
}

/// Creates the mailboxes of an account in state Creating, and puts it into use.
///
/// # Errors
/// See [`CreateError`].
pub async fn activate(
    directory: &Directory,
    store: &Mailstore,
    account: AccountId,
    group: GroupId,
    quota_bytes: Option<u64>,
) -> Result<(), CreateError> {
    // The mail group does not know the policy, so it gets the effective quota.
    let default_bytes = directory.policy(Read::Fresh).await?.default_quota_bytes;
    let quota_bytes = quota_bytes.or(default_bytes).filter(|bytes| *bytes > 0);
    let created = ensure_mailboxes(store, account, group, quota_bytes).await;
    created.map_err(|source| CreateError::Mailboxes { account, source })?;
    let held = holds::apply_to_account(directory, store, account).await;
    held.map_err(|error| CreateError::of_hold(account, error))?;
    directory.change(ActivateAccount { account }).await?;
    Ok(())
}

async fn ensure_mailboxes(
    store: &Mailstore,
    account: AccountId,
    group: GroupId,
    quota_bytes: Option<u64>,
) -> Result<(), StoreError> {
    let handle = store.account(account, group);
    if handle.ensure(quota_bytes).await? {
        Ok(())
    } else {
        // An earlier attempt may have set a different quota.
        handle.set_quota(quota_bytes).await
    }
}

#[cfg(test)]
mod tests {
    use std::net::IpAddr;

    use mailstore::front::Freshness;
    use node_testing::{PASSWORD, node_with_accounts};

    use super::*;

    #[tokio::test]
    async fn a_new_account_can_log_in_and_has_its_mailboxes() {
        let node = node_with_accounts(2).await;
        let peer = IpAddr::from([127, 0, 0, 1]);
        let password = Secret::new(PASSWORD.to_owned());
        let logged_in = node
            .services
            .auth
            .log_in("user2@demo.test", &password, peer)
            .await
            .expect("lets in");
        let account = node.services.store.account(logged_in.account, logged_in.group);
        let list = account.list(Freshness::Latest).await.expect("lists");
        assert_eq!(list.mailboxes.len(), 6, "INBOX and five with a special use: {list:?}");
        assert!(account.check().await.expect("checks").findings.is_empty());
    }

    #[tokio::test]
    async fn duplicate_address_is_rejected() {
        let node = node_with_accounts(1).await;
        let services = &node.services;
        let address = Address::new("user1@demo.test").expect("an address");
        let password = Secret::new(PASSWORD.to_owned());
        let duplicate = create(
            &services.directory,
            &services.store,
            &services.auth,
            address,
            &password,
            None,
        )
        .await;
        assert!(matches!(duplicate, Err(CreateError::Directory(_))), "{duplicate:?}");
        assert_eq!(
            services
                .directory
                .accounts(None, Read::Fresh)
                .await
                .expect("lists")
                .rows
                .len(),
            1
        );
    }
}
