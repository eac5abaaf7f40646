//! Sessions over streams in memory, against a node with real groups.

mod account_rules;
mod appends;
mod bodies;
mod budgets;
mod concurrency;
mod entries;
mod faults;
pub(super) mod harness;
mod kept_fields;
mod learning;
mod limits;
mod log_in;
mod mailboxes;
mod messages;
mod search;
mod structure;
mod tls;
mod utf8;
