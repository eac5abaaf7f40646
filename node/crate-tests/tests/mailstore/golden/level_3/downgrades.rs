//! The script of level 3 for messages that have a downgraded form.

use mailstore::state::INBOX;
use mailstore::testing::{ANN, BOB, uids};

use crate::golden::Script;
use crate::golden::level_0::builders::{append, copy, deliver, ensure, inline, item, to};
use crate::golden::log::Machine::Mail;
use crate::golden::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-3/mail-downgrades", Mail, script)];

fn script(log: &mut Recorder) {
    log.expect_ok(ensure(ANN, None));
    log.expect_ok(ensure(BOB, None));
    log.describe("each recipient has its own mark and size for POP3");
    let mut delivery = deliver(1, inline("one"), vec![to(ANN, None), to(BOB, None)]);
    delivery.recipients[0].downgraded_size = Some(70);
    log.expect_ok_with_blob(delivery);
    let mut appended = item(inline("two"));
    appended.downgraded_size = Some(30);
    log.expect_ok_with_blob(append(INBOX, 2, vec![appended]));
    log.describe("COPY keeps both");
    log.expect_ok(copy(INBOX, uids(&[1, 2]).into_iter().collect(), INBOX));
}
