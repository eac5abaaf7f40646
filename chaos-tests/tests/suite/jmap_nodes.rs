//! JMAP on real processes. `chaos-tests/clients/jmap_nodes.py` has the scenario.

use chaos_tests::process;

#[test]
fn jmap_and_imap_show_the_same_mail_at_every_node() {
    process::run_python_scenario("jmap_nodes.py", &[]);
}
