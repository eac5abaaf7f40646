//! Mail to other sites, from the queue to the far side's reply (DESIGN D28). `docs/developer/outbound.md` has the states.
//!
//! | file | job |
//! |---|---|
//! | `dispatcher` | the node's worker: it runs a shift for each group |
//! | `shift`, `claims` | claims rows of one group, renews the claims, and settles them |
//! | `roster`, `fitness` | which node claims what, and from which addresses it may send |
//! | `errand`, `notice` | one claimed row: the notices that it owes, and the attempt |
//! | `content` | the bytes of its message, in the form that the next server takes |
//! | `post`, `parcel`, `courier` | the way to the far side |
//!
//! Must not know: how mail came in, and how a queue is stored.

mod claims;
mod content;
pub mod courier;
mod dispatcher;
mod errand;
pub mod fitness;
pub mod limits;
mod notice;
mod parcel;
mod post;
mod roster;
mod shift;
#[cfg(test)]
mod tests;

pub use self::dispatcher::dispatcher;
pub use self::fitness::{Fitness, SenderCheck};
