//! The pages on manual setup and on operation work as they are written.

use chaos_tests::scenarios::manual_setup::{PAGES, follow_pages};

#[test]
fn manual_setup_builds_a_cluster_that_survives_the_loss_of_a_machine() {
    // `operate.md` restarts n3.
    follow_pages(&PAGES[..2], &["n3"]);
}
