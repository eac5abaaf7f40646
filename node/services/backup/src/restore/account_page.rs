//! Restores the vacation reply of the account page.
//!
//! Invariant: the forwarding of that page never comes back. An intruder may have set it.

use mailstore::command::ScriptChange;
use mailstore::front::Freshness;
use mailstore::record::ObjectValue;
use mailstore::{Account, StoreError};
use sieve::Settings;

/// The change that gives `account` the reply of `past`. An owner who has ever changed the filters may have switched the reply
/// off on purpose, so only an account that never had any gets it. Make the change before adding scripts.
pub(super) async fn missing_reply(account: &Account, past: &Account) -> Result<Option<ScriptChange>, StoreError> {
    if account.scripts(Freshness::Latest).await?.version != 0 {
        return Ok(None);
    }
    let stored = past.scripts(Freshness::Latest).await?.settings;
    let mut settings = stored
        .and_then(|value| Settings::from_bytes(&value.0))
        .unwrap_or_default();
    settings.forward = None;
    Ok(settings
        .to_bytes()
        .map(|bytes| ScriptChange::SetSettings(Some(ObjectValue(bytes)))))
}
