//! Tests that the output of `holdfast dns show` passes `holdfast dns check`, and that each mistake is found. A table stands in
//! for the DNS.

mod reports;
mod sending;

use std::path::Path;

use cluster_config::dns::{AUTOCONFIG_HOSTS, PublicNode, srv_text};
use cluster_config::{ClusterConfig, Listener, Transport};
use futures::executor::block_on;
use hickory_resolver::proto::rr::RecordType;
use mail_model::Domain;

use super::check::{Verdict, findings};
use super::resolver::{Answer, Dns, Via};
use super::{Data, Site, records};

const ZONE: &str = "mail.example.org";
const DELEGATED_ZONE_LINE: &str = "zone = \"mail.example.org\"";
const FLOATING_ADDRESS_LINE: &str = "floating_addresses = [\"192.0.2.10\"]";

/// Three nodes with all listeners. Node *n* has the address 192.0.2.*n*.
fn site(line: &str) -> Site {
    let file = format!(
        "cluster = {{ name = \"c\" }}\n\
         node = [{{ name = \"n1\", host = \"h\", state_dir = \"s\", shelf = [{{ name = \"a\", path = \"a\" }}] }}]\n\
         [service]\nnames = [\"{ZONE}\"]\nimap_names = [\"imap.example.org\"]\n{line}"
    );
    let node = |number| PublicNode {
        name: format!("n{number}"),
        addresses: vec![[192, 0, 2, number].into()],
        ports: Listener::ALL
            .map(|listener| listener.standard_port())
            .map(|port| (port, port))
            .into(),
        is_healthy: number != 1,
        is_drained: false,
        is_standby: false,
    };
    Site {
        service: ClusterConfig::parse(Path::new("/d/cluster.toml"), &file, cluster_config::SyntaxChecks::NONE)
            .unwrap()
            .service,
        nodes: (1..=3).map(node).collect(),
        domains: ["example.net", "example.org"]
            .map(|name| Domain::new(name).unwrap())
            .into(),
        relays: Vec::new(),
        outbound: None,
        report_address: None,
    }
}

fn address_record(number: u8) -> Data {
    Data::Address([192, 0, 2, number].into())
}

fn srv(port: u16, target: &str) -> Data {
    let (priority, target) = (0, target.to_owned());
    Data::Srv { priority, port, target }
}

/// All records of the simulated DNS. The site's own name server is 192.0.2.53.
struct Table {
    records: Answer,
    /// The server that does not answer.
    unresponsive_server: Option<Via>,
}

impl Table {
    /// Contains the records that `holdfast dns show` prints, and those that the nodes serve.
    fn for_site(site: &Site) -> Self {
        let mut records = Vec::from_iter(records::sections(site).into_iter().flat_map(|section| section.records));
        records.push(("example.org".to_owned(), Data::Ns("ns.example.org".to_owned())));
        records.push(("ns.example.org".to_owned(), address_record(53)));
        if site.service.zone.is_some() {
            records.extend([address_record(2), Data::Soa(String::new())].map(|data| (ZONE.to_owned(), data)));
            records.extend(
                AUTOCONFIG_HOSTS
                    .iter()
                    .chain(&["mx", "mta-sts", "webmail"])
                    .map(|host| (format!("{host}.{ZONE}"), address_record(2))),
            );
            let policy = site.service.mta_sts.as_ref();
            records.extend(policy.map(|policy| (format!("_mta-sts.{ZONE}"), Data::Txt(policy.record_for_day(20_000)))));
            for (label, listener, _) in site.service.srv_services() {
                let name = format!("{label}.{ZONE}");
                records.extend(srv_text(label).map(|text| (name.clone(), Data::Txt(text))));
                records.push((name, srv(listener.standard_port(), ZONE)));
            }
        }
        Self {
            records,
            unresponsive_server: None,
        }
    }

    /// Replaces the records of a name.
    fn set(&mut self, name: &str, data: &[Data]) {
        self.records.retain(|(other, _)| other != name);
        self.records
            .extend(data.iter().map(|data| (name.to_owned(), data.clone())));
    }

    /// The findings that are not "ok", as lines.
    fn problems(&self, site: &Site) -> Vec<String> {
        let problem_findings = block_on(findings(site, self))
            .into_iter()
            .filter(|finding| finding.verdict != Verdict::Ok);
        let problem_findings = problem_findings.inspect(|flaw| assert!(!flaw.why.is_empty()));
        problem_findings
            .map(|flaw| format!("{:?} {} {}: {}", flaw.verdict, flaw.check, flaw.name, flaw.found))
            .collect()
    }
}

