//! Unauthenticated clients send to a site that verifies senders. OpenDKIM and dkimpy sign and seal their messages, and unbound
//! serves their records.

use chaos_tests::machines::{run_steps, should_skip};

#[test]
fn signed_mail_arrives_and_broken_or_forged_mail_does_not_reach_the_inbox() {
    if !should_skip() {
        print!("{}", run_steps("senders.sh", &[], "a_site_checks_senders"));
    }
}
