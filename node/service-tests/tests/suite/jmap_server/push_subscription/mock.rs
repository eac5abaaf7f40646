//! Push services in memory. No socket is opened.

use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use futures::future::BoxFuture;
use net::public_https::{Connector, Stream};
use node_base::lock;
use parking_lot::Mutex;
use serde_json::Value;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader, DuplexStream, duplex};

/// In place of a status: the service never responds.
pub(super) const SILENCE: &str = "";

/// A request that a service has got.
#[derive(Clone, Debug)]
pub(super) struct Request {
    pub(super) headers: BTreeMap<String, String>,
    /// `null` if the body is encrypted.
    pub(super) json: Value,
}

#[derive(Default)]
pub(super) struct Service {
    pub(super) requests: Vec<Request>,
    /// What follows `HTTP/1.1` in the next responses. After them, it accepts everything.
    pub(super) statuses: VecDeque<&'static str>,
    /// Whether it refuses the next connection.
    pub(super) is_down: bool,
}

/// One service for each host name. `intranet.test` has a private address.
#[derive(Clone, Default)]
pub(super) struct Services(Arc<Mutex<BTreeMap<String, Service>>>);

impl Services {
    pub(super) fn with<T>(&self, host: &str, action: impl FnOnce(&mut Service) -> T) -> T {
        action(lock(&self.0).entry(host.to_owned()).or_default())
    }

    async fn serve(self, host: String, stream: DuplexStream) -> io::Result<()> {
        let (mut stream, mut headers, mut line) = (BufReader::new(stream), BTreeMap::new(), String::new());
        while stream.read_line(&mut line).await? > "\r\n".len() {
            let field = line.trim_end().split_once(": ");
            headers.extend(field.map(|(name, value)| (name.to_owned(), value.to_owned())));
            line.clear();
        }
        let length = headers.get("content-length").ok_or(io::ErrorKind::UnexpectedEof)?;
        let mut body = vec![0; length.parse().unwrap()];
        stream.read_exact(&mut body).await?;
        let json = serde_json::from_slice(&body).unwrap_or_default();
        let status = self.with(&host, |service| {
            service.requests.push(Request { headers, json });
            service.statuses.pop_front().unwrap_or("201 Created")
        });
        if status != SILENCE {
            let response = format!("HTTP/1.1 {status}\r\ncontent-length: 0\r\n\r\n");
            stream.write_all(response.as_bytes()).await?;
        }
        stream.read_to_end(&mut body).await.map(drop)
    }
}

impl Connector for Services {
    fn resolve<'a>(&'a self, host: &'a str) -> BoxFuture<'a, io::Result<Vec<IpAddr>>> {
        let first_octet: u8 = if host == "intranet.test" { 10 } else { 11 };
        Box::pin(std::future::ready(Ok(vec![IpAddr::from([first_octet, 0, 0, 1])])))
    }

    fn connect<'a>(&'a self, _: SocketAddr, host: &'a str) -> BoxFuture<'a, io::Result<Box<dyn Stream>>> {
        if self.with(host, |service| std::mem::take(&mut service.is_down)) {
            return Box::pin(std::future::ready(Err(io::ErrorKind::ConnectionRefused.into())));
        }
        let (client, server) = duplex(1 << 16);
        tokio::spawn(self.clone().serve(host.to_owned(), server));
        let stream: Box<dyn Stream> = Box::new(client);
        Box::pin(std::future::ready(Ok(stream)))
    }
}
