//! The node's part in moving mail in and out (DESIGN D32). `docs/developer/migration.md` has the stages.
//!
//! | module | job |
//! |---|---|
//! | `endpoint` | executes the requests of an import, a merge or an export |
//! | `old_server` | logs in at the old server, for password checks, proxied sessions and copying |
//! | `worker` | decides which account is copied when |
//! | `job` | copies or switches one account |
//!
//! Must not know: mailbox files, and the protocols of mail clients.

mod endpoint;
mod job;
pub mod limits;
mod old_server;
#[cfg(test)]
mod tests;
mod worker;

pub use endpoint::LocalEndpoint;
pub use old_server::{OldServerAccess, server_settings};
pub use worker::{MigrationStatus, MigrationWorker};
