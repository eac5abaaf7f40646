//! The services that the operations of this crate use.

use std::sync::Arc;

use net::budget::Budgets;
use node_base::time_zone::ClusterZone;
use screening::Screening;

use crate::Index;

/// A handle for searching, sorting, threading, copying and moving messages.
#[derive(Clone)]
pub struct MailLayer {
    /// The time zone in which a message's save date is compared.
    pub zone: ClusterZone,
    /// Trains the spam filters with messages that move into or out of Junk.
    pub screening: Screening,
    /// Has the permits for heavy operations.
    pub budgets: Arc<Budgets>,
    /// Speeds up searching, sorting, threading and listing.
    pub index: Index,
}
