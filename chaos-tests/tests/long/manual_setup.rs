//! The page on upgrades works as it is written.

use chaos_tests::scenarios::manual_setup::{PAGES, follow_pages};

/// Short form: `manual_setup::*` runs the other pages, and a cluster is upgraded in `upgrade::i12_*`.
#[test]
fn manually_built_cluster_is_upgraded_as_the_page_says() {
    follow_pages(&PAGES, &["n1", "n2", "n3"]);
}