impl Dns for Table {
    async fn query(&self, via: Via, name: &str, kind: RecordType) -> Result<Answer, String> {
        if self.unresponsive_server == Some(via) {
            return Err("there is no answer".to_owned());
        }
        let (mut answer, mut name, kind) = (Answer::new(), name.to_owned(), kind.to_string());
        let lookup = |name: &str, kind: &str| {
            let found = self
                .records
                .iter()
                .filter(|(owner, data)| owner == name && data.kind() == kind);
            Vec::from_iter(found.cloned())
        };
        while let [alias @ (_, Data::Cname(real))] = &lookup(&name, "CNAME")[..] {
            answer.push(alias.clone());
            name.clone_from(real);
        }
        for record in lookup(&name, &kind) {
            if let (Data::Ns(server), Via::Server(..)) = (&record.1, via) {
                answer.extend(lookup(server, "A"));
            }
            answer.push(record);
        }
        Ok(answer)
    }
}

#[test]
fn shown_records_pass_the_check_and_plain_records_get_a_note() {
    for line in [DELEGATED_ZONE_LINE, FLOATING_ADDRESS_LINE] {
        let site = site(line);
        assert_eq!(Table::for_site(&site).problems(&site), [""; 0], "{line}");
    }
    let plain = site("");
    let notes = [ZONE, "imap.example.org"].map(|name| format!("Note name {name}: 192.0.2.1, 192.0.2.2, 192.0.2.3"));
    assert_eq!(Table::for_site(&plain).problems(&plain), notes);
    assert!(
        records::sections(&plain)[0]
            .to_string()
            .contains("\n; Plain records do not follow the health of the nodes.\n")
    );
}

#[test]
fn jmap_record_is_shown_and_checked_only_if_jmap_is_on() {
    for line in [DELEGATED_ZONE_LINE, FLOATING_ADDRESS_LINE] {
        let (without, with) = (site(line), site(&format!("{line}\nweb = true\njmap = true")));
        assert_eq!(Table::for_site(&with).problems(&with), [""; 0], "{line}");
        let missing = ["net", "org"].map(|end| format!("Wrong srv _jmap._tcp.example.{end}: there is no SRV record"));
        assert_eq!(Table::for_site(&without).problems(&with), missing);
    }
}

#[test]
fn carddav_records_are_shown_and_checked_only_if_carddav_is_on() {
    let name = "_carddavs._tcp.example.org";
    let no_path = format!("Note srv-path {name}: there is no TXT record path=/dav/");
    for (line, kinds) in [(DELEGATED_ZONE_LINE, "CNAME"), (FLOATING_ADDRESS_LINE, "SRV TXT")] {
        let (without, with) = (site(line), site(&format!("{line}\nweb = true\ncarddav = true")));
        let mut table = Table::for_site(&with);
        let shown = table.records.iter().filter(|(owner, _)| owner == name);
        assert!(shown.map(|(_, data)| data.kind()).eq(kinds.split(' ')), "{line}");
        assert_eq!(table.problems(&with), [""; 0], "{line}");
        let no_srv = format!("Wrong srv {name}: there is no SRV record");
        assert_eq!(
            Table::for_site(&without).problems(&with)[2..],
            [no_srv, no_path.clone()]
        );
        table.set(name, &[srv(443, ZONE), Data::Txt("v=spf1 -all".to_owned())]);
        assert_eq!(table.problems(&with), [no_path.as_str()]);
        table.set(name, &[srv(443, ZONE), Data::Txt("path=/old/".to_owned())]);
        let wrong = format!("Wrong srv-path {name}: the TXT record is path=/old/, not path=/dav/");
        assert_eq!(table.problems(&with), [wrong]);
        assert_eq!(table.problems(&without), [""; 0]);
    }
}

#[test]
fn name_of_webmail_is_shown_and_checked_unless_it_is_below_localhost() {
    let name = "webmail.example.org";
    let keys = format!("web = true\njmap = true\nwebmail_names = ['{name}', 'webmail.localhost']");
    for (line, record) in [
        (DELEGATED_ZONE_LINE, Data::Cname(format!("webmail.{ZONE}"))),
        (FLOATING_ADDRESS_LINE, address_record(10)),
    ] {
        let site = site(&format!("{line}\n{keys}"));
        let mut table = Table::for_site(&site);
        assert!(table.records.contains(&(name.to_owned(), record)), "{line}");
        assert!(table.records.iter().all(|(owner, _)| owner != "webmail.localhost"));
        assert_eq!(table.problems(&site), [""; 0], "{line}");
        table.set(name, &[address_record(99)]);
        let wrong = format!("Wrong name {name}: {name} leads to 192.0.2.99, where no node is");
        assert_eq!(table.problems(&site), [wrong]);
    }
}

