//! Compares `ldap-tree` with slapd.

#[allow(dead_code, reason = "other tiers use the rest")]
#[path = "../../suite/ldap_tree/site.rs"]
mod site;
mod slapd;
mod slapd_data;
