//! Turns what a client asks of one card into an operation of the store.

use jmap_wire::{Object, SetError, UtcDate, changed_properties, patch_paths};
use jscontact::{Patched, Refusal};
use mail_model::{CollectionId, ItemId};
use mailstore::command::{CollectionOperation, ItemCondition, PutItem};
use mailstore::limits::ITEM_UID_BYTES_MAX;
use mailstore::query::Item;
use mailstore::record::ItemPlace;
use serde_json::{Value, json};
use uuid::Uuid;
use vcard::VCard;

use super::card::{self, BOOKS, ORIGINS, without_own_properties};
use super::{in_background, media, parse};
use crate::call::Call;
use crate::collections::only_collection;
use crate::error::Refused;

/// What a client asks of one card.
pub(super) enum Change {
    Create(Object),
    /// A card of another account, and the properties that differ.
    Copy(Box<Item>, Object),
    Update(Option<ItemId>, Object),
    Destroy(Option<ItemId>),
}

/// What the response says about a card once it is stored.
#[derive(Default)]
pub(super) struct Report {
    /// The properties that differ from what the client expects.
    changed: Object,
    /// The media as the client has sent them. Their blob ids depend on the id of the card.
    sent_media: Option<Value>,
}

impl Report {
    pub(super) fn finish(mut self, id: ItemId, is_new: bool) -> Value {
        media::show_as_blobs(&mut self.changed, id);
        if self.changed.get("media") == self.sent_media.as_ref() {
            self.changed.remove("media");
        }
        self.changed
            .extend(is_new.then(|| ("id".to_owned(), id.to_string().into())));
        if self.changed.is_empty() {
            Value::Null
        } else {
            self.changed.into()
        }
    }
}

/// A stored card, converted.
struct Original {
    card: Item,
    vcard: VCard,
    view: Object,
}

impl Original {
    async fn new(card: Item) -> Result<Self, Refused> {
        let original = in_background(move || {
            let vcard = parse(&card).map_err(|error| SetError::new("forbidden", error.to_string()))?;
            let view = jscontact::view(&vcard);
            Ok::<_, SetError>(Self { card, vcard, view })
        });
        Ok(original.await??)
    }
}

impl Change {
    /// Reads the card as it is now. The operation takes effect only if the card is still the same.
    pub(super) async fn prepare(&self, call: &Call<'_>) -> Result<(CollectionOperation, Report), Refused> {
        let (put, report) = match self {
            Self::Create(properties) => new_card(call, None, properties.clone()).await?,
            Self::Copy(card, properties) => {
                new_card(call, Some(Original::new((**card).clone()).await?), properties.clone()).await?
            }
            Self::Update(id, patch) => update(call, Original::new(existing(call, *id).await?).await?, patch).await?,
            Self::Destroy(id) => {
                let row = existing(call, *id).await?.row;
                let operation = CollectionOperation::DeleteItem(row.place, ItemCondition::unchanged(row.tag));
                return Ok((operation, Report::default()));
            }
        };
        Ok((CollectionOperation::PutItem(Box::new(put)), report))
    }
}

async fn existing(call: &Call<'_>, id: Option<ItemId>) -> Result<Item, Refused> {
    let card = call.card(id.ok_or_else(SetError::not_found)?).await?;
    Ok(card.ok_or_else(SetError::not_found)?)
}

fn book_of(call: &Call<'_>, books: &Value) -> Result<CollectionId, SetError> {
    only_collection(call, books).ok_or_else(|| SetError::invalid([BOOKS], "a card is in exactly one address book"))
}

/// An unused place in a book.
fn new_place(book: CollectionId) -> ItemPlace {
    let name = format!("{}.vcf", Uuid::new_v4());
    ItemPlace { collection: book, name }
}

fn check_settable(properties: &Object) -> Result<(), SetError> {
    let own = Vec::from_iter(
        ["id", ORIGINS]
            .into_iter()
            .filter(|name| properties.contains_key(*name)),
    );
    if own.is_empty() {
        Ok(())
    } else {
        Err(SetError::invalid(own, "only the server sets these"))
    }
}

fn now() -> Value {
    UtcDate(jiff::Timestamp::now().as_second()).into()
}

async fn new_card(
    call: &Call<'_>,
    original: Option<Original>,
    mut properties: Object,
) -> Result<(PutItem, Report), Refused> {
    check_settable(&properties)?;
    let book = book_of(call, &properties.remove(BOOKS).unwrap_or_default())?;
    let defaults = match original {
        Some(_) => Vec::new(),
        None => vec![
            ("uid", Uuid::new_v4().to_string().into()),
            ("created", now()),
            ("updated", now()),
        ],
    };
    let (vcard, report) = convert(call, original, properties, defaults).await?;
    let uid = vcard.uid().unwrap_or_default();
    // The command has the UID twice, so a long one could make it too large for the log.
    if uid.len() > ITEM_UID_BYTES_MAX {
        return Err(SetError::invalid(["uid"], "the uid is too long").into());
    }
    let mut put = PutItem::new(new_place(book), ItemCondition::absent(), uid, vcard.to_string());
    put.needs_unique_uid = true;
    Ok((put, report))
}

