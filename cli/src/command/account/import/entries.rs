//! Turns the entries of another directory server into the accounts and teams to import. No I/O.

use std::collections::HashMap;

use admin_api::{AccountSettings, ImportRow, Password};
use cluster_config::LdapConfig;
use jiff::Timestamp;
use jiff::tz::Offset;
use ldap_tree::Dn;
use user_files::ldap_person::{self, LoginState, Names};
use user_files::ldif::{self, Record};

use super::table::{ReadOptions, Table, address_key, parse_address, parse_flag, parse_password};
use super::teams::{Member, TeamEntry};
use super::unusable_passwords::is_pass_through;
use super::{LineError, counted_note};
use crate::command::ldap::names;
use crate::command::team::name_key;

const PERSON_CLASSES: [&str; 5] = [
    "person",
    "organizationalperson",
    "inetorgperson",
    "posixaccount",
    "user",
];
const TEAM_CLASSES: [&str; 4] = ["groupofnames", "groupofuniquenames", "posixgroup", "group"];
const ADDRESS_ATTRIBUTES: [&str; 4] = ["mail", "mailAlternateAddress", "mailLocalAddress", "proxyAddresses"];
const DAY_MS: u64 = 86_400_000;

/// Returns the accounts and teams of an LDIF file, and notes on what does not carry over.
pub(super) fn parse(
    text: &str,
    config: Option<&LdapConfig>,
    options: &ReadOptions<'_>,
) -> anyhow::Result<(Table, Vec<String>)> {
    let ReadOptions { domains, now_ms, .. } = *options;
    let (records, mut table) = (ldif::parse(text)?, Table::new(options));
    let (mut known, mut without_mail, mut renamed) = (HashMap::new(), Vec::new(), Vec::new());
    let (mut without_uuid, mut foreign, mut restricted) = (Vec::new(), Vec::new(), Restricted::default());
    let mut drop_foreign = |line, addresses: &mut Vec<String>| {
        let is_own = |address: &String| {
            address
                .rsplit_once('@')
                .is_some_and(|(_, domain)| domains.iter().any(|own| own == domain))
        };
        foreign.extend(addresses.extract_if(.., |address| !is_own(address)).map(|_| line));
    };
    for record in &records {
        let (member, new_dn) = if has_class(record, &TEAM_CLASSES) {
            let name = record.text(&["cn"]).ok().flatten().unwrap_or_default();
            let new_dn = config.map(|config| names::team(config, &name));
            (Member::Team(name), new_dn)
        } else if !has_class(record, &PERSON_CLASSES) || has_class(record, &["computer", "contact"]) {
            continue;
        } else if record.texts(&["mail"]).is_ok_and(|addresses| addresses.is_empty()) {
            without_mail.push(record.line);
            continue;
        } else {
            let login = LoginState::read(record);
            restricted.add(record.line, &login, now_ms);
            let mut account = account(record, &login, now_ms);
            if let Ok(row) = &mut account {
                row.settings.posix = table.posix.read_person(record);
                drop_foreign(record.line, &mut row.aliases);
                without_uuid.extend(row.settings.uuid.is_none().then_some(record.line));
            }
            let row = account.clone().unwrap_or_default();
            table.add(record.line, account);
            let new_dn = config
                .zip(row.settings.uid)
                .map(|(config, uid)| names::person(config, &uid));
            (Member::Address(address_key(&row.address)), new_dn)
        };
        let old_dn = record
            .text(&["dn"])
            .ok()
            .flatten()
            .and_then(|text| Dn::parse(&text).ok());
        let is_changed = |new_dn: &String| Dn::parse(new_dn).ok() != old_dn;
        renamed.extend(new_dn.filter(is_changed).map(|new_dn| (record.line, new_dn)));
        known.extend(old_dn.map(|dn| (dn, member)));
    }
    let mut team_lines = HashMap::new();
    for record in records.iter().filter(|record| has_class(record, &TEAM_CLASSES)) {
        // With the same number it is the same group, as in the compatibility tree of FreeIPA.
        let number = ldap_person::gid_number(record).ok().flatten();
        let is_first = |team: TeamEntry| match team_lines.insert(name_key(&team.name), (team.line, number)) {
            Some((line, other)) if number.is_none() || other != number => Err(format!(
                "the group on line {line} has the same cn; rename or remove one"
            )),
            _ => Ok(team),
        };
        let gid_number = table.posix.read_group(record);
        match team(record, gid_number, &known).and_then(is_first) {
            Ok(mut team) => {
                drop_foreign(record.line, &mut team.addresses);
                table.teams.push(team);
            }
            Err(error) => table.errors.push(LineError {
                line: record.line,
                error,
            }),
        }
    }
    let counted = [
        (
            "persons that are skipped because they have no mail attribute",
            without_mail,
        ),
        (
            "addresses that are skipped because their domain has no accounts here",
            foreign,
        ),
        (
            "persons without entryUUID or objectGUID, who get a new UUID",
            without_uuid,
        ),
    ];
    let mut notes = Vec::from_iter(counted.iter().chain(&restricted.counted()).filter_map(counted_note));
    notes.extend(renamed.first().map(|(line, dn)| {
        let count = renamed.len();
        format!("entries that get another DN: {count}; the one on line {line} becomes {dn}. [ldap] sets the base and the ou names")
    }));
    Ok((table, notes))
}

