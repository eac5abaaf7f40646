//! A place on another machine. The system's `ssh` (`program`) starts `holdfast backup serve` there (`serve`), and one connection
//! (`connection`) carries all calls as frames (`wire`).

mod line;
mod program;
mod serve;
pub(super) mod wire;

use std::io;
use std::ops::Range;
use std::sync::{Mutex, PoisonError};

use async_trait::async_trait;
use bytes::Bytes;
use tokio::time::timeout;

pub(super) use self::line::Link;
use self::line::SshConnection;
pub use self::serve::serve;
use self::wire::{Frame, Op, Request};
use super::{Credential, Listing, Place, PlaceError, PlaceErrorKind, SshAddress, Verb};
use crate::limits::PLACE_CALL_WITHIN;

/// A [`Place`] in a directory on another host, reached over SSH.
pub(super) struct Ssh {
    address: SshAddress,
    dial: Box<dyn Fn() -> io::Result<Link> + Send + Sync>,
    line: Mutex<Option<SshConnection>>,
}

impl Ssh {
    pub(super) fn new(address: &SshAddress, credential: &Credential) -> Result<Self, PlaceError> {
        if credential.ssh_key.is_some() && credential.ssh_known_hosts.is_none() {
            return Err(
                PlaceErrorKind::Other.because(format!("the credential for {address} lacks the key of the host"))
            );
        }
        let (to, credential) = (address.clone(), credential.clone());
        Ok(Self::over(address, move || program::start(&to, &credential)))
    }

    /// Creates a place that uses `dial` to connect.
    pub(super) fn over(address: &SshAddress, dial: impl Fn() -> io::Result<Link> + Send + Sync + 'static) -> Self {
        Self {
            address: address.clone(),
            dial: Box::new(dial),
            line: Mutex::default(),
        }
    }

    fn line(&self) -> SshConnection {
        let mut kept = self.line.lock().unwrap_or_else(PoisonError::into_inner);
        let line = kept.take().filter(|line| !line.is_spent());
        let line = line.unwrap_or_else(|| SshConnection::start((self.dial)(), self.address.dir.clone()));
        kept.insert(line).clone()
    }

    async fn call(&self, verb: Verb, name: &str, range: Option<Range<u64>>, body: Bytes) -> Result<Bytes, PlaceError> {
        verb.expect_name(name)?;
        let request = Request {
            op: Op::of(verb),
            name: name.to_owned(),
            range: range.map(|range| (range.start, range.end)),
        };
        let frame = Frame::new(0, &request, body);
        let answered = timeout(PLACE_CALL_WITHIN, async {
            // Every call is safe to retry. So a broken connection is invisible to the caller if reconnecting succeeds.
            match self.line().call(frame.clone()).await {
                Ok(reply) => Ok(reply),
                Err(_) => self.line().call(frame).await,
            }
        });
        let answered = answered.await.unwrap_or_else(|_| Err("timed out".to_owned()));
        match answered {
            Ok(reply) => reply.outcome().map_err(|error| {
                let host = &self.address.host;
                error.kind.because(format!("{host}: {error}"))
            }),
            Err(cause) => Err(PlaceErrorKind::Other.because(format!("reach {}: {cause}", self.address))),
        }
    }
}

#[async_trait]
impl Place for Ssh {
    async fn create(&self, name: &str, bytes: Bytes) -> Result<(), PlaceError> {
        self.call(Verb::Write, name, None, bytes).await.map(drop)
    }

    async fn read(&self, name: &str, range: Option<Range<u64>>) -> Result<Bytes, PlaceError> {
        self.call(Verb::Read, name, range, Bytes::new()).await
    }

    async fn list(&self, folder: &str) -> Result<Listing, PlaceError> {
        let body = self.call(Verb::List, folder, None, Bytes::new()).await?;
        let unreadable =
            || PlaceErrorKind::Other.because(format!("{} sent a listing that cannot be read", self.address));
        wire::listing_of(&body).ok_or_else(unreadable)
    }

    async fn delete(&self, name: &str) -> Result<(), PlaceError> {
        self.call(Verb::Delete, name, None, Bytes::new()).await.map(drop)
    }

    async fn sweep(&self, folder: &str) -> Result<(), PlaceError> {
        self.call(Verb::Sweep, folder, None, Bytes::new()).await.map(drop)
    }
}
