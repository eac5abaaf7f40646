//! Creates an email from its properties (RFC 8621 4.6), and stores a new message.

use std::collections::{BTreeSet, HashMap};

use jmap_email::Draft;
use jmap_wire::{Arguments, Object, SetError, UtcDate};
use mail_model::{FlagSet, InternalDate, MailboxId};
use mailstore::command::Outcome;
use mailstore::front::{Body, BodyWriter, Freshness, NewMessage};
use mailstore::record::Amount;
use mailstore::{DeliveryId, Rejection, StoreError};
use serde_json::{Value, json};

use super::both;
use super::keywords::{flag_set, mailbox_set, members};
use crate::blob::message_blob_id;
use crate::call::Call;
use crate::error::{Refused, Result};
use crate::set_call::{SetCall, unexpected};

/// What a new email has besides its message.
pub(super) struct Placement {
    mailboxes: BTreeSet<MailboxId>,
    flags: FlagSet,
    /// `None` for now.
    pub(super) received: Option<UtcDate>,
}

impl Placement {
    pub(super) fn take(call: &Call<'_>, properties: &mut Arguments) -> Result<Self, SetError> {
        let mut set = |name| members(name, properties.property(name)?.unwrap_or_default());
        let mailboxes = set("mailboxIds").and_then(|ids| {
            if ids.is_empty() {
                Err(super::rejected(Rejection::NoMailboxLeft))
            } else {
                mailbox_set(call, &ids)
            }
        });
        let flags = set("keywords").and_then(|keywords| flag_set(&keywords));
        let ((mailboxes, flags), received) = both(both(mailboxes, flags), properties.property("receivedAt"))?;
        Ok(Self {
            mailboxes,
            flags,
            received,
        })
    }

    /// Checks that a message of this size fits the quota, which the group lets one message exceed.
    pub(super) async fn check_capacity(&self, call: &Call<'_>, bytes: u64) -> Result<(), Refused> {
        let quota = call.account.quota(Freshness::Seen).await?;
        for mailbox in &self.mailboxes {
            let append = call.account.begin_append(*mailbox);
            match append.check_capacity(quota, 0, Amount { messages: 1, bytes }).await {
                Err(StoreError::Rejected(rejection)) => return Err(super::rejected(rejection).into()),
                checked => checked?,
            }
        }
        Ok(())
    }

    /// Stores the message that `writer` has got. Returns the properties that the server has set.
    pub(super) async fn store(
        self,
        call: &mut Call<'_>,
        run: &mut SetCall,
        writer: BodyWriter,
    ) -> Result<Value, Refused> {
        let body = writer.finish().await.map_err(StoreError::into_upload_error)?;
        self.store_body(call, run, body).await
    }

    /// Like [`Self::store`], for a message that is written already.
    pub(super) async fn store_body(self, call: &mut Call<'_>, run: &mut SetCall, body: Body) -> Result<Value, Refused> {
        let zone = &call.jmap.delivery.zone;
        let date = self.received.map_or_else(
            || zone.now(),
            |UtcDate(utc_seconds)| InternalDate {
                utc_seconds,
                offset_minutes: 0,
            },
        );
        let message = NewMessage {
            body,
            flags: self.flags,
            date,
            pop3: None,
        };
        let changed = call
            .account
            .create_email(run.condition(), message, self.mailboxes)
            .await?;
        match run.record(call, changed).pop().transpose().map_err(super::rejected)? {
            Some(Outcome::Email(id, thread, size)) => Ok(json!({
                "id": id.to_string(),
                "blobId": message_blob_id(id),
                "threadId": thread.to_string(),
                "size": size,
            })),
            other => Err(unexpected(other).into()),
        }
    }
}

/// Appends to a new message, and frees its upload if that fails.
pub(super) async fn write(mut writer: BodyWriter, bytes: &[u8]) -> Result<BodyWriter, StoreError> {
    match writer.push(bytes).await {
        Ok(()) => Ok(writer),
        Err(error) => {
            tokio::spawn(writer.abort());
            Err(error.into_upload_error())
        }
    }
}

pub(super) fn too_large(bytes_max: u64) -> SetError {
    SetError::new("tooLarge", format!("the limit is {bytes_max} bytes"))
}

pub(super) async fn create(call: &mut Call<'_>, run: &mut SetCall, properties: Object) -> Result<Value, Refused> {
    let mut properties = Arguments::new(properties);
    let placement = Placement::take(call, &mut properties);
    let draft = Draft::parse(&properties.into_rest()).map_err(|it| SetError::invalid(it.properties, it.description));
    let (placement, draft) = both(placement, draft)?;
    let (blobs, _charge) = load_blobs(call, &draft).await?;
    let message_id = format!("{}@{}", DeliveryId::random(), call.user.address.domain());
    let now = jiff::Timestamp::from_second(call.jmap.delivery.zone.now().utc_seconds).unwrap_or_default();
    let writing = tokio::task::spawn_blocking(move || draft.write(&blobs, now, &message_id));
    let message =
        (writing.await).map_err(|error| StoreError::Inconsistent(format!("failed to write a message: {error}")))?;
    if message.len() as u64 > call.jmap.upload_bytes_max() {
        return Err(too_large(call.jmap.upload_bytes_max()).into());
    }
    let writer = call
        .account
        .body_writer()
        .with_utf8(super::import::has_utf8_header(&message));
    placement.store(call, run, write(writer, &message).await?).await
}

/// The attachments by blob id, and the charge for them and for the message.
async fn load_blobs(
    call: &Call<'_>,
    draft: &Draft,
) -> Result<(HashMap<String, Vec<u8>>, net::budget::Upload), Refused> {
    let (mut blobs, mut not_found, mut total) = (HashMap::new(), Vec::new(), 0);
    let bytes_max = call.jmap.attachment_bytes_max();
    for id in draft.blob_ids() {
        let Some(blob) = call.blob(id).await? else {
            not_found.push(id);
            continue;
        };
        let bytes = Vec::from(call.load(blob).await?.bytes);
        total += bytes.len() as u64;
        if total > bytes_max {
            return Err(too_large(bytes_max).into());
        }
        blobs.insert(id.to_owned(), bytes);
    }
    if !not_found.is_empty() {
        return Err(SetError::new("blobNotFound", "an attachment is not there")
            .with("notFound", not_found)
            .into());
    }
    // Many parts may name one blob.
    let content_bytes = draft.content_bytes(|id| blobs.get(id).map_or(0, |bytes| bytes.len() as u64));
    if content_bytes > call.jmap.upload_bytes_max() {
        return Err(too_large(bytes_max).into());
    }
    // The encoded message is larger than its content, and both are in memory.
    Ok((blobs, call.charge_memory(3 * content_bytes)?))
}
