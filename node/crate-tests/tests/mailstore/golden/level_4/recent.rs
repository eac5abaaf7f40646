//! The script of level 4 for `\Recent`.

use mailstore::Rejection;
use mailstore::command::AppendToSelected;
use mailstore::testing::{ANN, ARCHIVE};

use crate::golden::Script;
use crate::golden::builders::{INBOX, append, ensure, item, stored};
use crate::golden::level_3::accounts::quota;
use crate::golden::log::Machine::Mail;
use crate::golden::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-4/mail-recent", Mail, recent)];

fn recent(log: &mut Recorder) {
    log.expect_ok(ensure(ANN, None));
    let body = log.message(INBOX, "text");
    let append_one = |to| AppendToSelected(append(to, 1, vec![item(stored(body))]));
    log.describe("the session gets its own message, and those that nobody had");
    log.expect_ok(append_one(INBOX));
    log.expect_ok(append_one(INBOX));
    log.expect_ok(quota(1));
    log.expect_rejected(Rejection::OverQuota, append_one(ARCHIVE));
}
