//! A script of level 29: a journal report neither fails nor expires.

use mailstore::DeliveryId;
use mailstore::command::{OutboundChange, Verdict};
use mailstore::limits::QUEUE_LIFETIME_MS;
use mailstore::record::{Originator, OutboundRowId, SubQueue};
use mailstore::testing::N1;

use super::Script;
use super::level_7_outbound::{change, claim, enqueue, settle};
use super::log::Machine::Mail;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-29/mail-journal", Mail, report)];

fn report(log: &mut Recorder) {
    let mut mail = enqueue(1, &["archive@a.org"]);
    mail.envelope.originator = Originator::Journal;
    log.expect_ok_with_blob(mail);
    let row = OutboundRowId {
        queued_ms: log.now_ms(),
        delivery: DeliveryId([1; 16]),
        number: 0,
    };
    for verdict in [Verdict::Deferred, Verdict::Deferred, Verdict::Failed] {
        log.wait(QUEUE_LIFETIME_MS);
        assert_eq!(log.expect_ok(claim(N1, SubQueue::For(N1))).ids, [row]);
        let entry = log.index;
        log.expect_ok(settle(row, entry, &[verdict]));
    }
    assert_eq!(log.expect_ok(change(OutboundChange::Release, row)), [true]);
}
