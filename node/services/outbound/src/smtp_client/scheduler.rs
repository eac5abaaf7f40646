//! Decides which message gets a connection, and when. Here a host is one address and port, so all domains and names that resolve
//! to that address share one limit, one connection pool and one failure state.
//!
//! A message needs three permits, and waits for each in FIFO order:
//!
//! | permit | how many | why |
//! |---|---|---|
//! | per host (`permits`) | one at first, more with each connection that the host accepts | A host's backlog waits only here. So hosts are served fairly, and a dead host costs one connection. |
//! | connection (`connection_permits`) | [`CONNECTIONS_MAX`]; fewer for unknown or dead hosts | Limits file descriptors. |
//! | work (`work_permits`) | [`TURNS_MAX`] | Limits work and memory. A connection releases it while the remote server is slow, so thousands of silent hosts delay no other mail. |
//!
//! A host that has failed is in backoff ([`Backoff`]): messages for the host get the same failure immediately. After the backoff,
//! one message retries the host.
//!
//! Must not know: what a connection or a message is.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::sync::{OwnedSemaphorePermit, Semaphore, SemaphorePermit};
use tokio::time::{Instant, timeout};

use super::connection::ConnectionParams;
use super::error::ConnectionError;
use super::limits::{
    CONNECT_WITHIN, CONNECTIONS_MAX, HOST_AWAITED, HOST_KEPT, HOST_WAITING_MAX, HOSTS_KEPT_MAX, IDLE_KEPT, IDLE_MAX,
    NARROWED_FOR, PUT_OFF_MAX, PUT_OFF_MIN, REST_MAX, REST_MIN, RETRIALS_MAX, SILENT_AFTER, SILENT_WAITING_MAX,
    TRIALS_MAX, TURNS_MAX, WIDENED_BY,
};

/// Grants connection leases per host. `C` is the connection type.
pub(super) struct Scheduler<C> {
    hosts: Mutex<HashMap<SocketAddr, Arc<Host<C>>>>,
    connection_permits: Semaphore,
    trials: Semaphore,
    retrials: Semaphore,
    work_permits: Semaphore,
    /// Messages request their first work permit one at a time, so connections that reacquire a work permit have priority.
    admission: Semaphore,
    idle: Arc<Semaphore>,
    waiting_for_silent: Semaphore,
}

/// This node's limits for one host.
#[derive(Clone, Copy)]
pub(super) struct HostLimits {
    pub(super) connections: usize,
    /// Whether all mail goes to this host. If so, its backlog delays no other host.
    pub(super) is_for_all: bool,
}

struct Host<C> {
    permits: Arc<Semaphore>,
    waiting: Semaphore,
    state: Mutex<HostState<C>>,
}

struct HostState<C> {
    /// The number of per-host permits, free or in use.
    limit: usize,
    limit_max: usize,
    limit_frozen_until: Instant,
    /// The number of leases whose connection is open.
    active: usize,
    /// The idle connections, oldest first.
    idle: Vec<Idle<C>>,
    /// Whether the last connection to the host became ready.
    is_proven: bool,
    /// When the current trial connection started. Only set while the host is not known to be good.
    tried_since: Option<Instant>,
    leased_at: Instant,
    /// How long the last message waited for its per-host permit.
    waited: Duration,
    /// The retry time given to the last deferred message.
    deferred_until: Instant,
    /// The backoff after a failure that affects all mail for the host.
    backoff: Option<Backoff>,
    /// The backoffs after failures that affect only mail with these connection parameters.
    backoffs: HashMap<ConnectionParams, Backoff>,
}

struct Idle<C> {
    connection: C,
    since: Instant,
    _permit: OwnedSemaphorePermit,
}

struct Backoff {
    error: ConnectionError,
    length: Duration,
    until: Instant,
}

/// Why a message gets no lease.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Denied {
    InBackoff(ConnectionError),
    /// Too many messages are waiting for the host, or this message has waited too long. The message may be retried after this
    /// delay.
    Busy(Duration),
}

