//! A backup destination on another machine. The system's `ssh` (module `program`) starts `holdfast backup serve` on that machine
//! (`serve`), and one connection (`connection`) carries all calls as frames (`wire`).

mod connection;
mod program;
mod serve;
pub(super) mod wire;

use std::io;
use std::ops::Range;
use std::sync::{Mutex, PoisonError};

use async_trait::async_trait;
use bytes::Bytes;
use tokio::time::timeout;

pub(super) use self::connection::Link;
use self::connection::SshConnection;
pub use self::serve::serve;
use self::wire::{Frame, Op, Request};
use super::{Credential, Listing, Operation, Place, PlaceError, PlaceErrorKind, SshAddress};
use crate::limits::PLACE_CALL_WITHIN;

/// A [`Destination`] in a directory on another host, reached over SSH.
pub(super) struct Ssh {
    address: SshAddress,
    dial: Box<dyn Fn() -> io::Result<Link> + Send + Sync>,
    connection: Mutex<Option<SshConnection>>,
}

impl Ssh {
    pub(super) fn new(address: &SshAddress, credential: &Credential) -> Result<Self, PlaceError> {
        if credential.ssh_key.is_some() && credential.ssh_known_hosts.is_none() {
            return Err(
                PlaceErrorKind::Other.with_cause(format!("the credential for {address} lacks the key of the host"))
            );
        }
        let (to, credential) = (address.clone(), credential.clone());
        Ok(Self::with_dialer(address, move || program::start(&to, &credential)))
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
        let mut cached = self.connection.lock().unwrap_or_else(PoisonError::into_inner);
        let line = cached.take().filter(|line| !line.should_reconnect());
        let line = line.unwrap_or_else(|| SshConnection::start((self.dial)(), self.address.dir.clone()));
        cached.insert(line).clone()
    }

    async fn call(
        &self,
        verb: Operation,
        name: &str,
        range: Option<Range<u64>>,
        body: Bytes,
    ) -> Result<Bytes, PlaceError> {
        verb.validate_name(name)?;
        let request = Request {
            op: Op::from_operation(verb),
            name: name.to_owned(),
            range: range.map(|range| (range.start, range.end)),
        };
        let frame = Frame::new(0, &request, body);
        let answered = timeout(PLACE_CALL_WITHIN, async {
            // Every call is safe to retry. So a broken connection is invisible to the caller if reconnecting succeeds.
            match self.connection().call(frame.clone()).await {
                Ok(reply) => Ok(reply),
                Err(_) => self.connection().call(frame).await,
            }
        });
        let answered = answered.await.unwrap_or_else(|_| Err("timed out".to_owned()));
        match answered {
            Ok(reply) => reply.outcome().map_err(|error| {
                let host = &self.address.host;
                error.kind.with_cause(format!("{host}: {error}"))
            }),
            Err(cause) => Err(PlaceErrorKind::Other.with_cause(format!("reach {}: {cause}", self.address))),
        }
    }
}

#[async_trait]
impl Place for Ssh {
    async fn create(&self, name: &str, bytes: Bytes) -> Result<(), PlaceError> {
        self.call(Operation::Write, name, None, bytes).await.map(drop)
    }

    async fn read(&self, name: &str, range: Option<Range<u64>>) -> Result<Bytes, PlaceError> {
        self.call(Operation::Read, name, range, Bytes::new()).await
    }

    async fn list(&self, folder: &str) -> Result<Listing, PlaceError> {
        let body = self.call(Operation::List, folder, None, Bytes::new()).await?;
        let unreadable =
            || PlaceErrorKind::Other.with_cause(format!("{} sent a listing that cannot be read", self.address));
        wire::decode_listing(&body).ok_or_else(unreadable)
    }

    async fn delete(&self, name: &str) -> Result<(), PlaceError> {
        self.call(Operation::Delete, name, None, Bytes::new()).await.map(drop)
    }

    async fn sweep(&self, folder: &str) -> Result<(), PlaceError> {
        self.call(Operation::Sweep, folder, None, Bytes::new()).await.map(drop)
    }
}
