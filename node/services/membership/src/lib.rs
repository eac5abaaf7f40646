//! This node as a member of the cluster: its shelves and keys, the other nodes, and the placement of replicas.
//!
//! Must not know: clients and their protocols.

pub mod capacity;
pub mod cluster_reports;
pub mod contact;
pub mod context;
pub mod guard;
pub mod key_rotation;
pub mod keys;
pub mod limits;
pub mod machines;
pub mod node_calls;
pub mod readiness;
pub mod recovery_points;
pub mod shelves;
pub mod site_guard;
mod site_report;
pub mod upkeep;
