//! Generates a site, its LDIF, and filters that often match it.

use std::collections::BTreeSet;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use ldap_tree::{Contents, Person, PosixAccount, Team, escape_dn_value};
use rand::RngExt;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;

use crate::ldap_tree::site::{BASE, person, team};

const GIVEN_NAMES: &[&str] = &[
    "Ann",
    "ANNA",
    "Jo",
    "Jos\u{e9}",
    "Jose\u{301}",
    "Mary Ann",
    "\u{141}ukasz",
    "\u{418}\u{432}\u{430}\u{43d}",
    "\u{660e}",
];
const SURNAMES: &[&str] = &[
    "M\u{fc}ller",
    "Muller",
    "van  der Berg",
    "O'Neil",
    "Stra\u{df}e",
    "Gri\u{fb03}n",
    "Li",
    "Ann",
    "Smith (Jr.)",
    "a*b",
];
const DEPARTMENTS: &[&str] = &["", "Optics", "people", "R & D", "\u{ff29}\u{ff34}"];
const TEAMS: &[&str] = &["staff", "R, D", "\u{c9}quipe", "a+b", "Ann", "#1"];

pub(crate) fn pick<'a>(rng: &mut StdRng, texts: &[&'a str]) -> &'a str {
    texts.choose(rng).unwrap()
}

pub(crate) fn site(rng: &mut StdRng) -> Contents {
    let persons = (1..=60).map(|account| {
        let (given_name, surname) = (pick(rng, GIVEN_NAMES), pick(rng, SURNAMES));
        let mut person = Person {
            uuid: rng.random(),
            created_ms: 1_700_000_000_000 + rng.random_range(0..20) * 1_800_000,
            first_uid: (account % 9 == 0).then(|| format!("old {account}")),
            given_name: given_name.to_owned(),
            surname: surname.to_owned(),
            phone: pick(rng, &["", "+1 555-0100", "+1 (555) 0101", "555 0100 x12"]).to_owned(),
            room: pick(rng, &["", "B 12", "b12", "12"]).to_owned(),
            department: pick(rng, DEPARTMENTS).to_owned(),
            modified_ms: Some(1_700_000_000_000 + rng.random_range(0..20) * 1_800_000),
            // Numbers of three to five digits, so that their order is not that of their text.
            posix: (account % 4 != 0).then(|| PosixAccount {
                uid_number: 300 * account as u32 + 1,
                gid_number: [100, 950, 10_000][account as usize % 3],
                home: format!("/srv/{}{account}", pick(rng, &["u", "U"])),
                shell: pick(rng, &["", "/bin/bash", "/bin/Bash"]).to_owned(),
                gecos: pick(rng, &["", "Ann Li,B 12,,", "ANN"]).to_owned(),
            }),
            ssh_keys: Vec::from_iter((0..account % 3).map(|number| format!("ssh-ed25519 AAAa{number} {account}"))),
            is_blocked: account % 7 == 0,
            ..person(
                account,
                &format!("{}{account}", pick(rng, &["u", "Ann", "jo."])),
                &format!("{given_name} {surname}"),
            )
        };
        person
            .addresses
            .extend((account % 3 == 0).then(|| format!("Alias{account}@other.test")));
        person
    });
    let persons = persons.collect();
    let teams = TEAMS.iter().enumerate().map(|(index, name)| {
        let accounts = Vec::from_iter((1..=60).filter(|account| *account == index as u64 + 1 || rng.random_bool(0.15)));
        let nested = Vec::from_iter(TEAMS[index + 1..].iter().copied().filter(|_| rng.random_bool(0.4)));
        Team {
            uuid: rng.random(),
            created_ms: 1_700_000_000_000,
            modified_ms: Some(1_700_003_600_000),
            gid_number: (index % 3 != 1).then(|| 950 + 3_000 * index as u32),
            description: pick(rng, &["", "All of Optics"]).to_owned(),
            addresses: Vec::from_iter((index % 2 == 0).then(|| format!("team{index}@lab.test"))),
            ..team(name, &accounts, &nested)
        }
    });
    Contents {
        persons,
        teams: teams.collect(),
        applications: Vec::new(),
    }
}

