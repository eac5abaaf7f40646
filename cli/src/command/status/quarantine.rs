//! The line of `holdfast status` that says whether the directory `damaged/` of a shelf may be emptied.

use inspect::cluster_status::ClusterStatus;
use inspect::problem::Problem;

use crate::output;

/// Returns nothing if no shelf has quarantined files.
pub(super) fn line(status: &ClusterStatus) -> Option<String> {
    let mut names = Vec::new();
    for node in &status.nodes {
        let shelves = node.shelves.iter().filter(|shelf| shelf.has_quarantine);
        names.extend(shelves.map(|shelf| format!("{}/{}", node.name, shelf.name)));
    }
    if names.is_empty() {
        return None;
    }
    // The node does not read quarantined files, so they may belong to any group. Only a check reads every message.
    let advice = if status.is_healthy() && !status.problems.iter().any(Problem::is_critical) {
        "may be emptied if holdfast check --mail ends with 0: every group has all its replicas"
    } else {
        "must be kept until all shelves work and every group has all its replicas: it may have the last copy of some mail"
    };
    Some(output::escaped(&format!(
        "note: damaged/ on {} {advice}",
        names.join(", ")
    )))
}

#[cfg(test)]
mod tests {
    use admin_api::NodeReport;

    use super::*;

    #[test]
    fn quarantine_must_be_kept_while_a_group_is_down() {
        let shelf = r#"{"name": "a", "state": "healthy", "has_quarantine": true}"#;
        let report = NodeReport {
            node: "n1".to_owned(),
            shelves: vec![serde_json::from_str(shelf).unwrap()],
            ..NodeReport::default()
        };
        let mut status = ClusterStatus::from_reports(vec![("n1".to_owned(), Ok(report))], 1);
        assert!(line(&status).unwrap().contains("on n1/a must be kept"));
        status.groups.clear();
        status.problems.clear();
        assert!(line(&status).unwrap().contains("on n1/a may be emptied"));
        status.nodes[0].shelves[0].has_quarantine = false;
        assert_eq!(line(&status), None);
    }
}
