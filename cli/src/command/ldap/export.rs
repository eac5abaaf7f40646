//! `holdfast ldap export`: writes what is stored of persons and teams as LDIF.

use std::collections::HashMap;
use std::io::{BufWriter, Write, stdout};

use admin_api::{AccountDetails, AccountRow, TeamRow};
use cluster_config::LdapConfig;
use user_files::ldif::format_record;

use super::names;
use crate::admin_client::AdminClient;
use crate::command::{Global, account, team};

pub(super) fn run(global: &Global, client: &AdminClient, config: &LdapConfig) -> anyhow::Result<()> {
    let teams = global.block_on(team::fetch_teams(client))??;
    let accounts = global.block_on(account::fetch_people(client))??;
    let (mut output, mut dns) = (BufWriter::new(stdout().lock()), HashMap::new());
    output.write_all(b"version: 1\n\n")?;
    // LDIF cannot say that an account is disabled, so an import would enable it.
    for row in accounts.iter().filter(|row| row.state == "active") {
        if let Some(uid) = row.details.first_uid.as_ref().or(row.details.uid.as_ref()) {
            let dn = names::person(config, uid);
            output.write_all(person_record(dn.clone(), row).as_bytes())?;
            dns.insert(row.account, dn);
        }
    }
    for team in &teams {
        output.write_all(team_record(config, team, &dns).as_bytes())?;
    }
    Ok(output.flush()?)
}

fn person_record(dn: String, row: &AccountRow) -> String {
    let details = row.details.clone();
    let optional = [
        ("objectClass", Some("inetOrgPerson".to_owned())),
        ("uid", details.uid),
        ("entryUUID", details.uuid),
        ("cn", details.name),
        ("givenName", details.given_name),
        ("sn", details.surname),
        ("telephoneNumber", details.phone),
        ("roomNumber", details.room),
        ("departmentNumber", details.department),
        ("holdfastHidden", details.is_hidden.then(|| "TRUE".to_owned())),
    ];
    let mut attributes = vec![("dn", dn)];
    attributes.extend(optional.map(|(name, value)| (name, value.unwrap_or_default())));
    attributes.extend(row.addresses.iter().map(|address| ("mail", address.clone())));
    attributes.extend(posix_attributes(&row.details));
    format_record(&attributes)
}

fn posix_attributes(details: &AccountDetails) -> Vec<(&'static str, String)> {
    let (mut attributes, class) = (Vec::new(), |name: &str| ("objectClass", name.to_owned()));
    if let Some(posix) = details.posix.clone() {
        attributes.extend([
            class("posixAccount"),
            ("uidNumber", posix.uid_number.to_string()),
            ("gidNumber", posix.gid_number.to_string()),
            ("homeDirectory", posix.home),
            ("loginShell", posix.shell),
            ("gecos", posix.gecos),
        ]);
    }
    if !details.ssh_keys.is_empty() {
        attributes.push(class("ldapPublicKey"));
        attributes.extend(details.ssh_keys.iter().map(|line| ("sshPublicKey", line.clone())));
    }
    // A key needs no password, so the file must not let in somebody whose access has ended.
    let is_blocked = details.is_locked
        || details.is_expired
        || details.source_status.as_ref().is_some_and(|status| status != "active");
    if is_blocked && !attributes.is_empty() {
        attributes.extend([class("shadowAccount"), ("shadowExpire", "1".to_owned())]);
    }
    attributes
}

fn team_record(config: &LdapConfig, team: &TeamRow, dns: &HashMap<u64, String>) -> String {
    let mut attributes = vec![
        ("dn", names::team(config, &team.name)),
        ("objectClass", "groupOfNames".to_owned()),
        ("cn", team.name.clone()),
        ("entryUUID", team.uuid.clone()),
        ("description", team.description.clone()),
    ];
    if let Some(number) = team.gid_number {
        attributes.extend([
            ("objectClass", "posixGroup".to_owned()),
            ("gidNumber", number.to_string()),
        ]);
    }
    attributes.extend(team.addresses.iter().map(|address| ("mail", address.clone())));
    let people = team
        .members
        .accounts
        .iter()
        .filter_map(|account| dns.get(account).cloned());
    let nested = team.members.teams.iter().map(|name| names::team(config, name));
    attributes.extend(people.chain(nested).map(|dn| ("member", dn)));
    format_record(&attributes)
}
