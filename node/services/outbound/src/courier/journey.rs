//! One delivery attempt for one message: tries its hosts in order until each recipient has a final result, or a limit is reached.
//!
//! Invariants
//! - A recipient that a server has accepted, or may have accepted, is not offered to another server.
//! - A message returns to the queue as untried only if no recipient has a final result.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::net::{IpAddr, SocketAddr};
use std::ops::ControlFlow::{self, Break, Continue};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use cluster_config::{Listener, Smarthost, SmarthostTls};
use futures::future::join_all;
use mail_model::{Domain, Host, StatusCode};
use metrics::counter;
use rand::seq::SliceRandom;
use smtp_wire::client::{Envelope, Failure, Outcome};
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until, timeout_at};

use super::Inner;
use super::connection::{Connection, ConnectionParams, Opening, Way, has_ended};
use super::limits::{ADDRESSES_TRIED_MAX, PUT_OFF_MIN, SERVERS_TRIED_MAX};
use super::routes::Exchanger;
use super::scheduler::{Denied, Lease, Share};
use super::tls::TlsRequirement;
use super::trouble::{ConnectionError, lacking, ours, refused, theirs};
use crate::parcel::{Attempt, ClaimedMessage, NotTried, Protection, Remote, Verdict};

struct DeliveryAttempt<'a> {
    courier: &'a Inner,
    parcel: &'a ClaimedMessage,
    /// The most informative result so far, for each recipient.
    attempts: Vec<Option<Attempt>>,
    /// The recipients to offer to the next server.
    open: Vec<usize>,
    /// The last MX host that can never take mail. It fails the recipients only if no other host has left an answer.
    dead_end: Option<Attempt>,
    addresses_tried: usize,
    servers_tried: usize,
    /// The retry delay, if the next host cannot be tried now.
    put_off: Option<Duration>,
    /// Whether a transaction is open. Its outcome is worth waiting for after the claim has ended.
    is_talking: &'a AtomicBool,
}

/// One address of one host.
struct Endpoint<'a> {
    address: SocketAddr,
    terms: ConnectionParams,
    helo: &'a Domain,
    smarthost: Option<&'a Smarthost>,
}

/// The result of using one connection.
enum SessionResult {
    /// The server has answered for some recipient, or may have the message.
    Answered,
    /// It ended before that.
    CutOff(Failure),
}

/// Returns one attempt for each recipient.
pub(super) async fn attempt_delivery(courier: &Inner, parcel: &ClaimedMessage) -> Result<Vec<Attempt>, NotTried> {
    let is_talking = AtomicBool::new(false);
    let mut journey = DeliveryAttempt {
        courier,
        parcel,
        attempts: vec![None; parcel.recipients.len()],
        open: (0..parcel.recipients.len()).collect(),
        dead_end: None,
        addresses_tried: 0,
        servers_tried: 0,
        put_off: None,
        is_talking: &is_talking,
    };
    let given_up = async {
        end_of(parcel.claim.clone()).await;
        if is_talking.load(Ordering::Relaxed) {
            std::future::pending::<()>().await;
        }
    };
    tokio::select! {
        biased;
        _ = journey.run() => {}
        () = given_up => {}
    }
    journey.report()
}

async fn end_of(mut claim: watch::Receiver<Instant>) {
    while !has_ended(&claim) {
        let end = *claim.borrow_and_update();
        if let Ok(Err(_)) = timeout_at(end, claim.changed()).await {
            sleep_until(end).await;
        }
    }
}

impl<'a> DeliveryAttempt<'a> {
    async fn run(&mut self) -> ControlFlow<()> {
        let smarthosts = Vec::from_iter(self.courier.config.smarthosts_for(&self.parcel.host));
        match smarthosts.is_empty() {
            true => self.by_mx().await,
            false => self.by_smarthosts(smarthosts).await,
        }
    }

    fn report(self) -> Result<Vec<Attempt>, NotTried> {
        let has_lasting = self
            .attempts
            .iter()
            .flatten()
            .any(|attempt| attempt.verdict != Verdict::Deferred);
        let put_off = self.put_off.or(has_ended(&self.parcel.claim).then_some(PUT_OFF_MIN));
        if let Some(retry_after) = put_off.filter(|_| !has_lasting && self.servers_tried == 0) {
            return Err(NotTried { retry_after });
        }
        let unasked = || ours(StatusCode(4, 4, 2), "the connection ended before this recipient");
        Ok(self
            .attempts
            .into_iter()
            .map(|attempt| attempt.unwrap_or_else(unasked))
            .collect())
    }

