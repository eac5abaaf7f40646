//! Turns the entries of another directory server into the accounts and teams to import. No I/O.

use std::collections::HashMap;

use admin_api::{AccountSettings, ImportRow, Password};
use cluster_config::LdapConfig;
use ldap_tree::Dn;
use user_files::ldif::{self, Record};

use super::LineError;
use super::table::{Table, address_key, parse_address, parse_flag, parse_password};
use super::teams::{Member, TeamEntry};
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
/// The flag of a disabled account in Active Directory's `userAccountControl`.
const ACCOUNT_DISABLED: u32 = 2;

/// Returns the accounts and teams of an LDIF file, and notes on what does not carry over. `domains` are those in which the
/// cluster has accounts.
pub(super) fn parse(
    text: &str,
    config: Option<&LdapConfig>,
    domains: &[String],
) -> anyhow::Result<(Table, Vec<String>)> {
    let (records, mut table) = (ldif::parse(text)?, Table::default());
    let (mut known, mut without_mail, mut renamed) = (HashMap::new(), Vec::new(), Vec::new());
    let (mut without_uuid, mut foreign) = (Vec::new(), Vec::new());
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
            let mut account = account(record);
            if let Ok(row) = &mut account {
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
        let is_first = |team: TeamEntry| match team_lines.insert(name_key(&team.name), team.line) {
            Some(line) => Err(format!(
                "the group on line {line} has the same cn; rename or remove one"
            )),
            None => Ok(team),
        };
        match team(record, &known).and_then(is_first) {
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
    let note = |(what, lines): &(&str, Vec<usize>)| {
        Some(format!("{what}: {}, the first on line {}", lines.len(), lines.first()?))
    };
    let mut notes = Vec::from_iter(counted.iter().filter_map(note));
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

fn account(record: &Record) -> Result<ImportRow, String> {
    let mut aliases = addresses(record)?;
    let hidden = record.text(&["holdfasthidden", "msexchhidefromaddresslists"])?;
    let flags = record
        .text(&["useraccountcontrol"])?
        .and_then(|text| text.parse::<u32>().ok());
    let mut row = ImportRow {
        address: aliases.remove(0),
        aliases,
        settings: AccountSettings {
            name: record.text(&["displayname", "cn"])?,
            given_name: record.text(&["givenname"])?,
            surname: record.text(&["sn"])?,
            uid: uid(record)?,
            uuid: uuid(record)?,
            phone: record.text(&["telephonenumber"])?,
            room: record.text(&["roomnumber", "physicaldeliveryofficename"])?,
            department: record.text(&["department", "departmentnumber", "ou"])?,
            is_hidden: hidden.map(|text| parse_flag("hidden", &text)).transpose()?,
            is_locked: flags.filter(|flags| flags & ACCOUNT_DISABLED != 0).map(|_| true),
            ..AccountSettings::default()
        },
        ..ImportRow::default()
    };
    match record.text(&["userpassword"])? {
        Some(text) if text.starts_with('{') && text.contains('}') => row.password_hash = Some(Password(text)),
        Some(text) => row.password = Some(parse_password(&text)?),
        None => {}
    }
    Ok(row)
}

/// All addresses of an entry, each once. Not empty if it has `mail`.
fn addresses(record: &Record) -> Result<Vec<String>, String> {
    let mut texts = record.texts(&["mail", "mailalternateaddress", "maillocaladdress"])?;
    for proxy in record.texts(&["proxyaddresses"])? {
        let smtp = proxy
            .split_once(':')
            .filter(|(kind, _)| kind.eq_ignore_ascii_case("smtp"));
        texts.extend(smtp.map(|(_, address)| address.to_owned()));
    }
    let mut addresses: Vec<String> = Vec::new();
    for text in texts {
        let address = address_key(&parse_address("address", &text)?);
        if !addresses.contains(&address) {
            addresses.push(address);
        }
    }
    Ok(addresses)
}

/// Of several uids, the one in the DN, so that the DN stays the same.
fn uid(record: &Record) -> Result<Option<String>, String> {
    let uids = record.texts(&["uid", "samaccountname"])?;
    let dn = record.text(&["dn"])?.and_then(|text| Dn::parse(&text).ok());
    let is_in_dn = |uid: &&String| dn.as_ref().and_then(Dn::first) == Some(("uid", uid));
    Ok(uids.iter().find(is_in_dn).or(uids.first()).cloned())
}

fn uuid(record: &Record) -> Result<Option<String>, String> {
    // Active Directory stores the first three fields with their lowest byte first.
    const GUID_ORDER: [usize; 16] = [3, 2, 1, 0, 5, 4, 7, 6, 8, 9, 10, 11, 12, 13, 14, 15];
    match record.values("objectguid").next() {
        Some(guid) if guid.len() == GUID_ORDER.len() => {
            Ok(Some(GUID_ORDER.map(|index| format!("{:02x}", guid[index])).concat()))
        }
        _ => record.text(&["entryuuid", "objectguid"]),
    }
}

fn team(record: &Record, known: &HashMap<Dn, Member>) -> Result<TeamEntry, String> {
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
        addresses: addresses(record)?,
        members: members
            .chain(record.texts(&["memberuid"])?.into_iter().map(Member::Uid))
            .collect(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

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
        let (table, notes) = parse(text, None, &["a.org".to_owned()]).unwrap();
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
