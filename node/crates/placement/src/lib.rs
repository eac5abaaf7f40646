//! Decides where the replicas of groups belong (DESIGN D15). The founding, the nodes, `holdfast shelf drain` and the simulator
//! all ask this crate. `docs/developer/shelves.md` has the rules as tables.
//!
//! | file | question |
//! |---|---|
//! | `spots` | Which shelves fail together, and which one is best for a replica? |
//! | `succession` | Which members should a group have, and what is the next step of a shelf? |
//! | `scene` | Which replicas should move at this moment? |
//! | `planner` | The same over time: how long has a shelf been away or full? |
//! | `seating` | Which step brings the number of groups and voters nearer to the goal? |
//! | `forecast` | What would a drain do, and will a move make a group less safe? |
//!
//! Invariant: the crate is pure. The caller passes the time in, and carries the decisions out.
//!
//! Must not know: Raft, disks, how the directory stores its rows.

mod assignment;
mod forecast;
pub mod limits;
mod planner;
mod room;
mod scene;
mod seating;
mod situation;
mod spots;
mod succession;
#[cfg(test)]
mod testing;

pub use assignment::{Assignment, GroupPlan, Groups, Members, ReplicaPlace, Stage, by_group};
pub use forecast::{DrainForecast, crowded_nodes, will_crowd};
pub use planner::{Decisions, Planner};
pub use room::Room;
pub use scene::{Move, Why};
pub use seating::{
    Gone, SeatGoal, SeatPlanner, SeatStep, Seating, Seats, VoteChange, WantedVotes, mail_group_count, voter_count,
    wanted_votes,
};
pub use situation::{Condition, Drain, Situation};
pub use spots::{Labels, Spot, place, replication_default};
pub use succession::{
    LocalStep, OnShelf, group_plan, is_in_motion, is_whole, local_steps, may_retire, seats, vacancies, wanted_members,
};
