//! Scripts of level 29: the sums of DMARC and TLS reports, and the suppression list.

use std::collections::BTreeMap;

use cluster_directory::limits::{
    BOUNCE_SUPPRESSION_MS, REPORT_DAYS, REPORTER_PROBATION_DAYS, SUPPRESSION_TEXT_BYTES_MAX,
};
use cluster_directory::testing::{bootstrap_command, domain};
use cluster_directory::{
    AddDomain, ChangeReply, ChangeReports, DmarcCounts, IncomingReport, RemoveDomain, ReportContent, ReportFolder,
    ReportOutcome, ReportPosition, ReportSums, SourceSums, SuppressReports, report_day,
};
use mail_model::{AccountId, MailboxId};

use super::Script;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[
    ("level-29/directory-reports", Directory, reports),
    ("level-29/directory-report-suppression", Directory, suppression),
];

const DAY_MS: u64 = 86_400_000;

fn message(uid: u32, content: ReportContent) -> ChangeReports {
    let position = ReportPosition {
        account: AccountId(1),
        mailbox: MailboxId(1),
        uid_validity: 1,
        uid,
    };
    ChangeReports::Record(ReportFolder::Inbox, position, content)
}

fn report(id: u8, about: &str, day: u64) -> ReportContent {
    let mut sums = ReportSums {
        dmarc_reports: 1,
        tls_reports: 1,
        tls_succeeded: u64::MAX,
        tls_failed: 2,
        ..ReportSums::default()
    };
    let source = SourceSums {
        counts: DmarcCounts {
            by_dkim: 4,
            by_spf: 3,
            forwarded: 2,
            failed: 1,
        },
        is_own: true,
        other_domain: Some(domain("d.org")),
    };
    sums.add_source([192, 0, 2, 1].into(), source);
    sums.add_tls_failure(("certificate-expired".to_owned(), Some(domain("mx.a.org"))), 2);
    ReportContent::Report(IncomingReport {
        id: [id; 16],
        reporter: domain("b.org"),
        day,
        sums: BTreeMap::from([(domain(about), sums)]),
    })
}

fn reports(log: &mut Recorder) {
    log.expect_changed(bootstrap_command());
    log.expect_changed(AddDomain {
        domain: domain("a.org"),
    });
    let day = report_day(log.now_ms());
    let refused = ReportContent::Refused(ReportOutcome::TooLarge);
    for (uid, content, outcome) in [
        (1, report(1, "a.org", day), ReportOutcome::Counted),
        (2, report(2, "a.org", day), ReportOutcome::Counted),
        (3, report(1, "a.org", day), ReportOutcome::Repeated),
        (4, report(3, "c.org", day), ReportOutcome::OtherDomain),
        (5, report(4, "a.org", day + 3), ReportOutcome::WrongDate),
        (6, refused, ReportOutcome::TooLarge),
    ] {
        assert_eq!(log.outcome(message(uid, content)), ChangeReply::Report(outcome));
    }
    log.expect_changed(message(6, report(5, "a.org", day)));
    log.wait(REPORTER_PROBATION_DAYS * DAY_MS);
    log.outcome(message(7, report(6, "a.org", day + REPORTER_PROBATION_DAYS)));
    log.wait(REPORT_DAYS * DAY_MS);
    log.expect_changed(ChangeReports::Expire);
    log.expect_changed(RemoveDomain {
        domain: domain("a.org"),
    });
}

fn suppression(log: &mut Recorder) {
    let bounced = |target: &str| SuppressReports::Bounced(target.to_owned(), "550 unknown".to_owned());
    log.expect_changed(bootstrap_command());
    log.expect_changed(SuppressReports::Add("a@b.org".to_owned(), "has asked".to_owned()));
    log.expect_changed(bounced("a@b.org"));
    log.expect_changed(bounced("c@b.org"));
    log.expect_unchanged(SuppressReports::Add(
        "b.org".to_owned(),
        "x".repeat(SUPPRESSION_TEXT_BYTES_MAX + 1),
    ));
    log.wait(BOUNCE_SUPPRESSION_MS);
    log.expect_changed(bounced("d@b.org"));
    log.expect_changed(SuppressReports::Remove("a@b.org".to_owned()));
}
