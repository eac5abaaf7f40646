//! Queries DNS block lists about a client, and probes their test entries (RFC 5782).
//!
//! Invariants
//! - Only an answer code that the site has configured is a hit.
//! - A hit counts only if the list also reports 127.0.0.1 as not listed. Hence a list that starts to list every address blocks
//!   nobody, even before its next probe.
//! - Private addresses are never sent to a list.

use std::net::{IpAddr, Ipv4Addr};

use cluster_config::BlockList;
use cluster_config::sending::is_private;
use futures::future::{BoxFuture, join_all};
use hickory_proto::rr::Name;
use net::resolver::name_to_string;
use node_base::worker::Worker;
use tokio::time::sleep;

use super::Senders;
use super::limits::{BLOCK_LIST_PROBE_INTERVAL, BLOCK_LIST_RETRY_INTERVAL, CLIENT_CHECK_TIMEOUT};
use super::lookups::{LookupFailed, Lookups};

/// The test entries of section 5.
const ALWAYS_LISTED: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 2);
const NEVER_LISTED: Ipv4Addr = Ipv4Addr::LOCALHOST;

/// The response of a block list for a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Listing {
    Miss,
    Hit(IpAddr),
    /// An answer code that is not a configured hit, or `None` if the query failed.
    Error(Option<IpAddr>),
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

pub(super) async fn listing(lookups: Lookups<'_>, list: &BlockList, client: IpAddr) -> Listing {
    let is_link_local = match client {
        IpAddr::V4(client) => client.is_link_local(),
        IpAddr::V6(client) => client.is_unicast_link_local(),
    };
    if is_private(client) || is_link_local {
        return Listing::Miss;
    }
    let Ok(codes) = codes(lookups, list, client).await else {
        return Listing::Error(None);
    };
    // Lists answer 127.0.0.1 to refuse a query.
    let is_hit = |code: &&IpAddr| list.hits.contains(**code) && **code != NEVER_LISTED;
    let Some(hit) = codes.iter().find(is_hit) else {
        return codes.first().map_or(Listing::Miss, |code| Listing::Error(Some(*code)));
    };
    match self::codes(lookups, list, NEVER_LISTED.into()).await.as_deref() {
        Ok([]) => Listing::Hit(*hit),
        Ok(_) => Listing::Error(Some(*hit)),
        Err(LookupFailed) => Listing::Error(None),
    }
}

/// Returns the answer codes of the list for an address (sections 2.1 and 2.4).
async fn codes(lookups: Lookups<'_>, list: &BlockList, address: IpAddr) -> Result<Vec<IpAddr>, LookupFailed> {
    let reverse_name = name_to_string(&Name::from(address));
    let digits = reverse_name
        .trim_end_matches("in-addr.arpa")
        .trim_end_matches("ip6.arpa");
    lookups.addresses(&format!("{digits}{}", list.zone), false).await
}

/// Probes the test entries of a list. Returns the problem, if any, as a phrase that follows the name of the list.
async fn probe(lookups: Lookups<'_>, list: &BlockList) -> Result<Option<String>, LookupFailed> {
    if let Some(code) = codes(lookups, list, NEVER_LISTED.into()).await?.first() {
        return Ok(Some(format!(
            "answers {code} for {NEVER_LISTED}, which no list may have: its hits are ignored"
        )));
    }
    // A list of IPv6 addresses has only the IPv4-mapped test entry.
    for entry in [IpAddr::V4(ALWAYS_LISTED), IpAddr::V6(ALWAYS_LISTED.to_ipv6_mapped())] {
        if !codes(lookups, list, entry).await?.is_empty() {
            return Ok(None);
        }
    }
    Ok(Some(format!(
        "lacks the test entry {ALWAYS_LISTED}: check its zone, and whether it serves your resolver"
    )))
}

/// Probes each block list, so that `holdfast status` can report a broken list.
pub struct BlockListProbe(pub Senders);

impl Worker for BlockListProbe {
    const NAME: &'static str = "block-list-probe";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            join_all((0..self.0.0.lists.len()).map(|index| self.watch(index))).await;
        })
    }
}

impl BlockListProbe {
    async fn watch(&self, index: usize) {
        let site = &*self.0.0;
        loop {
            let probe_result = probe(Lookups::new(&*site.dns, CLIENT_CHECK_TIMEOUT), &site.lists[index]).await;
            let fault =
                probe_result.unwrap_or_else(|LookupFailed| Some("gives no answer for its test entries".to_owned()));
            let delay = match fault {
                Some(_) => BLOCK_LIST_RETRY_INTERVAL,
                None => BLOCK_LIST_PROBE_INTERVAL,
            };
            site.health.record_probe(index, fault);
            sleep(delay).await;
        }
    }
}
