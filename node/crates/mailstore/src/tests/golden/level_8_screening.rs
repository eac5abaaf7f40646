//! Scripts of level 8: a delivery goes to Junk, and the directory keeps the allow and deny lists.

use cluster_directory::limits::{LIST_HITS_AT_ONCE_MAX, LIST_TEXT_BYTES_MAX};
use cluster_directory::testing::{bootstrap_command, domain};
use cluster_directory::{
    AddDomain, BeginErasure, CountListHits, EndErasure, Rejection, RemoveAccount, RemoveListRule, RuleEffect, RuleName,
    RuleTerms, SetListRule,
};
use mail_model::{AccountId, GroupId, MailboxId, SpecialUse};

use super::Script;
use super::builders::{INBOX, create, delete, deliver, ensure, inline, to};
use super::level_7_forwarding::account;
use super::log::Machine::{Directory, Mail};
use super::recorder::Recorder;
use crate::command::{AssignSpecialUse, DeliverTo, Enqueue, EnqueueFor, RecipientOutcome};
use crate::testing::{ANN, DATE, name};
use crate::{DeliveryId, DeliveryKey};

pub(super) const SCRIPTS: &[Script] = &[
    ("level-8/mail-junk", Mail, junk),
    ("level-8/directory-lists", Directory, lists),
];

/// Delivers a message marked for Junk, and returns the mailbox in which it arrives.
fn spam(log: &mut Recorder) -> MailboxId {
    let to = DeliverTo {
        is_junk: true,
        ..to(ANN, Some(log.index))
    };
    match log
        .done_with_blob(deliver(log.index, inline("spam"), vec![to]))
        .outcomes[0]
    {
        RecipientOutcome::Stored { mailbox, .. } => mailbox,
        ref other => panic!("not stored: {other:?}"),
    }
}

fn junk(log: &mut Recorder) {
    log.done(ensure(ANN, None));
    let first = spam(log);
    assert_ne!(first, INBOX);
    log.about("a usual name serves");
    log.done(delete("Junk"));
    assert_eq!(log.done(create("Spam")), spam(log));
    log.about("Junk is made when it is needed");
    log.done(delete("Spam"));
    let made = spam(log);
    assert!(made > first);
    log.about("also where only its name is left");
    log.done(create("Junk/Old"));
    log.done(delete("Junk"));
    assert!(spam(log) > made);
    log.about("a Junk that is Trash means INBOX");
    log.done(AssignSpecialUse {
        account: ANN,
        special: SpecialUse::Trash,
        mailbox: Some(name("Junk")),
    });
    assert_eq!(spam(log), INBOX);
    log.about("the queue remembers it");
    let to = EnqueueFor {
        account: ANN,
        group: GroupId(2),
        prefix: Vec::new(),
        key: DeliveryKey([1; 16]),
        recipient: "ann@a.org".to_owned(),
        enforces_quota: false,
        requested_dsn: None,
        is_junk: true,
    };
    log.done_with_blob(Enqueue {
        source: inline("to wait"),
        date: DATE,
        delivery: DeliveryId([1; 16]),
        sender: "eve@far.org".to_owned(),
        message_id: None,
        recipients: vec![to],
        received_ms: 1,
    });
}

fn lists(log: &mut Recorder) {
    let rule = |owner, pattern: &str| RuleName {
        owner,
        pattern: pattern.to_owned(),
    };
    let set = |name: &RuleName, effect, seen_changes| SetListRule {
        name: name.clone(),
        terms: RuleTerms {
            effect,
            comment: "why".to_owned(),
            author: "admin".to_owned(),
            expires_ms: Some(7),
        },
        seen_changes,
    };
    let count = |name: &RuleName, times| CountListHits {
        hits: vec![(name.clone(), 2); times],
    };
    let remove = |name: &RuleName| RemoveListRule { name: name.clone() };
    log.changed(bootstrap_command());
    log.changed(AddDomain {
        domain: domain("a.org"),
    });
    let ann = account(log, "ann@a.org");
    let (of_site, of_ann) = (rule(None, "far.org"), rule(Some(ann), "far.org"));
    log.about("a rule is set on the lists that its sender has read");
    log.changed(set(&of_site, RuleEffect::Deny, 0));
    assert_eq!(
        log.unchanged(set(&of_ann, RuleEffect::Allow, 0)),
        Rejection::ListsChanged
    );
    log.changed(set(&of_ann, RuleEffect::Allow, 1));
    log.unchanged(set(&rule(Some(AccountId(77)), "far.org"), RuleEffect::Deny, 2));
    log.unchanged(set(
        &rule(None, &"x".repeat(LIST_TEXT_BYTES_MAX + 1)),
        RuleEffect::Deny,
        2,
    ));
    log.about("hits are no change, and stay as long as the effect");
    log.changed(count(&of_site, LIST_HITS_AT_ONCE_MAX));
    log.unchanged(count(&of_site, LIST_HITS_AT_ONCE_MAX + 1));
    log.changed(set(&of_site, RuleEffect::Deny, 2));
    log.changed(set(&of_site, RuleEffect::Junk, 3));
    log.changed(remove(&of_site));
    log.changed(count(&of_site, 1));
    log.unchanged(remove(&of_site));
    log.about("a list goes with the mail of its account");
    log.changed(RemoveAccount { account: ann });
    log.changed(BeginErasure {
        account: ann,
        retention_ms: 0,
    });
    log.changed(EndErasure { account: ann });
    log.unchanged(remove(&of_ann));
}
