//! What the calls for address books and those for calendars share. The tool plans imports; a node only checks and stores them.
//!
//! Invariant: the journal records which administrator reads or changes whose cards and events, and never their content.

use admin_api::{CardChangeOutcome, ItemChange, ItemLocation, StoredItem};
use mail_model::{CollectionId, CollectionKind, Level};
use mailstore::Account;
use mailstore::command::{CollectionOperation, CollectionOutcome, CollectionRejection, ItemCondition, PutItem};
use mailstore::front::Freshness;
use mailstore::query::{CollectionList, Item};
use mailstore::record::{CollectionRow, CollectionSettings, ItemPlace};
use scheduling::ImportOutcome;
use tokio::task::spawn_blocking;

use super::CallContext;
use super::accounts::find_person;
use super::failure::ApiError;
use super::transfer::record_access;

/// Checks the text of an item, and returns the operation that stores it, or the reason why it is refused.
pub(super) type Checker = fn(ItemPlace, ItemCondition, String) -> Result<Result<PutItem, String>, ApiError>;

pub(super) async fn find(node: &CallContext, address: &str, kind: CollectionKind) -> Result<Account, ApiError> {
    let (id, record) = find_person(node, address).await?;
    let account = node.store.account(id, record.group);
    if !account.collections(kind).is_supported() {
        let (group, level) = match kind {
            CollectionKind::Books => (record.group, Level::CONTACTS),
            CollectionKind::Calendars => (record.group, Level::CALENDARS),
        };
        return Err(ApiError::unavailable(format_args!(
            "group {group} has not taken up level {level} yet"
        )));
    }
    Ok(account)
}

/// Like [`find`], and records the access. Later reads of the handle are fresh.
pub(super) async fn find_to_read(node: &CallContext, address: &str, kind: CollectionKind) -> Result<Account, ApiError> {
    let account = find(node, address, kind).await?;
    let access = match kind {
        CollectionKind::Books => "contacts read",
        CollectionKind::Calendars => "calendars read",
    };
    record_access(node, account.id(), access, address);
    account.collections(kind).list(Freshness::Latest).await?;
    Ok(account)
}

/// The collection that an administrator means: by its title in any letter case, or else by its name, which may be a former title.
/// The name also decides between equal titles.
pub fn called<'l>(list: &'l CollectionList, text: &str) -> Option<&'l CollectionRow> {
    let has_title = |row: &&CollectionRow| row.settings.title.to_lowercase() == text.to_lowercase();
    let named = list.named(text);
    named.into_iter().chain(&list.collections).find(has_title).or(named)
}

/// Returns the id of the collection with the title in `settings`, which is created if necessary. Its name is chosen here.
pub(super) async fn add(
    account: &Account,
    kind: CollectionKind,
    mut settings: CollectionSettings,
) -> Result<String, ApiError> {
    let collections = account.collections(kind);
    let list = collections.list(Freshness::Latest).await?;
    let is_it = |row: &&CollectionRow| row.has_own_items() && row.settings.is_called(&settings.title);
    if let Some(row) = list.collections.iter().find(is_it) {
        return Ok(row.id.to_string());
    }
    // With an empty name, the URL ends with the id.
    let name = settings.title.to_lowercase();
    let is_reserved = kind == CollectionKind::Calendars && matches!(name.as_str(), "inbox" | "outbox");
    if name.bytes().all(|byte| byte.is_ascii_alphanumeric()) && !is_reserved && list.named(&name).is_none() {
        settings.name = name;
    }
    match collections.run(CollectionOperation::CreateCollection(settings)).await? {
        CollectionOutcome::Collection(id) => Ok(id.to_string()),
        CollectionOutcome::Rejected(rejection) => Err(ApiError::refused(rejection.text(kind))),
        _ => Err(ApiError::uncertain("the store did not return the new id")),
    }
}

