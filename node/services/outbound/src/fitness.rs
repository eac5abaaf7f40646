//! Checks which sender addresses of this node may be used: the PTR record must name the HELO name, which must resolve back to the
//! address (forward-confirmed reverse DNS). Large providers refuse mail from any other address, and remember that address.
//!
//! Invariant: an address is used only after the DNS has confirmed it. A resolver failure changes no verdict.

pub mod limits;

use std::collections::BTreeMap;
use std::net::{IpAddr, UdpSocket};
use std::sync::Arc;

use cluster_config::sending::Sender;
use cluster_directory::Subject;
use futures::future::{BoxFuture, join, join_all};
use hickory_proto::rr::{Name, RData, RecordType};
use membership::context::NodeContext;
use net::resolver::{LookupError, Resolver, name_to_string};
use node_base::events::EventKind;
use node_base::worker::Worker;
use tokio::sync::watch;
use tokio::time::sleep;

use crate::fitness::limits::{SENDER_CHECK_INTERVAL, UNFIT_SENDER_CHECK_INTERVAL};

/// The check result for one address. The strings say what to fix.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Verdict {
    Fit,
    Unfit(String),
    /// The resolver has not answered since the node started.
    Unknown(String),
}

/// The verdict on each sender address of this node. Cheap to clone.
#[derive(Clone, Default)]
pub struct Fitness(watch::Sender<BTreeMap<IpAddr, Verdict>>);

impl Fitness {
    /// Returns the addresses from which this node may send directly to MX hosts. Empty on a node that is not a sender, and before
    /// the first check.
    pub fn addresses(&self) -> Vec<IpAddr> {
        let verdicts = self.0.borrow();
        let fit = verdicts.iter().filter(|(_, verdict)| **verdict == Verdict::Fit);
        fit.map(|(address, _)| *address).collect()
    }

    /// Returns a one-sentence explanation for each address that `node` does not use.
    pub fn problems(&self, node: &str) -> Vec<String> {
        let verdicts = self.0.borrow();
        let problems = verdicts
            .iter()
            .map(|(address, verdict)| verdict.problem(node, *address));
        problems.flatten().collect()
    }

    /// Stores the result of a check. Returns the verdict if it has changed.
    fn update(&self, address: IpAddr, verdict: Verdict) -> Option<Verdict> {
        let is_changed = match (self.0.borrow().get(&address), &verdict) {
            (Some(_), Verdict::Unknown(_)) => false,
            (old, _) => old != Some(&verdict),
        };
        is_changed.then(|| {
            self.0
                .send_modify(|verdicts| drop(verdicts.insert(address, verdict.clone())));
            verdict
        })
    }
}

impl Verdict {
    fn problem(&self, node: &str, address: IpAddr) -> Option<String> {
        match self {
            Self::Fit => None,
            Self::Unfit(reason) | Self::Unknown(reason) => {
                Some(format!("node {node} sends no mail from {address}: {reason}"))
            }
        }
    }

    /// Derives the verdict. `names` are the names in the PTR records; `addresses` are the addresses of the HELO name.
    fn from_lookups(
        sender: &Sender,
        names: Result<Vec<String>, LookupError>,
        addresses: Result<Vec<IpAddr>, LookupError>,
    ) -> Self {
        let ptr = names.map(|names| sender.ptr_problem(&names));
        match (ptr, addresses.map(|addresses| sender.helo_problem(&addresses))) {
            (Ok(Some(problem)), _) | (_, Ok(Some(problem))) => Self::Unfit(problem),
            (Err(error), _) | (_, Err(error)) => Self::Unknown(error.to_string()),
            (Ok(None), Ok(None)) => Self::Fit,
        }
    }
}

/// The worker that checks the addresses of a sender.
pub struct SenderCheck {
    /// The node that runs the checks.
    pub node: Arc<NodeContext>,
    /// Receives the results.
    pub fitness: Fitness,
    /// Looks up the PTR records of a sender's address and the addresses of its HELO name.
    pub resolver: Resolver,
}

