//! The address books or the calendars of one account as the user sees them, at one moment.
//!
//! A collection of another account is a member of the user's own home, because many clients look nowhere else. Its URL has the
//! ids of its owner and of itself, so it survives renaming.

use std::sync::Arc;

use mail_model::{AccountId, Address, CollectionId, CollectionKind};
use mailbox::SharedAccount;
use mailstore::front::{Collections, Freshness};
use mailstore::query::CollectionList;
use mailstore::record::{Collection, CollectionRow, CollectionSettings, ReaderChoices, ReaderSettings};
use mailstore::{Account, StoreError};

pub(crate) struct AccountCollections {
    pub(crate) account: Account,
    pub(crate) kind: CollectionKind,
    pub(crate) list: CollectionList,
    /// For another's account: its address, and the user's subscriptions and titles.
    shared: Option<(Address, ReaderSettings)>,
}

/// The last segment of the URL of another's collection.
fn shared_name(owner: AccountId, id: CollectionId) -> String {
    format!("shared-{owner}-{id}")
}

/// The owner and the collection, if `name` has the form of a shared collection's.
pub(crate) fn parse_shared_name(name: &str) -> Option<(AccountId, CollectionId)> {
    let (owner, id) = name.strip_prefix("shared-")?.split_once('-')?;
    let (owner, id) = (AccountId(owner.parse().ok()?), CollectionId::parse(id)?);
    (shared_name(owner, id) == name).then_some((owner, id))
}

impl AccountCollections {
    pub(crate) async fn read_own(account: Account, kind: CollectionKind) -> Result<Self, StoreError> {
        Ok(Self {
            list: account.collections(kind).list(Freshness::Latest).await?,
            account,
            kind,
            shared: None,
        })
    }

    /// The request has read the user's own account before, so the settings need not come from its leader.
    pub(crate) async fn read_shared(shared: SharedAccount, kind: CollectionKind) -> Result<Self, StoreError> {
        let settings = shared.account.reader_settings(Freshness::Seen).await?;
        Self::read_with(shared, kind, settings).await
    }

    /// Like [`Self::read_shared`], but does not ask the owner's group if none of its collections can be in the user's home.
    pub(crate) async fn read_if_subscribed(
        shared: SharedAccount,
        kind: CollectionKind,
    ) -> Result<Option<Arc<Self>>, StoreError> {
        let settings = shared.account.reader_settings(Freshness::Seen).await?;
        if !settings.may_subscribe_to(kind) {
            return Ok(None);
        }
        Ok(Some(Arc::new(Self::read_with(shared, kind, settings).await?)))
    }

    async fn read_with(
        shared: SharedAccount,
        kind: CollectionKind,
        settings: ReaderSettings,
    ) -> Result<Self, StoreError> {
        Ok(Self {
            list: shared.account.collections(kind).list(Freshness::Latest).await?,
            account: shared.account,
            kind,
            shared: Some((shared.standing.address, settings)),
        })
    }

    /// The store's handle of these collections.
    pub(crate) fn handle(&self) -> Collections<'_> {
        self.account.collections(self.kind)
    }

    pub(crate) fn is_shared(&self) -> bool {
        self.shared.is_some()
    }

    /// The row of a collection, or of the scheduling inbox.
    pub(crate) fn row(&self, id: CollectionId) -> Option<&CollectionRow> {
        let inbox = self.list.schedule_inbox.as_ref().filter(|inbox| inbox.id == id);
        inbox.or_else(|| self.list.get(id))
    }

    /// Whether a collection is in the user's home. The own ones always are.
    pub(crate) fn is_in_home(&self, id: CollectionId) -> bool {
        (self.shared.as_ref()).is_none_or(|(_, settings)| settings.is_subscribed(Collection::of(self.kind, id)))
    }

    /// The settings of a collection in the user's home. Most have the default title, so that of another's names its owner.
    pub(crate) fn settings_of(&self, row: &CollectionRow) -> CollectionSettings {
        let Some((owner, settings)) = &self.shared else {
            return row.settings.clone();
        };
        let defaults = CollectionSettings {
            name: shared_name(self.account.id(), row.id),
            title: format!("{} ({owner})", row.settings.title),
            ..row.settings.clone()
        };
        settings.settings_of(Collection::of(self.kind, row.id), defaults)
    }

    /// Stores what the user has chosen for a collection of another account.
    pub(crate) async fn choose(&self, id: CollectionId, choices: ReaderChoices) -> Result<(), StoreError> {
        let collection = Collection::of(self.kind, id);
        self.account.set_reader_choices(collection, choices).await
    }
}