fn has_class(record: &Record, classes: &[&str]) -> bool {
    let is_listed = |value: &[u8]| {
        classes
            .iter()
            .any(|class| value.trim_ascii().eq_ignore_ascii_case(class.as_bytes()))
    };
    record.values("objectclass").any(is_listed)
}

/// The lines of the persons who may not log in at the old server, now or later.
#[derive(Default)]
struct Restricted {
    locked: Vec<usize>,
    not_started: Vec<usize>,
    expired: Vec<usize>,
    expiring: Vec<usize>,
    locked_out: Vec<usize>,
}

impl Restricted {
    fn add(&mut self, line: usize, login: &LoginState, now_ms: u64) {
        for (lines, applies) in [
            (&mut self.locked, login.is_locked),
            (&mut self.not_started, login.starts_after(now_ms)),
            (&mut self.expired, login.end_ms.is_some_and(|end_ms| end_ms <= now_ms)),
            (&mut self.expiring, login.end_ms.is_some_and(|end_ms| end_ms > now_ms)),
            (
                &mut self.locked_out,
                login.has_lockout(now_ms) && !login.blocks_login(now_ms),
            ),
        ] {
            lines.extend(applies.then_some(line));
        }
    }

    fn counted(self) -> [(&'static str, Vec<usize>); 5] {
        [
            ("persons who are locked, as in the file", self.locked),
            (
                "persons whose pwdStartTime is still to come, and who are locked until holdfast account unlock",
                self.not_started,
            ),
            (
                "persons who get an end date that has passed, and cannot log in",
                self.expired,
            ),
            ("persons who get an end date in the future", self.expiring),
            (
                "persons with a lockout after wrong passwords, who are not locked here",
                self.locked_out,
            ),
        ]
    }
}

/// The last day before `end_ms`. Directories end a day at their local midnight, so this rounds to the nearest midnight in UTC. An
/// end that has passed gives a day that is over in every time zone.
pub(super) fn last_day(end_ms: u64, now_ms: u64) -> Option<String> {
    let mut next_day_ms = end_ms + DAY_MS / 2;
    if end_ms <= now_ms {
        next_day_ms = next_day_ms.min(now_ms.saturating_sub(DAY_MS / 2));
    }
    let time = Timestamp::from_millisecond(i64::try_from(next_day_ms.saturating_sub(DAY_MS)).ok()?).ok()?;
    Some(Offset::UTC.to_datetime(time).date().to_string())
}

fn account(record: &Record, login: &LoginState, now_ms: u64) -> Result<ImportRow, String> {
    if let Some(flaw) = login.flaws.first() {
        return Err(flaw.clone());
    }
    let (mut aliases, names) = (addresses(record)?, Names::read(record));
    let mut row = ImportRow {
        address: aliases.remove(0),
        aliases,
        settings: AccountSettings {
            name: names.name?,
            given_name: names.given_name?,
            surname: names.surname?,
            uid: ldap_person::text(record, &["uid", "sAMAccountName"])?,
            uuid: uuid(record)?,
            phone: names.phone?,
            room: names.room?,
            department: names.department?,
            is_hidden: names.hidden?.map(|text| parse_flag("hidden", &text)).transpose()?,
            is_locked: (login.is_locked || login.starts_after(now_ms)).then_some(true),
            end_date: login.end_ms.and_then(|end_ms| last_day(end_ms, now_ms)),
            ..AccountSettings::default()
        },
        ..ImportRow::default()
    };
    set_password(&mut row, record);
    Ok(row)
}

/// A value that cannot be a password in clear text counts as a hash, so that the cluster decides whether it is usable.
fn set_password(row: &mut ImportRow, record: &Record) {
    let values = record
        .values("userpassword")
        .map(|value| String::from_utf8_lossy(value.trim_ascii()));
    let Some(text) = values
        .filter(|text| !text.is_empty())
        .min_by_key(|text| is_pass_through(text))
    else {
        return;
    };
    let is_hash = text.starts_with('{') && text.contains('}') || matches!(&*text, "*" | "!" | "!!");
    match parse_password(&text) {
        Ok(password) if !is_hash && !text.contains(char::REPLACEMENT_CHARACTER) => row.password = Some(password),
        _ => row.password_hash = Some(Password(text.into_owned())),
    }
}

/// All addresses of an entry, each once. Not empty if it has `mail`.
fn addresses(record: &Record) -> Result<Vec<String>, String> {
    let mut addresses: Vec<String> = Vec::new();
    for found in ldap_person::addresses(record, &ADDRESS_ATTRIBUTES) {
        let address = address_key(&parse_address("address", &found?.text)?);
        if !addresses.contains(&address) {
            addresses.push(address);
        }
    }
    Ok(addresses)
}

fn uuid(record: &Record) -> Result<Option<String>, String> {
    match ldap_person::guid(record) {
        Some(guid) => Ok(Some(hex::encode(guid))),
        None => record.text(&["entryuuid", "objectguid"]),
    }
}

fn team(record: &Record, gid_number: Option<u32>, known: &HashMap<Dn, Member>) -> Result<TeamEntry, String> {
    let by_dn = |text: String| {
        let dn = Dn::parse(&text).ok();
        let in_file = dn.as_ref().and_then(|dn| known.get(dn)).cloned();
        in_file.unwrap_or_else(|| match dn.as_ref().and_then(Dn::first) {
            Some(("uid", uid)) => Member::Uid(uid.to_owned()),
            _ => Member::Unknown,
        })
    };
    let members = record.texts(&["member", "uniquemember"])?.into_iter().map(by_dn);
    Ok(TeamEntry {
        line: record.line,
        name: record.text(&["cn"])?.ok_or("the group has no cn")?,
        uuid: uuid(record)?,
        description: record.text(&["description"])?,
        gid_number,
        addresses: addresses(record)?,
        members: members
            .chain(record.texts(&["memberuid"])?.into_iter().map(Member::Uid))
            .collect(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The start of 2025.
    const NOW_MS: u64 = 1_735_689_600_000;

    fn options(domains: &[String]) -> ReadOptions<'_> {
        ReadOptions {
            domains,
            now_ms: NOW_MS,
            ..ReadOptions::default()
        }
    }

    #[test]
    fn locks_and_ends_carry_over_and_are_reported() {
        for (attribute, is_locked, end_date, note) in [
            (
                "pwdAccountLockedTime: 000001010000Z",
                Some(true),
                None,
                "who are locked, as",
            ),
            ("nsAccountLock: true", Some(true), None, "who are locked, as"),
            ("pwdStartTime: 20260101000000Z", Some(true), None, "pwdStartTime"),
            ("pwdAccountLockedTime: 20241231235959Z", None, None, "not locked here"),
            ("shadowExpire: 18000", None, Some("2019-04-13"), "has passed"),
            ("pwdEndTime: 20241231235959Z", None, Some("2024-12-30"), "has passed"),
            ("pwdEndTime: 20250630235959Z", None, Some("2025-06-30"), "in the future"),
            // Midnight in New York.
            (
                "accountExpires: 133802676000000000",
                None,
                Some("2025-01-01"),
                "in the future",
            ),
        ] {
            let text = format!("dn: uid=a\nobjectClass: person\nmail: a@a.org\n{attribute}\n");
            let (table, notes) = parse(&text, None, &options(&["a.org".to_owned()])).unwrap();
            let settings = &table.entries[0].row.settings;
            assert_eq!(
                (settings.is_locked, settings.end_date.as_deref()),
                (is_locked, end_date),
                "{attribute}"
            );
            assert!(notes.last().unwrap().contains(note), "{attribute}: {notes:?}");
        }
        let text = "dn: uid=a\nobjectClass: person\nmail: a@a.org\nshadowExpire: soon\n";
        let (table, _) = parse(text, None, &options(&[])).unwrap();
        assert_eq!(table.errors[0].error, "its shadowExpire is not valid");
    }

    #[test]
    fn no_value_of_the_password_is_an_error_of_the_file() {
        for (lines, hash) in [
            ("userPassword: {SASL}a@LAB\nuserPassword: {SSHA}abc", "{SSHA}abc"),
            ("userPassword: {KERBEROS}a@LAB", "{KERBEROS}a@LAB"),
            ("userPassword: $6$salt$abc", "$6$salt$abc"),
            ("userPassword: *", "*"),
            ("userPassword:: /w==", "\u{fffd}"),
        ] {
            let text = format!("dn: uid=a\nobjectClass: person\nmail: a@a.org\n{lines}\n");
            let (table, _) = parse(&text, None, &options(&[])).unwrap();
            let row = &table.entries[0].row;
            assert_eq!(
                (&row.password, &row.password_hash),
                (&None, &Some(Password(hash.to_owned())))
            );
        }
    }

    #[test]
    fn people_and_groups_of_openldap_and_active_directory_are_read() {
        let text = "dn: dc=a\nobjectClass: domain\n\n\
            dn: cn=All,dc=a\nobjectClass: groupOfNames\ncn: All\nmail: all@a.org\nmember: UID=Ann, dc=a\nmember: cn=lab,dc=a\n\
            member: uid=cy,dc=a\nmember: cn=gone,dc=a\n\n\
            dn: uid=ann,dc=a\nobjectClass: inetOrgPerson\nuid: a.a\nuid: ann\ncn: Ann A\nmail: ann@a.org\nmail: Ann@a.org\nmail: aa@a.org\n\
            userPassword: {SSHA}abc\ntelephoneNumber: +1 2\n\n\
            dn: CN=Bob B,dc=a\nobjectClass: user\nsAMAccountName: bob\nmail: bob@a.org\nproxyAddresses: smtp:bob@corp.local\n\
            proxyAddresses: smtp:bb@a.org\nuserAccountControl: 514\nobjectGUID:: AAECAwQFBgcICQoLDA0ODw==\n\n\
            dn: cn=Lab,dc=a\nobjectClass: posixGroup\ncn: Lab\nmemberUid: bob\n\n\
            dn: uid=backup,dc=a\nobjectClass: person\n";
        let (table, notes) = parse(text, None, &options(&["a.org".to_owned()])).unwrap();
        assert_eq!(table.errors, []);
        assert!(
            notes[0].ends_with("no mail attribute: 1, the first on line 38"),
            "{notes:?}"
        );
        let (ann, bob) = (&table.entries[0].row, &table.entries[1].row);
        assert_eq!(
            (&*ann.address, &ann.aliases[..]),
            ("ann@a.org", &["aa@a.org".to_owned()][..])
        );
        assert_eq!(ann.password_hash, Some(Password("{SSHA}abc".to_owned())));
        assert_eq!(ann.settings.uid.as_deref(), Some("ann"));
        assert_eq!(ann.settings.phone.as_deref(), Some("+1 2"));
        assert_eq!(bob.settings.uuid.as_deref(), Some("030201000504070608090a0b0c0d0e0f"));
        assert_eq!(
            (bob.settings.is_locked, &bob.aliases[..]),
            (Some(true), &["bb@a.org".to_owned()][..])
        );
        let expected = [
            Member::Address("ann@a.org".to_owned()),
            Member::Team("Lab".to_owned()),
            Member::Uid("cy".to_owned()),
            Member::Unknown,
        ];
        assert_eq!(table.teams[0].members, expected);
        assert_eq!(table.teams[1].members, [Member::Uid("bob".to_owned())]);
    }
}
