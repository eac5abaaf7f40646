//! The moves of replicas that the planner makes, and the rebalance that an administrator steers.

use placement::{Pace, RebalanceState};
use serde::{Deserialize, Serialize};

use super::Call;

/// Asks which replicas move and will move.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GetPlan {}
call!(GetPlan, "plan", PlanReport);

/// Changes the state of the rebalance. An action that does not fit the state changes nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "action", rename_all = "lowercase")]
pub enum SteerPlan {
    /// Starts it, or lets it go on.
    Start {
        /// Absent: the pace that it has, else normal.
        pace: Option<Pace>,
    },
    /// Holds back all moves for balance.
    Pause,
    /// Ends a pause.
    Resume,
    /// Ends it.
    Stop,
}
call!(change SteerPlan, "plan/steer", PlanReport);

/// See [`GetPlan`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PlanReport {
    /// State of the present or last rebalance.
    pub state: RebalanceState,
    /// The pace that an administrator has set for it.
    pub pace: Option<Pace>,
    /// Moves that were completed while it ran.
    pub moved: u64,
    /// How long it has run, without pauses.
    pub running_s: u64,
    /// Its average rate, from the first complete move on.
    pub moves_per_hour: Option<f64>,
    /// The time that the remaining moves take at this rate, while it runs and does not wait.
    pub left_s: Option<u64>,
    /// Why no move for balance can begin now.
    pub waits: Option<String>,
    /// The remaining moves, those under way first.
    pub moves: Vec<MoveRow>,
    /// Lost or drained replicas that no shelf can take.
    pub stuck: Vec<StuckRow>,
    /// Every shelf.
    pub shelves: Vec<ShareRow>,
}

/// One move. Shelves are named `node/shelf`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MoveRow {
    /// The group.
    pub group: u32,
    /// The shelf that the replica leaves; absent for an additional replica.
    pub from: Option<String>,
    /// The shelf that gets it.
    pub to: String,
    /// Whether it has begun.
    pub under_way: bool,
    /// Why it is planned; absent once it has begun.
    pub reason: Option<String>,
}

/// A replica that has to move and cannot.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StuckRow {
    /// The group.
    pub group: u32,
    /// Its shelf.
    pub shelf: String,
}

/// What a shelf has and will have.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShareRow {
    /// The shelf.
    pub shelf: String,
    /// Its weight.
    pub weight: u32,
    /// Its complete replicas now.
    pub replicas: usize,
    /// Its replicas after all moves.
    pub planned: usize,
    /// Why it takes no replicas.
    pub closed: Option<String>,
}
