//! Tests without a directory server, and the short notation for their entries. `chaos-tests/scenarios/ldap_source.py` has real servers.

mod copies;
mod entries;
mod outages;
mod plans;
mod stops;

use cluster_config::{LdapSourceConfig, SourceKind};

use crate::entry::Entry;
use crate::schema::SourceId;
use crate::snapshot::{Snapshot, SnapshotBuilder};

/// The start of 2025.
const NOW_MS: u64 = 1_735_689_600_000;

fn config(kind: SourceKind) -> LdapSourceConfig {
    LdapSourceConfig {
        kind,
        servers: Vec::new(),
        root: None,
        bind_dn: "cn=mail".to_owned(),
        password_file: "password".into(),
        people_base: "o=a".to_owned(),
        people_filter: "(mail=*)".to_owned(),
        teams_base: Some("o=a".to_owned()),
        teams_filter: "(member=*)".to_owned(),
        uid_attribute: "uid".to_owned(),
        address_attributes: vec!["mail".to_owned(), "proxyAddresses".to_owned()],
        interval_s: 900,
        offline_days: 7,
        removals_percent_max: 5,
    }
}

fn id(number: u128) -> SourceId {
    number.to_be_bytes()
}

/// Parses `DN | attribute: value | ...`. The attribute `id` is the `entryUUID` as a number, and a `mail` without a domain is in
/// `demo.test`.
fn entry(text: &str) -> Entry {
    let mut fields = text.split(" | ");
    let mut entry = Entry::new(fields.next().unwrap());
    for field in fields {
        let (name, value) = match field.split_once(": ").unwrap() {
            ("id", number) => ("entryUUID", format!("{:032x}", number.parse::<u128>().unwrap())),
            ("mail", local) if !local.contains('@') => ("mail", format!("{local}@demo.test")),
            (name, value) => (name, value.to_owned()),
        };
        entry.add(name, vec![value.into_bytes()]).unwrap();
    }
    entry
}

/// An OpenLDAP with these entries. People come first. The DN of a group is `cn=NAME`, which is also its last `cn`.
fn snapshot(entries: &[&str]) -> Snapshot {
    let config = config(SourceKind::OpenLdap);
    let mut builder = SnapshotBuilder::new(&config, NOW_MS);
    for text in entries {
        match text.strip_prefix("cn=").and_then(|rest| rest.split(' ').next()) {
            Some(cn) => builder.add_group(&entry(&format!("{text} | cn: {cn}"))),
            None => builder.add_person(&entry(text)),
        }
    }
    builder.finish().unwrap()
}
