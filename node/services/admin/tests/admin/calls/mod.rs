//! Calls through the dispatcher, on the node in memory.

mod admin_port;
mod domain_limits;
mod every_call;
mod holds;
mod import;
mod listings;
mod malformed;
mod merge;
mod merge_access;
mod notices;
mod other_features;
mod other_nodes;
mod passkeys;
mod recovery;
mod refusals;
mod repair;
mod requests;
mod roles;

use admin::testing::{AdminNode, certificate};
use admin_api::FailureCode;
use delivery::log::DeliveryLog;
use mail_model::AccountId;
use node_base::clock::now_ms;
use serde_json::json;

/// Logs that a message has reached `account`, and that its filter has said `note`.
async fn log_delivery(log: &DeliveryLog, (sender, recipient): (&str, &str), account: AccountId, note: &str) {
    let record = json!({
        "time_ms": now_ms(), "id": "id", "node": "n", "protocol": "ESMTP", "peer": "192.0.2.1", "tls": true, "bytes": 1,
        "sender": sender, "recipient": recipient, "filtered": note, "outcome": "accepted", "account": account.0,
    });
    log.record(serde_json::from_value(record).unwrap());
    log.flush().await;
}
