//! Whether the name servers have the record of a key.

use std::collections::BTreeSet;

use cluster_directory::testing::domain;
use dkim::published::{NameRecords, Servers, presence};
use futures::executor::block_on;

const RECORD: &str = "v=DKIM1; k=rsa; p=AAAA";

/// The answers of the servers `a` and `b` for `example.org`, and of `c` for all other names.
struct Table([&'static str; 3]);

impl Servers for Table {
    async fn name_servers(&self, name: &str) -> Result<BTreeSet<String>, String> {
        let servers = if name.ends_with(".example.org") { "ab" } else { "c" };
        Ok(servers.chars().map(String::from).collect())
    }

    async fn query_server(&self, server: &str, _: &str) -> Result<NameRecords, String> {
        match self.0["abc".find(server).unwrap()] {
            "silent" => Err("no answer".to_owned()),
            "" => Ok(NameRecords::Texts(Vec::new())),
            text if text.contains('=') => Ok(NameRecords::Texts(vec![text.to_owned()])),
            target => Ok(NameRecords::Alias(target.to_owned())),
        }
    }
}

#[test]
fn skipped_server_is_ignored_but_another_must_have_the_record() {
    for (table, skipped, expected) in [
        ([RECORD, "silent", ""], &["b"][..], "Everywhere"),
        ([RECORD, "p=old", ""], &["b"], "Everywhere"),
        (["", RECORD, ""], &["b"], "Nowhere(\"a has no record"),
        (
            [RECORD, RECORD, ""],
            &["a", "b"],
            "Unsure(\"dkim_skip_name_servers lists every",
        ),
    ] {
        let skipped = Vec::from_iter(skipped.iter().map(|name| domain(name)));
        let key = ("s", &domain("example.org"));
        let found = format!("{:?}", block_on(presence(&Table(table), &skipped, None, key, RECORD)));
        assert!(found.starts_with(expected), "{table:?}: {found}");
    }
}

#[test]
fn a_record_is_everywhere_only_if_each_server_on_the_way_has_it() {
    let (zone_record_name, other) = ("s._domainkey.mail.example.org", "key.example.net");
    for (table, expected) in [
        ([RECORD, RECORD, ""], "Everywhere"),
        ([RECORD, "", ""], "Unsure(\"b has no record s._domainkey.example.org"),
        (["p=old", RECORD, ""], "Unsure(\"a has another text at"),
        ([RECORD, "silent", ""], "Unsure(\"b cannot be queried: no answer"),
        (["", "silent", ""], "Unsure(\"a has no record"),
        (["", "p=", ""], "Nowhere(\"a has no record"),
        ([zone_record_name, zone_record_name, ""], "Everywhere"),
        ([zone_record_name, "", ""], "Unsure(\"b has no record"),
        (
            ["t._domainkey.mail.example.org"; 3],
            "Nowhere(\"s._domainkey.example.org leads to t.",
        ),
        ([other, RECORD, RECORD], "Everywhere"),
        ([other, other, ""], "Nowhere(\"c has no record key.example.net"),
        ([other; 3], "Nowhere(\"s._domainkey.example.org leads through too many"),
    ] {
        let (zone, key) = (domain("mail.example.org"), ("s", &domain("example.org")));
        let found = format!("{:?}", block_on(presence(&Table(table), &[], Some(&zone), key, RECORD)));
        assert!(found.starts_with(expected), "{table:?}: {found}");
    }
}
