//! A problem that an administrator should look at. `holdfast status`, the web pages, the Nagios plugin, the metrics and the alert
//! mail all show the same list of them.

use std::fmt;

use serde::{Serialize, Serializer};

/// One problem.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Problem {
    /// What kind of problem it is. Problems sort by kind, the worst first.
    pub kind: ProblemKind,
    /// What is affected, such as a node or a shelf; empty for the whole cluster. It stays the same while the problem lasts, even if
    /// the description changes.
    pub subject: String,
    /// What is wrong.
    pub description: String,
    /// What to do about it.
    pub advice: String,
}

/// The kinds of problems, the worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ProblemKind {
    /// A group accepts no changes, or no node serves clients. This is the only critical kind.
    NoLeader,
    /// `holdfast site promote` has begun, and has not finished.
    SitePromotion,
    /// Nodes wait for clearance by the other site or an administrator.
    SiteWaiting,
    /// No node of a site is up.
    SiteDown,
    /// A node does not answer, or most other nodes cannot reach it.
    NodeDown,
    /// A shelf is not in use.
    ShelfDown,
    /// A group that runs lacks accounts that the directory lists.
    AccountsMissing,
    /// A message is damaged in all its copies.
    MailDamaged,
    /// An account is suspected of being stolen.
    AccountSuspected,
    /// A smarthost fails or has reached a limit, or no MX host can be reached.
    RouteFailing,
    /// A filter host returns no verdicts, or DNS lists refuse its queries.
    FilterFailing,
    /// A disk of a shelf in use reports that it will fail.
    DiskFailing,
    /// A shelf is running out of space.
    ShelfFilling,
    /// The standby lags, or lacks groups.
    StandbyBehind,
    /// The former primary site has not been merged and given a role.
    SiteFormer,
    /// A retired replica has changes that a recovery has lost.
    NewerReplica,
    /// A node has a problem with its clock, key, inventory or workers.
    NodeFault,
    /// A node's cluster file is invalid, so the node would not start again.
    ConfigInvalid,
    /// Nodes have different settings.
    ConfigDiffers,
    /// The backup fails or is late.
    Backup,
    /// A certificate order fails.
    Certificate,
    /// A sender address or a DKIM key cannot be used.
    Sending,
    /// Other sites report that mail from the nodes fails DMARC, or that TLS to them fails. Or a node cannot send its reports.
    Reports,
    /// A block list or a subscription does not work.
    Screening,
    /// The directory server that accounts are copied from fails, or the copy does.
    LdapSource,
    /// A group lacks a hold, the directory has lost one, held data fills a shelf, or journaling lacks its level.
    LegalHold,
    /// Outgoing mail waits for an administrator.
    MailHeld,
    /// An import was interrupted, or accounts cannot be copied from the old server.
    Migration,
    /// A shelf will soon be full, or the loss of a node could not be absorbed for lack of space.
    Capacity,
    /// The audit log is about to delete records for lack of space.
    AuditLog,
    /// A shelf is on probation or drained.
    ShelfRestricted,
    /// Groups lack replicas although all nodes and shelves are up.
    ReplicasMissing,
    /// A node has several replicas of a group while another node has none.
    Weakened,
    /// One site of a stretched cluster has the majority of a group.
    SiteMajority,
    /// Replicas are outside their group's class, and cannot move into it.
    ClassUnmet,
    /// `holdfast group resize` has not reached its goal yet.
    Resizing,
}

impl ProblemKind {
    /// All kinds.
    pub const ALL: [Self; 36] = [
        Self::NoLeader,
        Self::SitePromotion,
        Self::SiteWaiting,
        Self::SiteDown,
        Self::NodeDown,
        Self::ShelfDown,
        Self::AccountsMissing,
        Self::MailDamaged,
        Self::AccountSuspected,
        Self::RouteFailing,
        Self::FilterFailing,
        Self::DiskFailing,
        Self::ShelfFilling,
        Self::StandbyBehind,
        Self::SiteFormer,
        Self::NewerReplica,
        Self::NodeFault,
        Self::ConfigInvalid,
        Self::ConfigDiffers,
        Self::Backup,
        Self::Certificate,
        Self::Sending,
        Self::Reports,
        Self::Screening,
        Self::LdapSource,
        Self::LegalHold,
        Self::MailHeld,
        Self::Migration,
        Self::Capacity,
        Self::AuditLog,
        Self::ShelfRestricted,
        Self::ReplicasMissing,
        Self::Weakened,
        Self::SiteMajority,
        Self::ClassUnmet,
        Self::Resizing,
    ];