async fn update(call: &Call<'_>, original: Original, patch: &Object) -> Result<(PutItem, Report), Refused> {
    let (row, current) = (
        original.card.row.clone(),
        card::object(&original.card, original.view.clone()),
    );
    let mut changed = changed_properties(&current, patch_paths(patch.clone())?)?;
    check_settable(&changed)?;
    let book = changed.remove(BOOKS).map(|books| book_of(call, &books)).transpose()?;
    // A card without REV does not get one.
    let is_revised = !changed.is_empty() && current.contains_key("updated") && !changed.contains_key("updated");
    let defaults = Vec::from_iter(is_revised.then(|| ("updated", now())));
    let (vcard, report) = convert(call, Some(original), changed, defaults).await?;
    let mut put = PutItem::new(row.place, ItemCondition::unchanged(row.tag), row.uid, vcard.to_string());
    if let Some(book) = book.filter(|book| *book != put.place.collection) {
        put.moved_from = Some(std::mem::replace(&mut put.place, new_place(book)));
    }
    Ok((put, report))
}

/// The vCard with new values for some properties. The server sets `defaults`, unless the client has set them.
async fn convert(
    call: &Call<'_>,
    original: Option<Original>,
    mut properties: Object,
    mut defaults: Vec<(&'static str, Value)>,
) -> Result<(VCard, Report), Refused> {
    let (id, vcard, mut expected) = match original {
        Some(Original { card, vcard, view }) => (card.row.id, Some(vcard), view),
        None => (ItemId::default(), None, Object::new()),
    };
    let sent_media = properties.get("media").filter(|media| !media.is_null()).cloned();
    if let Some(Value::Object(media)) = properties.get_mut("media") {
        media::embed_blobs(call, id, expected.get("media").unwrap_or(&Value::Null), media).await?;
    }
    defaults.retain(|(name, _)| properties.get(*name).is_none_or(Value::is_null));
    let old_name = expected.get("name").cloned().unwrap_or_default();
    expected.extend(properties);
    expected.retain(|_, value| !value.is_null());
    let converted = in_background(move || {
        let mut wanted = expected.clone();
        wanted.extend(defaults.into_iter().map(|(name, value)| (name.to_owned(), value)));
        repeat_group_name(&mut wanted, &old_name["full"]);
        let patched = match vcard {
            Some(vcard) => jscontact::patch(&vcard, &wanted).map(|patched| repaired(patched, &vcard)),
            None => jscontact::create(&wanted),
        };
        patched.map(|patched| (patched.vcard, report(expected, patched.view, sent_media)))
    });
    Ok(converted.await?.map_err(refused)?)
}

/// Apple's programs write the name of a group into both `FN` and `N`. So a new full name also becomes the surname, unless the name
/// has other components than the old full name.
fn repeat_group_name(card: &mut Object, old_full: &Value) {
    let is_group = card.get("kind").is_some_and(|kind| kind == "group");
    let Some(name) = card.get_mut("name").filter(|_| is_group) else {
        return;
    };
    let full = name["full"].clone();
    let is_new = full != *old_full && full.as_str().is_some_and(|text| !text.trim().is_empty());
    let has_own_components = match name["components"].as_array().map(Vec::as_slice) {
        None => !name["components"].is_null(),
        Some([only]) => only["value"] != *old_full,
        Some(components) => !components.is_empty(),
    };
    if is_new && !has_own_components {
        name["components"] = json!([{"kind": "surname", "value": full}]);
    }
}

/// An edit repairs the faults that an earlier release has stored, unless the card would become too large or lose its UID.
fn repaired(patched: Patched, original: &VCard) -> Patched {
    if patched.vcard == *original || patched.vcard.faults().is_empty() {
        return patched;
    }
    match patched.vcard.repaired() {
        Ok(vcard) if vcard.uid().is_ok() => Patched {
            view: jscontact::view(&vcard),
            vcard,
        },
        _ => patched,
    }
}

fn report(mut expected: Object, mut view: Object, sent_media: Option<Value>) -> Report {
    for name in expected.keys() {
        view.entry(name).or_insert(Value::Null);
    }
    if sent_media.is_some() {
        expected.remove("media");
    }
    view.retain(|name, value| expected.get(name) != Some(value));
    let changed = without_own_properties(view);
    Report { changed, sent_media }
}

fn refused(refusal: Refusal) -> SetError {
    let description = refusal.to_string();
    match refusal {
        Refusal::Invalid(paths) => SetError::invalid(paths, description),
        Refusal::TooLarge => SetError::new("tooLarge", description),
    }
}
