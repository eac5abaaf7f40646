//! LDAP sessions (RFC 4511), through which address books search the site's people and websites check their passwords.
//!
//! Invariants
//! - A search reads one immutable tree from its first entry to its last. [`LdapFollower`] replaces the tree as a whole.
//! - A bind is answered with `invalidCredentials` only if a fresh read confirms it. Other failures are temporary.
//! - A bind that does not succeed leaves the connection anonymous.
//! - The requests of one connection are answered in order, one at a time.
//!
//! Must not know: the encoding of messages, and how filters match.

mod bind;
mod context;
pub mod follower;
mod identity;
pub mod limits;
pub mod load;
mod modified;
mod password;
mod rights;
mod search;
mod session;
pub mod update;
pub mod websites;

use std::sync::{Arc, LazyLock};

use bytes::BytesMut;
use futures::future::BoxFuture;
use ldap_wire::{Code, response};
use net::connection::Connection;

pub use self::context::LdapContext;
pub use self::follower::LdapFollower;

/// Serves LDAP to one client until it unbinds, disconnects or times out, or the node stops.
///
/// The future is boxed, so that its code is compiled here and not again in each calling crate.
pub fn serve(connection: Connection, context: Arc<LdapContext>) -> BoxFuture<'static, ()> {
    Box::pin(session::Session::new(connection, context).run())
}

/// The notice of disconnection for a client that is refused because there are too many connections.
#[must_use]
pub fn busy_notice() -> &'static [u8] {
    static NOTICE: LazyLock<BytesMut> = LazyLock::new(|| {
        let mut notice = BytesMut::new();
        response::disconnection(
            &mut notice,
            &Code::Busy.because("too many connections, try again later"),
        );
        notice
    });
    &NOTICE
}
