//! Tests of the module `mailstore::command::change_web_sessions`.

use mailstore::command::change_web_sessions::displaced_by;
use mailstore::limits::{PENDING_WEB_SESSIONS_MAX, WEB_SESSIONS_MAX};
use mailstore::record::WebSession;

fn session(used_ms: u64, awaits_code: bool) -> WebSession {
    WebSession {
        credential_version: 7,
        awaits_code,
        is_by_openid: false,
        created_ms: 0,
        used_ms,
        expires_ms: 1_000 + used_ms,
        device: String::new(),
        client: String::new(),
        authenticated_ms: 0,
    }
}

#[test]
fn new_session_displaces_invalid_ones_and_the_oldest_of_its_own_kind() {
    let complete = (0..WEB_SESSIONS_MAX as u64).map(|n| (format!("complete {n}"), session(n, false)));
    let pending = (0..PENDING_WEB_SESSIONS_MAX as u64).map(|n| (format!("pending {n}"), session(100 + n, true)));
    let stored = Vec::from_iter(complete.chain(pending));
    let displaced = |new: WebSession, now_ms| displaced_by(&new, stored.clone(), now_ms);
    assert_eq!(displaced(session(500, false), 500), ["complete 0"]);
    assert_eq!(displaced(session(500, true), 500), ["pending 0"]);
    assert_eq!(displaced(session(500, false), 1_001), ["complete 1", "complete 0"]);
    let after_new_password = WebSession {
        credential_version: 8,
        ..session(500, false)
    };
    assert_eq!(displaced(after_new_password, 500).len(), stored.len());
}
