//! The script of level 30 for accounts that a recovery has lost.

use mailstore::Rejection;
use mailstore::command::{EraseAccount, RecreateAccount};
use mailstore::testing::{ANN, BOB};

use super::Script;
use super::builders::ensure;
use super::log::Machine::Mail;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-30/mail-recreated-accounts", Mail, recreated_accounts)];

fn recreated_accounts(log: &mut Recorder) {
    let recreate = |account| RecreateAccount {
        ensure: ensure(account, None),
        skip_count: 1_000,
    };
    log.describe("a lost account is created once, with advanced counters");
    assert!(log.expect_ok(recreate(ANN)));
    assert!(!log.expect_ok(recreate(ANN)));
    log.describe("an erased account is not");
    log.expect_ok(EraseAccount {
        account: BOB,
        rows: 1_000,
    });
    log.expect_rejected(Rejection::NoSuchAccount, recreate(BOB));
}
