//! The script of level 30 for the sessions of the console.

use cluster_directory::limits::{CONSOLE_SESSION_TEXT_BYTES_MAX, CONSOLE_SESSIONS_MAX};
use cluster_directory::testing::{bootstrap_command, domain};
use cluster_directory::{AddDomain, ChangeConsoleSessions, RecoverFromReplica, Rejection, RemoveAccount};
use mail_model::WebSessionChange::{End, EndAll, Start, Update};
use mail_model::{ReplicaId, WebSession};

use super::Script;
use super::level_7_forwarding::account;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-30/directory-console-sessions", Directory, sessions)];

fn session(used_ms: u64) -> WebSession {
    WebSession {
        credential_version: 1,
        awaits_code: false,
        is_by_openid: false,
        created_ms: 1,
        used_ms,
        expires_ms: u64::MAX,
        device: "Firefox on Linux".to_owned(),
        client: "192.0.2.1".to_owned(),
        authenticated_ms: 1,
    }
}

fn sessions(log: &mut Recorder) {
    log.expect_changed(bootstrap_command());
    log.expect_changed(AddDomain {
        domain: domain("a.org"),
    });
    let [ann, bob] = ["ann@a.org", "bob@a.org"].map(|address| account(log, address));
    let of = |account, change| ChangeConsoleSessions { account, change };
    log.describe("one session too many ends the least recently used one");
    for number in 0..=CONSOLE_SESSIONS_MAX as u64 {
        log.expect_changed(of(ann, Start(number.to_string(), session(number))));
    }
    log.expect_changed(of(ann, Update("0".to_owned(), session(99))));
    log.expect_changed(of(ann, Update("1".to_owned(), session(99))));
    log.expect_changed(of(ann, End("2".to_owned())));
    log.expect_changed(of(ann, EndAll(Some("1".to_owned()))));
    let long_id = "x".repeat(CONSOLE_SESSION_TEXT_BYTES_MAX + 1);
    let rejection = log.expect_unchanged(of(ann, Start(long_id, session(0))));
    assert!(matches!(rejection, Rejection::TooMany { .. }));
    log.describe("a removal ends the sessions of its account, and a recovery ends all");
    log.expect_changed(of(bob, Start("b".to_owned(), session(0))));
    log.expect_changed(RemoveAccount { account: bob });
    log.expect_changed(RecoverFromReplica::of(ReplicaId(3)));
    log.expect_changed(of(ann, EndAll(None)));
}
