//! The mailboxes and messages of a mail group: the commands and queries of its replicated state machine, and the API through
//! which protocol sessions use it.
//!
//! Invariants
//! - Everything that `apply` does depends on the log alone; it never parses a message.
//! - A body is stored once per group and is freed with its last reference.
//! - What somebody other than the owner may do or see is decided here, and the default is nothing.
//! - UIDs, UIDVALIDITY, UIDL, MODSEQ and object ids never change their meaning.
//!
//! Services use `front` and the types of commands, queries and records. The modules `codec`, `key`, `rows`, `state` and `tables`
//! are public for the tests in `crate-tests`. Only this crate can create the write buffer through which rows change.
//!
//! Must not know: consensus, databases, sockets, protocols on the wire.

mod actor;
pub mod codec;
pub mod command;
pub mod event;
pub mod front;
#[cfg(feature = "fuzzing")]
pub mod fuzzing;
mod id;
pub mod key;
pub mod limits;
mod machine;
pub mod query;
pub mod record;
mod rejection;
pub mod rows;
pub mod state;
pub mod tables;
#[cfg(feature = "testing")]
pub mod testing;
mod uid_set;

pub use actor::{Actor, Grants};
pub use event::{AccountEvent, changed_account};
pub use front::{Account, Mailstore, StoreError};
pub use id::{
    DeliveryId, DeliveryKey, IdSeed, LockId, RememberedId, RestoreStep, SenderToken, Snapshot, ThreadKey, UploadId,
    derive_id,
};
pub use machine::MailMachine;
pub use rejection::{LimitKind, Rejection};
pub use state::{Allowance, BodySource, Holding, default_uidl};
pub use uid_set::{UidRange, UidSet};
