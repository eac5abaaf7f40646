//! The size of a cluster in a campaign.

use chaos_tests::campaign::{NODES, SHAPE, shape_of};
use chaos_tests::process::Shape;

#[test]
fn a_large_cluster_has_mail_for_each_group_and_an_account_for_each_node() {
    let sizes = |shape: Shape| (shape.nodes, shape.shelves, shape.groups, shape.accounts);
    assert_eq!(sizes(shape_of(NODES)), sizes(SHAPE));
    assert_eq!(sizes(shape_of(30)), (30, 2, 20, 30));
}
