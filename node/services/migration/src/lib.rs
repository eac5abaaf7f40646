//! The node's part in moving mail in and out (DESIGN D32). `docs/developer/migration.md` has the stages.
//!
//! | module | job |
//! |---|---|
//! | `endpoint` | executes the requests of an import, a merge or an export |
//! | `old_server` | logs in at the old server, for password checks, proxied sessions and copying |
//! | `worker` | decides which account is copied when |
//! | `job`, `cursors` | copies, switches or finishes one account |
//! | `queued_mail` | makes mail that is queued for the old server follow its account |
//! | `rights` | gives folders the grants that they had on the old server |
//! | `verify`, `verifications` | compares an account with the old server |
//!
//! Must not know: mailbox files, and the protocols of mail clients.

mod cursors;
mod endpoint;
mod job;
pub mod limits;
mod old_server;
mod queued_mail;
mod rights;
#[cfg(test)]
mod tests;
mod vanished;
mod verifications;
mod verify;
mod worker;

pub use cursors::has_unnoticed_loss;
pub use endpoint::LocalEndpoint;
pub use old_server::{OldServerAccess, server_settings};
pub use queued_mail::retry_queued_mail;
pub use rights::import_rights;
pub use verifications::{VerificationTarget, Verifications};
pub use worker::{MigrationStatus, MigrationWorker};
