//! Generated records get the same result from us and from pyspf (Debian's python3-spf). Half of them have a random typo.
//!
//! pyspf departs from RFC 7208 in a few places. The zone avoids some of these departures, and [`is_known_departure`] detects the
//! others. `grammar` and `evaluation` test the RFC's result for those cases.

use std::collections::BTreeMap;
use std::io::Write;
use std::process::{Command, Stdio};

use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use spf::Sender;

use crate::spf::zone::{ann, check};

const SEED: u64 = 7_208;
const CASES: usize = 20_000;

/// Each MX host and each PTR name has an address of both families: pyspf would count a missing address as a void lookup.
const HOSTS: &str = "\
192.0.2.1 PTR out.far.test
192.0.2.130 PTR near.test
2001:db8::1 PTR out.far.test
out.far.test A 192.0.2.1
out.far.test AAAA 2001:db8::1
near.test A 192.0.2.77
near.test AAAA 2001:db8::77
bank.test A 192.0.2.130
bank.test MX near.test
one.test MX near.test
one.test MX out.far.test
1.2.0.192.list.test A 127.0.0.2
ann.bank.test A 192.0.2.1
lee.ann.in-addr.test A 192.0.2.1
a/b.test A 192.0.2.130
dead.test FAIL";
const CLIENTS: [&str; 4] = ["192.0.2.1", "192.0.2.130", "2001:db8::1", "::ffff:192.0.2.1"];
const NAMES: &str = "out.far.test near.test NEAR.test. far.test one.test none.test dead.test a/b.test %{d} %{o} %{h} \
                     %{h2} %{ir}.list.test %{l1r-}.%{o} %{lr-}.%{v}.test %{L}.%{d2} %{s} %{p} a%%%_%-.test";
const NETWORKS: &str = "ip4:192.0.2.1 ip4:192.0.2.0/25 ip4:192.0.2.255/24 ip4:198.51.100.7/32 ip4:10.0.0.0/0 \
                        ip6:2001:db8::1 ip6:2001:DB8::/32 ip6:2001:db8::2/127 ip6:::/0 ip6:::ffff:192.0.2.1";

struct Generator(StdRng);

impl Generator {
    fn pick<'a>(&mut self, choices: &'a str) -> &'a str {
        Vec::from_iter(choices.split(' ')).choose(&mut self.0).unwrap()
    }

    /// Generates a term. `includable` lists the domains that the term may include.
    fn term(&mut self, includable: &str) -> String {
        let (qualifier, name) = (self.pick("   + - ~ ?"), self.pick(NAMES));
        let (host, prefixes) = (self.pick("a mx A"), self.pick("   /24 /0 /32 //64 //128 /25//120"));
        match self.0.random_range(0..12) {
            0..3 => format!("{qualifier}{}", self.pick(NETWORKS)),
            3 => format!("{qualifier}{host}{prefixes}"),
            4 | 5 => format!("{qualifier}{host}:{name}{prefixes}"),
            6 => format!("{qualifier}exists:{name}"),
            7 => format!("{qualifier}{}", self.pick("ptr ptr:far.test ptr:ar.test ptr:%{h}")),
            8 | 9 => format!("{qualifier}include:{}", self.pick(includable)),
            10 => format!("redirect={}", self.pick(includable)),
            _ => self.pick("exp=why.test note= rp=x site-code=ab/cd x.y=%{i}").to_owned(),
        }
    }

    fn record(&mut self, includable: &str, has_typo: bool) -> String {
        let mut record = self.pick("v=spf1 v=spf1 V=SPF1").to_owned();
        for _ in 0..self.0.random_range(0..5) {
            record = format!("{record} {}", self.term(includable));
        }
        record = format!("{record} {}", self.pick("  -all ~all ?all all"));
        if has_typo {
            let at = self.0.random_range(0..record.len());
            let end = at + self.0.random_range(0..2);
            let typo = self.pick("    / / : . . - + = % { } 0 1 9 a r x _ , ; \u{e9}");
            record.replace_range(at..end, if self.0.random_ratio(1, 8) { " " } else { typo });
        }
        record
    }

    fn zone(&mut self) -> String {
        let has_typo = self.0.random_bool(0.5);
        let main_record = self.record("one.test one.test two.test two.test none.test dead.test", has_typo);
        let one = self.record("two.test", false);
        let two = self.pick("+all -all ip4:192.0.2.1 a:near.test/24 oops");
        format!("bank.test TXT {main_record}\none.test TXT {one}\ntwo.test TXT v=spf1 {two}\n{HOSTS}")
    }
}

