//! Scripts of level 23: resets, withdrawn passwords and held removals at the LDAP source.

use cluster_directory::limits::PREVIOUS_PASSWORD_GRACE_MS;
use cluster_directory::testing::{credential, source_entry};
use cluster_directory::{
    AddAppPassword, RecordSourcePassword, RecordSync, SourceEntry, SourcePassword, SyncAccount, SyncReport,
};

use super::Script;
use super::level_16::ann;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-23/directory-source", Directory, source)];

/// A time of a source whose clock is far ahead.
const AHEAD_MS: u64 = 9_000_000_000_000;

fn source(log: &mut Recorder) {
    let (account, _) = ann(log);
    let sync = |entry| SyncAccount {
        account,
        entry,
        person: None,
    };
    let copy = |password_changed_ms, reset_ms, is_missing| {
        sync(Some(SourceEntry {
            password_changed_ms,
            reset_ms,
            is_missing,
            ..source_entry(&["ann@a.org"])
        }))
    };
    let bind = |version, password, changed_ms| RecordSourcePassword {
        account,
        version,
        password,
        changed_ms,
    };
    let app_password = |version| AddAppPassword {
        account,
        version,
        name: "phone".to_owned(),
        credentials: vec![credential("app")],
        scopes: None,
        expires_ms: None,
    };
    let accepted = |name| SourcePassword::Accepted(vec![credential(name)]);
    log.expect_changed(copy(None, None, false));
    let version = log.last_index();

    log.describe("the time that a bind has read is no change");
    log.expect_changed(bind(version, accepted("first"), Some(AHEAD_MS)));
    log.expect_changed(copy(Some(AHEAD_MS), None, false));
    log.expect_changed(app_password(version));

    log.describe("a held removal keeps its first time until the person is back");
    for is_missing in [true, true, false] {
        log.wait(1_000);
        log.expect_changed(copy(Some(AHEAD_MS), None, is_missing));
    }

    log.describe("a withdrawn password is accepted again, and then replaced");
    log.expect_changed(bind(version, SourcePassword::Withdrawn, None));
    let version = log.last_index();
    log.expect_changed(bind(version, SourcePassword::Confirmed, None));
    let changed = SourcePassword::Changed(vec![credential("second")]);
    log.expect_changed(bind(version, changed, Some(AHEAD_MS + 1)));

    log.describe("a reset counts only if it was noticed after the login; a further one keeps the previous password");
    log.expect_changed(copy(Some(AHEAD_MS), Some(1), false));
    for _ in 0..2 {
        log.wait(PREVIOUS_PASSWORD_GRACE_MS);
        let reset = copy(Some(AHEAD_MS), Some(log.now_ms()), false);
        log.expect_changed(reset);
    }

    log.describe("an unlink removes the suspended app passwords");
    let version = log.last_index();
    log.expect_changed(bind(version, accepted("third"), None));
    log.expect_changed(app_password(version));
    log.expect_changed(bind(version, SourcePassword::Withdrawn, None));
    log.expect_changed(sync(None));

    let report = SyncReport {
        without_password_time: Some(3),
        ..SyncReport::default()
    };
    log.expect_changed(RecordSync { report });
}