#[test]
fn delegated_zone_uses_cnames_wherever_allowed() {
    let mut site = site(DELEGATED_ZONE_LINE);
    site.nodes.truncate(1);
    site.domains = ["example.org", "lists.mail.example.org"]
        .map(|name| Domain::new(name).unwrap())
        .into();
    site.service.names.push(site.domains[0].clone());
    let text = Vec::from_iter(records::sections(&site).iter().map(ToString::to_string)).join("\n");
    let lines = text.lines().filter(|line| !line.starts_with(';'));
    let lines = Vec::from_iter(lines.map(|line| Vec::from_iter(line.split_whitespace()).join(" ")));
    let expected = [
        "mail.example.org. 300 IN NS n1.ns.mail.example.org.",
        "n1.ns.mail.example.org. 300 IN A 192.0.2.1",
        "example.org. 300 IN A 192.0.2.1",
        "imap.example.org. 3600 IN CNAME mail.example.org.",
        "example.org. 3600 IN MX 10 mx.mail.example.org.",
        "_submissions._tcp.example.org. 3600 IN CNAME _submissions._tcp.mail.example.org.",
    ];
    assert_eq!(lines[..expected.len()], expected);
    assert_eq!(
        lines.last().unwrap(),
        "autodiscover.example.org. 3600 IN CNAME autodiscover.mail.example.org."
    );
}

#[test]
fn i15_each_record_error_is_reported_individually() {
    let mx = |host: &str| Data::Mx(10, host.to_owned());
    let cases: &[(&str, &[Data], &str)] = &[
        (
            "imap.example.org",
            &[],
            "Wrong name imap.example.org: imap.example.org has no address",
        ),
        (
            "imap.example.org",
            &[address_record(2), address_record(99)],
            "leads to 192.0.2.99, where no node is",
        ),
        (
            "imap.example.org",
            &[address_record(2)],
            "Wrong name imap.example.org: plain records for 192.0.2.2",
        ),
        ("example.net", &[], "Wrong mx example.net: no MX record names a host"),
        ("example.net", &[mx("")], "no MX record names a host"),
        (
            "example.net",
            &[mx(ZONE), mx("ns.example.org")],
            "ns.example.org leads to 192.0.2.53",
        ),
        (
            "example.net",
            &[mx("imap.example.org")],
            "imap.example.org is an alias of mail.example.org",
        ),
        (
            "_imaps._tcp.example.net",
            &[],
            "Wrong srv _imaps._tcp.example.net: there is no SRV record",
        ),
        (
            "_imap._tcp.example.net",
            &[srv(0, "")],
            "Note srv _imap._tcp.example.net: the record says",
        ),
        (
            "_imaps._tcp.example.net",
            &[srv(143, ZONE)],
            "no node has imaps on port 143",
        ),
        (
            "_autodiscover._tcp.example.org",
            &[srv(443, "mx.mail.example.org")],
            "is no name of the service",
        ),
        ("autoconfig.example.net", &[], "Wrong autoconfig autoconfig.example.net"),
        (
            "autodiscover.example.net",
            &[address_record(99)],
            "Wrong autodiscover autodiscover.example.net",
        ),
        (
            "n1.ns.mail.example.org",
            &[],
            "Wrong delegation mail.example.org: n1.ns.mail.example.org has no address",
        ),
        (
            "n1.ns.mail.example.org",
            &[address_record(99)],
            "Wrong delegation mail.example.org: n1.ns.mail.example.org leads to",
        ),
        (
            "n1.ns.mail.example.org",
            &[address_record(2)],
            "Note delegation mail.example.org: no NS record leads to n1",
        ),
        (
            ZONE,
            &[address_record(2), Data::Soa(String::new())],
            "the zone above has no NS records for it",
        ),
        (
            "ns.example.org",
            &[],
            "Unknown delegation mail.example.org: the zone example.org cannot be asked",
        ),
    ];
    let site = site(DELEGATED_ZONE_LINE);
    for (name, data, expected) in cases {
        let mut table = Table::for_site(&site);
        table.set(name, data);
        let problems = table.problems(&site);
        assert!(
            matches!(&problems[..], [flaw] if flaw.contains(expected)),
            "{expected}: {problems:#?}"
        );
    }
}

#[test]
fn closed_dns_port_is_wrong_and_resolver_timeout_is_unknown() {
    let site = site(DELEGATED_ZONE_LINE);
    let mut table = Table::for_site(&site);
    table.unresponsive_server = Some(Via::Server(([192, 0, 2, 3], 53).into(), Transport::Tcp));
    let expected = "Wrong name-server n3.ns.mail.example.org: at 192.0.2.3:53 over TCP, there is no answer";
    assert_eq!(table.problems(&site), [expected]);
    table.unresponsive_server = Some(Via::Resolver);
    let problems = table.problems(&site);
    assert!(
        problems.len() == 23 && problems.iter().all(|flaw| flaw.starts_with("Unknown")),
        "{problems:#?}"
    );
}