    async fn by_smarthosts(&mut self, smarthosts: Vec<&'a Smarthost>) -> ControlFlow<()> {
        let Inner {
            config,
            routes,
            service_name,
            ..
        } = self.courier;
        for smarthost in smarthosts {
            let addresses = match &smarthost.host {
                Host::Literal(address) => Ok(vec![*address]),
                Host::Domain(name) => routes.smarthost(name).await,
            };
            let place = config.smarthosts.iter().take_while(|other| *other != smarthost).count();
            for address in addresses
                .map_err(|attempt| self.record_for_all(&attempt))
                .unwrap_or_default()
            {
                let demand = match smarthost.tls {
                    SmarthostTls::Starttls | SmarthostTls::Implicit => TlsRequirement::Verified,
                    SmarthostTls::Optional => TlsRequirement::Opportunistic,
                };
                let (name, way) = (smarthost.name(), Way::Smarthost(place));
                let stop = Endpoint {
                    address: SocketAddr::new(address, smarthost.port),
                    terms: ConnectionParams { name, demand, way },
                    helo: service_name,
                    smarthost: Some(smarthost),
                };
                self.visit(&stop).await?;
            }
        }
        Continue(())
    }

    async fn by_mx(&mut self) -> ControlFlow<()> {
        let routes = &self.courier.routes;
        let domain = match &self.parcel.host {
            Host::Domain(domain) => domain,
            Host::Literal(address) => {
                let host = routes.literal(*address);
                return match host.is_ourselves || host.is_loopback {
                    true => self.end_with(&self.looping()),
                    false => {
                        self.visit_host(&address.to_string(), &host, TlsRequirement::Opportunistic, true)
                            .await
                    }
                };
            }
        };
        let route = match routes.of(domain).await {
            Ok(route) => route,
            Err(attempt) => return self.end_with(&attempt),
        };
        for (rank, equals) in route.hosts.chunk_by(|one, next| one.0 == next.0).enumerate() {
            let look_ups = equals
                .iter()
                .map(async |(_, name)| (name, routes.exchanger(name).await));
            let mut hosts = join_all(look_ups).await;
            // RFC 5321 5.1: only hosts that are preferred to ourselves bring the message nearer.
            if hosts
                .iter()
                .any(|(_, host)| host.as_ref().is_ok_and(|host| host.is_ourselves))
            {
                if rank == 0 {
                    return self.end_with(&self.looping());
                }
                break;
            }
            hosts.shuffle(&mut rand::rng());
            for (name, host) in hosts {
                match host.and_then(|host| Ok((route.demand(name, &host)?, host))) {
                    Ok((demand, host)) => self.visit_host(name.as_str(), &host, demand, route.is_implicit).await?,
                    Err(attempt) => self.record_for_all(&attempt),
                }
            }
        }
        if let Some(dead_end) = self.dead_end.take() {
            for attempt in &mut self.attempts {
                attempt.get_or_insert_with(|| dead_end.clone());
            }
        }
        Continue(())
    }

    /// `is_only` means that the domain has no MX record and is its own mail host.
    async fn visit_host(
        &mut self,
        name: &str,
        host: &Exchanger,
        demand: TlsRequirement,
        is_only: bool,
    ) -> ControlFlow<()> {
        if host.is_loopback {
            let words = format!("the mail server {name} has only a loopback or unspecified address");
            self.dead_end = Some(ours(StatusCode(5, 4, 6), words));
            return Continue(());
        }
        if host.addresses.is_empty() {
            self.record_for_all(&match is_only {
                true => ours(
                    StatusCode(5, 1, 2),
                    format!("{name} has neither an MX record nor a usable address"),
                ),
                false => ours(StatusCode(4, 4, 4), format!("the MX host {name} has no usable address")),
            });
            return Continue(());
        }
        let sources = self.courier.fitness.addresses();
        let Some(helo) = self.courier.helo.as_ref().filter(|_| !sources.is_empty()) else {
            self.put_off = Some(PUT_OFF_MIN);
            return Break(());
        };
        for address in &host.addresses {
            let Some(source) = source_for(&self.parcel.host, *address, &sources) else {
                let words = format!("{name} is at {address}, and this node has no sender address of that family");
                self.record_for_all(&ours(StatusCode(4, 4, 4), words));
                continue;
            };
            let (name, demand, way) = (name.to_owned(), demand.clone(), Way::From(source));
            let stop = Endpoint {
                address: SocketAddr::new(*address, Listener::Smtp.standard_port()),
                terms: ConnectionParams { name, demand, way },
                helo,
                smarthost: None,
            };
            self.visit(&stop).await?;
        }
        Continue(())
    }

