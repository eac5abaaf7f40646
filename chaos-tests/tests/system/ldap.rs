//! Real processes copy accounts from OpenLDAP's server. `chaos-tests/scenarios/ldap_source.py` has the scenario.

use chaos_tests::process;

#[test]
fn i22_accounts_follow_slapd_and_outlast_its_outage() {
    process::run_python_scenario("ldap_source.py", &["slapd"]);
}
