//! What becomes of a message that somebody hands over, by whatever protocol: the way from a recipient's name to a mailbox
//! or a queue. `docs/developer/delivery.md` has the states.
//!
//! [`Transaction`] takes the steps in their order:
//!
//! | when | step | file |
//! |---|---|---|
//! | somebody who has logged in sends | whether the sender is an address that they may send as | `sender` |
//! | a recipient is named | which accounts and addresses elsewhere it stands for | `resolve` |
//! | | whether it may be elsewhere | `way_out`, `srs` |
//! | | whether these have room | `check` |
//! | the message comes in | one that the site answers for is completed | `submission` |
//! | | it loses its old Return-Path, and its bytes go to the groups of these accounts | `message` |
//! | it is whole | whether the account that submits it may use its From field | `sender` |
//! | | a stranger's message is screened: who is refused, and who gets it in Junk | `screen` |
//! | | what leaves gets DKIM signatures | `outgoing` |
//! | | each account gets trace headers of its own | `trace` |
//! | | what leaves gets its sender, group and allowance | `outgoing` |
//! | | it is placed in the mailboxes, or queued | `place` |
//! | at each end | what became of each addressee | `outcome` |
//! | | a notice of success, if the sender asks for one | `success` |
//! | | what the sender hears | `answer` |
//! | | a line in the delivery log | `record` |
//!
//! `queue` goes on with what was queued for accounts here. `notifier` brings every notice to its readers. `undeliverable`
//! expires and releases forwarded mail that has failed.
//!
//! Invariants
//! - A recipient is refused for good only on the word of ReadIndex (DESIGN D16); after a message was accepted nothing bounces.
//! - Every recipient that was accepted or refused is one line of the delivery log.
//! - A message streams through: of one that arrives a few pieces are in memory, whatever its size. A submitted one may
//!   also hold a header and the beginning of a part.
//!
//! Must not know: the protocol that a message came by, and its words for a refusal.

mod answer;
mod check;
mod closer;
mod context;
pub mod limits;
pub mod log;
mod message;
mod notifier;
mod outcome;
mod outgoing;
mod place;
mod queue;
mod record;
mod resolve;
mod screen;
mod sender;
mod srs;
mod submission;
mod success;
mod trace;
mod transaction;
pub mod undeliverable;
mod way_out;

pub use self::closer::CloseWorker;
pub use self::context::DeliveryContext;

pub use answer::Answer;
pub use mailstore::front::OpenDeliveries;
pub use message::Message;
pub use notifier::{Notifier, Readers, Untold};
pub use outcome::Refusal;
pub use queue::{QueueWorker, listed};
pub use sender::{check_sender, is_send_as_host};
pub use transaction::{Origin, Transaction};
pub use way_out::{Relayer, WayOut, is_site};
