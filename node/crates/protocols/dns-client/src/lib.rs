//! DNS client for the node and the command-line tool. It has no cache and no search list, and does no DNSSEC validation itself.
//!
//! `exchange` talks to one server, and `usable` decides whether a response answers the query. Hickory's server pool is not used,
//! because it ends a lookup at the first REFUSED and drops the flags of an empty response.
//!
//! Invariants
//! - A server's failure is reported only if no other server answers.
//! - An empty response counts as a negative answer only if the responding server is recursive or authoritative for the zone.

mod exchange;
pub mod limits;
mod name;
mod usable;

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use futures::future::{BoxFuture, WeakShared};
use futures::stream::FuturesUnordered;
use futures::{FutureExt, StreamExt};
use hickory_resolver::proto::op::{DnsRequest, DnsRequestOptions, DnsResponse, Query, ResponseCode};
use parking_lot::{Mutex, MutexGuard};
use tokio::time::{Instant, timeout_at};

use self::limits::{DNS_NEXT_SERVER_DELAY, DNS_SERVER_CONCURRENCY};
pub use self::name::{name_to_string, parse_name};

/// The transport used to reach a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transport {
    /// UDP, and TCP if the response is truncated.
    Any,
    /// Only UDP.
    Udp,
    /// Only TCP.
    Tcp,
}

/// The servers that a client queries, and its options.
#[derive(Clone, Debug)]
pub struct Config {
    /// The servers, in the order in which they are queried.
    pub servers: Vec<SocketAddr>,
    /// The transport for all servers.
    pub transport: Transport,
    /// False to query authoritative servers, which answer from their own zones.
    pub is_recursive: bool,
    /// Whether to ask for the AD bit (RFC 6840 section 5.7).
    pub wants_authentic_data: bool,
    /// Total timeout for one query, across all servers.
    pub timeout: Duration,
}

/// Why a query failed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Failure {
    /// No response came in time.
    #[error("there is no answer")]
    Timeout,
    /// A network or protocol error.
    #[error("there is no answer: {0}")]
    Transport(String),
    /// The response has an error code.
    #[error("the answer is \"{0}\"")]
    Code(ResponseCode),
    /// The response is a referral.
    #[error("the server only refers to other servers")]
    Referral,
    /// The response has no matching records, and its server is neither recursive nor authoritative.
    #[error("the server does not recurse, and does not have the zone")]
    Lame,
}

type Outcome = Result<DnsResponse, Failure>;

/// A question, and whether DNSSEC checks are disabled for it.
type Question = (Query, bool);

/// A DNS client for a fixed list of servers. Cheap to clone.
#[derive(Clone)]
pub struct Client(Arc<Inner>);

struct Inner {
    config: Config,
    /// Callers with the same query share one exchange, because a burst of mail from one sender looks up the same few names.
    in_flight: Mutex<HashMap<Question, WeakShared<BoxFuture<'static, Outcome>>>>,
}

impl Client {
    /// Creates a client without opening a socket.
    #[must_use]
    pub fn new(config: Config) -> Self {
        let in_flight = Mutex::default();
        Self(Arc::new(Inner { config, in_flight }))
    }

    /// The number of different queries that wait for a response.
    #[must_use]
    pub fn queries_in_flight(&self) -> usize {
        self.0.in_flight.lock().len()
    }

    /// Returns the first response that has the records or is a reliable negative answer. Cancel safe.
    ///
    /// # Errors
    /// Fails if no server gives such a response. SERVFAIL takes precedence over other failures, since it may indicate bogus
    /// records.
    pub async fn query(&self, query: &Query, is_checking_disabled: bool) -> Result<DnsResponse, Failure> {
        let question = (query.clone(), is_checking_disabled);
        let shared = {
            let mut in_flight = self.0.in_flight();
            let existing = in_flight.get(&question).and_then(WeakShared::upgrade);
            existing.unwrap_or_else(|| {
                let in_flight_query = InFlightQuery(self.0.clone(), question.clone());
                let shared = async move { in_flight_query.run().await }.boxed().shared();
                in_flight.extend(shared.downgrade().map(|weak| (question, weak)));
                shared
            })
        };
        shared.await
    }
}

impl Inner {
    fn in_flight(&self) -> MutexGuard<'_, HashMap<Question, WeakShared<BoxFuture<'static, Outcome>>>> {
        self.in_flight.lock()
    }
}

/// A query in flight. It is removed from the table when it is answered, or when its last caller is cancelled.
struct InFlightQuery(Arc<Inner>, Question);

impl InFlightQuery {
    /// Queries the first servers concurrently, then one more server after each failure and after each [`DNS_NEXT_SERVER_DELAY`].
    async fn run(&self) -> Outcome {
        let config = &self.0.config;
        let deadline = Instant::now() + config.timeout;
        let (mut remaining_servers, mut exchanges) = (config.servers.iter().copied(), FuturesUnordered::new());
        for server in remaining_servers.by_ref().take(DNS_SERVER_CONCURRENCY) {
            exchanges.push(self.query_server(server));
        }
        let mut failure = Failure::Timeout;
        while Instant::now() < deadline {
            match timeout_at(deadline.min(Instant::now() + DNS_NEXT_SERVER_DELAY), exchanges.next()).await {
                Ok(Some(Ok(response))) => return Ok(response),
                Ok(Some(Err(Failure::Timeout))) | Err(_) => {}
                Ok(Some(Err(_))) if failure == Failure::Code(ResponseCode::ServFail) => {}
                Ok(Some(Err(other))) => failure = other,
                Ok(None) => break,
            }
            if let Some(server) = remaining_servers.next() {
                exchanges.push(self.query_server(server));
            }
        }
        Err(failure)
    }

    async fn query_server(&self, server: SocketAddr) -> Outcome {
        let (config, (query, is_checking_disabled)) = (&self.0.config, &self.1);
        let mut options = DnsRequestOptions::default();
        options.recursion_desired = config.is_recursive;
        let mut request = DnsRequest::from_query(query.clone(), options);
        request.metadata.authentic_data = config.wants_authentic_data;
        request.metadata.checking_disabled = *is_checking_disabled;
        let response = exchange::exchange(server, request, config).await?;
        usable::check(&response, query, config.is_recursive).map(|()| response)
    }
}

impl Drop for InFlightQuery {
    fn drop(&mut self) {
        self.0.in_flight().remove(&self.1);
    }
}