/// The right to one connection to one host.
pub(super) struct Lease<'a, C> {
    pub(super) work_permit: WorkPermit<'a>,
    scheduler: &'a Scheduler<C>,
    host: Arc<Host<C>>,
    params: &'a ConnectionParams,
    host_permit: Option<OwnedSemaphorePermit>,
    /// The trial permits, held until the host has responded.
    trial: Vec<SemaphorePermit<'a>>,
    is_active: bool,
    _connection_permit: SemaphorePermit<'a>,
}

/// The work permit of a connection.
pub(super) struct WorkPermit<'a> {
    semaphore: &'a Semaphore,
    held: Option<SemaphorePermit<'a>>,
}

impl<C> Scheduler<C> {
    pub(super) fn new() -> Self {
        Self {
            hosts: Mutex::default(),
            connection_permits: Semaphore::new(CONNECTIONS_MAX),
            trials: Semaphore::new(TRIALS_MAX),
            retrials: Semaphore::new(RETRIALS_MAX),
            work_permits: Semaphore::new(TURNS_MAX),
            admission: Semaphore::new(1),
            idle: Arc::new(Semaphore::new(IDLE_MAX)),
            waiting_for_silent: Semaphore::new(SILENT_WAITING_MAX),
        }
    }

    /// Waits until a message may use a connection to `address`. Cancel safe.
    pub(super) async fn lease<'a>(
        &'a self,
        address: SocketAddr,
        params: &'a ConnectionParams,
        limits: HostLimits,
    ) -> Result<Lease<'a, C>, Denied> {
        let host = lock(&self.hosts)
            .entry(address)
            .or_insert_with(|| Host::new(limits))
            .clone();
        let host_permit = self.acquire_host_permit(&host, params).await?;
        let (is_proven, is_dead) = {
            let state = lock(&host.state);
            (state.is_proven, state.backoff.is_some())
        };
        let mut trial = Vec::new();
        if is_dead {
            match timeout(SILENT_AFTER, permit(&self.retrials)).await {
                Ok(permit) => trial.push(permit),
                // Other dead hosts hold all trial permits for failed hosts. Extend the backoff, so that messages for this host do
                // not pile up here.
                Err(_) => lock(&host.state).extend_backoff()?,
            }
        }
        if !is_proven {
            trial.push(permit(&self.trials).await);
        }
        let connection_permit = permit(&self.connection_permits).await;
        let _entrance = permit(&self.admission).await;
        let (semaphore, held) = (&self.work_permits, Some(permit(&self.work_permits).await));
        if !is_proven {
            lock(&host.state).tried_since = Some(Instant::now());
        }
        Ok(Lease {
            work_permit: WorkPermit { semaphore, held },
            scheduler: self,
            host,
            params,
            host_permit: Some(host_permit),
            trial,
            is_active: false,
            _connection_permit: connection_permit,
        })
    }

    async fn acquire_host_permit(
        &self,
        host: &Host<C>,
        params: &ConnectionParams,
    ) -> Result<OwnedSemaphorePermit, Denied> {
        let since = Instant::now();
        let _waiting = host.waiting.try_acquire().map_err(|_| lock(&host.state).defer())?;
        let (mut host_permit, mut waiting_for_silent) = (pin!(host.permits.clone().acquire_owned()), None);
        loop {
            {
                let mut state = lock(&host.state);
                state.check_backoff(params)?;
                if HOST_AWAITED <= since.elapsed() {
                    state.waited = HOST_AWAITED;
                    return Err(state.defer());
                }
                if state.is_silent() && waiting_for_silent.is_none() {
                    let permit = self.waiting_for_silent.try_acquire();
                    waiting_for_silent = Some(permit.map_err(|_| Denied::Busy(CONNECT_WITHIN))?);
                }
            }
            if let Ok(host_permit) = timeout(SILENT_AFTER, &mut host_permit).await {
                let mut state = lock(&host.state);
                state.check_backoff(params)?;
                (state.leased_at, state.waited) = (Instant::now(), since.elapsed());
                return Ok(host_permit.expect("the semaphore is never closed"));
            }
        }
    }

    /// Closes connections that have been idle for too long, and evicts hosts that get no mail.
    pub(super) fn evict_idle(&self) {
        let (now, mut closed, mut resting) = (Instant::now(), Vec::new(), 0);
        let mut hosts = lock(&self.hosts);
        let retention = if hosts.len() > HOSTS_KEPT_MAX {
            Duration::ZERO
        } else {
            HOST_KEPT
        };
        hosts.retain(|_, host| {
            let mut state = lock(&host.state);
            closed.extend(state.idle.extract_if(.., |idle| idle.since + IDLE_KEPT <= now));
            state.backoffs.retain(|_, backoff| now < backoff.until + HOST_KEPT);
            resting += u32::from(
                state
                    .backoff
                    .iter()
                    .chain(state.backoffs.values())
                    .any(|backoff| now < backoff.until),
            );
            Arc::strong_count(host) > 1 || !state.idle.is_empty() || now < state.leased_at + retention
        });
        // Closing a connection makes system calls, so release the lock first.
        drop(hosts);
        drop(closed);
        metrics::gauge!("holdfast_outbound_hosts_resting").set(resting);
    }
}

