//! Describes the copies of groups that shelves are receiving.

use std::collections::BTreeMap;

use cluster_config::admin::group_list;

use super::{ClusterStatus, ReplicaStatus};
use crate::amounts;

impl ClusterStatus {
    /// One sentence for each shelf that receives copies, with what is left. Copies that wait for space are problems instead.
    #[must_use]
    pub fn running_copies(&self) -> Vec<String> {
        let mut by_shelf = BTreeMap::<String, Vec<(u32, &ReplicaStatus)>>::new();
        for group in &self.groups {
            for replica in group
                .replicas
                .iter()
                .filter(|replica| replica.is_catching_up && replica.lacking_bytes == 0)
            {
                let shelf = format!("{}/{}", replica.node, replica.shelf);
                by_shelf.entry(shelf).or_default().push((group.group, replica));
            }
        }
        let sentence = |(shelf, copies): (String, Vec<(u32, &ReplicaStatus)>)| {
            let estimates = Vec::from_iter(
                copies
                    .iter()
                    .filter_map(|(_, copy)| copy.bytes_left.zip(copy.seconds_left)),
            );
            let bytes = amounts::bytes(estimates.iter().map(|(bytes, _)| bytes).sum());
            // The copies of a shelf run at the same time.
            let rest = match estimates
                .iter()
                .map(|(_, seconds)| *seconds)
                .max()
                .map(amounts::duration)
            {
                None => "no estimate yet".to_owned(),
                Some(time) if estimates.len() == copies.len() => format!("about {bytes} left, ends in about {time}"),
                Some(time) => format!("at least {bytes} left, ends in {time} or later"),
            };
            format!(
                "{} to {shelf}: {rest}",
                group_list(copies.iter().map(|(group, _)| *group))
            )
        };
        by_shelf.into_iter().map(sentence).collect()
    }
}