    /// The name in JSON and in metrics.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.names().0
    }

    /// The word that begins the problem's line. In a pipe it must differ from the record kinds of `holdfast status`, such as `node`.
    #[must_use]
    pub fn topic(self) -> &'static str {
        self.names().1
    }

    fn names(self) -> (&'static str, &'static str) {
        match self {
            Self::NoLeader => ("no-leader", "outage"),
            Self::SitePromotion => ("site-promotion", "promotion"),
            Self::SiteWaiting => ("site-waiting", "waiting"),
            Self::SiteDown => ("site-down", "down"),
            Self::NodeDown => ("node-down", "down"),
            Self::ShelfDown => ("shelf-down", "down"),
            Self::AccountsMissing => ("accounts-missing", "missing"),
            Self::MailDamaged => ("mail-damaged", "damaged"),
            Self::AccountSuspected => ("account-suspected", "suspected"),
            Self::RouteFailing => ("route-failing", "sending"),
            Self::FilterFailing => ("filter-failing", "screening"),
            Self::DiskFailing => ("disk-failing", "disk"),
            Self::ShelfFilling => ("shelf-filling", "space"),
            Self::StandbyBehind => ("standby-behind", "standby"),
            Self::SiteFormer => ("site-former", "merge"),
            Self::NewerReplica => ("newer-replica", "merge"),
            Self::NodeFault => ("node-fault", "fault"),
            Self::ConfigInvalid => ("config-invalid", "config"),
            Self::ConfigDiffers => ("config-differs", "config"),
            Self::Backup => ("backup", "backup"),
            Self::Certificate => ("certificate", "certificate"),
            Self::Sending => ("sending", "sending"),
            Self::Reports => ("reports", "reports"),
            Self::Screening => ("screening", "screening"),
            Self::LdapSource => ("ldap-source", "ldap"),
            Self::LegalHold => ("legal-hold", "compliance"),
            Self::MailHeld => ("mail-held", "held"),
            Self::Migration => ("migration", "migration"),
            Self::Capacity => ("capacity", "space"),
            Self::AuditLog => ("audit-log", "audit"),
            Self::ShelfRestricted => ("shelf-restricted", "disk"),
            Self::ReplicasMissing => ("replicas-missing", "degraded"),
            Self::Weakened => ("weakened", "weakened"),
            Self::SiteMajority => ("site-majority", "weakened"),
            Self::ClassUnmet => ("class-unmet", "class"),
            Self::Resizing => ("resizing", "resizing"),
        }
    }
}

impl Serialize for ProblemKind {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}

impl Problem {
    /// Creates a problem. Line breaks in `description` are replaced, because each problem is shown as one line.
    #[must_use]
    pub fn new(kind: ProblemKind, subject: &str, description: &str, advice: &str) -> Self {
        Self {
            kind,
            subject: subject.to_owned(),
            description: Vec::from_iter(description.split_whitespace()).join(" "),
            advice: advice.to_owned(),
        }
    }

    /// Whether mailboxes are unavailable because of this problem.
    #[must_use]
    pub fn is_critical(&self) -> bool {
        self.kind == ProblemKind::NoLeader
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}; {}", self.kind.topic(), self.description, self.advice)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(path: &str) -> String {
        std::fs::read_to_string(format!("{}/../../../../{path}", env!("CARGO_MANIFEST_DIR"))).unwrap()
    }

    #[test]
    fn alert_rules_query_only_known_kinds_and_all_those_of_sites() {
        let rules = read("node/packaging/holdfast.rules.yml");
        let selectors = rules.split("holdfast_problems{kind=").skip(1);
        let queried = Vec::from_iter(selectors.flat_map(|rest| rest.split('"').nth(1).unwrap().split('|')));
        let known = ProblemKind::ALL.map(ProblemKind::as_str);
        assert!(queried.iter().all(|kind| known.contains(kind)), "{queried:?}");
        // A waiting node reports that itself, in `holdfast_site_waiting`.
        for kind in [
            "site-promotion",
            "site-down",
            "standby-behind",
            "site-former",
            "site-majority",
        ] {
            assert!(queried.contains(&kind), "{kind}");
        }
    }
}
