//! DNS checks of the connecting client: SPF, its PTR record, its HELO name, and block lists.

use std::net::IpAddr;

use cluster_config::BlockList;
use futures::future::{join_all, join4};
use mail_model::{Domain, Host, ReversePath};
use tokio::sync::oneshot;

use super::block_list::{Listing, listing};
use super::limits::PTR_NAMES_MAX;
use super::lookups::{LookupFailed, Lookups};
use super::outcome::{CheckResult, Outcome};
use super::spf;

/// The check results for one client and sender.
#[derive(Clone, Debug)]
pub(super) struct ClientChecks {
    pub(super) address: IpAddr,
    pub(super) spf: CheckResult,
    pub(super) spf_identity: SpfIdentity,
    /// Whether a name in the client's PTR records resolves back to its address (RFC 8601 section 3).
    pub(super) ptr: Outcome,
    /// Whether the client's HELO name resolves to its address.
    pub(super) helo: Outcome,
    /// The result from each block list, in the order of the cluster file.
    pub(super) listings: Vec<Listing>,
}

/// The domain that SPF has checked. `None` for an address literal, and for a HELO argument that is not a domain name.
#[derive(Clone, Debug)]
pub(super) enum SpfIdentity {
    MailFrom(Option<Domain>),
    /// For mail from `<>`.
    Hello(Option<Domain>),
}

impl ClientChecks {
    /// Runs all checks. Sends the confirmed name of the client to `name_tx` as soon as the name is known.
    pub(super) async fn check(
        lookups: Lookups<'_>,
        lists: &[BlockList],
        address: IpAddr,
        hello: &str,
        sender: &ReversePath,
        name_tx: oneshot::Sender<Option<Domain>>,
    ) -> Self {
        let address = address.to_canonical();
        let hello_name = Domain::new(hello).ok().filter(|name| name.as_str().contains('.'));
        let (local, spf_of) = match sender {
            ReversePath::Null => ("postmaster", SpfIdentity::Hello(hello_name.clone())),
            ReversePath::Mailbox(sender) => match sender.host() {
                Host::Domain(domain) => (sender.local(), SpfIdentity::MailFrom(Some(domain.clone()))),
                Host::Literal(_) => (sender.local(), SpfIdentity::MailFrom(None)),
            },
        };
        let spf = async {
            match spf_of.domain() {
                Some(domain) => {
                    let (client, domain) = (address, domain.as_str());
                    spf::check(
                        lookups,
                        ::spf::Sender {
                            client,
                            hello,
                            local,
                            domain,
                        },
                    )
                    .await
                }
                None => Outcome::None.into(),
            }
        };
        let hello = async {
            match &hello_name {
                Some(name) => outcome_of(lookups.resolves_to(name.as_str(), address).await),
                None => Outcome::Fail,
            }
        };
        let ptr = async {
            let (outcome, name) = ptr(lookups, address).await;
            // The receiver is gone if the message has been aborted.
            let _ = name_tx.send(name);
            outcome
        };
        let listings = join_all(lists.iter().map(|list| listing(lookups, list, address)));
        let (spf, ptr, hello, listings) = join4(spf, ptr, hello, listings).await;
        Self {
            address,
            spf,
            spf_identity: spf_of,
            ptr,
            helo: hello,
            listings,
        }
    }

    /// Whether the DNS has responded, and neither PTR nor HELO yields a name that resolves to the client.
    pub(super) fn is_nameless(&self) -> bool {
        matches!(self.ptr, Outcome::Fail | Outcome::PermError) && self.helo == Outcome::Fail
    }
}

impl SpfIdentity {
    pub(super) fn domain(&self) -> Option<&Domain> {
        let (Self::MailFrom(domain) | Self::Hello(domain)) = self;
        domain.as_ref()
    }
}

fn outcome_of(resolves_back: Result<bool, LookupFailed>) -> Outcome {
    match resolves_back {
        Ok(true) => Outcome::Pass,
        Ok(false) => Outcome::Fail,
        Err(LookupFailed) => Outcome::TempError,
    }
}

/// Checks the PTR records. Returns the outcome, and the name that resolves back to the address if that name is a valid host name.
async fn ptr(lookups: Lookups<'_>, address: IpAddr) -> (Outcome, Option<Domain>) {
    let Ok(names) = lookups.claimed_names(address).await else {
        return (Outcome::TempError, None);
    };
    // This is RFC 8601's result for an address without a PTR record.
    let mut outcome = Outcome::PermError;
    for name in names.iter().take(PTR_NAMES_MAX) {
        match outcome_of(lookups.resolves_to(name, address).await) {
            Outcome::Pass => return (Outcome::Pass, Domain::new(name).ok()),
            other if outcome != Outcome::TempError => outcome = other,
            _ => {}
        }
    }
    (outcome, None)
}