fn place(ItemLocation { collection, name }: ItemLocation, kind: CollectionKind) -> Result<ItemPlace, ApiError> {
    let noun = if kind.is_books() { "book" } else { "calendar" };
    let collection = CollectionId::parse(&collection).filter(|id| !id.is_schedule_inbox());
    let collection = collection.ok_or_else(|| ApiError::refused(format_args!("the id of a {noun} is malformed")))?;
    Ok(ItemPlace { collection, name })
}

pub(super) async fn read(
    account: &Account,
    kind: CollectionKind,
    after: Option<ItemLocation>,
) -> Result<Vec<StoredItem>, ApiError> {
    let after = after.map(|location| place(location, kind)).transpose()?;
    let page = account.collections(kind).list_items(None, after, true).await?;
    let stored = |Item { row, data, .. }| {
        let (collection, name, data) = (row.place.collection.to_string(), row.place.name, data?);
        Some(StoredItem {
            location: ItemLocation { collection, name },
            tag: row.tag,
            text: data.text,
            origins: data.origins,
        })
    };
    Ok(page.into_iter().filter_map(stored).collect())
}

/// Returns an outcome for each change.
pub(super) async fn change(
    node: &CallContext,
    account: &Account,
    kind: CollectionKind,
    changes: Vec<ItemChange>,
    check: Checker,
) -> Result<Vec<CardChangeOutcome>, ApiError> {
    let parse = move || {
        let operations = changes.into_iter().map(|change| operation(change, kind, check));
        operations.collect::<Result<Vec<_>, _>>()
    };
    let (mut operations, mut refusals) = (Vec::new(), Vec::new());
    for checked in spawn_blocking(parse).await.map_err(ApiError::unavailable)?? {
        refusals.push(checked.map(|operation| operations.push(operation)).err());
    }
    // The operations may take several entries, so some may have taken effect before a failure.
    let outcomes: Vec<ImportOutcome> = if kind.is_books() {
        let outcomes = account.books().run_all(operations).await;
        outcomes.map_err(ApiError::uncertain)?.into_iter().map(Ok).collect()
    } else {
        let scheduling = node.scheduling();
        let outcomes = scheduling.import(account, operations).await;
        outcomes.map_err(ApiError::uncertain)?
    };
    let mut outcomes = outcomes.into_iter();
    let result = |refusal: Option<String>| match refusal {
        Some(reason) => Some(CardChangeOutcome::Refused(reason)),
        None => outcomes.next().map(|stored| outcome(stored, kind)),
    };
    Ok(refusals.into_iter().filter_map(result).collect())
}

fn operation(
    change: ItemChange,
    kind: CollectionKind,
    check: Checker,
) -> Result<Result<CollectionOperation, String>, ApiError> {
    let place = place(change.location, kind)?;
    let condition = change.tag.map_or_else(ItemCondition::absent, ItemCondition::unchanged);
    let Some(text) = change.text else {
        return Ok(Ok(CollectionOperation::UndoImport(place, condition)));
    };
    let origins = Some(change.origins);
    Ok(check(place, condition, text)?.map(|put| {
        CollectionOperation::from(PutItem {
            origins,
            needs_unique_uid: true,
            ignores_quota: true,
            ..put
        })
    }))
}

fn outcome(outcome: ImportOutcome, kind: CollectionKind) -> CardChangeOutcome {
    use CollectionRejection::{ConditionFailed, NoSuchCollection, NoSuchItem, UidConflict};
    match outcome {
        Ok(CollectionOutcome::Rejected(ConditionFailed | NoSuchCollection | NoSuchItem | UidConflict(_))) => {
            CardChangeOutcome::Conflict
        }
        Ok(CollectionOutcome::Rejected(rejection)) => CardChangeOutcome::Refused(rejection.text(kind)),
        Ok(_) => CardChangeOutcome::Done,
        Err(reason) => CardChangeOutcome::Refused(reason),
    }
}
