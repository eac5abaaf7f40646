//! Address books and their cards (RFC 9610), on the vCards that CardDAV serves. `jscontact` converts them.
//!
//! The site's people are an account too. This file reads the cards of either kind, so the methods need not tell them apart.

mod book;
mod card;
mod copy;
mod filter;
mod import;
mod import_plan;
mod media;
mod query;
mod set;
mod write;

use jmap_wire::Arguments;
use mail_model::{CollectionId, ItemId};
use mailbox::emails::Changes;
use mailstore::StoreError;
use mailstore::limits::ITEMS_PER_QUERY;
use mailstore::query::{Item, ItemRef};
use mailstore::record::{DataKind, ItemData, ItemPlace, ItemRow, LogState};
use people_book::{PeopleBook, PersonCard};
use vcard::{InvalidCard, VCard};

pub(crate) use self::book::{get as get_books, set as set_books};
pub(crate) use self::card::get as get_cards;
pub(crate) use self::copy::copy;
pub(crate) use self::import::{import, no_such_book, take_charset};
pub(crate) use self::media::read_blob;
pub(crate) use self::query::{query, query_changes};
pub(crate) use self::set::{set as set_cards, set_with as set_cards_with};
use crate::call::Call;
use crate::changes::ChangesArguments;
use crate::error::{Failure, Result};
use crate::{Jmap, User, collections, state};

impl Jmap {
    pub(crate) fn has_contacts(&self, user: &User) -> bool {
        user.may_use_contacts && self.delivery.store.supports_contacts(user.group)
    }

    /// The site's people, if the session of `user` has them.
    pub(crate) fn people_for(&self, user: &User) -> Option<&PeopleBook> {
        self.people.as_ref().filter(|_| self.has_contacts(user))
    }
}

/// The error for a change of the site's people.
pub(crate) fn read_only() -> Failure {
    Failure::new("accountReadOnly", "only an administrator can change the site's people")
}

pub(crate) async fn book_changes(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let arguments = ChangesArguments::take(arguments)?;
    let changes = changes_since(call, DataKind::Book, &arguments.since, arguments.max).await?;
    collections::changes::respond(&arguments, changes)
}

pub(crate) async fn card_changes(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let arguments = ChangesArguments::take(arguments)?;
    let changes = changes_since(call, DataKind::Card, &arguments.since, arguments.max).await?;
    collections::changes::respond(&arguments, changes)
}

/// Like [`collections::changes::since`], also for the site's people, who have no log.
async fn changes_since(call: &Call<'_>, kind: DataKind, old: &str, max: usize) -> Result<(Changes<String>, String)> {
    if call.people.is_none() {
        return collections::changes::since(call, kind, old, max).await;
    }
    if call.contacts_state(kind).await? != old {
        return Err(Failure::cannot_calculate_changes());
    }
    let none = Changes {
        objects: Vec::new(),
        state: LogState::default(),
        has_more: false,
    };
    Ok((none, old.to_owned()))
}

impl Call<'_> {
    /// The state of the books or the cards of the current method's account.
    async fn contacts_state(&self, kind: DataKind) -> Result<String> {
        Ok(match (&self.people, kind) {
            (Some(_), DataKind::Book) => state::digest(self.people_title()),
            (Some(people), _) => people.tag.to_string(),
            (None, _) => collections::changes::state(self, kind).await?,
        })
    }

    fn people_title(&self) -> &str {
        self.jmap.people.as_ref().map_or("", PeopleBook::title)
    }

    /// One page of these cards, with their content. It has at least one.
    async fn first_cards(&self, ids: &[ItemId]) -> Result<Vec<Option<Item>>> {
        let ids = ids.iter().take(ITEMS_PER_QUERY);
        Ok(match &self.people {
            Some(people) => ids.map(|id| people.card(&id.to_string()).map(card_of_person)).collect(),
            None => {
                let wanted = Vec::from_iter(ids.copied().map(ItemRef::Id));
                self.account.books().get_items(&wanted, true).await?
            }
        })
    }

    async fn card(&self, id: ItemId) -> Result<Option<Item>> {
        Ok(self.first_cards(&[id]).await?.pop().flatten())
    }

    /// The page of cards that follows `after`. Empty at the end.
    async fn next_cards(&self, after: Option<ItemRow>, with_data: bool) -> Result<Vec<Item>> {
        let Some(people) = &self.people else {
            return Ok(self
                .account
                .books()
                .list_items(None, after.map(|row| row.place), with_data)
                .await?);
        };
        let start = after.map_or(0, |last| people.cards.partition_point(|card| card.id <= last.id));
        Ok(people.cards[start..]
            .iter()
            .take(ITEMS_PER_QUERY)
            .map(card_of_person)
            .collect())
    }
}

fn card_of_person(person: &PersonCard) -> Item {
    let row = ItemRow {
        id: person.id,
        place: ItemPlace {
            collection: CollectionId::default(),
            name: String::new(),
        },
        uid: vcard::uuid_text(person.id.0),
        tag: person.tag,
        bytes: person.vcard.len() as u32,
        modified_ms: 0,
        event: None,
        kept_schedule_tag: None,
    };
    let data = Some(ItemData {
        text: person.vcard.clone(),
        origins: Vec::new(),
    });
    Item {
        row,
        data,
        private_text: None,
    }
}

fn parse(card: &Item) -> Result<VCard, InvalidCard> {
    VCard::parse(card.data.as_ref().map_or("", |data| &data.text))
}

/// For reading. A card that cannot be parsed still has its UID.
fn parse_or_empty(card: &Item) -> VCard {
    parse(card).unwrap_or_else(|_| VCard::new(&card.row.uid))
}

/// Parsing and converting cards may take a while, so it does not run on a thread of the runtime.
async fn in_background<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T> {
    let result = tokio::task::spawn_blocking(work).await;
    Ok(result.map_err(|error| StoreError::Inconsistent(format!("failed to convert a card: {error}")))?)
}
