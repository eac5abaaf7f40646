//! What the DNS says of the host that hands a message over: SPF, its PTR record, the name in its HELO, and block lists.
//!
//! Invariant: only an answer that the site has named is a hit. A list that refuses our resolver, or whose domain now answers
//! every question, has an error and blocks nobody.

use std::net::{IpAddr, Ipv4Addr};

use cluster_config::BlockList;
use futures::future::{join_all, join4};
use hickory_proto::rr::{Name, RecordType};
use mail_model::{Domain, Host, ReversePath};

use super::limits::PTR_NAMES_MAX;
use super::lookups::{Lookups, Unknown};
use super::outcome::{Checked, Outcome};
use super::spf;
use crate::resolver::text_of;

/// The results for one client and sender.
#[derive(Clone, Debug)]
pub(super) struct Client {
    pub(super) address: IpAddr,
    pub(super) spf: Checked,
    pub(super) spf_of: SpfIdentity,
    /// Whether a name in its PTR records leads back to it (RFC 8601 section 3).
    pub(super) ptr: Outcome,
    /// Whether the name in its HELO leads to it.
    pub(super) hello: Outcome,
    /// For each block list, in the order of the cluster file.
    pub(super) listings: Vec<Listing>,
}

/// The domain that SPF has checked. `None` for an address literal, and for a HELO that is no name.
#[derive(Clone, Debug)]
pub(super) enum SpfIdentity {
    MailFrom(Option<Domain>),
    /// For mail from `<>`.
    Hello(Option<Domain>),
}

/// What a block list says of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Listing {
    Miss,
    Hit(IpAddr),
    /// An answer that is no hit, or none at all.
    Error(Option<IpAddr>),
}

impl Client {
    pub(super) async fn check(
        lookups: Lookups<'_>,
        lists: &[BlockList],
        address: IpAddr,
        hello: &str,
        sender: &ReversePath,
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
                Some(domain) => spf::check(lookups, address, hello, local, domain).await,
                None => Outcome::None.into(),
            }
        };
        let hello = async {
            match &hello_name {
                Some(name) => outcome_of(lookups.leads_to(name.as_str(), address).await),
                None => Outcome::Fail,
            }
        };
        let listings = join_all(lists.iter().map(|list| listing(lookups, list, address)));
        let (spf, ptr, hello, listings) = join4(spf, ptr(lookups, address), hello, listings).await;
        Self {
            address,
            spf,
            spf_of,
            ptr,
            hello,
            listings,
        }
    }

    /// Whether the DNS has answered, and neither PTR nor HELO gives a name that leads to the client.
    pub(super) fn is_nameless(&self) -> bool {
        matches!(self.ptr, Outcome::Fail | Outcome::PermError) && self.hello == Outcome::Fail
    }
}

impl SpfIdentity {
    pub(super) fn domain(&self) -> Option<&Domain> {
        let (Self::MailFrom(domain) | Self::Hello(domain)) = self;
        domain.as_ref()
    }
}

impl Listing {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Miss => "miss",
            Self::Hit(_) => "hit",
            Self::Error(_) => "error",
        }
    }
}

fn outcome_of(leads_back: Result<bool, Unknown>) -> Outcome {
    match leads_back {
        Ok(true) => Outcome::Pass,
        Ok(false) => Outcome::Fail,
        Err(Unknown) => Outcome::TempError,
    }
}

async fn ptr(lookups: Lookups<'_>, address: IpAddr) -> Outcome {
    let Ok(names) = lookups.claimed_names(address).await else {
        return Outcome::TempError;
    };
    // So RFC 8601 calls an address without a PTR record.
    let mut outcome = Outcome::PermError;
    for name in names.iter().take(PTR_NAMES_MAX) {
        match outcome_of(lookups.leads_to(name, address).await) {
            Outcome::Pass => return Outcome::Pass,
            other if outcome != Outcome::TempError => outcome = other,
            _ => {}
        }
    }
    outcome
}

/// RFC 5782 sections 2.1 and 2.4.
async fn listing(lookups: Lookups<'_>, list: &BlockList, address: IpAddr) -> Listing {
    let reverse = text_of(&Name::from(address));
    let digits = reverse.trim_end_matches("in-addr.arpa").trim_end_matches("ip6.arpa");
    let Ok(answer) = lookups.ask(&format!("{digits}{}", list.zone), RecordType::A).await else {
        return Listing::Error(None);
    };
    // With 127.0.0.1 lists say that they refuse the question, and parked domains answer anything.
    let is_hit = |code: &IpAddr| list.hits.contains(*code) && *code != Ipv4Addr::LOCALHOST;
    match (answer.addresses().find(is_hit), answer.addresses().next()) {
        (Some(code), _) => Listing::Hit(code),
        (None, Some(code)) => Listing::Error(Some(code)),
        (None, None) => Listing::Miss,
    }
}
