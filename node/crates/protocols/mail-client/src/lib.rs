//! Read-only clients for IMAP, POP3 and ManageSieve. Holdfast uses them to copy from an old server, and to log in there for a proxy.
//!
//! Invariants
//! - No command changes mail on the old server: folders are opened with EXAMINE, bodies are read with `BODY.PEEK`, and there is no
//!   DELE.
//! - A name or a password never ends a command early, whatever it contains.
//! - Every read and write has a timeout, and `limits` bounds what a server can make the client hold.
//! - After [`ClientError::Refused`] the connection is usable. After any other error the caller must drop it.
//! - No method is cancel safe.
//!
//! Must not know: sockets, TLS and the cluster. The caller supplies a connected stream.

mod connection;
mod error;
mod imap;
pub mod limits;
mod login;
mod pop3;
mod sieve;
mod uidl;

pub use self::error::ClientError;
pub use self::imap::{FolderState, ImapClient, Listing, MessageList, QuotaUsage, RemoteFolder, RemoteMessage};
pub use self::login::Login;
pub use self::pop3::{Pop3Client, Pop3Message};
pub use self::sieve::SieveClient;
pub use self::uidl::match_uidls;
