//! One connection to `holdfast backup serve`. A task owns the connection, and exits when the connection ends or the last handle
//! is dropped.
//!
//! Invariants
//! - Only the task writes, and it writes whole frames. So a cancelled call does not affect other calls.
//! - At most [`DESTINATION_CALL_CONCURRENCY`] requests are in flight.
//! - When the connection ends, every call fails with the same cause.

use std::collections::HashMap;
use std::io;
use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use futures::FutureExt;
use futures::future::{BoxFuture, pending};
use parking_lot::{Mutex, MutexGuard};
use tempfile::TempDir;
use tokio::io::{AsyncRead, AsyncWrite, BufReader};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot};
use tokio::time::{Instant, timeout};

use super::wire::{self, Frame, Op, Request, invalid};
use crate::destination::idle_timer::IdleTimer;
use crate::limits::{
    DESTINATION_CALL_CONCURRENCY, SSH_EXIT_TIMEOUT, SSH_OPEN_TIMEOUT, SSH_RETRY_DELAY, TRANSFER_IDLE_TIMEOUT,
};

type Incoming = Box<dyn AsyncRead + Send + Unpin>;
type Outgoing = Box<dyn AsyncWrite + Send + Unpin>;

/// The streams to a server.
pub(in crate::destination) struct Link {
    pub(in crate::destination) from: Incoming,
    pub(in crate::destination) to: Outgoing,
    /// A temporary directory with the files that are needed only during login.
    pub(in crate::destination) login: Option<TempDir>,
    /// Resolves to the error output of the transport process when it exits. Dropping it kills the process.
    pub(in crate::destination) stderr_tail: BoxFuture<'static, String>,
}

/// A handle to the connection. Cheap to clone.
#[derive(Clone)]
pub(super) struct SshConnection {
    calls: mpsc::Sender<Call>,
    disconnect: Arc<OnceLock<Disconnect>>,
}

struct Call {
    request: Frame,
    reply: oneshot::Sender<Frame>,
}

struct Disconnect {
    cause: String,
    /// The earliest time to reconnect.
    reconnect_at: Instant,
}

impl SshConnection {
    /// Accepts calls immediately, and sends them once the server has opened `dir`.
    pub(super) fn start(link: io::Result<Link>, dir: String) -> Self {
        // Callers wait while the channel is full.
        let (calls, mut queue) = mpsc::channel(DESTINATION_CALL_CONCURRENCY);
        let end = Arc::new(OnceLock::new());
        let task_disconnect = end.clone();
        tokio::spawn(async move {
            let task = Task::new();
            let (cause, was_open) = match link {
                Ok(link) => task.run(link, dir, &mut queue).await,
                Err(error) => (error.to_string(), false),
            };
            let pause = if was_open { Default::default() } else { SSH_RETRY_DELAY };
            let retry_time = Instant::now() + pause;
            task_disconnect.get_or_init(|| Disconnect {
                cause,
                reconnect_at: retry_time,
            });
            // This wakes the callers, so the cause must be set first.
            drop((queue, task));
        });
        Self { calls, disconnect: end }
    }

    /// Whether the connection has ended and the reconnect delay has passed.
    pub(super) fn should_reconnect(&self) -> bool {
        match self.disconnect.get() {
            Some(end) => end.reconnect_at <= Instant::now(),
            // The task's runtime may have shut down without recording a disconnect.
            None => self.calls.is_closed(),
        }
    }

    /// Sends a request. Returns the reply, or the reason why the connection ended. Cancel safe.
    pub(super) async fn call(self, request: Frame) -> Result<Frame, String> {
        let (reply, replied) = oneshot::channel();
        // If the task has ended, the call is dropped and `replied` fails.
        let _ = self.calls.send(Call { request, reply }).await;
        let cause = || {
            self.disconnect
                .get()
                .map_or(CONNECTION_ENDED_MESSAGE, |end| end.cause.as_str())
                .to_owned()
        };
        replied.await.map_err(|_| cause())
    }
}

const CONNECTION_ENDED_MESSAGE: &str = "the connection has ended";

type InFlight = HashMap<u32, (oneshot::Sender<Frame>, OwnedSemaphorePermit)>;

