//! The cluster's time zone.

use cluster_directory::Directory;
use cluster_directory::testing::empty_group;
use mail_model::NodeId;
use node_base::events::Journal;
use node_base::time_zone::{ClusterZone, ZoneFollower};

#[tokio::test]
async fn offset_follows_the_instant_and_missing_zone_is_reported_once() {
    let (dir, node) = (tempfile::tempdir().unwrap(), NodeId([1; 16]));
    let follower = ZoneFollower {
        zone: ClusterZone::default(),
        directory: Directory::new(empty_group()),
        journal: Journal::open(dir.path(), node),
        node,
    };
    let mut reported = None;
    for (name, offsets, events) in [
        (Some("America/New_York"), [-300, -240], 0),
        (None, [0, 0], 0),
        (Some("Asia/Kathmandu"), [345, 345], 0),
        (Some("Mars/Olympus"), [0, 0], 1),
        (Some("Mars/Olympus"), [0, 0], 1),
    ] {
        follower.update_zone(name.map(str::to_owned), &mut reported).await;
        let dates = ["2024-03-10T06:59:59Z", "2024-03-10T07:00:00Z"]
            .map(|instant| follower.zone.date_at(instant.parse().unwrap()));
        assert_eq!(dates.map(|date| date.offset_minutes), offsets, "{name:?}");
        assert_eq!(dates[1].utc_seconds, 1_710_054_000);
        assert_eq!(follower.journal.pending().len(), events);
    }
}
