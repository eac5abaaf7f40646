//! Tests of the records that ask for DMARC and TLS reports.

use mail_model::Address;

use super::*;

const AUTHORIZATION: &str = "example.net._report._dmarc.example.org";

#[test]
fn shown_report_records_pass_the_check_and_a_fault_is_only_a_note() {
    let mut site = site(FLOATING_ADDRESS_LINE);
    site.report_address = Address::new("r@example.org").ok();
    let problems_with = |name: &str, text: &str| {
        let mut table = Table::for_site(&site);
        table.set(name, &[Data::Txt(text.to_owned())]);
        let mut problems = table.problems(&site);
        problems.retain(|problem| problem.contains("-reports "));
        problems.join("\n")
    };
    let two_destinations = "v=DMARC1; p=reject; rua=mailto:a@b.org, mailto:R@example.org!10m";
    assert_eq!(problems_with("_dmarc.example.org", two_destinations), "");
    assert_eq!(
        problems_with("_dmarc.example.org", "v=DMARC1; p=none"),
        "Note dmarc-reports _dmarc.example.org: rua= lacks mailto:r@example.org"
    );
    assert_eq!(
        problems_with(AUTHORIZATION, "other"),
        format!("Note dmarc-reports _dmarc.example.net: {AUTHORIZATION} has no record v=DMARC1")
    );
    assert_eq!(
        problems_with("_smtp._tls.example.net", "other"),
        "Note tls-reports _smtp._tls.example.net: there is no record"
    );
}

#[test]
fn domain_in_the_served_zone_is_told_where_to_ask_for_dmarc_reports() {
    let mut site = site(DELEGATED_ZONE_LINE);
    site.domains = vec![Domain::new(ZONE).unwrap()];
    let shown = |site: &Site| Vec::from_iter(records::sections(site).iter().map(ToString::to_string)).concat();
    assert!(!shown(&site).contains("DMARC"));
    site.report_address = Address::new("r@mail.example.org").ok();
    let advice = "add rua=mailto:r@mail.example.org to the DMARC record of the domain above mail.example.org.";
    assert!(shown(&site).ends_with(advice), "{}", shown(&site));
}
