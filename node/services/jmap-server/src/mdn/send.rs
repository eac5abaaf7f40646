//! `MDN/send` (RFC 9007 2.1).
//!
//! Invariant: an email gets at most one MDN. A request first sets `$mdnsent` on the condition that it is absent, and sends only
//! then. It removes the keyword again only if no recipient can have the MDN. So a crash or a failover between the two steps
//! loses the MDN.

use std::collections::BTreeMap;

use cluster_directory::Read;
use delivery::MailReader;
use jmap_email::{MdnRequest, NoMdn};
use jmap_wire::limits::JMAP_SET_OBJECTS_MAX;
use jmap_wire::{Arguments, MethodError, Object, SetArguments, SetError};
use mail_message::FieldReader;
use mail_message::limits::SUBMITTED_HEADER_BYTES_MAX;
use mail_model::{EmailId, ReversePath};
use mailstore::query::Details;
use mailstore::{DeliveryId, StoreError};
use serde_json::{Value, json};
use tokio::task::spawn_blocking;

use super::keyword;
use super::properties::Properties;
use crate::blob::{Blob, message_blob_id};
use crate::call::{Call, ImplicitSet, SetKind, unknown_to_client};
use crate::capability::MAIL;
use crate::error::{Failure, Refused, Result, for_object};
use crate::identity::{Defaults, Identity};
use crate::limits::JMAP_MDN_RECIPIENTS_MAX;
use crate::submission::{NotSent, Unstored};

/// An MDN that is ready to be sent.
struct Prepared {
    email: EmailId,
    message: Unstored,
    /// The properties that the server has set.
    object: Value,
    _charge: net::budget::Upload,
}

pub(crate) async fn send(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let identity_id = call.resolve(arguments.required("identityId")?);
    let objects: BTreeMap<String, Object> = arguments.required("send")?;
    let mut patches: BTreeMap<String, Object> = arguments.or_default("onSuccessUpdateEmail")?;
    arguments.finish()?;
    if !call.using.contains(MAIL) {
        return Err(Failure::new("unknownMethod", format!("add {MAIL} to using")));
    }
    MethodError::check_count(objects.len(), JMAP_SET_OBJECTS_MAX)?;
    let mut to_send = Vec::new();
    for (creation_id, object) in objects {
        let patch = patches.remove(&format!("#{creation_id}")).filter(keyword::is_set_by);
        let patch =
            patch.ok_or_else(|| MethodError::invalid("onSuccessUpdateEmail has to set $mdnsent for each MDN"))?;
        to_send.push((creation_id, object, patch));
    }
    let identities = Defaults::read(call, Read::Fresh).await?.with_stored(call).await?;
    let identity = identities.into_iter().find(|identity| identity.id == identity_id);
    let identity = identity.ok_or_else(|| MethodError::invalid("there is no such identity"))?;
    let (mut sent, mut not_sent, mut updates) = (Object::new(), Object::new(), SetArguments::default());
    for (creation_id, object, patch) in to_send {
        match for_object(Box::pin(send_one(call, &identity, object)).await)? {
            Ok((email, object)) => {
                updates.update.insert(email.to_string(), patch);
                sent.insert(creation_id, object);
            }
            Err(error) => {
                not_sent.insert(creation_id, error.into());
            }
        }
    }
    if !sent.is_empty() {
        call.implicit_set = Some(ImplicitSet {
            kind: SetKind::Email,
            account_id: call.account_id(),
            arguments: updates,
        });
    }
    let or_null = |object: Object| (!object.is_empty()).then_some(object);
    Ok(json!({"sent": or_null(sent), "notSent": or_null(not_sent)}))
}

/// Returns the email, and the properties that the server has set.
async fn send_one(call: &mut Call<'_>, identity: &Identity, sent: Object) -> Result<(EmailId, Value), Refused> {
    let prepared = Box::pin(prepare(call, identity, sent)).await?;
    Box::pin(keyword::claim(call, prepared.email)).await?;
    let had_changed = std::mem::replace(&mut call.has_changed, true);
    match Box::pin(prepared.message.send()).await {
        Ok(()) => Ok((prepared.email, prepared.object)),
        Err(NotSent::Unconfirmed) => Err(Failure::new("serverPartialFail", "the MDN may have been sent").into()),
        Err(NotSent::Refused(refused)) => {
            Box::pin(keyword::release(call, prepared.email)).await?;
            call.has_changed = had_changed;
            Err(refused)
        }
    }
}