impl Worker for SenderCheck {
    const NAME: &'static str = "sender-check";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let NodeContext { config, name: node, .. } = &*self.node;
            let fitness = &self.fitness;
            let senders = config
                .node(node)
                .map(|node_config| node_config.senders())
                .unwrap_or_default();
            while !senders.is_empty() {
                let verdicts = join_all(senders.iter().map(|sender| self.check(sender))).await;
                for (sender, new_verdict) in senders.iter().zip(verdicts) {
                    let changed = fitness.update(sender.local, new_verdict);
                    if let Some(text) = changed.and_then(|verdict| verdict.problem(node, sender.local)) {
                        let subject = Subject::Node(self.node.id);
                        self.node.journal.record(EventKind::SenderUnfit, subject, text);
                    }
                }
                let is_fit = fitness.addresses().len() == senders.len();
                sleep(if is_fit {
                    SENDER_CHECK_INTERVAL
                } else {
                    UNFIT_SENDER_CHECK_INTERVAL
                })
                .await;
            }
        })
    }
}

impl SenderCheck {
    async fn check(&self, sender: &Sender) -> Verdict {
        if UdpSocket::bind((sender.local, 0)).is_err_and(|error| error.kind() == std::io::ErrorKind::AddrNotAvailable) {
            return Verdict::Unfit("its machine does not have this address".to_owned());
        }
        let reverse_name = name_to_string(&Name::from(sender.public));
        let kind = if sender.public.is_ipv4() {
            RecordType::A
        } else {
            RecordType::AAAA
        };
        let (names, addresses) = join(
            self.resolver.lookup(&reverse_name, RecordType::PTR),
            self.resolver.lookup(sender.helo.as_str(), kind),
        )
        .await;
        let name = |record: &RData| match record {
            RData::PTR(name) => Some(name_to_string(name)),
            _ => None,
        };
        let names = names.map(|answer| answer.records.iter().filter_map(name).collect());
        Verdict::from_lookups(sender, names, addresses.map(|answer| answer.addresses().collect()))
    }
}

#[cfg(test)]
impl Fitness {
    /// Returns a `Fitness` in which all these addresses are fit.
    pub fn with_fit_addresses(addresses: &[IpAddr]) -> Self {
        let fit = addresses.iter().map(|address| (*address, Verdict::Fit));
        Self(watch::Sender::new(fit.collect()))
    }
}

#[cfg(test)]
mod tests {
    use cluster_directory::testing::domain;

    use super::*;

    #[test]
    fn an_address_is_used_while_the_last_answers_confirm_it() {
        let (address, other) = (IpAddr::from([192, 0, 2, 7]), IpAddr::from([192, 0, 2, 8]));
        let sender = Sender {
            node: "n1".to_owned(),
            local: address,
            public: address,
            helo: domain("out.a.org"),
        };
        let lookup_error = || LookupError::Bogus {
            name: "a.org".to_owned(),
            kind: RecordType::A,
        };
        let fitness = Fitness::with_fit_addresses(&[]);
        // The checks run in sequence. `None` stands for a resolver failure.
        for (names, addresses, problem) in [
            (None, Some(address), Some("bogus")),
            (Some(&["out.a.org"][..]), Some(address), None),
            (None, None, None),
            (Some(&["out.a.org"]), None, None),
            (
                Some(&[]),
                None,
                Some("192.0.2.7 has no PTR record, and needs one that names out.a.org"),
            ),
            (None, Some(address), Some("has no PTR record")),
            (
                Some(&["pool.b.org"]),
                Some(address),
                Some("names pool.b.org, and not out.a.org"),
            ),
            (
                Some(&["out.a.org"]),
                Some(other),
                Some("out.a.org has no A record for 192.0.2.7"),
            ),
            (Some(&["pool.b.org", "out.a.org"]), Some(address), None),
        ] {
            let names = names.map(|names| names.iter().map(ToString::to_string).collect());
            let addresses = addresses.map(|one| vec![one]).ok_or_else(lookup_error);
            fitness.update(
                address,
                Verdict::from_lookups(&sender, names.ok_or_else(lookup_error), addresses),
            );
            let problems = fitness.problems("n1").concat();
            assert!(problems.contains(problem.unwrap_or_default()), "{problems}");
            assert_eq!(
                (fitness.addresses() == [address], problems.is_empty()),
                (problem.is_none(), problem.is_none())
            );
        }
    }
}
