//! The script of level 29 for cases.

use cluster_directory::testing::{address, bootstrap_command, domain};
use cluster_directory::{
    AddDomain, CaseCriteria, CaseParty, CaseReport, CaseScope, CaseStep, CaseTerms, ChangeCases, EnableAccount,
    EndErasure, UnreadAccount,
};
use mail_model::AccountId;

use super::Script;
use super::level_7_forwarding::account;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-29/directory-cases", Directory, cases)];

fn step(step: CaseStep) -> ChangeCases {
    ChangeCases::Step("tender".to_owned(), step)
}

fn person(account: AccountId) -> CaseParty {
    CaseParty {
        name: "officer".to_owned(),
        account: Some(account),
        ..CaseParty::default()
    }
}

fn cases(log: &mut Recorder) {
    log.expect_changed(bootstrap_command());
    log.expect_changed(AddDomain {
        domain: domain("a.org"),
    });
    let (ann, bob) = (account(log, "ann@a.org"), account(log, "bob@a.org"));
    let terms = CaseTerms {
        name: "tender".to_owned(),
        reason: "inquiry".to_owned(),
        auditor: (ann, address("ann@a.org")),
        address: address("case-tender@a.org"),
        scope: CaseScope {
            accounts: [(bob, address("bob@a.org"))].into(),
            domains: vec![domain("a.org")],
            ..CaseScope::default()
        },
        criteria: CaseCriteria {
            words: vec!["harbour".to_owned()],
            since_ms: Some(1_000),
            ..CaseCriteria::default()
        },
    };
    let open = ChangeCases::Open(Box::new(terms), person(ann));
    log.describe("a case needs the switch, and a second person");
    log.expect_unchanged(open.clone());
    log.expect_changed(ChangeCases::Switch(true));
    log.expect_changed(open.clone());
    log.expect_unchanged(open);
    log.expect_unchanged(step(CaseStep::Approve(person(ann))));
    log.expect_changed(step(CaseStep::Approve(person(bob))));
    log.expect_changed(step(CaseStep::Withdraw(log.last_index())));
    log.expect_changed(step(CaseStep::Approve(person(bob))));
    search(log, ann, bob);

    log.describe("only closing the case changes the account of its copies");
    let account = AccountId(bob.0 + 1);
    log.expect_unchanged(EnableAccount { account });
    let end = |is_rejection| {
        let by = "officer".to_owned();
        step(CaseStep::End { by, is_rejection })
    };
    log.expect_unchanged(end(true));
    log.expect_changed(end(false));
    log.expect_changed(EndErasure { account });
}

fn search(log: &mut Recorder, ann: AccountId, bob: AccountId) {
    log.describe("an unread account is searched again, once by itself and then on request");
    let version = log.last_index();
    log.expect_changed(step(CaseStep::Publish(version)));
    log.expect_changed(step(CaseStep::Stall(version, "no space".to_owned())));
    let unread = UnreadAccount {
        account: bob,
        address: "bob@a.org".to_owned(),
        error: "no leader".to_owned(),
    };
    let report = |version, searched: &[AccountId], unread: &[UnreadAccount]| {
        let report = CaseReport {
            searched: searched.to_vec(),
            unread: unread.to_vec(),
            through: None,
            copies: 3,
        };
        step(CaseStep::Report(version, report))
    };
    let unread = [unread];
    log.expect_changed(report(version, &[ann], &unread));
    log.expect_changed(report(log.last_index(), &[], &unread));
    log.expect_changed(step(CaseStep::Retry));
    let current = log.last_index();
    log.expect_unchanged(report(version, &[bob], &[]));
    log.expect_changed(report(current, &[bob], &[]));
}
