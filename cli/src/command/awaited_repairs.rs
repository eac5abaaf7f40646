//! The warning that replaces the nodes' refusal, when `--accept-risk` gives up a disk while a damaged message awaits repair.

use std::collections::BTreeSet;

use admin_api::{GetNode, NodeReport, group_list};

use super::{Global, note};
use crate::admin_client::AdminClient;
use crate::limits::STATUS_DEAD_NODE_TIMEOUT;

/// Call it before the change, because the nodes stop waiting for a disk that has left.
pub(super) fn warn(global: &Global, client: &AdminClient) -> anyhow::Result<()> {
    let answers = global.block_on(client.call_all(&GetNode {}, STATUS_DEAD_NODE_TIMEOUT))?;
    if let Some(text) = warning(answers.into_iter().filter_map(|(_, report)| report.ok())) {
        note(&text);
    }
    Ok(())
}

fn warning(reports: impl IntoIterator<Item = NodeReport>) -> Option<String> {
    let groups = BTreeSet::from_iter(reports.into_iter().flat_map(|report| report.groups_awaiting_repair));
    if groups.is_empty() {
        return None;
    }
    Some(format!(
        "warning: a damaged message awaits repair in {}, and a disk that you give up may have its last intact copy. Do not wipe \
         that disk until holdfast check --mail ends with 0",
        group_list(groups)
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn warning_names_the_groups_that_await_repair() {
        assert_eq!(warning([NodeReport::default()]), None);
        let report = NodeReport {
            groups_awaiting_repair: vec![3],
            ..NodeReport::default()
        };
        assert!(warning([report]).unwrap().contains("in group 3,"));
    }
}
