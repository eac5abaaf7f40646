//! A collection in the user's home, and its items: an address book, a calendar, the scheduling inbox, or the site's people. All
//! are read in the same way.

use std::sync::Arc;

use dav_wire::Refusal;
use mail_model::{CollectionId, CollectionKind, ItemTag, Rights};
use mailstore::command::PutItem;
use mailstore::front::Freshness;
use mailstore::limits::ITEMS_PER_QUERY;
use mailstore::query::{Item as StoredItem, ItemRef};
use mailstore::record::{CollectionRow, CollectionSettings, EventFacts, ItemPlace, ItemRow};
use people_book::{People, PeopleBook, PersonCard};
use scheduling::Viewer;

use crate::Result;
use crate::account_collections::{AccountCollections, parse_shared_name};
use crate::failure::{not_found, of_store, unavailable};
use crate::path::{INBOX_NAME, Target};
use crate::scope::Scope;
use crate::sync_token::SyncToken;

/// The name of the site's people in URLs. MKCOL refuses it even while they are off.
pub(crate) const PEOPLE_NAME: &str = "site-people";

pub(crate) struct Collection {
    pub(crate) kind: CollectionKind,
    /// As the user sees them.
    pub(crate) settings: CollectionSettings,
    content: Content,
}

enum Content {
    /// One of these collections, in this state.
    Stored(Arc<AccountCollections>, SyncToken),
    People(Arc<People>),
}

/// A card, an event or a task.
pub(crate) struct Item {
    pub(crate) name: String,
    pub(crate) uid: String,
    pub(crate) tag: ItemTag,
    /// Every event of a calendar has one, because its row does not say whether it is a meeting.
    pub(crate) schedule_tag: Option<ItemTag>,
    /// `None` for a card.
    pub(crate) event: Option<EventFacts>,
    /// `None` for an event of another account that was read without its text.
    pub(crate) bytes: Option<usize>,
    pub(crate) modified_ms: Option<u64>,
    /// `None` unless it was asked for. A card may have control characters.
    pub(crate) text: Option<String>,
}

impl Scope {
    /// The default collection is the first, because Contacts on macOS shows no other.
    pub(crate) async fn collections(&self) -> Result<Vec<Arc<Collection>>> {
        let own = &self.own;
        let mut all = Vec::from_iter(own.list.collections.iter().map(|row| Collection::stored(own, row)));
        for other in self.collections_of_others().await? {
            let in_home = other.list.collections.iter().filter(|row| other.is_in_home(row.id));
            let shared = in_home.map(|row| Collection::stored(&other, row));
            // An import can give any name to a collection of the user.
            all.extend(shared.filter(|it| own.list.named(&it.settings.name).is_none()));
        }
        all.extend(self.inbox());
        if let Some(people) = self.people() {
            all.push(self.people_book(people).await?);
        }
        Ok(all)
    }

    pub(crate) async fn collection(&self, name: &str) -> Result<Option<Arc<Collection>>> {
        match (self.own.list.named(name), self.people()) {
            (Some(row), _) => Ok(Some(Collection::stored(&self.own, row))),
            (None, Some(people)) if name == self.people_name() => self.people_book(people).await.map(Some),
            (None, _) if name == INBOX_NAME => Ok(self.inbox()),
            (None, _) => {
                let shared = self.shared_collection(name).await?;
                let shared = shared.filter(|(source, id)| source.is_in_home(*id));
                Ok(shared.and_then(|(source, id)| Some(Collection::stored(&source, source.list.get(id)?))))
            }
        }
    }

    /// The collection of another account that has this name, even if the user has unsubscribed from it.
    pub(crate) async fn shared_collection(
        &self,
        name: &str,
    ) -> Result<Option<(Arc<AccountCollections>, CollectionId)>> {
        let Some((owner, id)) = parse_shared_name(name) else {
            return Ok(None);
        };
        let source = self.collections_of(owner).await?;
        Ok((source.filter(|source| source.list.get(id).is_some())).map(|source| (source, id)))
    }

    /// `None` in the home of address books.
    fn inbox(&self) -> Option<Arc<Collection>> {
        Some(Collection::stored(&self.own, self.own.list.schedule_inbox.as_ref()?))
    }

    /// `None` in the home of calendars.
    fn people(&self) -> Option<&PeopleBook> {
        self.service.people.as_ref().filter(|_| self.kind().is_books())
    }