/// An entry as pairs of attribute and value, the DN first.
pub(crate) type Record = Vec<(&'static str, String)>;

fn person_dn(person: &Person) -> String {
    format!(
        "uid={},ou=people,{BASE}",
        person.first_uid.as_ref().unwrap_or(&person.uid)
    )
}

fn team_dn(name: &str) -> String {
    format!("cn={},ou=teams,{BASE}", escape_dn_value(name))
}

/// The DNs of the teams for which `contains` is true, and of all teams above them.
fn teams_above(site: &Contents, contains: &dyn Fn(&Team) -> bool) -> BTreeSet<String> {
    let with_ancestors = |team: &Team| {
        teams_above(site, &|other| other.teams.contains(&team.name))
            .into_iter()
            .chain([team_dn(&team.name)])
    };
    site.teams
        .iter()
        .filter(|team| contains(team))
        .flat_map(with_ancestors)
        .collect()
}

fn record(dn: String, classes: &str, fields: &[(&'static str, &str)]) -> Record {
    let classes = classes.split(' ').map(|class| ("objectClass", class));
    let fields = classes
        .chain(fields.iter().copied())
        .filter(|(_, value)| !value.is_empty());
    [("dn", dn)]
        .into_iter()
        .chain(fields.map(|(name, value)| (name, value.to_owned())))
        .collect()
}

fn operational(uuid: [u8; 16], created_ms: u64, modified_ms: Option<u64>, teams: BTreeSet<String>) -> Record {
    let hex = |range: std::ops::Range<usize>| hex::encode(&uuid[range]);
    let time = |time_ms: u64| {
        let time = jiff::Timestamp::from_millisecond(time_ms.cast_signed()).unwrap();
        time.strftime("%Y%m%d%H%M%SZ").to_string()
    };
    let mut record = vec![
        ("entryUUID", [0..4, 4..6, 6..8, 8..10, 10..16].map(hex).join("-")),
        ("createTimestamp", time(created_ms)),
        ("modifyTimestamp", time(modified_ms.unwrap())),
    ];
    record.extend(teams.into_iter().map(|dn| ("memberOf", dn)));
    record
}

fn posix_account(person: &Person) -> Record {
    let mut record = Record::new();
    if let Some(posix) = &person.posix {
        record.extend(["posixAccount", "shadowAccount"].map(|class| ("objectClass", class.to_owned())));
        record.extend([
            ("uidNumber", posix.uid_number.to_string()),
            ("gidNumber", posix.gid_number.to_string()),
            ("homeDirectory", posix.home.clone()),
            ("loginShell", posix.shell.clone()),
            ("gecos", posix.gecos.clone()),
        ]);
        record.extend(person.is_blocked.then(|| ("shadowExpire", "1".to_owned())));
    }
    if !person.is_blocked && !person.ssh_keys.is_empty() {
        record.push(("objectClass", "ldapPublicKey".to_owned()));
        record.extend(person.ssh_keys.iter().map(|key| ("sshPublicKey", key.clone())));
    }
    record.retain(|(_, value)| !value.is_empty());
    record
}

fn posix_group(site: &Contents, team: &Team) -> Record {
    let Some(number) = team.gid_number else {
        return Record::new();
    };
    let is_member = |person: &&Person| {
        teams_above(site, &|other| other.accounts.contains(&person.account)).contains(&team_dn(&team.name))
    };
    let members = site
        .persons
        .iter()
        .filter(is_member)
        .filter(|person| person.posix.is_some());
    let uids = members.flat_map(|person| person.first_uid.iter().chain([&person.uid]));
    let mut record = vec![
        ("objectClass", "posixGroup".to_owned()),
        ("gidNumber", number.to_string()),
    ];
    record.extend(uids.map(|uid| ("memberUid", uid.clone())));
    record
}

fn person_record(site: &Contents, person: &Person) -> Record {
    let fields = [
        ("uid", person.uid.as_str()),
        ("uid", person.first_uid.as_deref().unwrap_or_default()),
        ("cn", &person.name),
        ("displayName", &person.name),
        ("sn", &person.surname),
        ("givenName", &person.given_name),
        ("telephoneNumber", &person.phone),
        ("roomNumber", &person.room),
        ("ou", &person.department),
        ("departmentNumber", &person.department),
    ];
    let mut record = record(
        person_dn(person),
        "top person organizationalPerson inetOrgPerson",
        &fields,
    );
    record.extend(person.addresses.iter().map(|address| ("mail", address.clone())));
    record.extend(posix_account(person));
    record.extend(operational(
        person.uuid,
        person.created_ms,
        person.modified_ms,
        teams_above(site, &|team| team.accounts.contains(&person.account)),
    ));
    record
}

fn team_record(site: &Contents, team: &Team) -> Record {
    let mut record = record(
        team_dn(&team.name),
        "top groupOfNames",
        &[("cn", &team.name), ("description", &team.description)],
    );
    let persons = site
        .persons
        .iter()
        .filter(|person| team.accounts.contains(&person.account));
    record.extend(
        persons
            .map(person_dn)
            .chain(team.teams.iter().map(|name| team_dn(name)))
            .map(|dn| ("member", dn)),
    );
    record.extend(team.addresses.iter().map(|address| ("mail", address.clone())));
    record.extend(posix_group(site, team));
    record.extend(operational(
        team.uuid,
        team.created_ms,
        team.modified_ms,
        teams_above(site, &|other| other.teams.contains(&team.name)),
    ));
    record
}

/// The entries that the tree of `site` should have.
pub(crate) fn records(site: &Contents) -> Vec<Record> {
    let mut records = vec![record(
        BASE.to_owned(),
        "top dcObject organization",
        &[("dc", "lab"), ("o", "lab")],
    )];
    for ou in ["people", "teams", "applications"] {
        records.push(record(
            format!("ou={ou},{BASE}"),
            "top organizationalUnit",
            &[("ou", ou)],
        ));
    }
    records.extend(site.persons.iter().map(|person| person_record(site, person)));
    records.extend(site.teams.iter().map(|team| team_record(site, team)));
    records
}

pub(crate) fn ldif(records: &[Record]) -> String {
    let line = |(name, value): &(&str, String)| format!("{name}:: {}\n", STANDARD.encode(value));
    let entry = |record: &Record| {
        // slapadd wants the values of an attribute in one run.
        let mut sorted = record.clone();
        sorted[1..].sort_by_key(|(name, _)| *name);
        String::from_iter(sorted.iter().map(line)) + "\n"
    };
    records.iter().map(entry).collect()
}

pub(crate) fn filter(rng: &mut StdRng, records: &[Record], depth: u32) -> String {
    match rng.random_range(if depth == 0 { 4..10 } else { 0..10 }) {
        0 | 1 => format!("(!{})", filter(rng, records, depth - 1)),
        2 | 3 => {
            let (operator, count) = (pick(rng, &["&", "|"]), rng.random_range(0..4));
            format!(
                "({operator}{})",
                String::from_iter((0..count).map(|_| filter(rng, records, depth - 1)))
            )
        }
        _ => item(rng, records),
    }
}

fn item(rng: &mut StdRng, records: &[Record]) -> String {
    let (attribute, value) = records.choose(rng).unwrap().choose(rng).unwrap();
    let attribute = if *attribute == "dn" { "entryDN" } else { attribute };
    let value = vary_value(rng, attribute, value);
    let name = vary_attribute(rng, attribute);
    let whole = escape(&value);
    match rng.random_range(0..14) {
        0 => format!("({name}=*)"),
        1 if name != "shadowExpire" => format!("({name}{}={whole})", pick(rng, &[">", "<"])),
        2 if ["telephoneNumber", "member", "entryUUID"].contains(&name) => format!("({name}~={whole})"),
        3 if name != "entryUUID" => format!("({name}{}:={whole})", pick(rng, &["", ":dn"])),
        4 if ["cn", "sn", "ou", "uid", "mail"].contains(&name) => {
            let rules = [
                "caseExactMatch",
                "2.5.13.2",
                "caseIgnoreOrderingMatch",
                "caseExactIA5Match",
                "noSuchMatch",
            ];
            format!("({name}{}:{}:={whole})", pick(rng, &["", ":dn"]), pick(rng, &rules))
        }
        5 if ["cn", "sn", "ou", "uid"].contains(&name) => {
            format!("({}:caseExactMatch:={whole})", pick(rng, &["", ":dn"]))
        }
        4 | 5 if name.ends_with("idNumber") => format!("({name}<={whole})"),
        6 if name.ends_with("Timestamp") || name.ends_with("idNumber") || name == "entryUUID" => {
            format!("({name}>={whole})")
        }
        7..=10 if !["homeDirectory", "loginShell"].contains(&name) => format!("({name}={})", pattern(rng, &value)),
        _ => format!("({name}={whole})"),
    }
}

fn vary_attribute(rng: &mut StdRng, attribute: &'static str) -> &'static str {
    match (rng.random_range(0..12), attribute) {
        (0, _) => pick(
            rng,
            &[
                "cn",
                "mail",
                "telephoneNumber",
                "name",
                "title",
                "shoeSize",
                "cn;lang-de",
                "cn;x",
                "member",
                "objectClass",
            ],
        ),
        (1..=3, "cn") => pick(rng, &["commonName", "2.5.4.3", "NAME"]),
        (1..=3, "sn") => pick(rng, &["surname", "name"]),
        (1..=3, "mail") => "rfc822Mailbox",
        (1..=3, "member") => "distinguishedName",
        _ => attribute,
    }
}

fn vary_value(rng: &mut StdRng, attribute: &str, value: &str) -> String {
    match (rng.random_range(0..12), attribute) {
        (0..=3, "createTimestamp" | "modifyTimestamp") => pick(
            rng,
            &[
                "202311150213Z",
                "20231115031320+0100",
                "20231115021320.5Z",
                "2023111502Z",
                "2023",
            ],
        )
        .to_owned(),
        (0..=3, "uidNumber" | "gidNumber") => pick(rng, &["0", "-5", "999", "1000", "0100", "+100"]).to_owned(),
        (0..=3, "objectClass") => pick(rng, &["2.5.6.6", "device", "noSuchClass", "1.2.3"]).to_owned(),
        (0..=3, "telephoneNumber") => value.replace([' ', '-'], pick(rng, &["", "-", " "])),
        (0 | 1, _) => value.to_uppercase(),
        (2, _) => value.to_lowercase(),
        (3, _) => value.replace(' ', "  ").replace(",ou", ", ou"),
        (4, "cn" | "sn" | "uid" | "mail" | "ou") => format!(" {value} "),
        (5, _) => value.replace('\u{fc}', "u\u{308}").replace('\u{fb03}', "ffi"),
        (6, _) => pick(rng, &["ann", "x", "\u{e9}", "lab", "12"]).to_owned(),
        _ => value.to_owned(),
    }
}

/// Replaces random parts of `value` with `*`.
fn pattern(rng: &mut StdRng, value: &str) -> String {
    let letters = Vec::from_iter(value.chars());
    let mut cuts = Vec::from_iter((0..2 * rng.random_range(1..4)).map(|_| rng.random_range(0..=letters.len())));
    cuts.push(if rng.random_bool(0.5) { 0 } else { cuts[0] });
    cuts.push(if rng.random_bool(0.5) { letters.len() } else { cuts[1] });
    cuts.sort_unstable();
    let parts = cuts
        .chunks(2)
        .map(|cut| escape(&String::from_iter(&letters[cut[0]..cut[1]])));
    let start = if cuts[0] == 0 { "" } else { "*" };
    let end = if cuts.last() == Some(&letters.len()) { "" } else { "*" };
    let mut pattern = format!("{start}{}{end}", Vec::from_iter(parts).join("*"));
    while pattern.contains("**") {
        pattern = pattern.replace("**", "*");
    }
    pattern
}

fn escape(value: &str) -> String {
    value
        .replace('\\', "\\5c")
        .replace('*', "\\2a")
        .replace('(', "\\28")
        .replace(')', "\\29")
}
