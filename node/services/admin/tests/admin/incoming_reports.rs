//! The summaries of received DMARC reports.

use admin::internals::incoming_reports::{Reporters, dmarc_summary, source_rows};
use admin_api::RejectVerdict;
use cluster_directory::{DmarcCounts, ReportRow, ReportSums, SourceSums};
use mail_model::Domain;

#[test]
fn reject_loses_mail_only_if_a_source_that_seems_genuine_fails() {
    let mut sums = ReportSums::default();
    assert_eq!(dmarc_summary(&sums).reject, RejectVerdict::NoData);
    let mut add = |host: u8, by_dkim, forwarded, failed| {
        let source = SourceSums {
            counts: DmarcCounts {
                by_dkim,
                by_spf: 0,
                forwarded,
                failed,
            },
            ..SourceSums::default()
        };
        sums.add_source([192, 0, 2, host].into(), source);
        let summary = dmarc_summary(&sums);
        (summary.reject, summary.at_risk, summary.unknown)
    };
    assert_eq!(add(1, 9, 0, 0), (RejectVerdict::Safe, 0, 0));
    assert_eq!(add(2, 0, 0, 50), (RejectVerdict::CheckSources, 0, 50));
    assert_eq!(add(1, 0, 0, 1), (RejectVerdict::LosesMail, 1, 50));
    assert_eq!(add(3, 0, 2, 0), (RejectVerdict::LosesMail, 3, 50));
    let kinds = Vec::from_iter(source_rows(&sums).iter().map(|row| row.kind.name()));
    assert_eq!(kinds, ["known", "forwarder", "unknown"]);
    // The forger is the largest source, and must not displace the others.
    sums.trim(2, 0);
    let summary = dmarc_summary(&sums);
    assert_eq!((summary.at_risk, summary.unknown), (3, 50));
}

#[test]
fn each_reporter_has_its_own_answer() {
    let mut reporters = Reporters::default();
    // All are about one source. That `c.org` lets it pass must not put the mail that `a.org` has seen at risk.
    for (name, is_established, by_dkim, failed) in [
        ("a.org", true, 0, 50),
        ("b.org", false, 90, 0),
        ("c.org", false, 1, 0),
        ("c.org", false, 0, 2),
        ("d.org", true, 0, 0),
    ] {
        let mut sums = ReportSums::default();
        let source = sums.sources.entry([192, 0, 2, 1].into()).or_default();
        (source.counts.by_dkim, source.counts.failed) = (by_dkim, failed);
        reporters.add(ReportRow {
            day: 1,
            reporter: Domain::new(name).unwrap(),
            is_established,
            sums,
        });
    }
    let rows = reporters.dmarc_rows();
    let answers = rows
        .iter()
        .map(|row| (row.domain.as_str(), row.is_new, row.at_risk, row.reject));
    let expected = [
        ("c.org", true, 2, RejectVerdict::LosesMail),
        ("a.org", false, 0, RejectVerdict::CheckSources),
        ("b.org", true, 0, RejectVerdict::Safe),
    ];
    assert_eq!(Vec::from_iter(answers), expected);
}
