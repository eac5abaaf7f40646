//! Checks `[ldap]`, and the keys elsewhere that need that table.

use toml::Spanned;

use super::Report;
use crate::file::{ClusterFile, LdapTable};
use crate::limits::{LDAP_BASE_BYTES_MAX, LDAP_OU_BYTES_MAX};
use crate::{LdapConfig, Listener, Networks};

pub(super) fn check(report: &mut Report<'_>, file: &ClusterFile) -> Option<LdapConfig> {
    let Some(table) = &file.ldap else {
        report_dependent_keys(report, file);
        return None;
    };
    let [people_ou, teams_ou, applications_ou] = units(report, table);
    Some(LdapConfig {
        base: base(report, &table.base),
        people_ou,
        teams_ou,
        applications_ou,
        anonymous_from: report.networks(
            "ldap: anonymous_from",
            table.anonymous_from.as_ref(),
            Networks::default(),
        ),
        applications_from: report.networks(
            "ldap: applications_from",
            table.applications_from.as_ref(),
            Networks::default(),
        ),
    })
}

fn base(report: &mut Report<'_>, text: &Spanned<String>) -> String {
    let base = text.get_ref().trim();
    let what = match (report.syntax.dn)(base) {
        _ if base.is_empty() => "it is empty".to_owned(),
        _ if base.len() > LDAP_BASE_BYTES_MAX => format!("it is longer than {LDAP_BASE_BYTES_MAX} bytes"),
        Err(error) => format!("{base:?} is not a DN: {error}"),
        Ok(()) => return base.to_owned(),
    };
    let advice = "write a DN such as dc=example,dc=org";
    report.add(Some(text.span()), "ldap: base", what, advice);
    String::new()
}

/// The `ou` of people, of teams and of applications.
fn units(report: &mut Report<'_>, table: &LdapTable) -> [String; 3] {
    let units = [
        ("people_ou", &table.people_ou, "people"),
        ("teams_ou", &table.teams_ou, "teams"),
        ("applications_ou", &table.applications_ou, "applications"),
    ];
    let names = units.map(|(_, text, default)| text.as_ref().map_or(default, |text| text.get_ref().trim()));
    // LDAP compares these names without regard to case and repeated spaces.
    let folded = names.map(|name| Vec::from_iter(name.split_whitespace().map(str::to_lowercase)));
    for (index, (key, text, default)) in units.into_iter().enumerate() {
        let (Some(text), name) = (text, names[index]) else {
            continue;
        };
        let is_malformed = name.contains(|character: char| character == '=' || character.is_control());
        let (what, advice) = if is_malformed || !(1..=LDAP_OU_BYTES_MAX).contains(&name.len()) {
            (
                format!("{name:?} is not a name of 1 to {LDAP_OU_BYTES_MAX} bytes"),
                format!("write only the value, such as {default} for ou={default}"),
            )
        } else if folded.iter().filter(|other| **other == folded[index]).count() > 1 {
            (
                format!("ou={name} is used twice"),
                "choose different names for people, teams and applications".to_owned(),
            )
        } else {
            continue;
        };
        report.add(Some(text.span()), &format!("ldap: {key}"), what, advice);
    }
    names.map(str::to_owned)
}

/// Reports the keys that would have no effect, because the file has no table `[ldap]`.
fn report_dependent_keys(report: &mut Report<'_>, file: &ClusterFile) {
    let mut add = |span, key: &str| {
        let advice = "add that table with a base, or leave this out";
        report.add(Some(span), key, "there is no table [ldap]", advice);
    };
    if let Some(names) = &file.service.ldap_names {
        add(names.span(), "service: ldap_names");
    }
    for node in &file.nodes {
        for listener in [Listener::Ldap, Listener::Ldaps].map(Listener::name) {
            let table = node.listeners.get(listener);
            if let Some(table) = table.filter(|table| table.get_ref().enabled != Some(false)) {
                add(
                    table.span(),
                    &format!("node {}: listeners: {listener}", node.name.get_ref()),
                );
            }
        }
    }
}
