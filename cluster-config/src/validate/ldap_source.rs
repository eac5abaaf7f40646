//! Checks `[ldap_source]`, and fills in the defaults of its kind.

use toml::Spanned;

use super::Report;
use crate::file::LdapSourceTable;
use crate::ldap_source::{LdapSourceConfig, SourceKind, SourceServer};
use crate::limits::{
    SOURCE_INTERVAL_S_DEFAULT, SOURCE_INTERVAL_S_MAX, SOURCE_INTERVAL_S_MIN, SOURCE_OFFLINE_DAYS_DEFAULT,
    SOURCE_OFFLINE_DAYS_MAX, SOURCE_REMOVALS_PERCENT_DEFAULT, SOURCE_REMOVALS_PERCENT_MAX, SOURCE_SERVERS_MAX,
};

struct Defaults {
    people_filter: &'static str,
    teams_filter: &'static str,
    uid_attribute: &'static str,
    address_attributes: &'static [&'static str],
}

const OPENLDAP: Defaults = Defaults {
    people_filter: "(&(objectClass=inetOrgPerson)(mail=*))",
    teams_filter: "(|(objectClass=groupOfNames)(objectClass=groupOfUniqueNames)(objectClass=posixGroup))",
    uid_attribute: "uid",
    address_attributes: &["mail", "mailAlternateAddress", "mailLocalAddress"],
};

const ACTIVE_DIRECTORY: Defaults = Defaults {
    people_filter: "(&(objectCategory=person)(objectClass=user)(mail=*))",
    teams_filter: "(&(objectClass=group)(!(isCriticalSystemObject=TRUE)))",
    uid_attribute: "sAMAccountName",
    address_attributes: &["mail", "proxyAddresses"],
};

pub(super) fn check(report: &mut Report<'_>, table: &LdapSourceTable) -> LdapSourceConfig {
    let kind = *table.kind.get_ref();
    let defaults = match kind {
        SourceKind::OpenLdap => OPENLDAP,
        SourceKind::ActiveDirectory => ACTIVE_DIRECTORY,
    };
    if let (Some(filter), None) = (&table.teams_filter, &table.teams_base) {
        let (what, advice) = ("no teams are copied", "add teams_base, or leave this out");
        report.add(Some(filter.span()), "ldap_source: teams_filter", what, advice);
    }
    // Active Directory also takes a name such as mail@corp.example.org, so this need not be a DN.
    if table.bind_dn.get_ref().trim().is_empty() {
        let advice = "name an account that may read the people and groups";
        report.add(
            Some(table.bind_dn.span()),
            "ldap_source: bind_dn",
            "it is empty",
            advice,
        );
    }
    LdapSourceConfig {
        kind,
        servers: servers(report, &table.servers),
        root: table.root.as_ref().map(|root| report.path(root.get_ref())),
        bind_dn: table.bind_dn.get_ref().clone(),
        password_file: report.path(table.password_file.get_ref()),
        people_base: base(report, "ldap_source: people_base", &table.people_base),
        people_filter: match &table.people_filter {
            Some(text) => filter(report, "ldap_source: people_filter", text),
            None => defaults.people_filter.to_owned(),
        },
        teams_base: table
            .teams_base
            .as_ref()
            .map(|text| base(report, "ldap_source: teams_base", text)),
        teams_filter: match &table.teams_filter {
            Some(text) => filter(report, "ldap_source: teams_filter", text),
            None => defaults.teams_filter.to_owned(),
        },
        uid_attribute: match &table.uid_attribute {
            Some(text) => attribute(report, "ldap_source: uid_attribute", text),
            None => defaults.uid_attribute.to_owned(),
        },
        address_attributes: match &table.address_attributes {
            Some(list) => address_attributes(report, list),
            None => defaults.address_attributes.iter().copied().map(str::to_owned).collect(),
        },
        interval_s: report.number(
            "ldap_source: interval_s",
            table.interval_s.as_ref(),
            SOURCE_INTERVAL_S_MIN..=SOURCE_INTERVAL_S_MAX,
            SOURCE_INTERVAL_S_DEFAULT,
        ),
        offline_days: report.number(
            "ldap_source: offline_days",
            table.offline_days.as_ref(),
            0..=SOURCE_OFFLINE_DAYS_MAX,
            SOURCE_OFFLINE_DAYS_DEFAULT,
        ),
        removals_percent_max: report.number(
            "ldap_source: removals_percent_max",
            table.removals_percent_max.as_ref(),
            0..=SOURCE_REMOVALS_PERCENT_MAX,
            SOURCE_REMOVALS_PERCENT_DEFAULT,
        ),
    }
}

fn servers(report: &mut Report<'_>, list: &Spanned<Vec<Spanned<String>>>) -> Vec<SourceServer> {
    let (key, urls) = ("ldap_source: servers", list.get_ref());
    if !(1..=SOURCE_SERVERS_MAX).contains(&urls.len()) {
        let what = format!("there are {} servers", urls.len());
        report.add(Some(list.span()), key, what, format!("list 1 to {SOURCE_SERVERS_MAX}"));
    }
    let advice = "write ldaps://dc1.example.org, or ldap://dc1.example.org for StartTLS";
    urls.iter().filter_map(|url| report.value(key, url, advice)).collect()
}

fn base(report: &mut Report<'_>, key: &str, text: &Spanned<String>) -> String {
    let base = text.get_ref().trim();
    if base.is_empty() || (report.syntax.dn)(base).is_err() {
        let advice = "write a DN such as ou=people,dc=example,dc=org";
        report.add(Some(text.span()), key, format!("{base:?} is not a DN"), advice);
    }
    base.to_owned()
}

/// Checks only the parentheses. A copy reports any other mistake.
fn filter(report: &mut Report<'_>, key: &str, text: &Spanned<String>) -> String {
    let (filter, mut depth) = (text.get_ref().trim(), 0_i64);
    let end = filter.bytes().position(|byte| {
        depth += i64::from(byte == b'(') - i64::from(byte == b')');
        depth == 0
    });
    if !filter.starts_with('(') || end != Some(filter.len() - 1) {
        let what = format!("{filter:?} is not one filter in parentheses");
        let advice = "write it as in (&(objectClass=person)(mail=*))";
        report.add(Some(text.span()), key, what, advice);
    }
    filter.to_owned()
}

fn address_attributes(report: &mut Report<'_>, list: &Spanned<Vec<Spanned<String>>>) -> Vec<String> {
    let (key, names) = ("ldap_source: address_attributes", list.get_ref());
    if names.is_empty() {
        report.add(
            Some(list.span()),
            key,
            "there is none",
            "list at least one, such as mail",
        );
    }
    names.iter().map(|name| attribute(report, key, name)).collect()
}

fn attribute(report: &mut Report<'_>, key: &str, text: &Spanned<String>) -> String {
    let name = text.get_ref();
    if name.is_empty() || !name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-') {
        let what = format!("{name:?} is not the name of an attribute");
        report.add(Some(text.span()), key, what, "write one name, such as mail");
    }
    name.clone()
}
