//! `AddressBook/get` and `/set` (RFC 9610 2). The site's people have one book, which is read-only.

use jmap_wire::Arguments;
use mail_model::{CollectionId, CollectionKind, Rights};
use mailstore::record::{CollectionSettings, DataKind};
use serde_json::Value;

use crate::call::Call;
use crate::collections;
use crate::error::Result;
use crate::list_query::respond_to_get;

pub(crate) async fn get(call: &mut Call<'_>, arguments: Arguments) -> Result {
    if call.people.is_none() {
        return collections::get(call, CollectionKind::Books, arguments).await;
    }
    let (get, state) = (
        call.get_arguments(arguments)?,
        call.contacts_state(DataKind::Book).await?,
    );
    let settings = CollectionSettings::new(String::new(), call.people_title().to_owned());
    let id = (CollectionKind::Books, CollectionId::default());
    let book = collections::object(id, &settings, Rights::PRESET_READ, Value::Null);
    Ok(respond_to_get(get, &collections::PROPERTIES, vec![book])?.into_json(&state))
}

pub(crate) async fn set(call: &mut Call<'_>, arguments: Arguments) -> Result {
    collections::set(call, CollectionKind::Books, arguments).await
}
