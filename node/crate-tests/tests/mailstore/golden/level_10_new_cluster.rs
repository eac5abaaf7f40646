//! Scripts of level 10: the first commands of a cluster that is restored from a backup.

use cluster_directory::testing::{bootstrap_command, rebootstrap_command};
use cluster_directory::{BootstrapCluster, FloatingTerm, SetFloatingHolder};
use mail_model::{AccountId, NodeId};
use mailstore::command::{EraseAccount, OutboundChange, Reopen, ResumeAfterRecovery, Verdict};
use mailstore::limits::QUEUE_LIFETIME_MS;
use mailstore::record::SubQueue;
use mailstore::testing::{ANN, BOB, N1};

use super::Script;
use super::builders::{INBOX, append, create, ensure, inline, item};
use super::level_0::queue;
use super::level_7_outbound::{change, claim, enqueue, settle};
use super::log::Machine::{Directory, Mail};
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[
    ("level-10/mail-reopened", Mail, mail),
    ("level-10/mail-reopened-queue", Mail, queued_mail),
    ("level-10/directory-refounded", Directory, directory),
    ("level-25/directory-refounded", Directory, directory),
];

fn mail(log: &mut Recorder) {
    let erased = AccountId(77);
    log.expect_ok(ensure(ANN, None));
    log.expect_ok(EraseAccount {
        account: erased,
        rows: 1,
    });
    log.expect_ok_with_blob(append(INBOX, 1, vec![item(inline("before"))]));
    log.expect_ok_with_blob(enqueue(1, &["x@a.org", "x@b.org", "x@c.org"]));
    let names = log.expect_ok(claim(N1, SubQueue::For(N1))).ids;
    log.expect_ok(settle(names[0], log.last_index(), &[Verdict::Failed]));
    log.expect_ok(change(OutboundChange::Hold, names[1]));
    log.describe("claims end, rows are held, and the account that the group lacks is made");
    let reopen = Reopen {
        skip_count: 1_000,
        accounts: [ANN, BOB, erased].map(|account| ensure(account, Some(1 << 30))).into(),
    };
    let reopened = log.expect_ok(reopen.clone());
    assert_eq!((reopened.created, reopened.erased), (vec![BOB], vec![erased]));
    assert_eq!(log.expect_ok(claim(N1, SubQueue::AnySender)).ids, []);
    log.expect_ok(change(OutboundChange::Release, names[2]));
    assert_eq!(log.expect_ok(claim(N1, SubQueue::AnySender)).ids, [names[2]]);
    log.describe("the next numbers skip");
    log.expect_ok_with_blob(append(INBOX, 2, vec![item(inline("after"))]));
    log.expect_ok(create("later"));
    log.describe("skips add up");
    log.expect_ok(reopen.clone());
    log.expect_ok(reopen);
    log.expect_ok(ResumeAfterRecovery);
}

fn queued_mail(log: &mut Recorder) {
    log.expect_ok_with_blob(queue::enqueue(1, inline("to wait"), vec![queue::to(BOB, 1)]));
    log.wait(2 * QUEUE_LIFETIME_MS);
    log.describe("a delivery is marked as restored, and has its whole time again");
    let (skipped, accounts) = (1_000, Vec::new());
    log.expect_ok(Reopen {
        skip_count: skipped,
        accounts,
    });
}

fn directory(log: &mut Recorder) {
    log.expect_unchanged(rebootstrap_command());
    log.expect_changed(bootstrap_command());
    let next = FloatingTerm {
        number: 1,
        holder: Some(NodeId([1; 16])),
        may_overlap: false,
    };
    log.expect_changed(SetFloatingHolder { next });
    log.describe("neither the cluster nor a replica keeps its id");
    let mut same = rebootstrap_command();
    same.bootstrap = BootstrapCluster {
        cluster: same.bootstrap.cluster,
        ..bootstrap_command()
    };
    log.expect_unchanged(same);
    log.expect_changed(rebootstrap_command());
    log.expect_unchanged(rebootstrap_command());
}
