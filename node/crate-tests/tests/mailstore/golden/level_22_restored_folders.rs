//! Scripts of level 22: JMAP shows restored folders.

use mail_model::{EmailId, MailboxId, SystemFlags, ThreadId};
use mailstore::command::{
    ChangeObjects, Outcome, RestoreMailbox, RestoreMessages, RestoredFolderOptions, RestoredItem, StartChangeLog,
    StoreMode, Sweep,
};
use mailstore::state::INBOX;
use mailstore::testing::{ANN, ARCHIVE, DATE, name};
use mailstore::{Rejection, RestoreStep, Snapshot};

use super::Script;
use super::builders::{append, ensure, inline, item, rename, store};
use super::log::Machine::Mail;
use super::recorder::Recorder;
use crate::objects::builders::{change, file};

pub(super) const SCRIPTS: &[Script] = &[("level-22/mail-restored-folders", Mail, restored_folders)];

const START: StartChangeLog = StartChangeLog { account: ANN };

fn mailbox(path: &str, is_visible: bool) -> RestoreMailbox {
    RestoreMailbox {
        account: ANN,
        name: name(path),
        subscribes: false,
        restored_folder: Some(RestoredFolderOptions {
            snapshot: Snapshot([1; 16]),
            lifetime_ms: 60_000,
            is_visible,
        }),
    }
}

fn message(mailbox: MailboxId, email: EmailId, number: u8) -> RestoreMessages {
    let item = RestoredItem {
        source: inline("text"),
        prefix: Vec::new(),
        flags: SystemFlags::FLAGGED.into(),
        date: DATE,
        email,
        thread: ThreadId::default(),
        downgraded_size: None,
        snooze: None,
    };
    RestoreMessages {
        account: ANN,
        mailbox,
        previous_step: (number > 1).then(|| RestoreStep([number - 1; 16])),
        step: RestoreStep([number; 16]),
        messages: vec![item],
    }
}

fn restored_folders(log: &mut Recorder) {
    log.expect_ok(ensure(ANN, None));
    log.expect_ok(START);
    let email = log
        .expect_ok_with_blob(append(INBOX, 1, vec![item(inline("text"))]))
        .emails[0];
    log.expect_ok(store(INBOX, &[1], StoreMode::Add, SystemFlags::SEEN, &[]));

    log.describe("the first restored folder appears with a gap, and later ones with entries");
    let first = log.expect_ok(mailbox("R/a", true));
    log.expect_ok(START);
    log.expect_ok(START);
    let second = log.expect_ok(mailbox("R/b", true));
    log.expect_ok_with_blob(message(first, email, 1));

    log.describe("it takes no email, and its copy decides no flag");
    let outcomes = log.expect_ok(change([file(email, &[second])])).outcomes;
    assert_eq!(outcomes, [Outcome::Rejected(Rejection::RestoredMailbox)]);
    log.expect_ok(change([file(email, &[first, ARCHIVE])]));

    log.describe("undelete keeps the last ordinary copy");
    log.expect_ok(ChangeObjects {
        retains_deleted: true,
        ..change([file(email, &[first])])
    });

    log.describe("a hidden folder is shown, one is renamed, and the others expire");
    let hidden = log.expect_ok(mailbox("S/a", false));
    log.expect_ok_with_blob(message(hidden, email, 2));
    log.expect_ok(mailbox("S/a", true));
    log.expect_ok(rename("S/a", "mine"));
    log.wait(120_000);
    while log.expect_ok(Sweep).has_more {}
}
