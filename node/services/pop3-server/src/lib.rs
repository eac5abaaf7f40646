//! POP3 sessions (RFC 1939, and the extensions that `pop3-wire` lists). One task per connection connects the protocol state
//! machine to the mail store.
//!
//! Invariants
//! - Only one session in the cluster holds a maildrop at a time. The session releases the lock before its final reply.
//! - QUIT deletes the messages that DELE marked in one command, and `+OK` is sent only after the commit (DESIGN P1). No other
//!   command deletes messages. If the outcome is uncertain, the connection closes without a reply (DESIGN P6).
//! - A truncated message is never terminated as if it were complete.
//! - Messages are streamed: only a few pieces are in memory, whatever the size, and two batches of small messages.
//!
//! Must not know: the grammar of commands, consensus, databases.

mod auth;
mod context;
mod lock;
mod quit;
mod read_ahead;
mod retrieve;
#[allow(clippy::module_inception)]
mod session;

use std::sync::Arc;

use futures::future::BoxFuture;
use net::connection::Connection;
use session::Session;

pub use self::context::Pop3Context;

/// Serves POP3 to one client until it quits, disconnects or times out, or the node stops.
///
/// The future is boxed, so that its code is compiled here and not again in each calling crate.
pub fn serve(connection: Connection, context: Arc<Pop3Context>) -> BoxFuture<'static, ()> {
    Box::pin(async move { Session::new(connection, context).run().await })
}
