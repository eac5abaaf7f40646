//! Sends one request to one server. Hickory chooses a random port, and matches the response to the request.

use std::net::SocketAddr;
use std::time::Duration;

use futures::StreamExt;
use hickory_resolver::net::runtime::TokioRuntimeProvider;
use hickory_resolver::net::tcp::TcpClientStream;
use hickory_resolver::net::udp::UdpClientStream;
use hickory_resolver::net::xfer::DnsRequestSender;
use hickory_resolver::net::{DnsHandle, NetError};
use hickory_resolver::proto::op::{DnsRequest, DnsResponse};
use tokio::time::sleep;

use crate::limits::{DNS_INITIAL_DATAGRAMS, DNS_RESEND_INTERVAL};
use crate::{Config, Failure, Transport};

pub(crate) async fn exchange(server: SocketAddr, request: DnsRequest, config: &Config) -> Result<DnsResponse, Failure> {
    if config.transport != Transport::Tcp {
        let response = tokio::select! {
            response = exchange_udp(server, &request, config.timeout, DNS_INITIAL_DATAGRAMS) => response?,
            response = resend(server, &request) => response?,
        };
        if !response.truncation || config.transport == Transport::Udp {
            return Ok(response);
        }
    }
    // The connection closes when `provider` and `tcp` are dropped.
    let provider = TokioRuntimeProvider::default();
    let tcp = TcpClientStream::exchange(server, None, config.timeout, None, provider.clone());
    let tcp = Box::pin(tcp).await.map_err(to_failure)?;
    tcp.send(request)
        .next()
        .await
        .ok_or(Failure::Timeout)?
        .map_err(to_failure)
}

/// Sends up to `sends` datagrams, a third of a second apart and each from its own socket, and waits for a response to any of
/// them.
async fn exchange_udp(
    server: SocketAddr,
    request: &DnsRequest,
    timeout: Duration,
    sends: usize,
) -> Result<DnsResponse, Failure> {
    let sends = u8::try_from(sends).unwrap_or(u8::MAX);
    let udp = UdpClientStream::builder(server, TokioRuntimeProvider::default());
    let mut udp = udp.with_timeout(Some(timeout)).with_max_retries(sends).build();
    let mut responses = udp.send_message(request.clone());
    responses.next().await.ok_or(Failure::Timeout)?.map_err(to_failure)
}

/// Keeps resending the request. A restarting server misses all the initial datagrams. Without retries the query would time out
/// for every caller that shares it, even though the server is back.
async fn resend(server: SocketAddr, request: &DnsRequest) -> Result<DnsResponse, Failure> {
    sleep(DNS_RESEND_INTERVAL).await;
    loop {
        match exchange_udp(server, request, DNS_RESEND_INTERVAL, 1).await {
            Err(Failure::Timeout) => {}
            other => return other,
        }
    }
}

fn to_failure(error: NetError) -> Failure {
    match error {
        NetError::Timeout => Failure::Timeout,
        other => Failure::Transport(other.to_string()),
    }
}
