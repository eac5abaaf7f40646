//! `Email/copy` (RFC 8621 4.7). The copy is a new message of the other account, with an id and a thread of its own.

use jmap_wire::{Arguments, Object, SetError, UtcDate};
use mail_model::EmailId;
use mailstore::StoreError;
use mailstore::record::DataKind;
use serde_json::Value;

use super::create::Placement;
use super::{both, keywords};
use crate::call::{Call, SetKind};
use crate::capability::MAIL;
use crate::copy_call::CopyArguments;
use crate::error::{Refused, Result, for_object};
use crate::set_call::SetCall;
use crate::state;

pub(crate) async fn copy(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let from: String = arguments.required("fromAccountId")?;
    let source = call.open_source(&from, MAIL).await?;
    let request = CopyArguments::take(call, arguments)?;
    request.check_source_state(&state::of_catalog(&*source.catalog().await?, DataKind::Email))?;
    let mut run = SetCall::begin(call, DataKind::Email, request.if_in_state.as_deref()).await?;
    for (creation_id, (original, properties)) in &request.create {
        let original = original.as_deref().and_then(EmailId::parse);
        let created = Box::pin(copy_one(call, &mut run, &source, original, properties.clone())).await;
        call.record_creation(&mut run.response, creation_id.clone(), for_object(created)?);
    }
    Ok(request.finish(call, &source, SetKind::Email, run.finish()))
}

async fn copy_one(
    call: &mut Call<'_>,
    run: &mut SetCall,
    source: &Call<'_>,
    original: Option<EmailId>,
    mut properties: Object,
) -> Result<Value, Refused> {
    let catalog = source.catalog().await?;
    let email = original
        .and_then(|id| catalog.email(id))
        .ok_or_else(SetError::not_found)?;
    for (name, of_original) in [
        ("keywords", keywords::to_json(&catalog.flags(email))),
        ("receivedAt", UtcDate(email.first().row.received).into()),
    ] {
        properties.entry(name).or_insert(of_original);
    }
    let mut properties = Arguments::new(properties);
    let placement = Placement::take(call, &mut properties);
    let (placement, ()) = both(placement, properties.finish_properties())?;
    let details = source.details(&[email]).await?.pop().flatten();
    let details = details.ok_or_else(SetError::not_found)?;
    Box::pin(placement.check_capacity(call, details.summary.hot.size.into())).await?;
    let body = match Box::pin(call.account.copy_body_from(&source.account, &details)).await {
        Err(StoreError::Expunged) => return Err(SetError::not_found().into()),
        body => body?,
    };
    placement.store_body(call, run, body).await
}
