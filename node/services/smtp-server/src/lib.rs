//! SMTP, LMTP and submission sessions (RFC 5321, RFC 2033, RFC 6409). One task per connection connects the protocol state machine
//! to [deliveries](delivery). There is one file per command; `reply_map` contains the replies.
//!
//! Invariant: only [`Session::acknowledge`] acknowledges a message, after the groups of its recipients have committed and applied
//! the message (DESIGN P1). An uncertain outcome gets 451 (DESIGN P6).
//!
//! Must not know: the grammar of commands, where mail goes and why, consensus, databases. Who may connect is decided by the
//! listener.

mod auth;
mod budget;
mod charge;
mod context;
mod data;
mod mail;
mod rcpt;
mod reply_map;
#[allow(clippy::module_inception)]
mod session;

use std::sync::Arc;

use futures::future::BoxFuture;
use net::connection::Connection;
use session::Session;
use smtp_wire::Profile;

pub use self::context::SmtpContext;

/// Serves SMTP, LMTP or submission to one client until it quits, disconnects or times out, or the node stops.
///
/// The future is boxed, so that its code is compiled here and not again in each calling crate.
pub fn serve(connection: Connection, context: Arc<SmtpContext>, profile: Profile) -> BoxFuture<'static, ()> {
    Box::pin(Session::new(connection, context, profile).run())
}
