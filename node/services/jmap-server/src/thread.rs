//! `Thread/get` (RFC 8621 3). Threads are those of IMAP's THREADID: they never change or merge.

use jmap_wire::{Arguments, into_object};
use mail_model::ThreadId;
use mailstore::record::DataKind;
use serde_json::json;

use crate::call::Call;
use crate::error::Result;
use crate::state;

pub(crate) async fn get(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let (get, catalog) = (call.get_arguments(arguments)?, call.catalog().await?);
    let response = get.respond(&["id", "emailIds"], catalog.threads(), |id| {
        let emails = Vec::from_iter(catalog.thread(ThreadId::parse(id)?).map(|email| email.id.to_string()));
        (!emails.is_empty()).then(|| into_object(json!({"id": id, "emailIds": emails})))
    })?;
    Ok(response.into_json(&state::of_catalog(&catalog, DataKind::Thread)))
}
