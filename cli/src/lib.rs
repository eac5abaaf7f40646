//! The administration tool: cluster bootstrap, and the subcommands of `holdfast`.
//!
//! Must not know: RocksDB, Raft. The tool learns the state of a running cluster by querying the nodes.

pub mod admin_client;
pub mod bootstrap;
pub mod command;
mod demo;
pub mod exit;
mod input_file;
pub mod levels;
pub mod limits;
mod machine;
mod output;
mod progress;
mod prompt;
mod runtime;
mod shell;
