//! SMTP, LMTP and submission sessions (RFC 5321, RFC 2033, RFC 6409): one task per connection joins the wire machine to
//! [deliveries](crate::delivery). One file per command; `words` has the replies.
//!
//! Invariant: one function acknowledges a message, [`Session::acknowledge`], after the groups of its recipients have committed
//! and applied it (DESIGN P1). What is uncertain is 451 (DESIGN P6).
//!
//! Must not know: the grammar of commands, where mail goes and why, consensus, databases. Who may connect is decided by the
//! listener.

mod auth;
mod budget;
mod data;
mod mail;
mod rcpt;
#[allow(clippy::module_inception)]
mod session;
#[cfg(test)]
mod tests;
mod words;

use smtp_wire::Profile;

use session::Session;

use crate::connection::Connection;
use crate::services::SharedServices;

/// Speaks SMTP, LMTP or submission with one client until it leaves, breaks off, stays silent for too long, or the node
/// stops.
pub async fn serve(connection: Connection, services: SharedServices, profile: Profile) {
    Session::new(connection, services, profile).run().await;
}
