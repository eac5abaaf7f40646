//! What an import from Mailman stores beside settings, members and posts: the old URLs, and what it has brought.
//!
//! The record `imported/KEY` of a list has no value. It outlives the member or post that it stands for, so that a later import
//! does not bring that back. A key holds only the hash of an address.

use std::collections::BTreeSet;

use admin_api::Done;
use admin_api::mailing_lists::{FindImported, MarkImported, OldPath, SetOldUrls};
use list_server::OldUrl;
use mailing_list::limits::{IMPORT_KEY_BYTES_MAX, IMPORT_KEYS_PER_CALL};
use mailstore::command::ListStep;
use mailstore::record::ObjectValue;

use super::find;
use crate::CallContext;
use crate::failure::ApiError;

/// `()` in CBOR, like the other records that have no value.
const NO_VALUE: u8 = 0x80;

fn record_names(keys: &[String]) -> Result<Vec<String>, ApiError> {
    let is_valid = |key: &String| {
        key.len() <= IMPORT_KEY_BYTES_MAX && key.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'/')
    };
    if keys.len() <= IMPORT_KEYS_PER_CALL && keys.iter().all(is_valid) {
        Ok(keys
            .iter()
            .map(|key| format!("{}{key}", mailstore::record::IMPORTED_RECORDS))
            .collect())
    } else {
        Err(ApiError::refused("the call has too many keys, or an invalid one"))
    }
}

pub(crate) async fn mark(node: CallContext, call: MarkImported) -> Result<Done, ApiError> {
    let list = find(&node, &call.list).await?;
    let names = BTreeSet::from_iter(record_names(&call.import_keys)?);
    let step = ListStep {
        records: names
            .into_iter()
            .map(|name| (name, Some(ObjectValue(vec![NO_VALUE]))))
            .collect(),
        ..ListStep::default()
    };
    Box::pin(list.account.change_list(step, None)).await?;
    Ok(Done {})
}

pub(crate) async fn find_marked(node: CallContext, call: FindImported) -> Result<Vec<bool>, ApiError> {
    let list = find(&node, &call.list).await?;
    let names = record_names(&call.import_keys)?;
    let values = list.account.list_records(&names).await?;
    Ok(values.iter().map(Option::is_some).collect())
}

pub(crate) async fn set_old_urls(node: CallContext, call: SetOldUrls) -> Result<Done, ApiError> {
    let list = find(&node, &call.list).await?;
    let urls = Vec::from_iter(call.old_urls.into_iter().map(|(path, id)| match path {
        OldPath::Page(number) => (OldUrl::Page(number), id),
        OldPath::File(path) => (OldUrl::File(path), id),
    }));
    Box::pin(list.set_old_urls(&urls)).await?;
    Ok(Done {})
}
