//! The settings of `[ldap_source]`.

use super::{DEFAULT, NONE, Rows, join_with_commas, or_empty, span};
use crate::config::ClusterConfig;
use crate::file::ClusterFile;

pub(super) fn add(rows: &mut Rows, config: &ClusterConfig, file: &ClusterFile) {
    let (Some(source), Some(table)) = (&config.ldap_source, &file.ldap_source) else {
        return;
    };
    let key = |name: &str| format!("ldap_source: {name}");
    rows.add(key("kind"), source.kind, Some(table.kind.span()), NONE);
    let servers = join_with_commas(&source.servers);
    rows.add(key("servers"), servers, Some(table.servers.span()), NONE);
    let root = or_empty(source.root.as_ref().map(|root| root.display()));
    rows.add(key("root"), root, span(&table.root), "default: those of the machine");
    rows.add(key("bind_dn"), &source.bind_dn, Some(table.bind_dn.span()), NONE);
    let password_file = source.password_file.display();
    rows.add(
        key("password_file"),
        password_file,
        Some(table.password_file.span()),
        NONE,
    );
    rows.add(
        key("people_base"),
        &source.people_base,
        Some(table.people_base.span()),
        NONE,
    );
    let teams_base = or_empty(source.teams_base.as_ref());
    rows.add(key("teams_base"), teams_base, span(&table.teams_base), NONE);
    let attributes = join_with_commas(&source.address_attributes);
    for (name, value, line) in [
        ("people_filter", &source.people_filter, span(&table.people_filter)),
        ("teams_filter", &source.teams_filter, span(&table.teams_filter)),
        ("uid_attribute", &source.uid_attribute, span(&table.uid_attribute)),
        ("address_attributes", &attributes, span(&table.address_attributes)),
    ] {
        rows.add(key(name), value, line, "default: as the kind has it");
    }
    for (name, value, number) in [
        ("interval_s", source.interval_s, &table.interval_s),
        ("offline_days", source.offline_days, &table.offline_days),
        (
            "removals_percent_max",
            source.removals_percent_max,
            &table.removals_percent_max,
        ),
    ] {
        rows.add(key(name), value, span(number), DEFAULT);
    }
}
