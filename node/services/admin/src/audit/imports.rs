//! Keeps the rows of a large import from displacing the rest of the audit log.
//!
//! Invariants
//! - A row is left out only if its call is large and the log is filled to [`AUDIT_IMPORT_PERCENT`]. The record is still filed under
//!   the row's account.
//! - A token or the console cannot hide a forwarding, or a change to an existing account, in this way.

use admin_api::{Call, CallInfo, ImportAccounts};
use mail_model::Address;
use serde_json::Value;
use tokio::time::timeout;

use super::arguments;
use crate::CallContext;
use crate::limits::{AUDIT_ADDRESSES_MAX, AUDIT_COMMIT_TIMEOUT, AUDIT_IMPORT_PERCENT};

/// Moves the rows that may be left out into the field `other_rows`, as their number. Other calls stay as they are.
pub(super) async fn shortened(node: &CallContext, info: &CallInfo, mut request: Value) -> Value {
    if info.path == ImportAccounts::PATH
        && let Some(Value::Array(rows)) = request.get_mut("rows")
        && rows.len() > AUDIT_ADDRESSES_MAX
        && lacks_room(node).await
    {
        let (omitted, kept): (Vec<Value>, Vec<Value>) = std::mem::take(rows)
            .into_iter()
            .partition(|row| node.caller.is_certificate() || only_adds_account(node, row));
        *rows = kept;
        if !omitted.is_empty() {
            request["other_rows"] = arguments::summary(&Value::Array(omitted));
        }
    }
    request
}

/// False if the directory does not answer.
async fn lacks_room(node: &CallContext) -> bool {
    match timeout(AUDIT_COMMIT_TIMEOUT, node.directory.audit_head()).await {
        Ok(Ok(Some(head))) => head.bytes >= head.bytes_max / 100 * AUDIT_IMPORT_PERCENT,
        _ => false,
    }
}

fn only_adds_account(node: &CallContext, row: &Value) -> bool {
    let address = row["address"].as_str().and_then(|text| Address::new(text).ok());
    row["forwarding"].is_null() && address.is_some_and(|address| node.checked.owners.get(&address) == Some(&None))
}
