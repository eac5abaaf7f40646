//! The script of level 30 for a case on a hold.

use cluster_directory::testing::{address, bootstrap_command, domain};
use cluster_directory::{AddDomain, AddHold, CaseCriteria, CaseParty, CaseScope, CaseTerms, ChangeCases, HoldScope};

use super::Script;
use super::level_7_forwarding::account;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-30/directory-case-on-hold", Directory, case_on_hold)];

fn case_on_hold(log: &mut Recorder) {
    log.expect_changed(bootstrap_command());
    for name in ["a.org", "b.org"] {
        log.expect_changed(AddDomain { domain: domain(name) });
    }
    let (ann, bob) = (account(log, "ann@a.org"), account(log, "bob@a.org"));
    log.expect_changed(ChangeCases::Switch(true));
    let terms = CaseTerms {
        name: "tender".to_owned(),
        reason: "inquiry".to_owned(),
        auditor: (ann, address("ann@a.org")),
        address: address("case-tender@a.org"),
        scope: CaseScope {
            holds: vec!["smith".to_owned()],
            ..CaseScope::default()
        },
        criteria: CaseCriteria::default(),
    };
    let open = ChangeCases::Open(Box::new(terms), CaseParty::default());
    log.describe("the hold has to exist, and gives the case its accounts and its domains");
    log.expect_unchanged(open.clone());
    log.expect_changed(AddHold::legal("Smith", HoldScope::Account(bob)));
    log.expect_changed(AddHold::legal("Smith", HoldScope::Domain(domain("b.org"))));
    log.expect_changed(AddHold::legal("other", HoldScope::Account(ann)));
    log.expect_changed(open);
}
