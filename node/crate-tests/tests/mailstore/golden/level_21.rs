//! Scripts of level 21: the limits of large clusters.

use cluster_directory::limits::{BOOTSTRAP_ROWS_MAX, LARGE_BOOTSTRAP_SHELVES_MAX, MAIL_GROUPS_MAX};
use cluster_directory::testing::{large_bootstrap_command, mark, rebootstrap_command};
use cluster_directory::{BootstrapCluster, RebootstrapCluster, SetSeats};
use placement::SeatGoal;

use super::log::Machine::Directory;
use super::recorder::Recorder;
use super::{Script, level_4};

pub(super) const SCRIPTS: &[Script] = &[
    ("level-21/directory-seats", Directory, |log| {
        level_4::seats::seats(log, MAIL_GROUPS_MAX + 1);
    }),
    ("level-21/directory-large-cluster", Directory, large_cluster),
    ("level-25/directory-large-cluster", Directory, large_cluster),
];

fn large_cluster(log: &mut Recorder) {
    log.describe("one node, shelf, group or replica too many");
    log.expect_unchanged(large_bootstrap_command(BOOTSTRAP_ROWS_MAX + 1, 2_000, 1));
    log.expect_unchanged(large_bootstrap_command(3, LARGE_BOOTSTRAP_SHELVES_MAX + 1, 1));
    log.expect_unchanged(large_bootstrap_command(3, 3, MAIL_GROUPS_MAX + 1));
    let mut too_many_replicas = large_bootstrap_command(BOOTSTRAP_ROWS_MAX, 2_000, MAIL_GROUPS_MAX);
    too_many_replicas.replicas.push(too_many_replicas.replicas[0].clone());
    log.expect_unchanged(too_many_replicas);

    log.describe("a cluster that starts at level 20 has the limits of that level");
    let large = large_bootstrap_command(3, BOOTSTRAP_ROWS_MAX + 1, BOOTSTRAP_ROWS_MAX);
    log.expect_unchanged(BootstrapCluster {
        level: mark(20),
        ..large.clone()
    });
    log.expect_changed(large.clone());
    log.expect_changed(SetSeats {
        goal: SeatGoal {
            groups: Some(MAIL_GROUPS_MAX),
            ..SeatGoal::default()
        },
        accept_risk: false,
    });

    log.describe("a restore keeps all groups");
    let mut bootstrap = BootstrapCluster {
        cluster: rebootstrap_command().bootstrap.cluster,
        ..large
    };
    (bootstrap.replicas.iter_mut()).for_each(|replica| replica.id.0 += 1 << 20);
    log.expect_changed(RebootstrapCluster {
        bootstrap,
        keeps_keys: true,
    });
}
