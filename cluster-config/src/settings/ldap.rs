//! The settings of `[ldap]`.

use super::{DEFAULT, NONE, Rows, span};
use crate::config::ClusterConfig;
use crate::file::ClusterFile;

pub(super) fn add(rows: &mut Rows, config: &ClusterConfig, file: &ClusterFile) {
    let (Some(ldap), Some(table)) = (&config.ldap, &file.ldap) else {
        return;
    };
    rows.add("ldap: base", &ldap.base, Some(table.base.span()), NONE);
    for (key, name, text) in [
        ("ldap: people_ou", &ldap.people_ou, &table.people_ou),
        ("ldap: teams_ou", &ldap.teams_ou, &table.teams_ou),
        ("ldap: applications_ou", &ldap.applications_ou, &table.applications_ou),
    ] {
        rows.add(key, name, span(text), DEFAULT);
    }
    for (key, networks, list) in [
        ("ldap: anonymous_from", &ldap.anonymous_from, &table.anonymous_from),
        (
            "ldap: applications_from",
            &ldap.applications_from,
            &table.applications_from,
        ),
    ] {
        rows.add(key, networks, span(list), NONE);
    }
}
