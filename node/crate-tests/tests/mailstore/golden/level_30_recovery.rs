//! The script of level 30 for accounts that a recovery has lost.

use mail_model::AccountId;
use mailstore::Rejection;
use mailstore::command::{EraseAccount, RecreateAccount};
use mailstore::query::{AnyQuery, GroupQuery, ListErasures};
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

#[test]
fn query_for_erasures_has_its_golden_bytes() {
    let query = AnyQuery::from(ListErasures { from: AccountId(7) });
    assert_eq!(hex::encode(minicbor::to_vec(query).unwrap()), "8219041a818107");
    let reply: <ListErasures as GroupQuery>::Reply = vec![(AccountId(7), true)];
    assert_eq!(hex::encode(minicbor::to_vec(reply).unwrap()), "818207f5");
}
