//! Certificates that the cluster orders and renews by ACME (RFC 8555). `docs/developer/acme.md` has the states.
//!
//! On the node that leads the system group, `plan` decides and `orderer` acts: `names` says what to cover, `ca` talks to the CA
//! over `transport`, `renewal` asks it when to renew. On every node `follower` reads the directory, `kept` stores the certificates,
//! `challenges` answers the CA, and `report` tells administrators.
//!
//! Invariants
//! - Without `[acme]` in the cluster file nothing here runs. No CA is a default.
//! - The directory has an order before the CA hears of it.
//! - A private key leaves a node only wrapped.
//!
//! Must not know: which certificate a client gets, which `certificate` decides.

mod ca;
mod challenges;
mod follower;
mod kept;
pub mod limits;
mod names;
mod orderer;
mod plan;
mod renewal;
mod report;
mod transport;

use std::sync::Arc;

use directory::{CertifiedNames, Orders};
use mail_model::Domain;
use membership::keys::Wrappers;
use tokio::sync::watch;

pub use self::challenges::routes;
pub use self::follower::CertificateFollower;
pub use self::names::is_wanted;
pub use self::orderer::Orderer;
pub use self::report::{rows, troubles};

/// What this node has last read in the directory. Cheap to clone.
#[derive(Clone, Default)]
pub struct Acme {
    /// `None` until it has read that.
    known: watch::Sender<Option<Arc<Known>>>,
    /// The TXT records of its challenges, as name and text.
    texts: watch::Sender<Vec<(Domain, String)>>,
}

/// See [`Acme`].
struct Known {
    orders: Orders,
    names: Arc<CertifiedNames>,
    /// `None` until the secret is sealed to this node.
    wrappers: Option<Wrappers>,
}

impl Acme {
    fn known(&self) -> Option<Arc<Known>> {
        self.known.borrow().clone()
    }
}
