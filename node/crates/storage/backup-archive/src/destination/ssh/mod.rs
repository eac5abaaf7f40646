//! A backup destination on another machine. The system's `ssh` (module `program`) starts `holdfast backup serve` on that machine
//! (`serve`), and one connection (`connection`) carries all calls as frames (`wire`). If the connection breaks, each call is retried
//! once.

mod connection;
#[cfg(feature = "fuzzing")]
pub(super) mod fuzzing;
mod program;
mod serve;
pub(super) mod wire;

use std::io;
use std::ops::Range;

use bytes::Bytes;
use futures::future::BoxFuture;
use parking_lot::Mutex;
use tokio::time::timeout;

pub(super) use self::connection::Link;
use self::connection::SshConnection;
pub use self::serve::serve;
use self::wire::{Frame, Op, Request};
use super::{Credential, Destination, DestinationError, DestinationErrorKind, Listing, Operation, SshAddress};
use crate::limits::DESTINATION_CALL_TIMEOUT;

/// A [`Destination`] in a directory on another host, reached over SSH.
pub(super) struct Ssh {
    address: SshAddress,
    dial: Box<dyn Fn() -> io::Result<Link> + Send + Sync>,
    connection: Mutex<Option<SshConnection>>,
}

impl Ssh {
    pub(super) fn new(address: &SshAddress, credential: &Credential) -> Result<Self, DestinationError> {
        if credential.ssh_key.is_some() && credential.ssh_known_hosts.is_none() {
            return Err(DestinationErrorKind::Other
                .with_cause(format!("the credential for {address} lacks the key of the host")));
        }
        let (target, credential) = (address.clone(), credential.clone());
        Ok(Self::with_dialer(address, move || program::start(&target, &credential)))
    }

    /// Creates a destination that uses `dial` to connect.
    pub(super) fn with_dialer(
        address: &SshAddress,
        dial: impl Fn() -> io::Result<Link> + Send + Sync + 'static,
    ) -> Self {
        Self {
            address: address.clone(),
            dial: Box::new(dial),
            connection: Mutex::default(),
        }
    }

    fn connection(&self) -> SshConnection {
        let mut cached = self.connection.lock();
        let connection = cached.take().filter(|connection| !connection.should_reconnect());
        let connection = connection.unwrap_or_else(|| SshConnection::start((self.dial)(), self.address.dir.clone()));
        cached.insert(connection).clone()
    }

    async fn call(
        &self,
        operation: Operation,
        name: &str,
        range: Option<Range<u64>>,
        body: Bytes,
    ) -> Result<Bytes, DestinationError> {
        operation.validate_name(name)?;
        let request = Request {
            op: Op::from_operation(operation),
            name: name.to_owned(),
            range: range.map(|range| (range.start, range.end)),
        };
        let frame = Frame::new(0, &request, body);
        let response = timeout(DESTINATION_CALL_TIMEOUT, async {
            // Every call is safe to retry. So a broken connection is invisible to the caller if reconnecting succeeds.
            match self.connection().call(frame.clone()).await {
                Ok(reply) => Ok(reply),
                Err(_) => self.connection().call(frame).await,
            }
        });
        let response = response.await.unwrap_or_else(|_| Err("timed out".to_owned()));
        match response {
            Ok(reply) => reply.outcome().map_err(|error| {
                let host = &self.address.host;
                error.kind.with_cause(format!("{host}: {error}"))
            }),
            Err(cause) => Err(DestinationErrorKind::Other.with_cause(format!("reach {}: {cause}", self.address))),
        }
    }
}

impl Destination for Ssh {
    fn create<'a>(&'a self, name: &'a str, bytes: Bytes) -> BoxFuture<'a, Result<(), DestinationError>> {
        Box::pin(async move { self.call(Operation::Write, name, None, bytes).await.map(drop) })
    }

    fn read<'a>(&'a self, name: &'a str, range: Option<Range<u64>>) -> BoxFuture<'a, Result<Bytes, DestinationError>> {
        Box::pin(async move { self.call(Operation::Read, name, range, Bytes::new()).await })
    }

    fn list<'a>(&'a self, folder: &'a str) -> BoxFuture<'a, Result<Listing, DestinationError>> {
        Box::pin(async move {
            let body = self.call(Operation::List, folder, None, Bytes::new()).await?;
            let decode_error = || {
                DestinationErrorKind::Other.with_cause(format!("{} sent a listing that cannot be read", self.address))
            };
            wire::decode_listing(&body).ok_or_else(decode_error)
        })
    }

    fn delete<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Result<(), DestinationError>> {
        Box::pin(async move { self.call(Operation::Delete, name, None, Bytes::new()).await.map(drop) })
    }

    fn remove_partial_files<'a>(&'a self, folder: &'a str) -> BoxFuture<'a, Result<(), DestinationError>> {
        Box::pin(async move { self.call(Operation::Sweep, folder, None, Bytes::new()).await.map(drop) })
    }
}