/// Writes the MDN, and checks all that can be checked before it is sent.
async fn prepare(call: &Call<'_>, identity: &Identity, sent: Object) -> Result<Prepared, Refused> {
    let properties = Properties::parse(call, identity, sent.clone())?;
    let (email, context) = (properties.email, &call.jmap.delivery);
    let catalog = call.catalog().await?;
    keyword::check(&catalog, email)?;
    let Some(Blob::Message(details)) = Box::pin(call.blob(&message_blob_id(email))).await? else {
        return Err(SetError::not_found().into());
    };
    let request = read_request(call, &details, &properties).await?;
    let author = ReversePath::Mailbox(properties.from.clone());
    if !Box::pin(call.may_send_from(&author)).await? {
        return Err(SetError::new("forbiddenFrom", "the account may not send as this address").into());
    }
    let original_bytes = if properties.includes_original {
        u64::from(details.summary.hot.size)
    } else {
        0
    };
    check_size(call, original_bytes)?;
    // The original, the MDN, and the copy that is being sent.
    let _charge = call.charge_memory(3 * original_bytes)?;
    let mut original = None;
    if properties.includes_original {
        // The trace fields say how this site has routed and filtered the message.
        let reader = call.account.read(&details, details.cold.prefix.len() as u64..u64::MAX);
        original = Some(reader.read_head(usize::MAX).await?);
    }
    let language = context.mail_language(MailReader::Account(call.user.account)).await;
    let (draft, object) = properties.complete(&request, &identity.settings.name, language);
    let recipients = Vec::from_iter(request.recipients.iter().map(ToString::to_string));
    let message_id = format!("{}@{}", DeliveryId::random(), draft.from.host());
    let now = jiff::Timestamp::from_second(context.zone.now().utc_seconds).unwrap_or_default();
    let written = spawn_blocking(move || draft.write(&request, original, now, &message_id)).await;
    let written = written.map_err(|error| StoreError::Inconsistent(format!("failed to write an MDN: {error}")))?;
    let bytes = written.map_err(|invalid| SetError::invalid(invalid.properties, invalid.description))?;
    check_size(call, bytes.len() as u64)?;
    Ok(Prepared {
        email,
        message: Unstored::check(call, (email, identity.id.clone()), recipients, bytes).await?,
        object: unknown_to_client(object, &sent),
        _charge,
    })
}

/// What the message asks for, if this MDN may answer that.
async fn read_request(call: &Call<'_>, details: &Details, properties: &Properties) -> Result<MdnRequest, Refused> {
    let reader = call.account.read(details, 0..SUBMITTED_HEADER_BYTES_MAX as u64);
    let start = reader.read_head(SUBMITTED_HEADER_BYTES_MAX).await?;
    let request = MdnRequest::read(&start).map_err(|reason| match reason {
        NoMdn::NotRequested => SetError::new("notFound", "the email has no valid Disposition-Notification-To"),
        NoMdn::IsMdn => SetError::new("forbidden", "the email is an MDN itself"),
        NoMdn::RequiresOption => SetError::new("forbidden", "the email requires an option that is not supported"),
    })?;
    if may_have_second_request(&start) {
        let description = "the email may have more than one Disposition-Notification-To";
        return Err(SetError::new("forbidden", description).into());
    }
    if request.recipients.len() > JMAP_MDN_RECIPIENTS_MAX {
        return Err(SetError::new("forbidden", "the email asks for an MDN to too many addresses").into());
    }
    if properties.disposition.is_sent_automatically() && !request.is_for_sender {
        let description = "the user has to confirm an MDN to anybody but the envelope sender";
        return Err(SetError::new("forbidden", description).into());
    }
    Ok(request)
}

/// RFC 8098 2.1 allows one such field. Of several, a client shows the last (RFC 8621 4.1.3), so its user would agree to an MDN to
/// other addresses than those of the first.
fn may_have_second_request(start: &[u8]) -> bool {
    let mut reader = FieldReader::new(&["Disposition-Notification-To"], usize::MAX);
    let is_whole = reader.push(start) || start.len() < SUBMITTED_HEADER_BYTES_MAX;
    !is_whole || reader.finish().len() > 1
}

fn check_size(call: &Call<'_>, bytes: u64) -> Result<(), SetError> {
    let bytes_max = call.jmap.delivery.settings.message_bytes_max;
    if bytes > bytes_max {
        return Err(SetError::new("tooLarge", "the MDN is too large to send").with("maxSize", bytes_max));
    }
    Ok(())
}