/// Whether a record in the zone has something that pyspf interprets differently from the RFC.
fn is_known_departure(zone: &str) -> bool {
    zone.lines().take(2).any(|line| {
        let terms = Vec::from_iter(line.split(' ').skip(3));
        // pyspf refuses a repeated unknown modifier.
        let modifiers = terms.iter().filter_map(|term| Some(term.split_once('=')?.0));
        let unknown = Vec::from_iter(modifiers.filter(|name| !["redirect", "exp"].contains(name)));
        let repeats = (0..unknown.len()).any(|at| unknown[..at].contains(&unknown[at]));
        repeats || terms.iter().any(|term| has_malformed_macro(term))
    })
}

/// pyspf treats a macro without its `}` as text, and ignores anything it does not understand after the letter. It also overlooks
/// a stray `%` after `%%`.
fn has_malformed_macro(term: &str) -> bool {
    let has_stray = term
        .split("%%%")
        .skip(1)
        .any(|rest| !rest.starts_with(['%', '{', '_', '-']));
    has_stray
        || term.split("%{").skip(1).any(|rest| {
            let Some(rest) = rest.split_once('}').and_then(|(inner, _)| inner.get(1..)) else {
                return true;
            };
            let after_number = rest.trim_start_matches(|c: char| c.is_ascii_digit());
            let delimiters = after_number.strip_prefix('r').unwrap_or(after_number);
            rest.starts_with('0') || !delimiters.chars().all(|c| ".-+,/_=".contains(c))
        })
}

fn pyspf(cases: &str) -> String {
    let mut python = Command::new("/usr/bin/python3");
    python.args(["-c", include_str!("pyspf.py")]);
    let python = python.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn();
    let mut python = python.expect("there is no Python: run .ci/packages test");
    let written = python.stdin.take().unwrap().write_all(cases.as_bytes());
    let output = python.wait_with_output().unwrap();
    let has_run = written.is_ok() && output.status.success();
    assert!(has_run, "pyspf failed; .ci/packages test installs python3-spf");
    String::from_utf8(output.stdout).unwrap()
}

#[test]
fn generated_records_get_the_same_result_as_from_pyspf() {
    let mut generator = Generator(StdRng::seed_from_u64(SEED));
    let cases = std::iter::repeat_with(|| (*CLIENTS.choose(&mut generator.0).unwrap(), generator.zone()));
    let cases = Vec::from_iter(cases.filter(|(_, zone)| !is_known_departure(zone)).take(CASES));
    let texts = cases
        .iter()
        .map(|(client, zone)| format!("{client} ann-lee@bank.test\n{zone}"));
    let pyspf_result = pyspf(&Vec::from_iter(texts).join("\n\n"));
    assert_eq!(pyspf_result.lines().count(), CASES);
    let (mut counts, mut differences) = (BTreeMap::new(), Vec::new());
    for ((client, zone), pyspf_result) in cases.iter().zip(pyspf_result.lines()) {
        let local = "ann-lee";
        let (our_result, _) = check(zone, Sender { local, ..ann(client) });
        *counts.entry(our_result).or_insert(0) += 1;
        if our_result != pyspf_result {
            let records = Vec::from_iter(zone.lines().take(3)).join(" | ");
            differences.push(format!("{client}: {our_result}, and pyspf {pyspf_result}: {records}"));
        }
    }
    println!("{counts:?}");
    assert!(differences.is_empty(), "seed {SEED}:\n{}", differences.join("\n"));
    // The cases are useful only if each of the seven results is common.
    assert!(
        counts.len() == 7 && counts.values().all(|count| *count > CASES / 100),
        "{counts:?}"
    );
}
