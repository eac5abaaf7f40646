//! DNS over TCP: each message has a length prefix (RFC 1035 section 4.2.2, RFC 7766).

use std::io;

use net::accept::{Acceptor, Stream};
use net::admission::Admission;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::time::timeout;

use super::limits::{DNS_CONNECTION_TIMEOUT, DNS_QUERY_BYTES_MAX};
use super::{NameServer, answer};

impl NameServer {
    /// Serves one TCP port until the node stops.
    pub async fn run_tcp(self, admission: Admission, mut acceptor: Acceptor) {
        while let Some((stream, peer)) = acceptor.next().await {
            let (Some(ticket), Stream::Tcp(stream)) = (admission.admit(peer), stream) else {
                continue;
            };
            let server = self.clone();
            tokio::spawn(async move {
                let reply = |query: &[u8]| answer::encode(&server.reply(peer.ip(), query)?.0, u16::MAX.into());
                serve_connection(ticket.guard(stream), reply).await;
            });
        }
    }
}

/// Answers the queries of one connection. Ends at the timeout, or at the first message that gets no reply.
pub(super) async fn serve_connection(
    mut stream: impl AsyncRead + AsyncWrite + Unpin,
    reply: impl Fn(&[u8]) -> Option<Vec<u8>>,
) {
    let queries = async {
        loop {
            let length = usize::from(stream.read_u16().await?);
            if length > DNS_QUERY_BYTES_MAX {
                return io::Result::Ok(());
            }
            let mut query = vec![0; length];
            stream.read_exact(&mut query).await?;
            let Some(reply) = reply(&query) else { return Ok(()) };
            let length = u16::try_from(reply.len()).map_err(io::Error::other)?;
            stream.write_all(&[&length.to_be_bytes()[..], &reply].concat()).await?;
        }
    };
    // On an error or timeout, closing the connection is enough.
    let _ = timeout(DNS_CONNECTION_TIMEOUT, queries).await;
}
