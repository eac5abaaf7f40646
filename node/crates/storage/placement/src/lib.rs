//! Decides where the replicas of groups belong (DESIGN D15). Bootstrap, the nodes, `holdfast shelf drain` and the simulator all
//! use this crate. `docs/developer/shelves.md` has the rules as tables.
//!
//! | file | question |
//! |---|---|
//! | `site`, `site_rule` | Where is a node, and may its site take a voter or a learner? |
//! | `domains` | Which shelves fail together, and which one is best for a replica? |
//! | `neighbours` | How safe is a shelf for one replica, and may it go there? |
//! | `succession` | Which members should a group have, and what is the next step of a shelf? |
//! | `guard` | May a group give up these copies? |
//! | `seating` | Which step brings the number of groups and voters closer to the goal? |
//! | `required_moves` | Which replicas have to move at this moment? |
//! | `capacity`, `measurement`, `fills` | How large are shelves and groups, which class do they have, and how full is each shelf? |
//! | `balance`, `byte_balance` | Which further moves load the shelves evenly, if replicas are alike or differ in size? |
//! | `account_moves` | Which accounts should move where that is not enough? |
//! | `node_loss` | Could the other nodes take the replicas of a lost one? |
//! | `pace` | Which balancing moves may begin now? |
//! | `rebalance` | What has an administrator ordered, and what is its progress? |
//! | `leaders` | Which voter should lead? |
//! | `planner` | How long has a shelf been unavailable or full, and what should happen now? |
//! | `forecast` | Which moves are to come, what would a drain do, and will a move make a group less safe? |
//!
//! Invariant: the crate is pure. The caller supplies the time and executes the decisions.
//!
//! Must not know: Raft, disks, how the directory stores its rows.

mod account_moves;
mod assignment;
pub mod balance;
mod byte_balance;
mod capacity;
mod domains;
mod fills;
mod forecast;
mod free_space;
mod guard;
mod leaders;
pub mod limits;
mod measurement;
mod neighbours;
mod node_loss;
mod outlook;
mod pace;
mod planner;
mod rebalance;
pub mod required_moves;
mod seating;
mod site;
mod site_rule;
mod situation;
mod succession;
mod swap;
#[cfg(test)]
mod testing;

pub use account_moves::{AccountMove, AccountSize};
pub use assignment::{Assignment, GroupPlan, Groups, Members, ReplicaPlace, Stage, by_group};
pub use capacity::{Capacity, GroupUsage, ShelfUsage, Usage};
pub use domains::{Labels, ShelfLocation, place, replication_default};
pub use forecast::{DrainForecast, Forecast, MoveInProgress, crowded_nodes, crowded_nodes_after_moves};
pub use free_space::FreeSpaceClass;
pub use guard::{Evidence, Shortfall, may_give_up};
pub use leaders::{archivers_of, leader_of};
pub use measurement::ShelfSpace;
pub use node_loss::NodeLoss;
pub use outlook::{Outlook, Outlooks};
pub use pace::{BalanceBlocker, Pace};
pub use planner::{Decisions, Planner};
pub use rebalance::{Rebalance, RebalanceCommand, RebalanceState};
pub use required_moves::{Move, MoveReason};
pub use seating::{
    ActiveSite, RetiredReplicaIds, SeatGoal, SeatPlanner, SeatStep, Seating, Seats, SiteShortage, VoteChange,
    WantedVotes, is_sole_survivor, mail_group_count, voter_count, wanted_votes,
};
pub use site::{NodeSite, Site, SiteRole, SiteRoles};
pub use site_rule::{SeatKind, SiteRule};
pub use situation::{Drain, PlannerInput, ShelfCondition};
pub use succession::{
    LocalStep, StoredReplica, group_plan, is_changing, is_complete_group, local_steps, may_retire, seat_holders, seats,
    vacancies, wanted_members,
};
