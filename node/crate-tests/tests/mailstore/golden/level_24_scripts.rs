//! Scripts of level 24: the language of a Sieve script, where `:create` makes a folder, and several notes for one delivery.

use mail_model::ScriptName;
use mailstore::command::{ChangeScripts, DeliverTo, Filing, FilterActions, Filtering, ScriptChange};
use mailstore::record::{ObjectValue, ScriptLine};
use mailstore::testing::{ANN, name};

use super::Script;
use super::builders::{create, delete, deliver, ensure, inline, to};
use super::log::Machine::Mail;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[
    // The row of a script has its language now.
    ("level-24/mail-scripts", Mail, super::level_14::scripts),
    ("level-24/mail-script-languages", Mail, |log| {
        log.expect_ok(ensure(ANN, None));
        deliveries(log);
        languages(log);
    }),
];

fn deliveries(log: &mut Recorder) {
    log.describe("a folder is created under the spelling whose parent exists, and each failure causes a note");
    log.expect_ok(create("Shops"));
    let failure = |line| {
        let line = ScriptLine {
            line,
            ..ScriptLine::default()
        };
        (line, "failed".to_owned())
    };
    let actions = FilterActions {
        copies: vec![Filing {
            names: Vec::from(["INBOX.Shops.Books", "INBOX/Shops/Books", "Shops/Books"].map(name)),
            creates: true,
            ..Filing::default()
        }],
        failure: Some(failure(1)),
        more_failures: vec![failure(2), failure(3)],
        ..FilterActions::default()
    };
    let recipient = DeliverTo {
        filtering: Some(Filtering {
            scripts_version: 0,
            actions: Some(Box::new(actions)),
        }),
        ..to(ANN, None)
    };
    log.expect_ok_with_blob(deliver(1, inline("text"), vec![recipient]));
    log.expect_ok(delete("Shops/Books"));
}

fn languages(log: &mut Recorder) {
    log.describe("a script keeps its language when it is renamed, and gets the current one when it is saved");
    let (script, text) = (|name| ScriptName::new(name).unwrap(), || ObjectValue("keep;".into()));
    for change in [
        ScriptChange::Put(script("new"), text()),
        ScriptChange::PutLegacy(script("old"), text()),
        ScriptChange::Rename(script("new"), script("newer")),
        ScriptChange::Rename(script("old"), script("older")),
        ScriptChange::PutActive(script("older"), text()),
    ] {
        log.expect_ok(ChangeScripts {
            account: ANN,
            change,
            expected_version: None,
        });
    }
}
