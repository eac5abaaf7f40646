//! The planner's replica moves, and the calls that control a rebalance.

use placement::{Pace, RebalanceState};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Gets the current and planned replica moves.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetPlan {
    /// Whether to measure the cluster, and plan what [`ControlRebalance::Start`] would do, with proposals for accounts.
    #[serde(default)]
    pub is_dry_run: bool,
}

/// Changes the state of the rebalance. An action that does not apply in the current state has no effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "action", rename_all = "lowercase")]
pub enum ControlRebalance {
    /// Starts or continues the rebalance.
    Start {
        /// The pace. If absent, the current pace is kept, or else the normal pace is used.
        pace: Option<Pace>,
    },
    /// Suspends all balancing moves.
    Pause,
    /// Ends a pause.
    Resume,
    /// Ends the rebalance.
    Stop,
}

/// The reply to [`GetPlan`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct PlanReport {
    /// State of the present or last rebalance.
    pub state: RebalanceState,
    /// The pace that an administrator has set for the rebalance.
    pub pace: Option<Pace>,
    /// Moves that were completed while the rebalance ran.
    pub moved: u64,
    /// How long the rebalance has run, excluding pauses.
    pub running_s: u64,
    /// The average rate of the rebalance, measured from the first complete move.
    pub moves_per_hour: Option<f64>,
    /// Estimated time for the remaining moves at this rate; present only while the rebalance runs and is not waiting.
    pub left_s: Option<u64>,
    /// Why no balancing move can start now.
    pub waits: Option<String>,
    /// The remaining moves, those under way first.
    pub moves: Vec<MoveRow>,
    /// Lost or drained replicas that no shelf can take.
    pub stuck: Vec<StuckRow>,
    /// Every shelf.
    pub shelves: Vec<ShareRow>,
    /// Whether the cluster balances by bytes. After an upgrade it counts replicas until a rebalance is started.
    #[serde(default)]
    pub counts_bytes: bool,
    /// In a dry run, the accounts whose moves would even out what moves of replicas cannot.
    #[serde(default)]
    pub account_moves: Vec<ProposalRow>,
    /// In a dry run or at a start, the shelves and groups that did not answer.
    #[serde(default)]
    pub unmeasured: Vec<String>,
}

/// A proposal to move an account.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ProposalRow {
    /// The account's primary address.
    pub address: String,
    /// The bytes of its mail.
    pub bytes: u64,
    /// Its group.
    pub from_group: u32,
    /// The group to move it to.
    pub to_group: u32,
}

/// One move. Shelves are named `node/shelf`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MoveRow {
    /// The group.
    pub group: u32,
    /// The shelf that the replica leaves; absent for an additional replica.
    pub from: Option<String>,
    /// The shelf that receives the replica.
    pub to: String,
    /// Whether the move has begun.
    pub under_way: bool,
    /// Why the move is planned; absent once the move has begun.
    pub reason: Option<String>,
    /// The bytes of the group's mail; absent until the group is measured.
    #[serde(default)]
    pub bytes: Option<u64>,
}

/// A replica that has to move and cannot.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StuckRow {
    /// The replica's group.
    pub group: u32,
    /// The replica's shelf.
    pub shelf: String,
    /// The site at which it needs a shelf, if it may not go to any site.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub site: Option<String>,
}

/// The current and planned replicas and bytes of a shelf.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ShareRow {
    /// The shelf.
    pub shelf: String,
    /// The shelf's weight.
    pub weight: u32,
    /// The number of complete replicas on the shelf now.
    pub replicas: usize,
    /// The number of replicas on the shelf after all moves.
    pub planned: usize,
    /// Why the shelf accepts no new replicas.
    pub closed: Option<String>,
    /// The shelf's class.
    #[serde(default)]
    pub class: Option<String>,
    /// The size of its file system; absent until it is measured.
    #[serde(default)]
    pub size_bytes: Option<u64>,
    /// The bytes of mail on the shelf now.
    #[serde(default)]
    pub bytes: u64,
    /// The bytes of mail after all moves of replicas.
    #[serde(default)]
    pub planned_bytes: u64,
    /// The bytes of mail after the proposed moves of accounts, too.
    #[serde(default)]
    pub proposed_bytes: u64,
}

impl ShareRow {
    /// The value of [`Self::closed`] for a drained shelf.
    pub const DRAINED: &str = "is drained";
}
