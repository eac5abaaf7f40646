//! Which sender addresses of this node may be used: those whose PTR record names the HELO name, which leads back to them. Large
//! providers refuse mail from any other address, and remember it.
//!
//! Invariant: an address is used only after the DNS has confirmed it. A resolver that fails changes no verdict.

use std::collections::BTreeMap;
use std::net::IpAddr;

use tokio::sync::watch;

/// The verdict on each sender address: what to mend, if anything. Cheap to clone.
#[derive(Clone, Default)]
pub(crate) struct Fitness(watch::Sender<BTreeMap<IpAddr, Result<(), String>>>);

impl Fitness {
    /// The addresses from which this node may send by MX. None on a node that is no sender, and before the first check.
    pub(crate) fn addresses(&self) -> Vec<IpAddr> {
        let verdicts = self.0.borrow();
        let fit = verdicts.iter().filter(|(_, verdict)| verdict.is_ok());
        fit.map(|(address, _)| *address).collect()
    }
}
