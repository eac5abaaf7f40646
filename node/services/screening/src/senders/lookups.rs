//! The DNS queries of one check, under one deadline.
//!
//! Invariant: each check has a deadline of its own. So the slow name servers of a forger cannot use up the time in which we
//! find the policy of the forged domain.

use std::net::IpAddr;
use std::time::Duration;

use futures::future::BoxFuture;
use hickory_proto::rr::{Name, RData, RecordType};
use net::resolver::{Answer, NoAnswer, Resolver, text_of};
use tokio::time::{Instant, timeout_at};

/// The source of DNS answers: the resolver, or a test zone.
pub(super) trait Dns: Send + Sync {
    fn answer<'a>(&'a self, name: &'a str, kind: RecordType) -> BoxFuture<'a, Result<Answer, NoAnswer>>;
}

impl Dns for Resolver {
    fn answer<'a>(&'a self, name: &'a str, kind: RecordType) -> BoxFuture<'a, Result<Answer, NoAnswer>> {
        Box::pin(self.ask(name, kind))
    }
}

/// The DNS query failed or timed out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Unknown;

/// A DNS handle with the deadline of one check.
#[derive(Clone, Copy)]
pub(super) struct Lookups<'a> {
    dns: &'a dyn Dns,
    deadline: Instant,
}

impl<'a> Lookups<'a> {
    pub(super) fn new(dns: &'a dyn Dns, within: Duration) -> Self {
        let deadline = Instant::now() + within;
        Self { dns, deadline }
    }

    pub(super) async fn ask(self, name: &str, kind: RecordType) -> Result<Answer, Unknown> {
        if Instant::now() >= self.deadline {
            return Err(Unknown);
        }
        let answer = timeout_at(self.deadline, self.dns.answer(name, kind)).await;
        let answer = answer.map_err(|_| Unknown)?;
        answer.map_err(|error| {
            tracing::debug!(%error, "a DNS query for a sender check failed");
            Unknown
        })
    }

    pub(super) async fn texts(self, name: &str) -> Result<Vec<String>, Unknown> {
        Ok(self.ask(name, RecordType::TXT).await?.texts().collect())
    }

    /// The A records of `name`, or its AAAA records.
    pub(super) async fn addresses(self, name: &str, is_ipv6: bool) -> Result<Vec<IpAddr>, Unknown> {
        let kind = if is_ipv6 { RecordType::AAAA } else { RecordType::A };
        Ok(self.ask(name, kind).await?.addresses().collect())
    }

    /// The hosts that the MX records of `name` give.
    pub(super) async fn exchanges(self, name: &str) -> Result<Vec<String>, Unknown> {
        Ok(hosts(&self.ask(name, RecordType::MX).await?))
    }

    /// Returns the names in the PTR records of `client`. The owner of an address can claim any name.
    pub(super) async fn claimed_names(self, client: IpAddr) -> Result<Vec<String>, Unknown> {
        Ok(hosts(&self.ask(&text_of(&Name::from(client)), RecordType::PTR).await?))
    }

    /// Whether `client` is among the addresses of `name`.
    pub(super) async fn leads_to(self, name: &str, client: IpAddr) -> Result<bool, Unknown> {
        Ok(self.addresses(name, client.is_ipv6()).await?.contains(&client))
    }
}

fn hosts(answer: &Answer) -> Vec<String> {
    let host = |record: &RData| match record {
        RData::MX(record) => Some(text_of(&record.exchange)),
        RData::PTR(name) => Some(text_of(name)),
        _ => None,
    };
    answer.records.iter().filter_map(host).collect()
}

/// Whether `name` is `domain`, or below it. Both are in lower case, without a final dot.
pub(super) fn is_within(name: &str, domain: &str) -> bool {
    let before = name.strip_suffix(domain);
    before.is_some_and(|before| before.is_empty() || before.ends_with('.'))
}
