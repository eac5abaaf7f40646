//! `ContactCard/copy` (RFC 9610 3.6), from the site's people or from another account.

use std::collections::VecDeque;

use jmap_wire::{Arguments, SetError};
use mail_model::ItemId;
use mailstore::record::DataKind;

use super::set::{Task, run};
use super::write::Change;
use crate::call::{Call, SetKind};
use crate::capability::CONTACTS;
use crate::copy_call::CopyArguments;
use crate::error::Result;
use crate::limits::JMAP_CARD_BATCH_BYTES;
use crate::set_call::SetCall;

pub(crate) async fn copy(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let from: String = arguments.required("fromAccountId")?;
    let source = call.open_source(&from, CONTACTS).await?;
    let request = CopyArguments::take(call, arguments)?;
    request.check_source_state(&source.contacts_state(DataKind::Card).await?)?;
    let mut set = SetCall::begin(call, DataKind::Card, request.if_in_state.as_deref()).await?;
    let (mut tasks, mut bytes) = (VecDeque::new(), 0);
    for (creation_id, (original, properties)) in &request.create {
        let card = match original.as_deref().and_then(ItemId::parse) {
            Some(id) => source.card(id).await?,
            None => None,
        };
        let Some(card) = card else {
            set.response.create(creation_id.clone(), Err(SetError::not_found()));
            continue;
        };
        bytes += card.row.bytes as usize;
        tasks.push_back(Task::new(
            creation_id.clone(),
            Change::Copy(card.into(), properties.clone()),
        ));
        if bytes >= JMAP_CARD_BATCH_BYTES {
            run(call, &mut set, std::mem::take(&mut tasks)).await?;
            bytes = 0;
        }
    }
    run(call, &mut set, tasks).await?;
    Ok(request.finish(call, &source, SetKind::ContactCard, set.finish()))
}