impl<C> Host<C> {
    fn new(limits: HostLimits) -> Arc<Self> {
        let now = Instant::now();
        Arc::new(Self {
            permits: Arc::new(Semaphore::new(1)),
            waiting: Semaphore::new(if limits.is_for_all {
                Semaphore::MAX_PERMITS
            } else {
                HOST_WAITING_MAX
            }),
            state: Mutex::new(HostState {
                limit: 1,
                limit_max: limits.connections,
                limit_frozen_until: now,
                active: 0,
                idle: Vec::new(),
                is_proven: false,
                tried_since: None,
                leased_at: now,
                waited: Duration::ZERO,
                deferred_until: now,
                backoff: None,
                backoffs: HashMap::new(),
            }),
        })
    }
}

impl<C> HostState<C> {
    fn is_silent(&self) -> bool {
        self.tried_since.is_some_and(|since| SILENT_AFTER <= since.elapsed())
    }

    /// Returns an error during a backoff. The backoff of a host continues while the retry connection gets no response.
    fn check_backoff(&self, params: &ConnectionParams) -> Result<(), Denied> {
        let now = Instant::now();
        let of_host = self
            .backoff
            .as_ref()
            .filter(|backoff| now < backoff.until || self.is_silent());
        match of_host.or_else(|| self.backoffs.get(params).filter(|backoff| now < backoff.until)) {
            Some(backoff) => Err(Denied::InBackoff(backoff.error.clone())),
            None => Ok(()),
        }
    }

    /// Extends the backoff of a host, unless the host has recovered.
    fn extend_backoff(&mut self) -> Result<(), Denied> {
        let Some(backoff) = &mut self.backoff else {
            return Ok(());
        };
        backoff.until = Instant::now() + REST_MIN;
        Err(Denied::InBackoff(backoff.error.clone()))
    }

    /// Defers a message. The retry times of deferred messages are spaced at the rate at which the host has been accepting
    /// messages, so that the queue claims each message only a few times.
    fn defer(&mut self) -> Denied {
        let (now, pace) = (Instant::now(), self.waited / HOST_WAITING_MAX as u32);
        self.deferred_until = (self.deferred_until + pace).clamp(now + PUT_OFF_MIN, now + PUT_OFF_MAX);
        Denied::Busy(self.deferred_until - now)
    }
}

impl Backoff {
    /// Returns the backoff that follows `error`. Connections that fail at the same time count as one failure.
    fn after(earlier: Option<Self>, error: &ConnectionError) -> Self {
        let length = match earlier {
            Some(earlier) if Instant::now() < earlier.until => return earlier,
            Some(earlier) => REST_MAX.min(2 * earlier.length),
            None => REST_MIN,
        };
        Self {
            error: error.clone(),
            length,
            until: Instant::now() + length,
        }
    }
}

