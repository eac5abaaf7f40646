//! Scripts of level 10: the first commands of a cluster that is restored from a backup.

use cluster_directory::testing::{bootstrap_command, rebootstrap_command};
use cluster_directory::{BootstrapCluster, FloatingTerm, SetFloatingHolder};
use mail_model::{AccountId, NodeId};

use super::Script;
use super::builders::{INBOX, append, create, ensure, inline, item};
use super::level_0::queue;
use super::level_7_outbound::{change, claim, enqueue, settle};
use super::log::Machine::{Directory, Mail};
use super::recorder::Recorder;
use crate::command::{EraseAccount, OutboundChange, Reopen, ResumeAfterRecovery, Verdict};
use crate::limits::QUEUED_MS;
use crate::record::SubQueue;
use crate::testing::{ANN, BOB, N1};

pub(super) const SCRIPTS: &[Script] = &[
    ("level-10/mail-reopened", Mail, mail),
    ("level-10/mail-reopened-queue", Mail, queued),
    ("level-10/directory-refounded", Directory, directory),
];

fn mail(log: &mut Recorder) {
    let erased = AccountId(77);
    log.done(ensure(ANN, None));
    log.done(EraseAccount {
        account: erased,
        rows: 1,
    });
    log.done_with_blob(append(INBOX, 1, vec![item(inline("before"))]));
    log.done_with_blob(enqueue(1, &["x@a.org", "x@b.org", "x@c.org"]));
    let names = log.done(claim(N1, SubQueue::For(N1))).ids;
    log.done(settle(names[0], log.last_index(), &[Verdict::Failed]));
    log.done(change(OutboundChange::Hold, names[1]));
    log.about("claims end, rows are held, and the account that the group lacks is made");
    let reopen = Reopen {
        skipped: 1_000,
        accounts: [ANN, BOB, erased].map(|account| ensure(account, Some(1 << 30))).into(),
    };
    let reopened = log.done(reopen.clone());
    assert_eq!((reopened.created, reopened.erased), (vec![BOB], vec![erased]));
    assert_eq!(log.done(claim(N1, SubQueue::AnySender)).ids, []);
    log.done(change(OutboundChange::Release, names[2]));
    assert_eq!(log.done(claim(N1, SubQueue::AnySender)).ids, [names[2]]);
    log.about("the next numbers skip");
    log.done_with_blob(append(INBOX, 2, vec![item(inline("after"))]));
    log.done(create("later"));
    log.about("skips add up");
    log.done(reopen.clone());
    log.done(reopen);
    log.done(ResumeAfterRecovery);
}

fn queued(log: &mut Recorder) {
    log.done_with_blob(queue::enqueue(1, inline("to wait"), vec![queue::to(BOB, 1)]));
    log.wait(2 * QUEUED_MS);
    log.about("a delivery is marked as restored, and has its whole time again");
    let (skipped, accounts) = (1_000, Vec::new());
    log.done(Reopen { skipped, accounts });
}

fn directory(log: &mut Recorder) {
    log.unchanged(rebootstrap_command());
    log.changed(bootstrap_command());
    let next = FloatingTerm {
        number: 1,
        holder: Some(NodeId([1; 16])),
        may_overlap: false,
    };
    log.changed(SetFloatingHolder { next });
    log.about("neither the cluster nor a replica keeps its id");
    let mut same = rebootstrap_command();
    same.bootstrap = BootstrapCluster {
        cluster: same.bootstrap.cluster,
        ..bootstrap_command()
    };
    log.unchanged(same);
    log.changed(rebootstrap_command());
    log.unchanged(rebootstrap_command());
}