    /// An import can give any name to a book. That book keeps its URL, and the people get the next free one.
    fn people_name(&self) -> String {
        let (mut name, mut number) = (PEOPLE_NAME.to_owned(), 1);
        while self.own.list.named(&name).is_some() {
            number += 1;
            name = format!("{PEOPLE_NAME}-{number}");
        }
        name
    }

    async fn people_book(&self, people: &PeopleBook) -> Result<Arc<Collection>> {
        let content = Content::People(people.people().await.map_err(|_| unavailable())?);
        Ok(Arc::new(Collection {
            kind: CollectionKind::Books,
            settings: CollectionSettings::new(self.people_name(), people.title().to_owned()),
            content,
        }))
    }

    /// A page of the collection `id` as the user sees it.
    async fn shown(
        &self,
        source: &AccountCollections,
        id: CollectionId,
        page: Vec<Option<StoredItem>>,
    ) -> Result<Vec<Option<Item>>> {
        if source.kind.is_books() || !source.is_shared() {
            return Ok(page.into_iter().map(|item| item.map(Item::from)).collect());
        }
        let viewer = self.scheduling()?.viewer(&source.account).await;
        let sees_private = source.list.rights(id).contains(Rights::ADMINISTER);
        let view = move |item: Option<StoredItem>| Some(Item::as_seen_by(&viewer, sees_private, item?));
        self.run_heavy(move || page.into_iter().map(view).collect()).await
    }
}

impl Collection {
    fn stored(source: &Arc<AccountCollections>, row: &CollectionRow) -> Arc<Self> {
        let token = SyncToken {
            collection: row.id,
            state: source.list.head.state_of_collection(row),
            listed_until: None,
        };
        Arc::new(Self {
            kind: source.kind,
            settings: source.settings_of(row),
            content: Content::Stored(source.clone(), token),
        })
    }

    pub(crate) fn target(&self) -> Target {
        Target::Collection(self.kind, self.settings.name.clone())
    }

    pub(crate) fn target_of(&self, item: &str) -> Target {
        Target::Item(self.kind, self.settings.name.clone(), item.to_owned())
    }

    /// `None` for the site's people, who have no log of changes.
    pub(crate) fn sync_token(&self) -> Option<&SyncToken> {
        self.in_store().map(|(_, token)| token)
    }

    /// The collections of its account, and its state. `None` for the site's people.
    pub(crate) fn in_store(&self) -> Option<(&Arc<AccountCollections>, &SyncToken)> {
        match &self.content {
            Content::Stored(source, token) => Some((source, token)),
            Content::People(_) => None,
        }
    }

    /// A text that changes with every item.
    pub(crate) fn version(&self) -> String {
        match &self.content {
            Content::Stored(_, token) => token.to_string(),
            Content::People(people) => people.tag.to_string(),
        }
    }

    pub(crate) fn is_own(&self) -> bool {
        self.in_store().is_some_and(|(source, _)| !source.is_shared())
    }

    pub(crate) fn is_inbox(&self) -> bool {
        self.kind == CollectionKind::Calendars && self.sync_token().is_some_and(|it| it.collection.is_schedule_inbox())
    }

    /// The zone of a calendar's dates and floating times, as it is stored. May be empty.
    pub(crate) fn time_zone(&self) -> &str {
        (self.settings.calendar.as_ref()).map_or("", |calendar| calendar.time_zone.as_str())
    }

    /// What the store says that the user may do in it.
    pub(crate) fn rights(&self) -> Rights {
        match self.in_store() {
            None => Rights::PRESET_READ,
            Some(_) if self.is_inbox() => Rights::PRESET_READ | Rights::REMOVE,
            Some((source, token)) => source.list.rights(token.collection),
        }
    }

    /// Its account and its id, for a change that needs `privilege`. The store decides whether the user has that.
    pub(crate) fn to_change(&self, scope: &Scope, privilege: &str) -> Result<(Arc<AccountCollections>, CollectionId)> {
        let refusal =
            || Refusal::new(403, "this address book is read-only").needing(privilege, &scope.href(&self.target()));
        let (source, token) = self.in_store().ok_or_else(refusal)?;
        Ok((source.clone(), token.collection))
    }