struct Task {
    /// The requests in flight, by number.
    in_flight: Mutex<InFlight>,
    idle_timer: IdleTimer,
}

impl Task {
    fn new() -> Self {
        let (requests, timer) = (Mutex::default(), IdleTimer::new());
        Self {
            in_flight: requests,
            idle_timer: timer,
        }
    }

    fn in_flight(&self) -> MutexGuard<'_, InFlight> {
        self.in_flight.lock()
    }

    /// Returns why the connection has ended, and whether it was ever open.
    async fn run(&self, link: Link, dir: String, queue: &mut mpsc::Receiver<Call>) -> (String, bool) {
        let (stderr_tail, mut was_open) = (link.stderr_tail.shared(), false);
        let (reader, mut writer, login) = (link.from, link.to, link.login);
        let session = async {
            let mut reader = BufReader::new(reader);
            let opened = timeout(SSH_OPEN_TIMEOUT, self.open(&mut reader, &mut writer, dir)).await;
            drop(login);
            opened.unwrap_or_else(|_| Err(invalid("the server does not answer")))?;
            was_open = true;
            tokio::select! {
                result = self.send(writer, queue) => result,
                result = self.receive(reader) => result,
                () = self.wait_for_stall() => Err(invalid("the server has stopped answering")),
            }
        };
        let result = tokio::select! {
            result = session => result,
            // `ssh` would block if its error output were not read.
            result = stderr_tail.clone().then(|_| pending()) => result,
        };
        let stderr_text = timeout(SSH_EXIT_TIMEOUT, stderr_tail).await.unwrap_or_default();
        let protocol_error = result.err().filter(|error| error.kind() == io::ErrorKind::InvalidData);
        let cause = match (protocol_error, stderr_text.trim()) {
            (None, "") => CONNECTION_ENDED_MESSAGE.to_owned(),
            (None, stderr_text) => stderr_text.to_owned(),
            (Some(error), "") => error.to_string(),
            (Some(error), stderr_text) => format!("{error}\n{stderr_text}"),
        };
        (cause, was_open)
    }

    async fn open(&self, reader: &mut BufReader<Incoming>, writer: &mut Outgoing, name: String) -> io::Result<()> {
        wire::expect_greeting(reader).await?;
        wire::greet(writer).await?;
        let (op, range) = (Op::Open, None);
        let request = Frame::new(0, &Request { op, name, range }, Bytes::new());
        request.write(writer, &self.idle_timer).await?;
        let reply = Frame::read(reader, &self.idle_timer).await?;
        let reply = reply.ok_or(io::ErrorKind::UnexpectedEof)?;
        reply.outcome().map(drop).map_err(|error| invalid(error.text))
    }

    async fn send(&self, mut writer: Outgoing, queue: &mut mpsc::Receiver<Call>) -> io::Result<()> {
        let (permits, mut number) = (Arc::new(Semaphore::new(DESTINATION_CALL_CONCURRENCY)), 0_u32);
        // A call stays queued until a permit is free. If the call were dequeued and dropped here, its caller would wake before
        // the cause is known.
        while let Ok(permit) = permits.clone().acquire_owned().await
            && let Some(Call { mut request, reply }) = queue.recv().await
        {
            if reply.is_closed() {
                continue;
            }
            number = number.wrapping_add(1);
            request.number = number;
            self.in_flight().insert(number, (reply, permit));
            self.idle_timer.record_progress();
            request.write(&mut writer, &self.idle_timer).await?;
        }
        Ok(())
    }

    async fn receive(&self, mut reader: BufReader<Incoming>) -> io::Result<()> {
        while let Some(reply) = Frame::read(&mut reader, &self.idle_timer).await? {
            let call = self.in_flight().remove(&reply.number);
            let (caller, _permit) = call.ok_or_else(|| invalid("the server replied to an unknown request"))?;
            // The caller may have cancelled the call.
            let _ = caller.send(reply);
        }
        Ok(())
    }

    /// Returns when requests are in flight and the idle timeout expires.
    async fn wait_for_stall(&self) {
        loop {
            self.idle_timer.wait_idle(TRANSFER_IDLE_TIMEOUT).await;
            if !self.in_flight().is_empty() {
                return;
            }
        }
    }
}