impl<C> Lease<'_, C> {
    /// Returns an idle connection for which `fits` is true. If there is none, the caller opens a new connection.
    pub(super) fn reuse(&mut self, fits: impl Fn(&C) -> bool) -> Option<C> {
        let mut state = lock(&self.host.state);
        let Some(at) = state.idle.iter().rposition(|idle| fits(&idle.connection)) else {
            // The new connection must not exceed the host's limit.
            let is_full = state.idle.len() > self.host.permits.available_permits();
            let closed = is_full.then(|| state.idle.remove(0));
            drop(state);
            drop(closed);
            return None;
        };
        state.active += usize::from(!std::mem::replace(&mut self.is_active, true));
        Some(state.idle.remove(at).connection)
    }

    /// Records that a new connection is ready.
    pub(super) fn opened(&mut self) {
        self.trial.clear();
        let mut state = lock(&self.host.state);
        state.active += usize::from(!std::mem::replace(&mut self.is_active, true));
        (state.is_proven, state.tried_since, state.backoff) = (true, None, None);
        state.backoffs.remove(self.params);
        if state.limit_frozen_until <= Instant::now() {
            let more = WIDENED_BY.min(state.limit_max - state.limit);
            state.limit += more;
            self.host.permits.add_permits(more);
        }
    }

    /// Records that the connection did not become ready, or that the server rejected it. Returns true if the host has merely
    /// reached its connection limit. The message can then wait for an existing connection.
    pub(super) fn failed(mut self, error: &ConnectionError) -> bool {
        let mut state = lock(&self.host.state);
        state.active -= usize::from(std::mem::take(&mut self.is_active));
        if !error.cause.affects_host() {
            let backoff = Backoff::after(state.backoffs.remove(self.params), error);
            state.backoffs.insert(self.params.clone(), backoff);
            return false;
        }
        let has_enough = state.limit > 1 && state.active + state.idle.len() > 0;
        if let Some(host_permit) = self.host_permit.take_if(|_| state.limit > 1) {
            host_permit.forget();
            state.limit -= 1;
        }
        state.limit -= self.host.permits.forget_permits(state.limit - 1);
        if has_enough {
            state.limit_frozen_until = Instant::now() + NARROWED_FOR;
        } else {
            (state.is_proven, state.backoff) = (false, Some(Backoff::after(state.backoff.take(), error)));
        }
        has_enough
    }

    /// Pools `connection` for the next message, unless the idle pool is full.
    pub(super) fn return_to_pool(self, connection: C) {
        if let Ok(permit) = self.scheduler.idle.clone().try_acquire_owned() {
            lock(&self.host.state).idle.push(Idle {
                connection,
                since: Instant::now(),
                _permit: permit,
            });
        }
    }
}

impl<C> Drop for Lease<'_, C> {
    fn drop(&mut self) {
        let mut state = lock(&self.host.state);
        state.active -= usize::from(self.is_active);
        if !self.trial.is_empty() {
            state.tried_since = None;
        }
    }
}

impl WorkPermit<'_> {
    /// Waits for the remote server. If that takes longer than `slow_after`, releases the permit to another connection.
    pub(super) async fn wait<T>(&mut self, slow_after: Duration, remote: impl Future<Output = T>) -> T {
        let mut remote = pin!(remote);
        if self.held.is_some() {
            if let Ok(done) = timeout(slow_after, &mut remote).await {
                return done;
            }
            self.held = None;
        }
        remote.await
    }

    /// Reacquires the permit, if it was released.
    pub(super) async fn resume(&mut self) {
        if self.held.is_none() {
            self.held = Some(permit(self.semaphore).await);
        }
    }
}

