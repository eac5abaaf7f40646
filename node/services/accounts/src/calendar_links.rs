//! Lists and revokes the secret links that publish the calendars of an account, for administrators and for its owner.

use mail_model::CollectionId;
use mailstore::command::CalendarOperation;
use mailstore::front::Freshness;
use mailstore::record::PublicLink;
use mailstore::{Account, StoreError};

/// A link with its calendar.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListedLink {
    /// The calendar that it publishes.
    pub calendar: CollectionId,
    /// The title of that calendar.
    pub title: String,
    /// The link.
    pub link: PublicLink,
}

/// The links of all calendars. `owner` is the owner's own handle. Empty below the level of calendars.
///
/// # Errors
/// See [`StoreError`].
pub async fn list(owner: &Account) -> Result<Vec<ListedLink>, StoreError> {
    let (calendars, mut links) = (owner.calendars(), Vec::new());
    if !calendars.is_supported() {
        return Ok(links);
    }
    for row in calendars.list(Freshness::Latest).await?.collections {
        links.extend(row.links.iter().map(|link| ListedLink {
            calendar: row.id,
            title: row.settings.title.clone(),
            link: *link,
        }));
    }
    Ok(links)
}

/// Revokes a link, unless it is gone already.
///
/// # Errors
/// See [`StoreError`].
pub async fn revoke(owner: &Account, listed: &ListedLink) -> Result<(), StoreError> {
    let operation = CalendarOperation::RemoveLink(listed.calendar, listed.link.hash);
    Box::pin(owner.calendars().run(operation.into())).await.map(drop)
}
