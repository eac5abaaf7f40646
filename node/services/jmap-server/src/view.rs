//! What the user of a handle sees of an account besides its data: their rights, and their own choices for its collections.
//!
//! Invariant: the log covers neither, so the state strings of a shared account end with a digest of what they depend on. A state
//! from before a change of those gives `cannotCalculateChanges`.

use std::collections::BTreeSet;

use mail_model::{CollectionKind, Rights};
use mailstore::Account;
use mailstore::front::Freshness;
use mailstore::query::{AccountRights, VisibleVersions};
use mailstore::record::{DataKind, ReaderSettings};

use crate::error::Result;
use crate::state::StateFormat;

pub(crate) struct View {
    pub(crate) rights: AccountRights,
    /// `None` for the owner, whose choices are part of the data.
    pub(crate) settings: Option<ReaderSettings>,
    /// Only for a reader of single collections.
    pub(crate) versions: Option<VisibleVersions>,
}

impl View {
    /// Reads nothing for the owner. `freshness` is that of the reader's own group.
    pub(crate) async fn read(account: &Account, freshness: Freshness) -> Result<Self> {
        let mut view = Self::without_versions(account, freshness).await?;
        if !view.reads_all() {
            view.versions = Box::pin(account.states_and_versions(Freshness::Seen)).await?.versions;
        }
        Ok(view)
    }

    /// Like [`Self::read`], for a caller that has read the versions with the states.
    pub(crate) async fn without_versions(account: &Account, freshness: Freshness) -> Result<Self> {
        let mut view = Self::without_settings(account).await?;
        if account.is_shared() {
            view.settings = Some(Box::pin(account.reader_settings(freshness)).await?);
        }
        Ok(view)
    }

    pub(crate) async fn without_settings(account: &Account) -> Result<Self> {
        let rights = if account.is_shared() {
            Box::pin(account.rights(Freshness::Seen)).await?
        } else {
            AccountRights::OWNER
        };
        Ok(Self {
            rights,
            settings: None,
            versions: None,
        })
    }

    /// The form of the states of one kind of data. Read it before the data, so that a state is never newer than they are.
    pub(crate) async fn read_format(account: &Account, kind: DataKind) -> Result<StateFormat> {
        let view = match kind {
            DataKind::Mailbox | DataKind::MailboxProperties | DataKind::Book | DataKind::Calendar => {
                Self::read(account, Freshness::Latest).await?
            }
            _ => Self::without_settings(account).await?,
        };
        Ok(view.format(kind))
    }

    pub(crate) fn reads_all(&self) -> bool {
        self.rights.whole.contains(Rights::PRESET_READ)
    }

    pub(crate) fn format(&self, kind: DataKind) -> StateFormat {
        let rights = &self.rights;
        let choices = |kind: Option<CollectionKind>| self.settings.as_ref().map(|settings| settings.of_kind(kind));
        match kind {
            DataKind::Email | DataKind::Thread | DataKind::Delivery => {
                StateFormat::of_emails(rights.readable_mailboxes().as_ref())
            }
            DataKind::Mailbox | DataKind::MailboxProperties => {
                StateFormat::of_mail(choices(None).map(|choices| (rights.whole, &rights.mailboxes, choices)))
                    .with_version(self.versions.map(|versions| versions.mailbox_properties))
            }
            DataKind::Book => {
                let choices = choices(Some(CollectionKind::Books));
                StateFormat::of_collections(choices.map(|choices| (rights.whole, &rights.books, choices)))
            }
            DataKind::Card => {
                let readable = rights.books.iter().filter(|(_, it)| it.contains(Rights::PRESET_READ));
                let readable = (!self.reads_all()).then(|| BTreeSet::from_iter(readable.map(|(id, _)| *id)));
                StateFormat::of_cards(readable.as_ref())
            }
            DataKind::Calendar => {
                let choices = choices(Some(CollectionKind::Calendars));
                StateFormat::of_collections(choices.map(|choices| (rights.whole, &rights.calendars, choices)))
            }
            DataKind::CalendarEvent => {
                // `a` decides whether private events show.
                let seeing = Rights::PRESET_READ | Rights::ADMINISTER;
                let granted = Vec::from_iter(rights.calendars.iter().map(|(id, it)| (*id, *it & seeing)));
                StateFormat::of_collections(
                    (!rights.whole.contains(seeing)).then_some((rights.whole & seeing, granted)),
                )
            }
            DataKind::Identity | DataKind::Submission => StateFormat::default(),
        }
    }
}
