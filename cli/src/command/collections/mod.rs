//! What `holdfast contacts` and `holdfast calendar` share. Address books and calendars are *collections*, and their cards, events and
//! tasks are *items*.

pub(super) mod calls;
pub(super) mod deleted;
pub(super) mod export;
pub(super) mod files;
pub(super) mod import;
pub(super) mod undo;

use std::io::Write;

use admin_api::{CardChangeOutcome, ItemChange, ItemLocation, StoredItem};
use mail_model::CollectionKind;

use crate::admin_client::{AdminClient, CallError};

/// A collection as the admin API lists it, with the calls and the file format of its kind.
pub(super) trait Collection: Sized {
    const KIND: CollectionKind;

    fn id(&self) -> &str;

    /// The last segment of its URL.
    fn name(&self) -> &str;

    fn title(&self) -> &str;

    /// Whether its items are fetched from elsewhere, so that no import and no export of all concerns them.
    fn is_subscription(&self) -> bool;

    /// What messages call the item with this text.
    fn describe(text: &str) -> String;

    /// Writes some of its items as one file.
    fn write(&self, items: &[&StoredItem], output: impl Write) -> anyhow::Result<()>;

    async fn list(client: &AdminClient, account: String) -> Result<Vec<Self>, CallError>;

    async fn read(
        client: &AdminClient,
        account: String,
        after: Option<ItemLocation>,
    ) -> Result<Vec<StoredItem>, CallError>;

    async fn read_deleted_entries(
        client: &AdminClient,
        account: String,
        after: Option<u8>,
    ) -> Result<Vec<(u8, Vec<u64>)>, CallError>;

    async fn change(
        client: &AdminClient,
        account: String,
        changes: Vec<ItemChange>,
    ) -> Result<Vec<CardChangeOutcome>, CallError>;
}

/// The command for a kind, without `holdfast`.
fn command_of(kind: CollectionKind) -> &'static str {
    match kind {
        CollectionKind::Books => "contacts",
        CollectionKind::Calendars => "calendar",
    }
}