    /// The next items by name. Empty at the end.
    pub(crate) async fn items_after(&self, scope: &Scope, name: &str, with_data: bool) -> Result<Vec<Item>> {
        match &self.content {
            Content::Stored(source, SyncToken { collection: id, .. }) => {
                let after = (!name.is_empty()).then(|| place(*id, name));
                let page = source.handle().list_items(Some(*id), after, with_data).await;
                let page = page.map_err(of_store)?;
                if page.is_empty() {
                    ensure_still_shared(source, *id).await?;
                }
                let page = Vec::from_iter(page.into_iter().map(Some));
                Ok(scope.shown(source, *id, page).await?.into_iter().flatten().collect())
            }
            Content::People(people) => {
                let start = people.cards.partition_point(|person| *name_of(person) <= *name);
                let page = people.cards[start..].iter().take(ITEMS_PER_QUERY);
                Ok(page.map(|person| Item::of_person(person, with_data)).collect())
            }
        }
    }

    /// The items with the first of `names`, and at least one.
    pub(crate) async fn items_named(
        &self,
        scope: &Scope,
        names: &[String],
        with_data: bool,
    ) -> Result<Vec<Option<Item>>> {
        let names = &names[..names.len().min(ITEMS_PER_QUERY)];
        match &self.content {
            Content::Stored(source, SyncToken { collection: id, .. }) => {
                let places = Vec::from_iter(names.iter().map(|name| ItemRef::Place(place(*id, name))));
                let page = source.handle().get_items(&places, with_data).await;
                let page = page.map_err(of_store)?;
                if page.contains(&None) {
                    ensure_still_shared(source, *id).await?;
                }
                scope.shown(source, *id, page).await
            }
            Content::People(people) => {
                let persons = names.iter().map(|name| people.card(name.strip_suffix(".vcf")?));
                Ok(persons.map(|it| Some(Item::of_person(it?, with_data))).collect())
            }
        }
    }

    pub(crate) async fn item(&self, scope: &Scope, name: &str, with_data: bool) -> Result<Option<Item>> {
        let mut items = self.items_named(scope, &[name.to_owned()], with_data).await?;
        Ok(items.pop().flatten())
    }
}

/// A collection seems empty once its share has ended. A response must not report its items as deleted then.
pub(crate) async fn ensure_still_shared(source: &AccountCollections, id: CollectionId) -> Result<()> {
    if source.is_shared() {
        let list = source.handle().list(Freshness::Seen).await.map_err(of_store)?;
        list.get(id).ok_or_else(not_found)?;
    }
    Ok(())
}

pub(crate) fn place(collection: CollectionId, name: &str) -> ItemPlace {
    let name = name.to_owned();
    ItemPlace { collection, name }
}

fn name_of(person: &PersonCard) -> String {
    format!("{}.vcf", person.id)
}

impl Item {
    fn of_person(person: &PersonCard, with_data: bool) -> Self {
        Self {
            name: name_of(person),
            uid: vcard::uuid_text(person.id.0),
            tag: person.tag,
            schedule_tag: None,
            event: None,
            bytes: Some(person.vcard.len()),
            modified_ms: None,
            text: with_data.then(|| person.vcard.clone()),
        }
    }

    fn of_row(row: ItemRow, text: Option<String>) -> Self {
        let is_in_calendar = row.event.is_some() && !row.place.collection.is_schedule_inbox();
        Self {
            schedule_tag: is_in_calendar.then_some(row.schedule_tag()),
            name: row.place.name,
            uid: row.uid,
            tag: row.tag,
            event: row.event,
            bytes: Some(row.bytes as usize),
            modified_ms: Some(row.modified_ms),
            text,
        }
    }

    /// An event of another account. The stored size is not that of the view.
    ///
    /// The times of a private event have their own tags. Otherwise a client whose user gains the right to see it would keep that
    /// view, and its next change would replace the event by it.
    fn as_seen_by(viewer: &Viewer, sees_private: bool, item: StoredItem) -> Self {
        let mut row = item.row.clone();
        if item.private_text.is_some() || (row.is_private() && !sees_private) {
            row.tag = PutItem::tag_of(&format!("times of {}", row.tag));
            row.kept_schedule_tag = None;
        }
        let text = viewer.text(item);
        let bytes = text.as_ref().map(String::len);
        Self {
            bytes,
            ..Self::of_row(row, text)
        }
    }
}

impl From<StoredItem> for Item {
    fn from(item: StoredItem) -> Self {
        Self::of_row(item.row, item.data.map(|data| data.text))
    }
}
