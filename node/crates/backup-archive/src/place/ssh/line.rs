//! One connection to `holdfast backup serve`. A task owns it, and ends with it or with its last handle.
//!
//! Invariants
//! - Only the task writes, and it writes whole frames. So a cancelled call does not affect others.
//! - At most [`PLACE_CALLS_AT_ONCE`] requests are in flight.
//! - When the connection ends, every call gets the same cause.

use std::collections::HashMap;
use std::io;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use bytes::Bytes;
use futures::FutureExt;
use futures::future::{BoxFuture, pending};
use tempfile::TempDir;
use tokio::io::{AsyncRead, AsyncWrite, BufReader};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot};
use tokio::time::{Instant, timeout};

use super::wire::{self, Frame, Op, Request, invalid};
use crate::limits::{LINE_SILENT_MAX, PLACE_CALLS_AT_ONCE, SSH_AGAIN_AFTER, SSH_ENDS_WITHIN, SSH_OPEN_WITHIN};
use crate::place::pulse::IdleTimer;

type Incoming = Box<dyn AsyncRead + Send + Unpin>;
type Outgoing = Box<dyn AsyncWrite + Send + Unpin>;

/// The streams to a server.
pub(in crate::place) struct Link {
    pub(in crate::place) from: Incoming,
    pub(in crate::place) to: Outgoing,
    /// Files that are needed only during login.
    pub(in crate::place) login: Option<TempDir>,
    /// Resolves to the error output of the transport process when it exits. Dropping it kills the process.
    pub(in crate::place) stderr_tail: BoxFuture<'static, String>,
}

/// A handle to the connection. Cheap to clone.
#[derive(Clone)]
pub(super) struct SshConnection {
    calls: mpsc::Sender<Call>,
    end: Arc<OnceLock<End>>,
}

struct Call {
    request: Frame,
    reply: oneshot::Sender<Frame>,
}

struct End {
    cause: String,
    /// The earliest time to reconnect.
    again: Instant,
}

impl SshConnection {
    /// Accepts calls immediately, and sends them once the server has opened `dir`.
    pub(super) fn start(link: io::Result<Link>, dir: String) -> Self {
        // When it is full, callers wait.
        let (calls, mut queue) = mpsc::channel(PLACE_CALLS_AT_ONCE);
        let end = Arc::new(OnceLock::new());
        let ended = end.clone();
        tokio::spawn(async move {
            let task = Task::new();
            let (cause, was_open) = match link {
                Ok(link) => task.run(link, dir, &mut queue).await,
                Err(error) => (error.to_string(), false),
            };
            let pause = if was_open { Default::default() } else { SSH_AGAIN_AFTER };
            let again = Instant::now() + pause;
            ended.get_or_init(|| End { cause, again });
            // This wakes the callers, so the cause must be set first.
            drop((queue, task));
        });
        Self { calls, end }
    }

    /// Whether the connection has ended and the reconnect delay has passed.
    pub(super) fn is_spent(&self) -> bool {
        match self.end.get() {
            Some(end) => end.again <= Instant::now(),
            // Its runtime may be gone.
            None => self.calls.is_closed(),
        }
    }

    /// Sends a request. Returns the reply, or the reason why the connection ended. Cancel safe.
    pub(super) async fn call(self, request: Frame) -> Result<Frame, String> {
        let (reply, replied) = oneshot::channel();
        // If the task has ended, the call is dropped and `replied` fails.
        let _ = self.calls.send(Call { request, reply }).await;
        let cause = || self.end.get().map_or(ENDED, |end| end.cause.as_str()).to_owned();
        replied.await.map_err(|_| cause())
    }
}

const ENDED: &str = "the connection has ended";

type Waiting = HashMap<u32, (oneshot::Sender<Frame>, OwnedSemaphorePermit)>;

struct Task {
    /// The requests in flight, by number.
    waiting: Mutex<Waiting>,
    pulse: IdleTimer,
}

impl Task {
    fn new() -> Self {
        let (waiting, pulse) = (Mutex::default(), IdleTimer::new());
        Self { waiting, pulse }
    }

    fn waiting(&self) -> MutexGuard<'_, Waiting> {
        self.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns why the connection has ended, and whether it was ever open.
    async fn run(&self, link: Link, dir: String, queue: &mut mpsc::Receiver<Call>) -> (String, bool) {
        let (stderr_tail, mut was_open) = (link.stderr_tail.shared(), false);
        let (from, mut to, login) = (link.from, link.to, link.login);
        let talk = async {
            let mut from = BufReader::new(from);
            let opened = timeout(SSH_OPEN_WITHIN, self.open(&mut from, &mut to, dir)).await;
            drop(login);
            opened.unwrap_or_else(|_| Err(invalid("the server does not answer")))?;
            was_open = true;
            tokio::select! {
                ended = self.send(to, queue) => ended,
                ended = self.receive(from) => ended,
                () = self.hangs() => Err(invalid("the server has stopped answering")),
            }
        };
        let ended = tokio::select! {
            ended = talk => ended,
            // `ssh` would block if its error output were not read.
            ended = stderr_tail.clone().then(|_| pending()) => ended,
        };
        let said = timeout(SSH_ENDS_WITHIN, stderr_tail).await.unwrap_or_default();
        let ours = ended.err().filter(|error| error.kind() == io::ErrorKind::InvalidData);
        let cause = match (ours, said.trim()) {
            (None, "") => ENDED.to_owned(),
            (None, said) => said.to_owned(),
            (Some(error), "") => error.to_string(),
            (Some(error), said) => format!("{error}\n{said}"),
        };
        (cause, was_open)
    }

    async fn open(&self, from: &mut BufReader<Incoming>, to: &mut Outgoing, name: String) -> io::Result<()> {
        wire::expect_greeting(from).await?;
        wire::greet(to).await?;
        let (op, range) = (Op::Open, None);
        let request = Frame::new(0, &Request { op, name, range }, Bytes::new());
        request.write(to, &self.pulse).await?;
        let reply = Frame::read(from, &self.pulse).await?;
        let reply = reply.ok_or(io::ErrorKind::UnexpectedEof)?;
        reply.outcome().map(drop).map_err(|error| invalid(error.text))
    }

    async fn send(&self, mut to: Outgoing, queue: &mut mpsc::Receiver<Call>) -> io::Result<()> {
        let (room, mut number) = (Arc::new(Semaphore::new(PLACE_CALLS_AT_ONCE)), 0_u32);
        // A call stays queued until a permit is free. If it were dropped here, its caller would wake before the cause is known.
        while let Ok(turn) = room.clone().acquire_owned().await
            && let Some(Call { mut request, reply }) = queue.recv().await
        {
            if reply.is_closed() {
                continue;
            }
            number = number.wrapping_add(1);
            request.number = number;
            self.waiting().insert(number, (reply, turn));
            self.pulse.beat();
            request.write(&mut to, &self.pulse).await?;
        }
        Ok(())
    }

    async fn receive(&self, mut from: BufReader<Incoming>) -> io::Result<()> {
        while let Some(reply) = Frame::read(&mut from, &self.pulse).await? {
            let call = self.waiting().remove(&reply.number);
            let (caller, _turn) = call.ok_or_else(|| invalid("the server replied to an unknown request"))?;
            // The caller may have gone.
            let _ = caller.send(reply);
        }
        Ok(())
    }

    /// Returns when requests are in flight and the idle timeout expires.
    async fn hangs(&self) {
        loop {
            self.pulse.stops_for(LINE_SILENT_MAX).await;
            if !self.waiting().is_empty() {
                return;
            }
        }
    }
}
