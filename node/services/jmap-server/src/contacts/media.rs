//! Photos and other media of a card as blobs (RFC 9610 3, 3.5). They are stored within the vCard.

use base64::Engine;
use base64::engine::general_purpose::{STANDARD, STANDARD_NO_PAD};
use bytes::Bytes;
use jmap_wire::{Object, SetError};
use jscontact::DataUri;
use mail_model::ItemId;
use mail_model::limits::CARD_BYTES_MAX;
use serde_json::Value;

use super::{in_background, parse_or_empty};
use crate::call::Call;
use crate::error::{Refused, Result};
use crate::limits::JMAP_CARD_BLOBS_MAX;
use crate::state;

const DIGEST_BYTES: usize = 32;

/// The digest makes the id change with the content.
fn blob_id(card: ItemId, uri: &str) -> String {
    format!("P{card}{}", state::digest(uri))
}

fn embedded_uri(entry: &Value) -> Option<&str> {
    entry["uri"].as_str().filter(|uri| DataUri::parse(uri).is_some())
}

/// Replaces each `data:` URI among the media of `object` by a blob id.
pub(super) fn show_as_blobs(object: &mut Object, card: ItemId) {
    let entries = object.get_mut("media").and_then(Value::as_object_mut);
    for entry in entries.into_iter().flat_map(Object::values_mut) {
        if let (Some(id), Some(members)) = (embedded_uri(entry).map(|uri| blob_id(card, uri)), entry.as_object_mut()) {
            members.remove("uri");
            members.insert("blobId".to_owned(), id.into());
        }
    }
}

/// The content of a blob, if `id` names one in a card of the user.
pub(crate) async fn read_blob(call: &Call<'_>, id: &str) -> Result<Option<Bytes>> {
    let card = id
        .strip_prefix('P')
        .and_then(|id| id.get(..id.len().checked_sub(DIGEST_BYTES)?));
    let Some(card) = card
        .and_then(ItemId::parse)
        .filter(|_| call.jmap.has_contacts(call.user))
    else {
        return Ok(None);
    };
    let (card, id) = (call.card(card).await?, id.to_owned());
    in_background(move || {
        let card = card?;
        let view = jscontact::view(&parse_or_empty(&card));
        let mut uris = view.get("media")?.as_object()?.values().filter_map(embedded_uri);
        let data = DataUri::parse(uris.find(|uri| blob_id(card.row.id, uri) == id)?)?;
        STANDARD_NO_PAD
            .decode(data.base64.trim_end_matches('='))
            .ok()
            .map(Bytes::from)
    })
    .await
}

/// The media type of an image, by its first bytes. SVG is left out, since it can have scripts.
fn image_type(bytes: &[u8]) -> Option<&'static str> {
    Some(match (bytes.get(..4)?, bytes.get(4..8), bytes.get(8..12)) {
        ([0xff, 0xd8, 0xff, _], ..) => "image/jpeg",
        (b"\x89PNG", ..) => "image/png",
        (b"GIF8", ..) => "image/gif",
        (b"II*\0" | b"MM\0*", ..) => "image/tiff",
        (b"RIFF", _, Some(b"WEBP")) => "image/webp",
        (_, Some(b"ftyp"), Some(b"avif")) => "image/avif",
        (_, Some(b"ftyp"), Some(b"heic" | b"heix" | b"mif1")) => "image/heic",
        _ => return None,
    })
}

/// The inverse of [`show_as_blobs`], for `media` as a client has sent them. `old` are those in the view of `card`.
pub(super) async fn embed_blobs(call: &Call<'_>, card: ItemId, old: &Value, media: &mut Object) -> Result<(), Refused> {
    let (mut blobs, mut total_bytes) = (0, 0);
    for (key, entry) in media {
        let invalid = |cause: &str| SetError::invalid([format!("media/{key}")], cause);
        let blob = entry.as_object_mut().and_then(|members| members.remove("blobId"));
        match (blob.filter(|id| !id.is_null()), embedded_uri(&old[key])) {
            (None, _) => {}
            (Some(id), Some(uri)) if id == blob_id(card, uri) => {
                // A patch that sets `uri` leaves the old blob id beside it.
                if entry["uri"].is_null() {
                    entry["uri"] = uri.into();
                }
            }
            (Some(id), _) => {
                let blob = call.blob(id.as_str().unwrap_or_default()).await?;
                let blob = blob.ok_or_else(|| invalid("there is no blob with this id"))?;
                (blobs, total_bytes) = (blobs + 1, total_bytes + blob.stored_bytes());
                if blobs > JMAP_CARD_BLOBS_MAX || total_bytes > CARD_BYTES_MAX as u64 {
                    return Err(SetError::new("tooLarge", "the card has too many or too large files").into());
                }
                embed(entry, &call.load(blob).await?.bytes);
            }
        }
        let is_new = ["uri", "kind"].iter().any(|name| entry[name] != old[key][name]);
        if is_new && entry["kind"] == "photo" && !is_link_or_image(entry["uri"].as_str().unwrap_or_default()) {
            return Err(invalid("a photo has to be a JPEG, PNG, GIF, TIFF, WebP, AVIF or HEIC image").into());
        }
    }
    Ok(())
}

fn embed(entry: &mut Value, bytes: &[u8]) {
    let declared = entry["mediaType"]
        .as_str()
        .filter(|it| !it.is_empty() && !it.contains(','));
    let media_type = &image_type(bytes)
        .or(declared)
        .unwrap_or("application/octet-stream")
        .to_owned();
    let base64 = &STANDARD.encode(bytes);
    entry["uri"] = DataUri { media_type, base64 }.to_string().into();
    entry["mediaType"] = media_type.as_str().into();
}

fn is_link_or_image(uri: &str) -> bool {
    let is_data = uri.get(..5).is_some_and(|scheme| scheme.eq_ignore_ascii_case("data:"));
    let bytes = DataUri::parse(uri).and_then(|data| STANDARD_NO_PAD.decode(data.base64.trim_end_matches('=')).ok());
    !is_data || bytes.is_some_and(|bytes| image_type(&bytes).is_some())
}
