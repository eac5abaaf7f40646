//! Watches the cluster's problems, exports them as metrics, and mails them to the administrators.
//!
//! | file | job |
//! |---|---|
//! | `monitor` | the worker: polls all nodes, and decides whether this node sends the mail |
//! | `tracker` | when a problem counts as begun or ended |
//! | `alert` | the text of one mail |
//! | `mailer` | gets a mail to one recipient |
//!
//! Invariants
//! - Nothing here needs a quorum, and nothing is stored. Every node tracks the problems, so that any node can take over.
//! - A duplicate mail is better than none: in a network partition, each side sends its own.

pub mod alert;
pub mod limits;
mod mailer;
pub mod monitor;
pub mod tracker;

pub use monitor::ProblemMonitor;
