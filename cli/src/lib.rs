//! The operator's tool: founding a cluster, and the subcommands of `holdfast`.
//!
//! Must not know: RocksDB, Raft. What happens inside a running cluster is asked of its nodes.

pub mod admin_client;
pub mod command;
mod demo;
mod dns;
pub mod exit;
pub mod found;
pub mod levels;
pub mod limits;
mod output;
mod progress;