    async fn visit(&mut self, stop: &Endpoint<'_>) -> ControlFlow<()> {
        let courier = self.courier;
        let share = Share {
            connections: stop
                .smarthost
                .map_or(courier.mx_connections, |_| courier.smarthost_connections),
            is_for_all: stop.smarthost.is_some_and(|smarthost| smarthost.domains.is_empty()),
        };
        loop {
            match courier.scheduler.lease(stop.address, &stop.terms, share).await {
                Ok(_) if has_ended(&self.parcel.claim) => return Break(()),
                // Boxed, so that the futures of thousands of waiting messages stay small.
                Ok(lease) => {
                    if Box::pin(self.use_lease(stop, lease)).await.is_break() {
                        break;
                    }
                }
                Err(Denied::Resting(trouble)) => {
                    self.record_open_failure(stop, trouble);
                    return Continue(());
                }
                Err(Denied::Busy(retry_after)) => {
                    self.put_off = Some(retry_after);
                    return Break(());
                }
            }
        }
        self.addresses_tried += 1;
        let is_spent = self.addresses_tried == ADDRESSES_TRIED_MAX || self.servers_tried == SERVERS_TRIED_MAX;
        if is_spent || self.open.is_empty() || has_ended(&self.parcel.claim) {
            Break(())
        } else {
            Continue(())
        }
    }

    /// Returns `Continue` if the message should wait for another connection to the same host.
    async fn use_lease(&mut self, stop: &Endpoint<'_>, mut lease: Lease<'_, Connection>) -> ControlFlow<()> {
        let mut reused = lease.reuse(|connection| connection.meets(&stop.terms));
        reused.take_if(|connection| !connection.is_quiet());
        loop {
            let is_reused = reused.is_some();
            let mut connection = match reused.take() {
                Some(connection) => connection,
                None => match self.open(stop, &mut lease).await {
                    Ok(connection) => connection,
                    Err(trouble) => {
                        if lease.failed(&trouble) {
                            return Continue(());
                        }
                        self.record_open_failure(stop, trouble);
                        return Break(());
                    }
                },
            };
            self.is_talking.store(true, Ordering::Relaxed);
            let talk = self.talk(stop, &mut connection, &mut lease).await;
            self.is_talking.store(false, Ordering::Relaxed);
            match talk {
                SessionResult::CutOff(_) if has_ended(&self.parcel.claim) => return Break(()),
                // Servers close connections that have been open for long, or have carried much.
                SessionResult::CutOff(_) if is_reused => continue,
                SessionResult::CutOff(failure) => {
                    let is_sent_away = matches!(failure, Failure::Refused(_));
                    let trouble = ConnectionError::from(failure);
                    self.record_for_all(&stop.at(trouble.attempt.clone(), connection.protection()));
                    // Any other end may be the fault of this one message.
                    if is_sent_away {
                        lease.failed(&trouble);
                    }
                }
                SessionResult::Answered if connection.is_reusable() => lease.keep(connection),
                SessionResult::Answered => {}
            }
            self.servers_tried += 1;
            return Break(());
        }
    }

    async fn open(
        &self,
        stop: &Endpoint<'_>,
        lease: &mut Lease<'_, Connection>,
    ) -> Result<Connection, ConnectionError> {
        let opening = Opening {
            address: stop.address,
            terms: &stop.terms,
            helo: stop.helo,
            smarthost: stop.smarthost,
            tls: &self.courier.tls,
            tokens: &self.courier.tokens,
        };
        let opened = Box::pin(opening.open(&mut lease.turn)).await;
        match &opened {
            Ok(connection) => {
                lease.opened();
                counter!("holdfast_outbound_connections_total", "protection" => connection.protection().name())
            }
            Err(trouble) => counter!("holdfast_outbound_connection_failures_total", "cause" => trouble.cause.name()),
        }
        .increment(1);
        opened
    }