async fn permit(semaphore: &Semaphore) -> SemaphorePermit<'_> {
    semaphore.acquire().await.expect("the semaphore is never closed")
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;
    use std::sync::atomic::AtomicUsize;
    use std::sync::atomic::Ordering::Relaxed;

    use futures::future::join_all;
    use tokio::time::sleep;

    use super::*;
    use crate::smtp_client::connection::Via;
    use crate::smtp_client::error::Cause;
    use crate::smtp_client::limits::{CONNECT_SLOW_AFTER, HOST_CONNECTIONS_MAX};
    use crate::smtp_client::tls::TlsRequirement;

    const ROUND_TRIP: Duration = Duration::from_millis(10);
    const SHARE: HostLimits = HostLimits {
        connections: HOST_CONNECTIONS_MAX,
        is_for_all: false,
    };

    /// A host that accepts a fixed number of connections and refuses further ones. With a capacity of zero it drops packets.
    #[derive(Default)]
    struct RemoteHost {
        number: u32,
        room: usize,
        tried: AtomicUsize,
        /// Each open connection holds a clone, so the reference count gives the number of connections.
        open: Arc<()>,
    }

    fn remote_host(number: u32, capacity: usize) -> RemoteHost {
        RemoteHost {
            number,
            room: capacity,
            ..RemoteHost::default()
        }
    }

    fn params(name: &str) -> ConnectionParams {
        ConnectionParams {
            name: name.to_owned(),
            tls_requirement: TlsRequirement::Opportunistic,
            via: Via::Smarthost(0),
        }
    }

    impl RemoteHost {
        fn address(&self) -> SocketAddr {
            (Ipv4Addr::from(self.number), 25).into()
        }

        /// Returns whether the message was sent, and how long that took.
        async fn send(&self, scheduler: &Scheduler<Arc<()>>) -> (bool, Duration) {
            let (terms, begun) = (params("mx"), Instant::now());
            while let Ok(mut lease) = scheduler.lease(self.address(), &terms, SHARE).await {
                let connection = match lease.reuse(|_| true) {
                    Some(connection) => connection,
                    None => {
                        self.tried.fetch_add(1, Relaxed);
                        let takes = if self.room == 0 { CONNECT_WITHIN } else { ROUND_TRIP };
                        lease.work_permit.wait(CONNECT_SLOW_AFTER, sleep(takes)).await;
                        if Arc::strong_count(&self.open) > self.room {
                            match lease.failed(&ConnectionError::new(Cause::Unreachable, "no")) {
                                true => continue,
                                false => break,
                            }
                        }
                        lease.opened();
                        self.open.clone()
                    }
                };
                sleep(ROUND_TRIP).await;
                lease.return_to_pool(connection);
                return (true, begun.elapsed());
            }
            (false, begun.elapsed())
        }

        async fn send_many(&self, scheduler: &Scheduler<Arc<()>>, messages: usize) -> usize {
            let all = join_all((0..messages).map(|_| self.send(scheduler))).await;
            all.iter().filter(|(is_sent, _)| *is_sent).count()
        }
    }

    #[tokio::test(start_paused = true)]
    async fn silent_hosts_cost_one_connection_each_and_delay_no_healthy_host() {
        let scheduler = Scheduler::new();
        let dead = Vec::from_iter((0..1_600).map(|number| remote_host(number, 0)));
        let living = remote_host(9_999, 100);
        let messages = dead.iter().cycle().take(3 * dead.len());
        let (others, (is_sent, took)) = tokio::join!(join_all(messages.map(|host| host.send(&scheduler))), async {
            sleep(ROUND_TRIP).await;
            living.send(&scheduler).await
        });
        assert!(is_sent && took < Duration::from_secs(1), "{took:?}");
        assert!(dead.iter().all(|host| host.tried.load(Relaxed) == 1));
        let kept = others.iter().filter(|(_, took)| *took > 3 * SILENT_AFTER);
        assert_eq!(kept.count(), dead.len() + SILENT_WAITING_MAX);
    }

    #[tokio::test(start_paused = true)]
    async fn unknown_hosts_leave_connection_permits_for_known_hosts() {
        let (scheduler, known) = (Scheduler::new(), remote_host(9_999, 100));
        known.send(&scheduler).await;
        let dead = Vec::from_iter((0..=CONNECTIONS_MAX as u32).map(|number| remote_host(number, 0)));
        let (_, sent) = tokio::join!(join_all(dead.iter().map(|host| host.send(&scheduler))), async {
            sleep(CONNECT_WITHIN / 2).await;
            known.send(&scheduler).await
        });
        assert_eq!(sent, (true, ROUND_TRIP));
    }

    #[tokio::test(start_paused = true)]
    async fn dead_hosts_over_their_connection_share_keep_no_message_waiting() {
        let scheduler = Scheduler::new();
        let dead = Vec::from_iter((0..RETRIALS_MAX as u32 + 100).map(|number| remote_host(number, 0)));
        join_all(dead.iter().map(|host| host.send(&scheduler))).await;
        sleep(REST_MIN).await;
        let again = join_all(dead.iter().map(|host| host.send(&scheduler))).await;
        assert_eq!(again.iter().filter(|(_, took)| *took == SILENT_AFTER).count(), 100);
    }

    #[tokio::test(start_paused = true)]
    async fn a_backlog_shares_the_connections_of_its_host_and_delays_no_other() {
        let (scheduler, busy, other) = (Scheduler::new(), remote_host(1, 100), remote_host(2, 100));
        let (sent, beside) = tokio::join!(busy.send_many(&scheduler, HOST_WAITING_MAX + 10), async {
            sleep(10 * ROUND_TRIP).await;
            other.send(&scheduler).await
        });
        assert_eq!((sent, beside), (HOST_WAITING_MAX + 1, (true, 2 * ROUND_TRIP)));
        assert_eq!(busy.tried.load(Relaxed), HOST_CONNECTIONS_MAX);
        sleep(IDLE_KEPT).await;
        scheduler.evict_idle();
        assert_eq!(Arc::strong_count(&busy.open), 1, "idle connections are closed");
        sleep(HOST_KEPT).await;
        scheduler.evict_idle();
        assert!(lock(&scheduler.hosts).is_empty());
    }

    #[tokio::test(start_paused = true)]
    async fn a_host_that_takes_few_connections_gets_all_its_mail_over_those() {
        let (scheduler, small) = (Scheduler::new(), remote_host(1, 2));
        assert_eq!(small.send_many(&scheduler, 500).await, 500);
        assert!(small.tried.load(Relaxed) < 10);
    }

    #[tokio::test(start_paused = true)]
    async fn dead_host_backoff_grows_and_its_backlog_is_sent_on_recovery() {
        let (scheduler, dead) = (Scheduler::new(), remote_host(1, 0));
        assert_eq!(dead.send(&scheduler).await, (false, CONNECT_WITHIN));
        assert_eq!(dead.send(&scheduler).await, (false, Duration::ZERO));
        sleep(REST_MIN).await;
        let (first, late) = tokio::join!(dead.send(&scheduler), async {
            sleep(SILENT_AFTER).await;
            dead.send(&scheduler).await
        });
        assert_eq!((first, late), ((false, CONNECT_WITHIN), (false, Duration::ZERO)));
        let back = remote_host(1, 100);
        sleep(REST_MIN).await;
        assert_eq!(back.send_many(&scheduler, 50).await, 0);
        sleep(REST_MIN).await;
        assert_eq!(back.send_many(&scheduler, 50).await, 50);
    }

    #[tokio::test(start_paused = true)]
    async fn a_wrong_certificate_for_one_name_stops_no_other_name_at_that_address() {
        let (scheduler, address) = (Scheduler::<()>::new(), remote_host(1, 1).address());
        let (wrong, right, trouble) = (params("wrong"), params("right"), ConnectionError::new(Cause::Tls, "no"));
        assert!(!scheduler.lease(address, &wrong, SHARE).await.unwrap().failed(&trouble));
        assert_eq!(
            scheduler.lease(address, &wrong, SHARE).await.err(),
            Some(Denied::InBackoff(trouble))
        );
        assert!(scheduler.lease(address, &right, SHARE).await.is_ok());
    }
}
