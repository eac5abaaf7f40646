//! Resolves the names in commands to accounts and mailboxes.
//!
//! Invariants
//! - [`Session::resolve_account`] alone decides which account a name belongs to.
//! - An account that is not shared with the client answers like one that does not exist.

use cluster_directory::{Read, ShareWatch};
use imap_wire::command::Coverage;
use imap_wire::response::Code;
use imap_wire::{MailboxPath, SharedRoot};
use mail_model::{Address, Grantee, InvalidName, MailboxName, Rights};
use mailbox::SharedAccount;
use mailstore::front::Freshness;
use mailstore::{Account, Rejection, StoreError};
use node_base::clock::now_ms;
use node_base::lock;

use super::error::Failure;
use super::handle::MailboxHandle;
use super::prefix::Prefix;
use super::session::{ResolvedOwner, Session};

/// Says what a command may concern below the shared root, or below the level of an owner.
pub(super) type CoverageOf<'a> = dyn Fn(&MailboxPath) -> Coverage + Sync + 'a;

impl Session {
    /// Whether the account and the directory both have the level of sharing.
    pub(super) fn offers_sharing(&self) -> bool {
        self.account().is_ok_and(Account::supports_sharing) && self.context.directory.has_sharing()
    }

    /// Opens the shared namespace once the cluster offers it; levels never fall. Until then all names without `#` are personal.
    /// A login as a shared account sees only that one: its client has the others already.
    pub(super) fn update_namespace(&mut self) {
        let is_owner = self.account.as_ref().is_some_and(|account| !account.is_shared());
        if !self.has_shared_namespace && is_owner && self.offers_sharing() {
            self.has_shared_namespace = true;
            self.machine.set_shared_root(self.context.shared_root.clone());
        }
    }

    /// The account in which `path` lies, if the client can see it.
    pub(super) async fn resolve_account(&self, path: &MailboxPath) -> Result<Option<Account>, Failure> {
        let own = self.account()?;
        if path.is_personal() {
            return Ok(Some(own.clone()));
        }
        let Some(address) = path.owner().filter(|_| self.has_shared_namespace) else {
            return Ok(None);
        };
        let version = self.context.directory.local_version();
        if let Some(account) = self.cached_owner(address, version) {
            return Ok(Some(account));
        }
        let account = Box::pin(self.open_owner(address)).await?;
        *lock(&self.last_owner) = account.clone().zip(version).map(|(account, directory_version)| {
            Box::new(ResolvedOwner {
                address: address.clone(),
                directory_version,
                account,
            })
        });
        Ok(account)
    }

    fn cached_owner(&self, address: &Address, version: Option<u64>) -> Option<Account> {
        let cached = lock(&self.last_owner);
        let last = cached.as_ref()?;
        (last.address == *address && Some(last.directory_version) == version).then(|| last.account.clone())
    }

    async fn open_owner(&self, address: &Address) -> Result<Option<Account>, Failure> {
        // The address may be new, so only the leader can say that there is none (DESIGN D16).
        for read in [Read::Local, Read::Fresh] {
            if let Some(owner) = self.context.directory.account_of(address, read).await? {
                let shared = self.context.access().open(self.account()?, owner).await?;
                return Ok(shared.map(|shared| shared.account));
            }
        }
        Ok(None)
    }

    /// The account of `path`, and the name within it. Fails with `otherwise` if no mailbox can have this path.
    async fn resolve_or(&self, path: &MailboxPath, otherwise: Rejection) -> Result<(Account, MailboxName), Failure> {
        let resolved = self.resolve_account(path).await?.zip(path.name().cloned());
        resolved.ok_or_else(|| StoreError::from(otherwise).into())
    }

    /// Resolves the name of a mailbox that should exist.
    pub(super) async fn resolve(&self, path: &MailboxPath) -> Result<(Account, MailboxName), Failure> {
        self.resolve_or(path, Rejection::NoSuchMailbox).await
    }

    /// Resolves the name that a mailbox is to get.
    pub(super) async fn resolve_new(&self, path: &MailboxPath) -> Result<(Account, MailboxName), Failure> {
        self.check_namespace(path)?;
        self.resolve_or(path, Rejection::Forbidden).await
    }

    /// Refuses a name in the shared namespace if the session has none.
    pub(super) fn check_namespace(&self, path: &MailboxPath) -> Result<(), Failure> {
        if path.is_personal() || self.has_shared_namespace {
            return Ok(());
        }
        Err(Failure::no(Code::Cannot, InvalidName::Reserved.to_string()))
    }

    /// Looks up a mailbox of which the client may know.
    pub(super) async fn find_mailbox(&self, path: &MailboxPath) -> Result<MailboxHandle, Failure> {
        let (account, name) = self.resolve(path).await?;
        let info = account.find_mailbox(name, Freshness::Latest).await?.info;
        Ok(MailboxHandle { account, info })
    }

    /// Looks up the target of APPEND, COPY or MOVE. A refusal here saves the transfer of the messages.
    pub(super) async fn find_target(&self, path: &MailboxPath) -> Result<MailboxHandle, Failure> {
        self.check_namespace(path)?;
        let target = match self.find_mailbox(path).await {
            Err(Failure::Store(error)) => return Err(Failure::from_target_error(error)),
            found => found?,
        };
        match target.info.require(Rights::INSERT) {
            Err(rejection) => Err(Failure::from_target_error(rejection.into())),
            Ok(()) if target.info.no_select => Err(Failure::from_target_error(Rejection::NotSelectable.into())),
            Ok(()) => Ok(target),
        }
    }

    /// The other accounts that a command may concern, with their prefixes below `root`. It asks none of their groups.
    pub(super) async fn other_accounts(
        &self,
        root: &SharedRoot,
        coverage: &CoverageOf<'_>,
    ) -> Result<Vec<(Prefix, Account)>, Failure> {
        let mut covered = Vec::new();
        if !self.has_shared_namespace || coverage(&root.path()) == Coverage::None {
            return Ok(covered);
        }
        let version = self.context.directory.local_version();
        if version.is_some() && version == *lock(&self.version_without_owners) {
            return Ok(covered);
        }
        let owners = self.context.access().owners(self.account()?).await?;
        *lock(&self.version_without_owners) = version.filter(|_| owners.is_empty());
        for owner in owners {
            let prefix = Prefix::of_owner(root, &owner.standing.address);
            let is_covered = match prefix.level().map_or(Coverage::None, coverage) {
                Coverage::None => false,
                Coverage::Subscribed => Box::pin(may_have_subscriptions(&owner)).await?,
                Coverage::Any => true,
            };
            covered.extend(is_covered.then_some((prefix, owner.account)));
        }
        Ok(covered)
    }

    /// Watches the shares of the person who has logged in.
    pub(super) fn watch_shares(&self) -> Result<Box<ShareWatch>, Failure> {
        let person = self.account()?.own_account().id();
        Ok(Box::new(self.context.directory.watch_shares(person, now_ms)))
    }
}

/// Anybody can share a mailbox with everyone, so there may be many such owners. Only a reader's choice subscribes to their mailboxes.
async fn may_have_subscriptions(owner: &SharedAccount) -> Result<bool, StoreError> {
    if owner.standing.grantees != [Grantee::Everyone] {
        return Ok(true);
    }
    let choices = owner.account.reader_settings(Freshness::Seen).await?.choices;
    Ok(choices.values().any(|choice| choice.is_subscribed == Some(true)))
}
