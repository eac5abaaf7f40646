//! Evaluates an SPF record as a receiver would, and turns the result into a finding.

use std::net::{IpAddr, Ipv4Addr};

use cluster_config::sending::Sender;
use hickory_resolver::proto::rr::RecordType;
use spf::{Error, Qualifier};

use super::{Checker, Problem, Verdict};
use crate::dns::resolver::Dns;
use crate::dns::{Data, reverse_name};

/// A documentation address that no site has (RFC 5737).
const UNRELATED_ADDRESS: IpAddr = IpAddr::V4(Ipv4Addr::new(203, 0, 113, 254));

/// The result of an SPF record for a client.
pub(super) enum Decision {
    NoRecord,
    Allowed,
    /// The client is not allowed. Contains the matching term, if there is one.
    NotAllowed(Option<String>),
}

/// Evaluates the record of `name` for a sender. `None` stands for an unrelated host.
pub(super) async fn evaluate(
    checker: &Checker<'_, impl Dns>,
    name: &str,
    sender: Option<&Sender>,
) -> Result<Decision, Problem> {
    let spf_sender = spf::Sender {
        client: sender.map_or(UNRELATED_ADDRESS, |sender| sender.public),
        hello: sender.map_or("stranger.invalid", |sender| sender.helo.as_str()),
        local: "postmaster",
        domain: name,
    };
    match spf::check(checker, spf_sender).await {
        Ok(None) => Ok(Decision::NoRecord),
        Ok(Some(spf::Decision {
            depends_on_local_part: true,
            ..
        }))
        | Err(Error::Permanent {
            depends_on_local_part: true,
            ..
        }) => Err(Verdict::Note.problem(
            "it depends on the local part of the sender",
            "this check cannot try each address: send a message, and read the receiver's Authentication-Results",
        )),
        Ok(Some(decision)) if decision.qualifier == Qualifier::Pass => Ok(Decision::Allowed),
        Ok(Some(decision)) => Ok(Decision::NotAllowed(decision.term)),
        Err(Error::Temporary(problem)) => Err(problem),
        Err(Error::Permanent { invalid, .. }) => Err(Verdict::Wrong.problem(
            invalid.to_string(),
            "receivers treat that as a permanent error, and many refuse the mail",
        )),
    }
}

impl<D: Dns> spf::Dns for Checker<'_, D> {
    type Error = Problem;

    async fn txt_records(&self, name: &str) -> Result<Vec<String>, Problem> {
        Checker::txt_strings(self, name).await
    }

    async fn addresses(&self, name: &str, is_ipv6: bool) -> Result<Vec<IpAddr>, Problem> {
        let kind = if is_ipv6 { RecordType::AAAA } else { RecordType::A };
        Ok(self
            .resolve(name, kind)
            .await?
            .iter()
            .filter_map(Data::address)
            .collect())
    }

    async fn mx_hosts(&self, name: &str) -> Result<Vec<String>, Problem> {
        self.resolve(name, RecordType::MX).await.map(host_names)
    }

    async fn ptr_names(&self, address: IpAddr) -> Result<Vec<String>, Problem> {
        self.resolve(&reverse_name(address), RecordType::PTR)
            .await
            .map(host_names)
    }
}

/// The names in MX and PTR records.
fn host_names(records: Vec<Data>) -> Vec<String> {
    let host = |data| match data {
        Data::Mx(_, host) | Data::Ptr(host) => Some(host),
        _ => None,
    };
    records.into_iter().filter_map(host).collect()
}