#[test]
fn plain_records_must_match_the_nodes_and_named_relays_pass() {
    let mut site = site("");
    site.relays.push(Domain::new("ns.example.org").unwrap());
    let mut table = Table::for_site(&site);
    assert!(
        table
            .records
            .contains(&("example.net".to_owned(), Data::Mx(10, "ns.example.org".to_owned())))
    );
    table.set("imap.example.org", &[address_record(1)]);
    site.nodes[2].is_drained = true;
    let expected = [
        "Wrong name mail.example.org: it leads to 192.0.2.3",
        "Note name imap.example.org: it lacks 192.0.2.2",
    ];
    assert_eq!(table.problems(&site), expected);
}

#[test]
fn mta_sts_records_are_shown_and_checked_only_for_policy_domains() {
    let with_policy = |line, mode| {
        site(&format!(
            "{line}\nweb = true\n[mta_sts]\ndomains = ['example.org']\nmode = '{mode}'"
        ))
    };
    for line in [DELEGATED_ZONE_LINE, FLOATING_ADDRESS_LINE] {
        let site = with_policy(line, "enforce");
        let printed_records = records::sections(&site).into_iter().flat_map(|section| section.records);
        let names = printed_records
            .map(|(name, _)| name)
            .filter(|name| name.contains("mta-sts"));
        assert!(names.eq(["_mta-sts.example.org", "mta-sts.example.org"]), "{line}");
        assert_eq!(Table::for_site(&site).problems(&site), [""; 0], "{line}");
    }
    let (record, old) = ("_mta-sts.example.org", Data::Txt("v=STSv1; id=1".to_owned()));
    let (duplicate_records, relayed) = ([old.clone(), old], [Data::Mx(10, "ns.example.org".to_owned())]);
    let cases: &[(&str, &str, &[Data], &str)] = &[
        (
            "testing",
            record,
            &[],
            "Wrong mta-sts _mta-sts.example.org: there is no MTA-STS record",
        ),
        (
            "testing",
            record,
            &duplicate_records[..1],
            "Wrong mta-sts _mta-sts.example.org: the record does not have id=",
        ),
        (
            "testing",
            record,
            &duplicate_records,
            "Wrong mta-sts _mta-sts.example.org: there are several",
        ),
        (
            "testing",
            "mta-sts.example.org",
            &[address_record(99)],
            "Wrong mta-sts mta-sts.example.org: mta-sts.example.org leads to",
        ),
        (
            "testing",
            "example.org",
            &relayed,
            "Note mta-sts example.org: the policy lacks the MX host ns.",
        ),
        (
            "enforce",
            "example.org",
            &relayed,
            "Wrong mta-sts example.org: the policy lacks the MX host ns.",
        ),
    ];
    for (mode, name, data, expected) in cases {
        let mut site = with_policy(FLOATING_ADDRESS_LINE, mode);
        let mut table = Table::for_site(&site);
        site.relays.push(Domain::new("ns.example.org").unwrap());
        table.set(name, data);
        let problems = table.problems(&site);
        assert!(
            matches!(&problems[..], [flaw] if flaw.starts_with(expected)),
            "{expected}: {problems:#?}"
        );
    }
}

#[test]
fn mta_sts_mx_host_must_be_in_the_certificate_or_a_relay() {
    let host = Domain::new("mx.example.org").unwrap();
    for (mode, verdict) in [("testing", "Note"), ("enforce", "Wrong")] {
        let policy = format!("[mta_sts]\ndomains = ['example.org']\nmode = '{mode}'\nmx = ['{host}']");
        let mut site = site(&format!("{FLOATING_ADDRESS_LINE}\nweb = true\n{policy}"));
        let mut table = Table::for_site(&site);
        table.set("example.org", &[Data::Mx(10, host.to_string())]);
        table.set(host.as_str(), &[address_record(10)]);
        let expected = "the MX host mx.example.org is not among the names for the certificate";
        assert_eq!(
            table.problems(&site),
            [format!("{verdict} mta-sts example.org: {expected}")]
        );
        site.relays.push(host.clone());
        assert_eq!(table.problems(&site), [""; 0], "{mode}");
        site.relays.clear();
        site.service.names.push(host.clone());
        assert_eq!(table.problems(&site), [""; 0], "{mode}");
    }
}
