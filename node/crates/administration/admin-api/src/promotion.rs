//! The steps of `holdfast site promote` and `holdfast site start`. Each concerns the node that runs it, and needs no quorum to
//! begin.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Gets what this node knows of a standby site, and whether the node waits for it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetSiteGuard {}

/// The reply to [`GetSiteGuard`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SiteGuardReport {
    /// How recent the node's knowledge is. A greater value is newer.
    pub revision: (u64, u64),
    /// The node's site.
    pub site: Option<String>,
    /// The number of nodes at that site.
    pub site_nodes: usize,
    /// The other site, if one of the two is a standby or a former primary.
    pub other_site: Option<String>,
    /// The standby site.
    pub standby: Option<String>,
    /// The site that was the primary until a promotion.
    pub former: Option<String>,
    /// Replicas on this node wait for the other site or for an administrator.
    pub is_waiting: bool,
    /// An unfinished promotion may have recovered the directory on this node.
    pub is_recovering: bool,
}

/// Lets this node start its replicas without an answer from the other site, which must not have been promoted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StartSite {}

/// Listens for the other site for a few seconds, and lists the replicas on this node that a promotion can use.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PreviewPromotion {}

/// The reply to [`PreviewPromotion`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PromotionPreview {
    /// The nodes of the other site that answer this node, or have just started.
    pub answering_nodes: Vec<String>,
    /// The mail groups that this node knows of.
    pub groups: Vec<u32>,
    /// The complete replicas on this node.
    pub replicas: Vec<PromotionReplica>,
}

/// A replica from which a promotion can recover its group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PromotionReplica {
    /// The group.
    pub group: u32,
    /// The replica.
    pub replica: u64,
    /// The replica with the greatest rank has most of its group's data.
    pub rank: (u64, u64, bool, bool),
    /// The replica has every write that was acknowledged before this time, in milliseconds since 1970.
    pub recovery_point_ms: u64,
    /// Whether the group has a voter at the other site.
    pub has_remote_voter: bool,
}

/// Stops this node from confirming to starting nodes that its site was not promoted. That ends when the other site answers again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FenceSite {}

/// Recovers the directory from a replica on this node, and makes its site the primary. More than half of the site's nodes must be
/// fenced. The reply lists the mail groups.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PromoteDirectory {
    /// The replica.
    pub replica: u64,
}

/// Recovers mail groups from replicas on this node, after [`PromoteDirectory`], and holds their outgoing mail. The reply lists the
/// replicas for which that failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PromoteGroups {
    /// One replica for each group.
    pub replicas: Vec<u64>,
}

/// A replica whose group was not recovered.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PromotionFailure {
    /// The replica.
    pub replica: u64,
    /// The cause.
    pub error: String,
}
