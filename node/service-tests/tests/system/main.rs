//! Tests that need root or other programs. `make test-system` runs them.

#[allow(dead_code, reason = "other tiers use the rest")]
#[path = "../suite/ldap_server/site.rs"]
mod ldap_site;
mod ldap_tools;