    /// Offers the message for all pending recipients, in as many transactions as the server wants.
    async fn talk(
        &mut self,
        stop: &Endpoint<'_>,
        connection: &mut Connection,
        lease: &mut Lease<'_, Connection>,
    ) -> SessionResult {
        let parcel = self.parcel;
        let by_mx = self.courier.config.dkim.signatures;
        let signatures = stop.smarthost.map_or(by_mx, |smarthost| smarthost.signatures);
        let (mut left, mut is_first) = (self.open.clone(), true);
        while !left.is_empty() && connection.is_ready() {
            let envelope = Envelope {
                sender: &parcel.sender,
                dsn: &parcel.dsn,
                recipients: left.iter().map(|at| &parcel.recipients[*at]).collect(),
                is_utf8: parcel.is_utf8,
                bytes: parcel.bytes,
            };
            let outcomes = match connection
                .transact(&envelope, parcel, signatures, &mut lease.turn)
                .await
            {
                Ok(outcomes) => outcomes,
                Err(error) => {
                    self.record_for_all(&ours(StatusCode(4, 3, 0), format!("read the message: {error}")));
                    self.open.clear();
                    break;
                }
            };
            let is_unanswered =
                |outcome: &Outcome| matches!(outcome, Outcome::Left | Outcome::CutOff { is_in_doubt: false, .. });
            if let Some(Outcome::CutOff { failure, .. }) = outcomes.first()
                && is_first
                && outcomes.iter().all(is_unanswered)
            {
                return SessionResult::CutOff(failure.clone());
            }
            is_first = false;
            for (at, outcome) in std::mem::take(&mut left).into_iter().zip(outcomes) {
                match self.judge(at, outcome, connection) {
                    Some(attempt) => self.record_result(at, stop.at(attempt, connection.protection())),
                    None => left.push(at),
                }
            }
        }
        SessionResult::Answered
    }

    /// None if the recipient is left for the next transaction.
    fn judge(&mut self, at: usize, outcome: Outcome, connection: &Connection) -> Option<Attempt> {
        Some(match outcome {
            Outcome::Left => return None,
            Outcome::Taken(reply) => theirs(
                Verdict::Sent {
                    far_side_notifies: connection.has_dsn(),
                },
                &reply,
            ),
            Outcome::Refused(reply) => refused(&reply),
            // A host that is down now may have what this one lacks, and so may this one once it answers EHLO.
            Outcome::Unfit(lack) if self.attempts[at].is_some() || connection.skips_ehlo() => {
                ours(StatusCode(4, 6, 0), lack)
            }
            Outcome::Unfit(lack) => lacking(lack),
            Outcome::CutOff {
                failure,
                is_in_doubt: false,
            } => ConnectionError::from(failure).attempt,
            Outcome::CutOff {
                failure,
                is_in_doubt: true,
            } => {
                self.open.retain(|open| *open != at);
                self.attempts[at] = None;
                ours(
                    StatusCode(4, 4, 2),
                    format!("the message may have arrived, but {failure}"),
                )
            }
        })
    }

    /// Records a result for one recipient. It replaces an earlier result unless it is less informative.
    fn record_result(&mut self, at: usize, attempt: Attempt) {
        let weight = |attempt: &Attempt| {
            let is_of_security = attempt.status.1 == 7;
            (
                attempt.verdict != Verdict::Deferred,
                attempt.is_reply,
                is_of_security,
                attempt.remote.is_some(),
            )
        };
        if attempt.verdict != Verdict::Deferred {
            self.open.retain(|open| *open != at);
        }
        if self.attempts[at]
            .as_ref()
            .is_none_or(|earlier| weight(earlier) <= weight(&attempt))
        {
            self.attempts[at] = Some(attempt);
        }
    }

    fn record_for_all(&mut self, attempt: &Attempt) {
        for at in self.open.clone() {
            self.record_result(at, attempt.clone());
        }
    }

    /// A smarthost that takes no mail is a mistake that the administrator can correct, so it only defers.
    fn record_open_failure(&mut self, stop: &Endpoint<'_>, trouble: ConnectionError) {
        match trouble.as_no_mail().filter(|_| stop.smarthost.is_none()) {
            Some(no_mail) => self.dead_end = Some(stop.at(no_mail, Protection::Clear)),
            None => self.record_for_all(&stop.at(trouble.attempt, Protection::Clear)),
        }
    }

    fn end_with(&mut self, attempt: &Attempt) -> ControlFlow<()> {
        self.record_for_all(attempt);
        Break(())
    }

    fn looping(&self) -> Attempt {
        ours(
            StatusCode(5, 4, 6),
            format!("mail for {} would come back to this site", self.parcel.host),
        )
    }
}

impl Endpoint<'_> {
    fn at(&self, attempt: Attempt, protection: Protection) -> Attempt {
        let remote = Some(Remote {
            name: self.terms.name.clone(),
            address: self.address.ip(),
            protection,
        });
        Attempt { remote, ..attempt }
    }
}

/// Selects the source address for a connection to `address`. All mail for one domain uses the same one, because greylisting
/// expects the retry from it.
fn source_for(host: &Host, address: IpAddr, sources: &[IpAddr]) -> Option<IpAddr> {
    let of_family = sources.iter().filter(|source| source.is_ipv4() == address.is_ipv4());
    of_family.copied().max_by_key(|source| {
        let mut hasher = DefaultHasher::new();
        (host, source).hash(&mut hasher);
        hasher.finish()
    })
}
